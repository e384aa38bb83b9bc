using Tsdb.InfluxQL;
using Tsdb.Query;
using Tsdb.Query.Syntax;

namespace Tsdb.Server.Configuration;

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
    /// <summary>Whether startup runs sample queries.</summary>
    public bool WarmUp { get; init; }

    /// <summary>The memory limit of the result cache; 0 disables it.</summary>
    public long CacheBytes { get; init; }

    /// <summary>Whether a query may omit an unavailable shard group, unless the request says otherwise.</summary>
    public bool AllowsPartial { get; init; }

    public InfluxQLOptions InfluxQL { get; init; } = new();

    public static QueryOptions Read(SettingReader reader) => new(
        reader.Get(Settings.QueryTimeout),
        (int)reader.Get(Settings.QueryMaxConcurrency),
        (int)reader.Get(Settings.QueryQueueLength),
        reader.Get(Settings.QueryLookbackDelta),
        reader.Get(Settings.QueryMaxSamples),
        (int)reader.Get(Settings.QueryMaxPointsPerSeries),
        reader.Get(Settings.QueryMaxBytes),
        reader.Get(Settings.QueryMaxTotalBytes),
        reader.Get(Settings.QuerySlowLogThreshold),
        reader.Get(Settings.QueryLogFile),
        new QueryFeatures
        {
            ExperimentalFunctions = reader.Get(Settings.QueryExperimentalFunctions),
            DurationExpressions = reader.Get(Settings.QueryDurationExpressions),
            ExtendedRangeSelectors = reader.Get(Settings.QueryExtendedRangeSelectors),
            FillModifiers = reader.Get(Settings.QueryFillModifiers),
            DelayedNameRemoval = reader.Get(Settings.QueryDelayedNameRemoval),
            StartTimestamps = reader.Get(Settings.QueryStartTimestamps),
        },
        new SyntaxLimits
        {
            MaxLength = (int)reader.Get(Settings.QueryMaxLength),
            MaxNesting = (int)reader.Get(Settings.QueryMaxNesting),
            MaxOperators = (int)reader.Get(Settings.QueryMaxOperators),
        })
    {
        WarmUp = reader.Get(Settings.QueryWarmUp),
        CacheBytes = reader.Get(Settings.QueryCacheBytes),
        AllowsPartial = reader.Get(ShardingSettings.PartialResults) == PartialResults.Allow,
        InfluxQL = new InfluxQLOptions
        {
            MaxBuckets = (int)reader.Get(InfluxSettings.MaxBuckets),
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
