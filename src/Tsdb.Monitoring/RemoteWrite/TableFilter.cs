using Tsdb.Model.Labels;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Storage;
using Tsdb.Tables.Schema;

namespace Tsdb.Monitoring.RemoteWrite;

/// <summary>Keeps back the tables of the databases that are not sent, but not the metrics with the same label <c>db</c>. Not thread-safe.</summary>
/// <remarks>
/// The WAL may still have the rows of a table that was dropped, and so is not in the catalog. A series therefore counts as a metric only if the catalog lacks
/// its name while storage has it.
/// </remarks>
internal sealed class TableFilter(RemoteWriteContext context)
{
    private readonly Dictionary<string, Database> _databases = [];
    private CancellationToken _cancellationToken;

    /// <summary>Call it before each read of samples, since tables and metrics come and go.</summary>
    public void BeginRead(CancellationToken cancellationToken)
    {
        _databases.Clear();
        _cancellationToken = cancellationToken;
    }

    /// <summary>Returns true if a sample is sent. May block for a series with a label <c>db</c>, until it has passed once.</summary>
    /// <exception cref="Model.Errors.UnavailableException">A shard group is unavailable.</exception>
    public bool Passes(OutgoingSeries series, long timestampNs)
    {
        if (series.UncheckedDatabase is not { } name)
        {
            return true;
        }

        if (!_databases.TryGetValue(name, out Database? database))
        {
            _databases[name] = database = new Database(context.Databases.Contains(name, _cancellationToken));
        }

        bool passes = database.IsSent || IsMetric(name, database, series.Written, timestampNs);
        series.UncheckedDatabase = passes ? null : name;
        return passes;
    }

    private bool IsMetric(string name, Database database, LabelSet series, long timestampNs)
    {
        string metric = series[LabelNames.MetricName];
        if (series[SchemaNames.FieldLabel].Length > 0)
        {
            context.Databases.ReportLeftOut(name, context.Logger);
            return false;
        }

        if (!database.AreMetrics.TryGetValue(metric, out bool isMetric))
        {
            database.AreMetrics[metric] = isMetric = LookUp(name, database, metric, timestampNs);
        }

        return isMetric;
    }

    private bool LookUp(string name, Database database, string metric, long timestampNs)
    {
        ITenantData data = context.Databases.Data;
        if (!IsTable() && (IsStored(TimeRange.All with { MinTimeNs = timestampNs }) || IsStoredAtAll()))
        {
            return true;
        }

        if (IsTable())
        {
            context.Databases.ReportLeftOut(name, context.Logger);
        }

        return false;

        bool IsTable() => data.Schema.Read(name).Owners.ContainsKey(metric);

        // The WAL may have a write that is still being applied. Taking a read point waits for that.
        bool IsStoredAtAll()
        {
            context.Storage.Tenant(context.Tenant.Tenant).Series.TakeReadPoint()?.Dispose();
            return IsStored(TimeRange.All);
        }

        // One listing serves all metrics of an exporter.
        bool IsStored(TimeRange range)
        {
            string[] stored = new LabeledMetrics(data.Schema, data.Series, name).Find([], range, _cancellationToken);
            Array.ForEach(stored, one => database.AreMetrics[one] = true);
            return stored.Contains(metric);
        }
    }

    private sealed record Database(bool IsSent)
    {
        /// <summary>By metric name; false for the field of a table, and for a name whose samples were deleted.</summary>
        public Dictionary<string, bool> AreMetrics { get; } = [];
    }
}
