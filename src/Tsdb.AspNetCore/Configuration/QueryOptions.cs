using Tsdb.Embedded;
using Tsdb.Embedded.Configuration;
using Tsdb.InfluxQL;
using Tsdb.Query;

namespace Tsdb.AspNetCore.Configuration;

/// <summary>Settings of the query endpoints.</summary>
/// <param name="Engine">The database's limits and features. Here, the timeout includes time spent queued.</param>
/// <param name="InfluxQL">The database's options of InfluxQL.</param>
/// <param name="MaxConcurrency">The maximum number of concurrent queries.</param>
/// <param name="QueueLength">The maximum number of queued queries.</param>
/// <param name="SlowLogThreshold">How long a query may take before a warning is logged.</param>
/// <param name="LogFile">The query log file; empty for none.</param>
internal sealed record QueryOptions(
    QueryEngineOptions Engine, InfluxQLOptions InfluxQL, int MaxConcurrency, int QueueLength, TimeSpan SlowLogThreshold, string LogFile)
{
    /// <summary>The limit of a range query as Prometheus and the setting count it: in intervals between points.</summary>
    public int MaxIntervals => Engine.MaxPointsPerSeries - 1;

    /// <summary>Adds the settings that only endpoints have to those that <see cref="DatabaseBindings"/> has applied.</summary>
    public static QueryOptions Read(ISettingReader reader, TimeSeriesDatabaseOptions database) => new(
        database.Query,
        database.InfluxQL,
        (int)reader.Get(QuerySettings.MaxConcurrency),
        (int)reader.Get(QuerySettings.QueueLength),
        reader.Get(QuerySettings.SlowLogThreshold),
        reader.Get(QuerySettings.LogFile));
}
