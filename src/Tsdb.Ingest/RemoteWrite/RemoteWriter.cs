using Tsdb.Ingest.SeriesKeys;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Errors;
using Tsdb.Model.Exemplars;
using Tsdb.Model.Metadata;
using Tsdb.Model.Writing;

namespace Tsdb.Ingest.RemoteWrite;

/// <summary>
/// Writes Prometheus remote-write 1.0 and 2.0 messages to a storage engine. Thread-safe; one instance serves all requests, which share its series cache.
/// </summary>
/// <remarks>An invalid series is reported and skipped; it does not affect valid series.</remarks>
internal sealed class RemoteWriter
{
    private const string Protocol = "remote_write";

    private readonly WriteTarget _target;
    private readonly IngestMetrics _metrics;
    private readonly IdleSessions<RemoteWriteSession> _sessions;

    /// <summary>Creates a writer.</summary>
    /// <param name="appender">The storage appender; its series handles are cached while in use.</param>
    /// <param name="metadata">The metadata store.</param>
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

    /// <summary>The exemplar store; null discards exemplars.</summary>
    public IExemplarStore? Exemplars
    {
        get => _target.Exemplars;
        init => _target = _target with { Exemplars = value };
    }

    /// <summary>Changes or drops series; null for none.</summary>
    internal Relabeling? Relabeling
    {
        get => _target.Relabeling;
        init => _target = _target with { Relabeling = value };
    }

    /// <summary>The tenant's HA elections; required with <see cref="RemoteWriteOptions.Ha"/>.</summary>
    internal ClaimCache? Claims { get; init; }

    /// <summary>Writes the valid series of a message, and waits until they and the metadata have the requested durability.</summary>
    /// <param name="message">The message, decompressed; borrowed until this completes.</param>
    /// <param name="request">Version and durability.</param>
    /// <param name="cancellationToken">Cancels the wait; appended samples are kept.</param>
    /// <returns>A report of the written and rejected series.</returns>
    /// <exception cref="MalformedMessageException">
    /// The message is invalid for that protocol version. Nothing was written unless the exception states otherwise.
    /// </exception>
    /// <exception cref="UnavailableException">Writes are unavailable. The write may be partial; retrying is safe.</exception>
    public async ValueTask<RemoteWriteReport> WriteAsync(
        ReadOnlyMemory<byte> message, RemoteWriteRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        RemoteWriteSession session = _sessions.Rent();
        try
        {
            session.Select(request.Labels);
            session.Write(message.Span, request.Version, _target, Claims);
            while (session.Replicas is { HasHeld: true } replicas)
            {
                Range[] held = await replicas.ClaimAsync(cancellationToken).ConfigureAwait(false);
                session.WriteHeld(message.Span, request.Version, held);
            }

            await session.Sink.WaitAsync(request.Durability, cancellationToken).ConfigureAwait(false);
            session.Replicas?.ThrowIfUndecided();
            return session.Report();
        }
        catch (Exception error) when (error is not MalformedMessageException && session.Sink.Tally.ValuesWritten > 0)
        {
            throw InterruptedWrite.Describe(error, session.Sink.Tally.ValuesWritten, session.Sink.Batch);
        }
        finally
        {
            _metrics.Record(Protocol, session.Sink.Tally);
            _sessions.Return(session, message.Length);
        }
    }
}
