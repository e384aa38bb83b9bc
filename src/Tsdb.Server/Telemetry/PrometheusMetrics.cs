using System.Diagnostics.Metrics;
using System.Globalization;
using System.Runtime.InteropServices;
using Tsdb.AspNetCore.Configuration;
using Tsdb.AspNetCore.Endpoints.Status;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Model.Errors;
using Tsdb.Server.Clustering;
using Tsdb.Server.Hosting;
using Tsdb.Server.Monitoring;
using Tsdb.Storage;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Server.Telemetry;

/// <summary>Exports the state of the server, its storage and its queries under the names that the alerts and dashboards for Prometheus read.</summary>
/// <remarks>A counter exists from the start, because <c>increase</c> misses the increment that creates a series.</remarks>
internal sealed class PrometheusMetrics : IDisposable
{
    private static readonly double[] Quantiles = [0.5, 0.9, 0.99];

    private readonly MeterListener _listener = new();
    private readonly Dictionary<string, Action<double>> _followed = []; // by the name of the server's own instrument; constant once the listener runs
    private readonly HashSet<string> _corruptBlocks = []; // guards itself
    private readonly Meter _meter;
    private readonly DatabaseHost _host;

    /// <summary>Creates the instruments. Must precede the opening of the database, whose events it counts.</summary>
    public PrometheusMetrics(IMeterFactory meters, DatabaseHost host, IClusterHost cluster, ReadsKeeper keeper, TimeProvider time)
    {
        (_meter, _host) = (meters.Create(MonitoringSetup.MeterName), host);
        KeyValuePair<string, object?>[] build =
        [
            new("version", BuildInfoEndpoint.PrometheusApiVersion), new("revision", ProductVersion.Revision),
            new("goversion", RuntimeInformation.FrameworkDescription), new("application", "TsdbServer"), new("application_version", ProductVersion.Text),
        ];
        _meter.CreateObservableGauge("prometheus_build_info", () => new Measurement<int>(1, build), description: "The versions of the API and the server.");
        _meter.CreateObservableGauge("prometheus_ready", () => IsReady() ? 1 : 0, description: "1 while /-/ready succeeds.");
        Gauge("prometheus_tsdb_clean_start", "0 if the previous run did not stop cleanly.", _ => keeper.FollowsCrash ? 0 : 1);
        AddStorage(cluster);
        AddQueries(cluster, time);
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Meter.Name.StartsWith("Tsdb", StringComparison.Ordinal) && _followed.TryGetValue(instrument.Name, out Action<double>? record))
            {
                listener.EnableMeasurementEvents(instrument, record);
            }
        };
        _listener.SetMeasurementEventCallback<int>(static (_, value, _, record) => ((Action<double>)record!)(value));
        _listener.SetMeasurementEventCallback<long>(static (_, value, _, record) => ((Action<double>)record!)(value));
        _listener.SetMeasurementEventCallback<double>(static (_, value, _, record) => ((Action<double>)record!)(value));
        _listener.Start();
    }

    /// <inheritdoc/>
    public void Dispose() => _listener.Dispose();

    private static Measurement<long> Typed(long value, string type) => new(value, new KeyValuePair<string, object?>("type", type));

    // Prometheus calls a flush a compaction too.
    private void AddStorage(IClusterHost cluster)
    {
        Gauge("prometheus_tsdb_head_series", "Series in memory.", storage => storage.HeadSeries);
        Gauge("prometheus_tsdb_blocks_loaded", "Open blocks.", storage => storage.Blocks);
        Gauge("prometheus_tsdb_storage_blocks_bytes", "Size of the blocks.", storage => storage.BlockBytes);
        Gauge("prometheus_tsdb_lowest_timestamp_seconds", "Time of the oldest sample.", storage => storage.MinTimeNs / 1e9);
        Gauge("prometheus_tsdb_retention_limit_seconds", "The retention; 0 for none.", _ => cluster.Options.Storage.Retention?.TotalSeconds ?? 0);
        Gauge("prometheus_tsdb_retention_limit_bytes", "Maximum size of the database; 0 for none.", _ => cluster.Options.Storage.RetentionBytes ?? 0);
        _meter.CreateObservableCounter<long>(
            "prometheus_tsdb_head_samples_appended",
            () => _host.IsReady && _host.Database.Storage.Inspection.Appended is var (floats, others)
                ? [Typed(floats, "float"), Typed(others, "histogram")]
                : [],
            description: "Samples appended on this node. Strings count as histograms.");
        _meter.CreateObservableCounter<long>(
            "prometheus_tsdb_head_series_created",
            () => _host.IsReady ? [new(_host.Database.Storage.Inspection.CreatedSeries)] : [],
            description: "Series that were added to memory since the data directory was created.");
        _meter.CreateObservableCounter("prometheus_tsdb_reloads_failures", CountCorruptBlocks, description: "Blocks that were found corrupt or unreadable.");
        Sum("prometheus_tsdb_compactions", "Flushes and compactions.", "storage_flushes", "storage_compactions");
        Sum("prometheus_tsdb_compactions_failed", "Failed flushes and compactions.", "storage_flush_failures", "storage_compaction_failures");
        Sum("prometheus_tsdb_wal_corruptions", "Corrupt WAL ranges found at startup.", "wal_quarantined_ranges");
        Sum("prometheus_tsdb_wal_writes_failed", "Times that a full disk stopped a WAL.", "wal_disk_full_count");
        Sum("prometheus_tsdb_checkpoint_creations", "Checkpoints that were attempted.", "wal_checkpoints", "wal_checkpoint_failures");
        Sum("prometheus_tsdb_checkpoint_creations_failed", "Failed checkpoints.", "wal_checkpoint_failures");
        Histogram<double> seconds = _meter.CreateHistogram<double>("prometheus_tsdb_compaction_duration", "s", "Duration of flushes and compactions.");
        Follow(seconds.Record, "storage_flush_duration", "storage_compaction_duration");
    }

    private void AddQueries(IClusterHost cluster, TimeProvider time)
    {
        UpDownCounter<double> queries = _meter.CreateUpDownCounter<double>("prometheus_engine_queries", description: "Queries that run or wait.");
        queries.Add(0);
        Follow(queries.Add, "query_waiting", "query_running");
        _meter.CreateObservableGauge(
            "prometheus_engine_queries_concurrent_max", () => cluster.Options.Query.MaxConcurrency, description: "Maximum concurrent queries.");
        Sum("prometheus_engine_query_samples", "Samples read by queries.", "query_samples_read");
        (string Name, RecentDurations Recent)[] slices = [("inner_eval", new(time)), ("queue_time", new(time))];
        Follow(slices[0].Recent.Add, "query_duration");
        Follow(slices[1].Recent.Add, "query_wait");
        _meter.CreateObservableGauge(
            "prometheus_engine_query_duration_seconds",
            () =>
                from slice in slices
                from rank in Quantiles
                select new Measurement<double>(
                    slice.Recent.Quantile(rank), new("slice", slice.Name), new("quantile", rank.ToString(CultureInfo.InvariantCulture))),
            description: "Quantiles of the evaluation and queuing time of recent queries.");
    }

    private void Gauge(string name, string description, Func<StorageStatistics, double> value) =>
        _meter.CreateObservableGauge<double>(name, () => _host.IsReady ? [new(value(_host.Database.Statistics))] : [], description: description);

    private void Sum(string name, string description, params string[] sources)
    {
        Counter<double> counter = _meter.CreateCounter<double>(name, description: description);
        counter.Add(0);
        Follow(counter.Add, sources);
    }

    private void Follow(Action<double> record, params string[] sources)
    {
        foreach (string source in sources)
        {
            _followed[source] = _followed.GetValueOrDefault(source) + record;
        }
    }

    // A repair must not lower the counter.
    private int CountCorruptBlocks()
    {
        lock (_corruptBlocks)
        {
            _corruptBlocks.UnionWith(_host.IsReady ? _host.Database.Storage.Inspection.ReadCorruption().Select(block => $"{block.Tags[0].Value}") : []);
            return _corruptBlocks.Count;
        }
    }

    private bool IsReady()
    {
        try
        {
            _host.ThrowIfNotReady();
            return true;
        }
        catch (Exception error) when (error is UnavailableException or RequestException)
        {
            return false;
        }
    }
}
