using Tsdb.Ingest.RemoteWrite;
using Tsdb.Ingest.SeriesKeys;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Errors;
using Tsdb.Model.Exemplars;
using Tsdb.Model.Metadata;
using Tsdb.Model.Reading;
using Tsdb.Model.Writing;

namespace Tsdb.Ingest.Otlp;

/// <summary>
/// Writes the metrics that OpenTelemetry's programs send to an engine, as series named the way Prometheus names them. Safe for concurrent use; one instance
/// serves all requests and shares what it learns.
/// </summary>
/// <remarks>A bad point never blocks a good one: it is reported, and reading goes on with the next.</remarks>
public sealed class OtlpWriter
{
    private const string Protocol = "otlp";

    private readonly WriteTarget _target;
    private readonly IngestMetrics _metrics;
    private readonly IdleSessions<OtlpSession> _sessions;

    /// <summary>Creates a writer.</summary>
    /// <param name="appender">The engine; its series handles are kept for as long as they are used.</param>
    /// <param name="series">What the engine holds: deltas are added to the last samples there.</param>
    /// <param name="metadata">Where metadata goes.</param>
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
        var known = new CacheGenerations<KeyTable>(appender, limits.SeriesCacheBytes);
        var ledger = new DeltaLedger();
        var owners = new SeriesOwners(appender.ShardCount);
        StartTimes? starts = options.KeepStartTimes ? new StartTimes() : null;
        _sessions = new IdleSessions<OtlpSession>(() =>
        {
            var tree = new SeriesTree(known);
            var sink = new SampleSink(_target, limits.Limits, tree) { Starts = starts };
            return new OtlpSession(options, limits.Limits, tree, sink, new StoredTotals(series, sink), ledger, owners);
        });
        metrics.ObserveCache(Protocol, () => known.SizeBytes);
    }

    /// <summary>Creates a writer for another tenant of the same engine, which shares the buffers and the limit of the cache.</summary>
    internal OtlpWriter(OtlpWriter shared, WriteTarget target) => (_target, _metrics, _sessions) = (target, shared._metrics, shared._sessions);

    /// <summary>Takes exemplars; null drops them.</summary>
    public IExemplarStore? Exemplars
    {
        get => _target.Exemplars;
        init => _target = _target with { Exemplars = value };
    }

    /// <summary>Writes the good points of a message and completes when they, and its metadata, are as durable as asked.</summary>
    /// <param name="message">An <c>ExportMetricsServiceRequest</c> in protobuf, decompressed; borrowed until this completes.</param>
    /// <param name="durability">When the write counts as done.</param>
    /// <param name="cancellationToken">Stops waiting; what was appended stays.</param>
    /// <returns>What was written and what was refused.</returns>
    /// <exception cref="MalformedMessageException">It is no such message. Nothing was written, unless it says so.</exception>
    /// <exception cref="UnavailableException">The engine cannot take writes now. Part may have been written; writing all again is harmless.</exception>
    public async ValueTask<OtlpReport> WriteAsync(ReadOnlyMemory<byte> message, Durability durability, CancellationToken cancellationToken)
    {
        OtlpSession session = _sessions.Rent();
        try
        {
            session.Write(message.Span, _target);
            await session.Sink.WaitAsync(durability, cancellationToken).ConfigureAwait(false);
            return session.Report();
        }
        finally
        {
            _metrics.Record(Protocol, session.Sink.Tally);
            _sessions.Return(session, message.Length);
        }
    }
}
