using Tsdb.Ingest.RemoteWrite;
using Tsdb.Ingest.SeriesKeys;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Errors;
using Tsdb.Model.Exemplars;
using Tsdb.Model.Labels;
using Tsdb.Model.Metadata;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Writing;

namespace Tsdb.Ingest.Otlp;

/// <summary>
/// Writes OTLP metrics to a storage engine, naming series as Prometheus does. Thread-safe; one instance serves all requests, which share its series cache.
/// </summary>
/// <remarks>An invalid point is reported and skipped; it does not affect valid points.</remarks>
internal sealed class OtlpWriter
{
    private const string Protocol = "otlp";

    private readonly WriteTarget _target;
    private readonly IngestMetrics _metrics;
    private readonly OtlpSessions _sessions;

    /// <summary>Creates a writer.</summary>
    /// <param name="appender">The storage appender; its series handles are cached while in use.</param>
    /// <param name="series">The stored series, whose last samples deltas are added to.</param>
    /// <param name="metadata">The metadata store.</param>
    /// <param name="options">How names are translated, and what becomes labels.</param>
    /// <param name="limits">The limits, as those of remote write.</param>
    /// <param name="metrics">Counts what is written.</param>
    /// <exception cref="ArgumentOutOfRangeException">A limit is out of its range.</exception>
    public OtlpWriter(
        IAppender appender, ISeriesSource series, IMetadataStore metadata, OtlpOptions options, RemoteWriteOptions limits, IngestMetrics metrics)
    {
        ArgumentNullException.ThrowIfNull(appender);
        ArgumentNullException.ThrowIfNull(series);
        ArgumentNullException.ThrowIfNull(metadata);
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(limits);
        ArgumentNullException.ThrowIfNull(metrics);
        limits.Validate();
        _target = new WriteTarget(appender, metadata);
        _metrics = metrics;
        Separate = new SeparateSeries(series, appender.Tenant, TimeProvider.System);
        var ledgers = new DeltaLedgers();
        var owners = new SeriesOwners(appender.ShardCount);
        StartTimes? starts = options.KeepStartTimes ? new StartTimes() : null;
        _sessions = new OtlpSessions(options, () => new CacheGenerations<KeyTable>(appender, limits.SeriesCacheBytes), (translation, known) =>
        {
            var tree = new SeriesTree(known);
            var sink = new SampleSink(_target, limits.Limits, tree) { Starts = starts };
            return new OtlpSession(translation, limits.Limits, tree, sink, new StoredTotals(series, sink), ledgers, owners);
        });
        metrics.ObserveCache(Protocol, () => _sessions.CacheBytes);
    }

    /// <summary>Creates a writer for another tenant of the same engine, which shares the buffers and the limit of the cache.</summary>
    internal OtlpWriter(OtlpWriter shared, WriteTarget target, SeparateSeries separate) =>
        (_target, _metrics, _sessions, Separate) = (target, shared._metrics, shared._sessions, separate);

    /// <summary>The exemplar store; null discards exemplars.</summary>
    public IExemplarStore? Exemplars
    {
        get => _target.Exemplars;
        init => _target = _target with { Exemplars = value };
    }

    /// <summary>The tenant's series that tell senders apart.</summary>
    internal SeparateSeries Separate { private get; init; }

    /// <summary>Changes or drops series; null for none.</summary>
    internal Relabeling? Relabeling
    {
        get => _target.Relabeling;
        init => _target = _target with { Relabeling = value };
    }

    /// <summary>Writes the valid points of a message, and waits until they and the metadata have the requested durability.</summary>
    /// <param name="message">An <c>ExportMetricsServiceRequest</c> in protobuf, decompressed; borrowed until this completes.</param>
    /// <param name="durability">The durability to wait for.</param>
    /// <param name="cancellationToken">Cancels the wait; appended samples are kept.</param>
    /// <returns>A report of the written and rejected points.</returns>
    /// <exception cref="MalformedMessageException">The message is malformed. Nothing was written unless the exception states otherwise.</exception>
    /// <exception cref="UnavailableException">Writes are unavailable. The write may be partial; retrying is safe.</exception>
    public ValueTask<OtlpReport> WriteAsync(ReadOnlyMemory<byte> message, Durability durability, CancellationToken cancellationToken) =>
        WriteAsync(message, RequestLabels.None, durability, cancellationToken);

    /// <summary>Also adds labels to each series.</summary>
    internal async ValueTask<OtlpReport> WriteAsync(
        ReadOnlyMemory<byte> message, RequestLabels labels, Durability durability, CancellationToken cancellationToken)
    {
        IdleSessions<OtlpSession> idle = _sessions.Idle;
        OtlpSession session = idle.Rent();
        try
        {
            session.Write(message.Span, labels, _target, Separate);
            await session.Sink.WaitAsync(durability, cancellationToken).ConfigureAwait(false);
            return session.Finish();
        }
        catch (Exception error) when (error is not MalformedMessageException && session.Sink.Tally.ValuesWritten > 0)
        {
            throw InterruptedWrite.Describe(error, session.Sink.Tally.ValuesWritten, session.Sink.Batch);
        }
        finally
        {
            _metrics.Record(Protocol, session.Sink.Tally);
            idle.Return(session, message.Length);
        }
    }

    /// <summary>Changes the names and labels of later requests, for all tenants. The totals of deltas continue.</summary>
    internal void ChangeTranslation(OtlpOptions options) => _sessions.Change(options);

    /// <summary>Applies <see cref="DeferredPoints"/> of one tenant. The samples are visible on return, but not yet durable.</summary>
    /// <param name="appender">The tenant's appender, which resolved the series.</param>
    /// <param name="operations">The operations, with the labels of their series as the tenant wrote them.</param>
    internal RoutedWrite Apply(IAppender appender, IEnumerable<(SeriesHandle Series, LabelSet Labels, byte[] Operation)> operations)
    {
        IdleSessions<OtlpSession> idle = _sessions.Idle;
        OtlpSession session = idle.Rent();
        try
        {
            return session.Apply(operations, _target with { Appender = appender });
        }
        finally
        {
            idle.Return(session);
        }
    }
}
