using Tsdb.InfluxQL;

namespace Tsdb.Embedded.Configuration;

/// <summary>The settings of InfluxQL.</summary>
internal static class InfluxSettings
{
    private static readonly InfluxQLOptions Defaults = new();

    public static Setting<long> MaxBuckets { get; } = SettingTypes.Count(
        "Query:MaxBuckets", "windows", Defaults.MaxBuckets, 1, 100_000_000, "Maximum windows of `GROUP BY time` per series.");

    public static Setting<TimeSpan> FillPreviousLookback { get; } = SettingTypes.Duration(
        "Query:FillPreviousLookback", Defaults.FillPreviousLookback, TimeSpan.Zero, TimeSpan.FromDays(3650),
        "How far before the time range `fill(previous)` looks for a value. With 0 the first windows stay empty, as in InfluxDB.");

    public static Setting<long> BatchRows { get; } = SettingTypes.Count(
        "Query:BatchRows", "rows", Defaults.BatchRows, 1, Defaults.BatchRows, "Rows that InfluxQL processes at a time.") with
    {
        IsForTests = true,
    };

    /// <summary>All InfluxQL settings, in <c>--help</c> order.</summary>
    public static IReadOnlyList<Setting> All { get; } = [MaxBuckets, FillPreviousLookback, BatchRows];
}
