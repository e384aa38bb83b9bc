namespace Tsdb.Differential.Tests.Releases.Generating;

/// <summary>The seeded choices of one program.</summary>
internal sealed class Dice(int seed, bool hasAdditions)
{
    private readonly Random _random = new(seed);

    /// <summary>True if the program may use what 0.5.0 added.</summary>
    public bool HasAdditions => hasAdditions;

    public bool Percent(int chance) => _random.Next(100) < chance;

    /// <summary>Both bounds are inclusive.</summary>
    public int Between(int min, int max) => _random.Next(min, max + 1);

    public T Pick<T>(params IReadOnlyList<T> items) => items[_random.Next(items.Count)];

    public T[] Shuffled<T>(IEnumerable<T> items)
    {
        T[] copy = [.. items];
        _random.Shuffle(copy);
        return copy;
    }
}
