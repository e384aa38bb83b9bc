namespace Tsdb.Testing.Samples;

/// <summary>Chooses between the default short form of a randomized or exhaustive test and the long form (<c>TSDB_LONG=1</c>).</summary>
public static class TestSize
{
    /// <summary>Returns the number of seeds, rounds or items for this run.</summary>
    public static int Of(int quick, int full) => Environment.GetEnvironmentVariable("TSDB_LONG") == "1" ? full : quick;

    /// <summary>Returns every item in the long form, and every third in the short one.</summary>
    public static IEnumerable<T> Sample<T>(IEnumerable<T> items) => items.Where((_, index) => index % Of(quick: 3, full: 1) == 0);
}
