using Tsdb.Ingest.SeriesKeys;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Errors;
using Tsdb.Model.Exemplars;
using Tsdb.Model.Metadata;
using Tsdb.Model.Writing;

namespace Tsdb.Ingest.RemoteWrite;

/// <summary>
/// Writes the messages of Prometheus remote write, 1.0 and 2.0, to an engine. Safe for concurrent use; one instance serves all requests and shares what
/// it learns.
/// </summary>
/// <remarks>A bad series never blocks a good one: it is reported, and reading goes on with the next.</remarks>
public sealed class RemoteWriter
{
    private const string Protocol = "remote_write";

    private readonly WriteTarget _target;
    private readonly IngestMetrics _metrics;
    private readonly IdleSessions<RemoteWriteSession> _sessions;

    /// <summary>Creates a writer.</summary>
    /// <param name="appender">The engine; its series handles are kept for as long as they are used.</param>
    /// <param name="metadata">Where metadata goes.</param>
    /// <param name="options">Limits.</param>
    /// <param name="metrics">Counts what is written.</param>
    /// <exception cref="ArgumentOutOfRangeException">An option is out of its range.</exception>
    public RemoteWriter(IAppender appender, IMetadataStore metadata, RemoteWriteOptions options, IngestMetrics metrics)
    {
        ArgumentNullException.ThrowIfNull(appender);
        ArgumentNullException.ThrowIfNull(metadata);
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(metrics);
        options.Validate();
        _target = new WriteTarget(appender, metadata);
        _metrics = metrics;
        var starts = new StartTimes();
        var v1Cache = new CacheGenerations<KeyTable>(appender, options.SeriesCacheBytes);
        var v2Cache = new CacheGenerations<KeyTable>(appender, options.SeriesCacheBytes);
        _sessions = new IdleSessions<RemoteWriteSession>(
            () => new RemoteWriteSession(_target, starts, options, new SeriesHandleCache(v1Cache), new SeriesHandleCache(v2Cache)));
        metrics.ObserveCache(Protocol, () => v1Cache.SizeBytes + v2Cache.SizeBytes);
    }

    /// <summary>Creates a writer for another tenant of the same engine, which shares the buffers and the limit of the cache.</summary>
    internal RemoteWriter(RemoteWriter shared, WriteTarget target) => (_target, _metrics, _sessions) = (target, shared._metrics, shared._sessions);

    /// <summary>Takes exemplars; null drops them.</summary>
    public IExemplarStore? Exemplars
    {
        get => _target.Exemplars;
        init => _target = _target with { Exemplars = value };
    }

    /// <summary>Writes the good series of a message and completes when they, and its metadata, are as durable as the request asks.</summary>
    /// <param name="message">The message, decompressed; borrowed until this completes.</param>
    /// <param name="request">Version and durability.</param>
    /// <param name="cancellationToken">Stops waiting; what was appended stays.</param>
    /// <returns>What was written and what was refused.</returns>
    /// <exception cref="MalformedMessageException">It is no message of that version. Nothing was written, unless it says so.</exception>
    /// <exception cref="UnavailableException">The engine cannot take writes now. Part may have been written; writing all again is harmless.</exception>
    public async ValueTask<RemoteWriteReport> WriteAsync(
        ReadOnlyMemory<byte> message, RemoteWriteRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        RemoteWriteSession session = _sessions.Rent();
        try
        {
            session.Write(message.Span, request.Version, _target);
            await session.Sink.WaitAsync(request.Durability, cancellationToken).ConfigureAwait(false);
            return session.Report();
        }
        finally
        {
            _metrics.Record(Protocol, session.Sink.Tally);
            _sessions.Return(session, message.Length);
        }
    }
}
