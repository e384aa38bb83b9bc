namespace Tsdb.Sql.Tests.Oracle;

internal static class Chance
{
    public static bool Percent(this Random random, int percent) => random.Next(100) < percent;

    public static T Pick<T>(this Random random, params IReadOnlyList<T> items) => items[random.Next(items.Count)];

    public static T[] Several<T>(this Random random, int min, int max, Func<T> next) =>
        [.. Enumerable.Range(0, random.Next(min, max + 1)).Select(_ => next())];

    /// <summary>Keeps each item with a probability, and shuffles them.</summary>
    public static T[] Some<T>(this Random random, IEnumerable<T> items, int percent)
    {
        T[] kept = [.. items.Where(_ => random.Percent(percent))];
        random.Shuffle(kept);
        return kept;
    }
}
