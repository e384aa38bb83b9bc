using Tsdb.Query;
using Tsdb.Query.Syntax;

namespace Tsdb.Server.Configuration;

/// <summary>Settings of the query endpoints.</summary>
/// <param name="Timeout">How long a query may run, waiting for its turn included.</param>
/// <param name="MaxConcurrency">Queries that run at once.</param>
/// <param name="QueueLength">Queries that may wait for their turn.</param>
/// <param name="LookbackDelta">How far back an instant selector looks for a sample.</param>
/// <param name="MaxSamples">Samples one query may hold.</param>
/// <param name="MaxPointsPerSeries">Steps of a range query.</param>
/// <param name="MaxBytes">Bytes one query may hold.</param>
/// <param name="MaxTotalBytes">Bytes all queries together may hold.</param>
/// <param name="SlowLogThreshold">How long a query may take before a warning is logged.</param>
/// <param name="LogFile">The file every query is logged in; empty for none.</param>
/// <param name="Features">Which parts of the language are on.</param>
/// <param name="Syntax">How large a query's text may be.</param>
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

    /// <summary>Takes the query endpoints' settings from wherever they are given.</summary>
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
    };

    /// <summary>The settings that are the query engine's.</summary>
    /// <param name="memory">What all queries share.</param>
    public Query.QueryEngineOptions ToEngineOptions(QueryMemory memory) => new()
    {
        Timeout = Timeout,
        Lookback = LookbackDelta,
        MaxSamplesPerQuery = MaxSamples,
        MaxBytesPerQuery = MaxBytes,
        Memory = memory,
        Features = Features,
        Syntax = Syntax,

        // Prometheus limits the steps between points, of which there is one less; Grafana asks for exactly that many.
        MaxPointsPerSeries = MaxPointsPerSeries + 1,
    };
}
