using Tsdb.Embedded.Configuration;
using Tsdb.InfluxQL;
using Tsdb.Query;
using Tsdb.Query.Syntax;

namespace Tsdb.AspNetCore.Configuration;

/// <summary>Settings of the query endpoints.</summary>
/// <param name="Timeout">The time limit of a query, including time spent queued.</param>
/// <param name="MaxConcurrency">The maximum number of concurrent queries.</param>
/// <param name="QueueLength">The maximum number of queued queries.</param>
/// <param name="LookbackDelta">How far back an instant selector looks for a sample.</param>
/// <param name="MaxSamples">The maximum number of samples that one query may hold in memory.</param>
/// <param name="MaxPointsPerSeries">The maximum number of steps of a range query.</param>
/// <param name="MaxBytes">The memory limit of one query.</param>
/// <param name="MaxTotalBytes">The memory limit of all queries together.</param>
/// <param name="SlowLogThreshold">How long a query may take before a warning is logged.</param>
/// <param name="LogFile">The query log file; empty for none.</param>
/// <param name="Features">The enabled PromQL features.</param>
/// <param name="Syntax">Limits on the size of a query expression.</param>
internal sealed record QueryOptions(
    TimeSpan Timeout,
    int MaxConcurrency,
    int QueueLength,
    TimeSpan LookbackDelta,
    long MaxSamples,
    int MaxPointsPerSeries,
    long MaxBytes,
    long MaxTotalBytes,
    TimeSpan SlowLogThreshold,
    string LogFile,
    QueryFeatures Features,
    SyntaxLimits Syntax)
{
    /// <summary>The memory limit of the result cache; 0 disables it.</summary>
    public long CacheBytes { get; init; }

    /// <summary>Whether a query may omit an unavailable shard group, unless the request says otherwise.</summary>
    public bool AllowsPartial { get; init; }

    public InfluxQLOptions InfluxQL { get; init; } = new();

    public static QueryOptions Read(ISettingReader reader) => new(
        reader.Get(QuerySettings.Timeout),
        (int)reader.Get(QuerySettings.MaxConcurrency),
        (int)reader.Get(QuerySettings.QueueLength),
        reader.Get(QuerySettings.LookbackDelta),
        reader.Get(QuerySettings.MaxSamples),
        (int)reader.Get(QuerySettings.MaxPointsPerSeries),
        reader.Get(QuerySettings.MaxBytes),
        reader.Get(QuerySettings.MaxTotalBytes),
        reader.Get(QuerySettings.SlowLogThreshold),
        reader.Get(QuerySettings.LogFile),
        new QueryFeatures
        {
            ExperimentalFunctions = reader.Get(QuerySettings.ExperimentalFunctions),
            DurationExpressions = reader.Get(QuerySettings.DurationExpressions),
            ExtendedRangeSelectors = reader.Get(QuerySettings.ExtendedRangeSelectors),
            FillModifiers = reader.Get(QuerySettings.FillModifiers),
            DelayedNameRemoval = reader.Get(QuerySettings.DelayedNameRemoval),
            StartTimestamps = reader.Get(QuerySettings.StartTimestamps),
        },
        new SyntaxLimits
        {
            MaxLength = (int)reader.Get(QuerySettings.MaxLength),
            MaxNesting = (int)reader.Get(QuerySettings.MaxNesting),
            MaxOperators = (int)reader.Get(QuerySettings.MaxOperators),
        })
    {
        CacheBytes = reader.Get(QuerySettings.CacheBytes),
        InfluxQL = new InfluxQLOptions
        {
            MaxBuckets = (int)reader.Get(InfluxSettings.MaxBuckets),
            BatchRows = (int)reader.Get(InfluxSettings.BatchRows),
            FillPreviousLookback = reader.Get(InfluxSettings.FillPreviousLookback),
        },
    };

    /// <summary>Returns the options of the query engine.</summary>
    /// <param name="memory">The memory budget shared by all queries.</param>
    public Query.QueryEngineOptions ToEngineOptions(QueryMemory memory) => new()
    {
        Timeout = Timeout,
        Lookback = LookbackDelta,
        MaxSamplesPerQuery = MaxSamples,
        MaxBytesPerQuery = MaxBytes,
        Memory = memory,
        CacheBytes = CacheBytes,
        Features = Features,
        Syntax = Syntax,

        // Prometheus limits the intervals between points, which is one less than the points, and Grafana requests exactly that many.
        MaxPointsPerSeries = MaxPointsPerSeries + 1,
    };
}
