using System.Globalization;

namespace Tsdb.Differential.Tests;

/// <summary>Environment settings for the random query tests.</summary>
internal static class RunSettings
{
    /// <summary>Returns TSDB_DIFFERENTIAL_QUERIES, or the given default.</summary>
    public static int QueriesOr(int defaultValue) => Setting("TSDB_DIFFERENTIAL_QUERIES", defaultValue);

    /// <summary>The seed for queries and data: TSDB_DIFFERENTIAL_SEED, or 1.</summary>
    public static int Seed { get; } = Setting("TSDB_DIFFERENTIAL_SEED", 1);

    private static int Setting(string name, int defaultValue) =>
        int.TryParse(Environment.GetEnvironmentVariable(name), NumberStyles.Integer, CultureInfo.InvariantCulture, out int value) ? value : defaultValue;
}
