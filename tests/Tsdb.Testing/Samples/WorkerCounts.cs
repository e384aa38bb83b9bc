namespace Tsdb.Testing.Samples;

/// <summary>The numbers of threads per query, on which no result may depend.</summary>
public static class WorkerCounts
{
    private static readonly int[] All = [1, 2, 8];

    /// <summary>Returns all numbers in the long form. In the short form it returns one, and three seeds in a row cover them all.</summary>
    public static IReadOnlyList<int> Of(int seed) => TestSize.IsLong ? All : [All[(uint)seed % All.Length]];

    /// <summary>Returns seeds from <see cref="TestSize.Seed"/> on, each with its numbers of threads.</summary>
    public static IEnumerable<(int Seed, int Workers)> WithSeeds(int count) =>
        from seed in Enumerable.Range(TestSize.Seed, count)
        from workers in Of(seed)
        select (seed, workers);
}
