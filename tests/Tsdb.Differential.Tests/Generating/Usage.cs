namespace Tsdb.Differential.Tests.Generating;

/// <summary>Picks language features, favoring the least used, and counts their uses.</summary>
internal sealed class Usage(Random random)
{
    private readonly SortedDictionary<string, int> _counts = new(StringComparer.Ordinal);

    /// <summary>The number of uses per feature.</summary>
    public IReadOnlyDictionary<string, int> Counts => _counts;

    /// <summary>Registers features with a count of 0, so that unused ones are reported.</summary>
    public void Expect(IEnumerable<string> names)
    {
        foreach (string name in names)
        {
            _counts.TryAdd(name, 0);
        }
    }

    /// <summary>Picks the least used feature with a probability of 50%, and otherwise a random one.</summary>
    public string Pick(IReadOnlyList<string> names)
    {
        string name = random.Next(2) == 0 ? names[random.Next(names.Count)] : names.MinBy(candidate => _counts.GetValueOrDefault(candidate))!;
        return Count(name);
    }

    /// <summary>Records one use of a feature.</summary>
    public string Count(string name)
    {
        _counts[name] = _counts.GetValueOrDefault(name) + 1;
        return name;
    }
}
