using Tsdb.Ingest;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Ingest.Otlp;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Placement;
using Tsdb.Query;
using Tsdb.Storage;

namespace Tsdb.Embedded;

/// <summary>The components of an open database. Owns the storage engine and the telemetry.</summary>
internal sealed class OpenDatabase : IAsyncDisposable
{
    private OpenDatabase(StorageEngine storage, TimeSeriesDatabaseOptions options, DatabaseTelemetry telemetry)
    {
        Storage = storage;
        Tenant = storage.Tenant(TenantId.Default);
        Telemetry = telemetry;
        Queries = new QueryEngine(storage.Series, options.Query, options.TimeProvider);
        telemetry.ObserveCache(Queries);
        var metrics = new IngestMetrics(telemetry.Meter);
        LineProtocol = new LineProtocolWriter(storage.Appender, options.LineProtocol, metrics);
        RemoteWrite = new RemoteWriter(storage.Appender, storage.Metadata, RemoteWriteOptions(options.LineProtocol), metrics) { Exemplars = storage.Exemplars };
        Otlp = new OtlpWriter(storage.Appender, storage.Series, storage.Metadata, options.Otlp, RemoteWriteOptions(options.LineProtocol), metrics)
        {
            Exemplars = storage.Exemplars,
        };
        Import = new ImportWriter(storage.Appender, storage.Metadata, options.LineProtocol, metrics) { Exemplars = storage.Exemplars };
        Samples = new SampleWriter(Tenant, options.LineProtocol, options.Storage.LongestRetention);
        Reader = new RawSampleReader(storage.Series);
    }

    /// <summary>Creates a view scoped to one tenant. The view owns nothing and is not disposed.</summary>
    public OpenDatabase(OpenDatabase root, TenantId tenant)
    {
        (Storage, Telemetry, Queries) = (root.Storage, root.Telemetry, root.Queries);
        Tenant = Storage.Tenant(tenant);
        var target = new WriteTarget(Tenant.Appender, Tenant.Metadata, Tenant.Exemplars);
        LineProtocol = new LineProtocolWriter(root.LineProtocol, Tenant.Appender);
        RemoteWrite = new RemoteWriter(root.RemoteWrite, target);
        Otlp = new OtlpWriter(root.Otlp, target);
        Import = new ImportWriter(root.Import, target);
        Samples = root.Samples.For(Tenant);
        Reader = new RawSampleReader(Tenant.Series);
    }

    /// <summary>The tenant whose samples are written and read.</summary>
    public TenantStore Tenant { get; }

    public StorageEngine Storage { get; }

    public QueryEngine Queries { get; }

    public LineProtocolWriter LineProtocol { get; }

    public RemoteWriter RemoteWrite { get; }

    public OtlpWriter Otlp { get; }

    public ImportWriter Import { get; }

    public SampleWriter Samples { get; }

    public RawSampleReader Reader { get; }

    public DatabaseTelemetry Telemetry { get; }

    /// <summary>Opens the data directory and creates the components on top of it.</summary>
    /// <param name="options">The settings.</param>
    /// <param name="view">Exposes progress and readable data during recovery.</param>
    /// <param name="cancellationToken">Cancels opening.</param>
    public static async Task<OpenDatabase> OpenAsync(TimeSeriesDatabaseOptions options, RecoveryView view, CancellationToken cancellationToken)
    {
        options.Validate();
        int seed = options.RandomSeed ?? unchecked((int)options.TimeProvider.GetTimestamp());
        var services = new StorageServices(options.FileSystem, options.TimeProvider, new Random(seed), options.LoggerFactory);
        StorageEngine storage = await StorageEngine.OpenAsync(options.DataDirectory, options.Storage, services, view, cancellationToken)
            .ConfigureAwait(false);
        var telemetry = new DatabaseTelemetry(options.TimeProvider);
        try
        {
            return new OpenDatabase(storage, options, telemetry);
        }
        catch
        {
            telemetry.Dispose();
            await storage.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await Storage.DisposeAsync().ConfigureAwait(false);
        Telemetry.Dispose();
    }

    // The label limits apply to every write protocol.
    private static RemoteWriteOptions RemoteWriteOptions(LineProtocolOptions limits) => new()
    {
        MaxLabels = limits.MaxLabels,
        MaxLabelNameBytes = limits.MaxLabelNameBytes,
        MaxLabelValueBytes = limits.MaxLabelValueBytes,
        SeriesCacheBytes = limits.SeriesCacheBytes,
    };
}
