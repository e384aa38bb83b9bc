using Tsdb.Model.Placement;

namespace Tsdb.Embedded.Configuration;

/// <summary>The settings of PromQL queries.</summary>
internal static class QuerySettings
{
    private static readonly Query.QueryEngineOptions QueryDefaults = new();
    private static readonly Query.QueryFeatures FeatureDefaults = QueryDefaults.Features;

    public static Setting<TimeSpan> Timeout { get; } = SettingTypes.Duration(
        "Query:Timeout", QueryDefaults.Timeout, TimeSpan.FromMilliseconds(1), TimeSpan.FromDays(1),
        "Maximum query duration, including queuing. A request's `timeout` parameter can only shorten it.");

    public static Setting<long> MaxConcurrency { get; } = SettingTypes.Count(
        "Query:MaxConcurrency", "queries", 2L * Environment.ProcessorCount, 1, 10_000,
        "Maximum concurrent queries. As many long-running queries may run in addition. If those take all slots, so may rules and short queries.") with
    {
        DefaultRule = "2 × CPUs",
    };

    public static Setting<long> QueueLength { get; } = SettingTypes.Count(
        "Query:QueueLength", "queries", 64, 0, 100_000, "Maximum queued queries. Further queries get 503.");

    public static Setting<TimeSpan> LookbackDelta { get; } = SettingTypes.Duration(
        "Query:LookbackDelta", QueryDefaults.Lookback, TimeSpan.FromMilliseconds(1), TimeSpan.FromDays(365),
        "How far back an instant selector looks for a sample.");

    public static Setting<long> MaxSamples { get; } = SettingTypes.Count(
        "Query:MaxSamples", "samples", QueryDefaults.MaxSamplesPerQuery, 1, 100_000_000_000,
        "Maximum samples in memory per query.");

    public static Setting<long> MaxBytes { get; } = SettingTypes.Size(
        "Query:MaxBytes", QueryDefaults.MaxBytesPerQuery, 1L << 20, 1L << 40, "Maximum memory per query.");

    public static Setting<long> MaxTotalBytes { get; } = SettingTypes.Size(
        "Query:MaxTotalBytes", MemoryBudget.Server.QueryBytes, 1L << 20, 1L << 40,
        "Maximum memory of all queries. A query that would exceed it gets 503.") with
    {
        DefaultRule = "1/4 of memory",
    };

    public static Setting<long> CacheBytes { get; } = SettingTypes.Size(
        "Query:CacheBytes", 64L << 20, 0, 1L << 40,
        "Maximum memory of cached range query results. Their gzip form may take as much again. 0 disables the cache.");

    public static Setting<PartialResults> PartialResults { get; } = SettingTypes.Choice(
        "Query:PartialResults", Configuration.PartialResults.Deny,
        "Whether a query may omit corrupt data, or an unavailable shard group or storage tier. deny fails the query; allow adds a warning. The parameter " +
        "`partial` overrides it.");

    public static Setting<TimeSpan> SlowLogThreshold { get; } = SettingTypes.Duration(
        "Query:SlowLogThreshold", TimeSpan.FromSeconds(5), TimeSpan.FromMilliseconds(1), TimeSpan.FromDays(365),
        "Log slower queries as warnings. The time includes queuing and sending the response.");

    public static Setting<string> LogFile { get; } = new(
        "Query:LogFile", "PATH", "a file path, or none", "none",
        "File that logs every query as JSON. It has the format of Prometheus' query log, and is rotated to `.1` at 64 MiB.")
    {
        Default = "",
        Parse = (string text, out string value) =>
        {
            value = text.Equals("none", StringComparison.OrdinalIgnoreCase) ? "" : text;
            return text.Length > 0;
        },
    };

    public static Setting<long> MaxPointsPerSeries { get; } = SettingTypes.Count(
        "Query:MaxPointsPerSeries", "points", QueryDefaults.MaxPointsPerSeries, 1, 10_000_000, "Maximum steps of a range query.");

    public static Setting<long> MaxLength { get; } = SettingTypes.Count(
        "Query:MaxLength", "characters", QueryDefaults.Syntax.MaxLength, 1, 16L << 20, "Maximum length of a query.");

    public static Setting<long> MaxNesting { get; } = SettingTypes.Count(
        "Query:MaxNesting", "levels", QueryDefaults.Syntax.MaxNesting, 1, Query.Syntax.SyntaxLimits.DeepestNesting,
        "Maximum nesting depth of a query.");

    public static Setting<long> MaxOperators { get; } = SettingTypes.Count(
        "Query:MaxOperators", "operators", QueryDefaults.Syntax.MaxOperators, 1, Query.Syntax.SyntaxLimits.MostOperators,
        "Maximum operators, signs and ranges in a query.");

    public static Setting<bool> ExperimentalFunctions { get; } = SettingTypes.Flag(
        "Query:ExperimentalFunctions", FeatureDefaults.ExperimentalFunctions,
        "Enable Prometheus' experimental functions. Examples are `info`, `limitk` and `mad_over_time`.");

    public static Setting<bool> DurationExpressions { get; } = SettingTypes.Flag(
        "Query:DurationExpressions", FeatureDefaults.DurationExpressions, "Enable arithmetic in durations, such as `rate(a[2 * step()])`.");

    public static Setting<bool> ExtendedRangeSelectors { get; } = SettingTypes.Flag(
        "Query:ExtendedRangeSelectors", FeatureDefaults.ExtendedRangeSelectors, "Enable the modifiers `anchored` and `smoothed`.");

    public static Setting<bool> FillModifiers { get; } = SettingTypes.Flag(
        "Query:FillModifiers", FeatureDefaults.FillModifiers, "Enable the modifiers `fill`, `fill_left` and `fill_right`.");

    public static Setting<bool> DelayedNameRemoval { get; } = SettingTypes.Flag(
        "Query:DelayedNameRemoval", FeatureDefaults.DelayedNameRemoval,
        "Drop metric names only at the end of a query.");

    /// <summary>All query settings, in <c>--help</c> order.</summary>
    public static IReadOnlyList<Setting> All { get; } =
    [
        Timeout, MaxConcurrency, QueueLength, LookbackDelta, MaxSamples, MaxBytes, MaxTotalBytes, CacheBytes, MaxPointsPerSeries, MaxLength, MaxNesting,
        MaxOperators, SlowLogThreshold, LogFile, ExperimentalFunctions, DurationExpressions, ExtendedRangeSelectors, FillModifiers,
        DelayedNameRemoval, PartialResults,
    ];
}
