using System.Buffers;
using System.IO.Pipelines;
using Tsdb.Ingest.SeriesKeys;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Errors;
using Tsdb.Model.Records;
using Tsdb.Model.Schema;
using Tsdb.Model.Writing;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>Writes InfluxDB line protocol to a storage engine. Thread-safe; one instance serves all requests, which share its series cache.</summary>
/// <remarks>
/// An invalid line is reported and does not affect valid lines. Parsing resumes after the whole line, including its multiline strings.
/// </remarks>
internal sealed class LineProtocolWriter
{
    private const string Protocol = "line";
    private const int MaxLargeIdleSessions = 8; // a burst of large requests would otherwise retain 2.5 MiB each

    private readonly LineProtocolTarget _target;
    private readonly LineProtocolOptions _options;
    private readonly IngestMetrics _metrics;
    private readonly SkippedStringFields? _skipped;
    private readonly IdleSessions<LineSession> _sessions;

    /// <summary>Creates a writer that stores numbers only: it skips strings and records no field types.</summary>
    /// <param name="appender">The storage appender; its series handles are cached while in use.</param>
    /// <param name="options">Limits.</param>
    /// <param name="metrics">Counts what is written.</param>
    /// <exception cref="ArgumentOutOfRangeException">An option is out of its range.</exception>
    public LineProtocolWriter(IAppender appender, LineProtocolOptions options, IngestMetrics metrics)
        : this(new LineProtocolTarget(appender ?? throw new ArgumentNullException(nameof(appender))), options, metrics)
    {
    }

    /// <summary>Creates a writer that stores what the target can hold.</summary>
    internal LineProtocolWriter(LineProtocolTarget target, LineProtocolOptions options, IngestMetrics metrics)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(metrics);
        options.Validate();
        IAppender appender = target.Appender;
        (_target, _options, _metrics) = (target, options, metrics);
        var cache = new CacheGenerations<CacheGeneration>(appender, options.SeriesCacheBytes);
        _skipped = options.StringFieldSkipped is { } callback ? new SkippedStringFields(callback) : null;
        _sessions = new IdleSessions<LineSession>(() => NewSession(appender, options, cache));
        metrics.ObserveCache(Protocol, () => cache.SizeBytes);
    }

    /// <summary>Creates a writer for another tenant of the same engine, which shares the buffers and the limit of the cache.</summary>
    internal LineProtocolWriter(LineProtocolWriter shared, LineProtocolTarget target) =>
        (_target, _options, _metrics, _skipped, _sessions) = (target, shared._options, shared._metrics, shared._skipped, shared._sessions);

    /// <summary>Reads the whole body, writes the valid lines, and waits for the requested durability.</summary>
    /// <param name="body">The decompressed body; read to its end, not completed.</param>
    /// <param name="request">Precision, time of receipt and so on.</param>
    /// <param name="cancellationToken">Cancels reading or waiting; appended samples are kept.</param>
    /// <returns>A report of the written and rejected lines.</returns>
    /// <exception cref="RequestTooLargeException">The body is larger than the request allows. Lines before the limit may have been written.</exception>
    /// <exception cref="UnavailableException">Writes are unavailable. The write may be partial; retrying is safe.</exception>
    public async ValueTask<WriteReport> WriteAsync(PipeReader body, LineProtocolRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(body);
        ArgumentNullException.ThrowIfNull(request);
        ISchemaCatalog? schema = _target.Schema;
        long generation = schema is null ? 0 : await schema.BeginWriteAsync(cancellationToken).ConfigureAwait(false);
        LineSession session = Rent(request);
        try
        {
            bool isCompleted;
            do
            {
                ReadResult result = await body.ReadAsync(cancellationToken).ConfigureAwait(false);
                if (result.IsCanceled)
                {
                    throw new OperationCanceledException("Reading the body was canceled.");
                }

                try
                {
                    Feed(session, result.Buffer, request);
                }
                finally
                {
                    // Advance even on rejection: the owner of the body drains it, so that the client can read the response.
                    body.AdvanceTo(result.Buffer.End);
                }

                if (session.Context.Comments is { IsFull: true } full)
                {
                    await full.FlushAsync(cancellationToken).ConfigureAwait(false);
                }

                isCompleted = result.IsCompleted;
                if (!isCompleted && _target.Appender is IRoutingAppender router)
                {
                    if (schema is not null)
                    {
                        await schema.SaveAsync(generation, cancellationToken).ConfigureAwait(false);
                    }

                    await router.SendIfLargeAsync(session.Batch, request.Durability, cancellationToken).ConfigureAwait(false);
                }
            }
            while (!isCompleted);

            session.Finish([]);
            if (schema is not null)
            {
                // Also if this request registered nothing: it may have used cache entries of a request that is still in flight.
                await schema.SaveAsync(generation, cancellationToken).ConfigureAwait(false);
            }

            await _target.Appender.WaitAsync(session.Batch, request.Durability, cancellationToken).ConfigureAwait(false);
            await (session.Context.Comments?.FlushAsync(cancellationToken) ?? Task.CompletedTask).ConfigureAwait(false);
            return ReportOf(session);
        }
        catch (Exception error) when (CountWritten(session) is > 0 and long written)
        {
            throw InterruptedWrite.Describe(error, written, session.Batch);
        }
        finally
        {
            Return(session);
        }
    }

    /// <summary>Writes the valid lines of <paramref name="text"/>. They are visible on return, and become durable asynchronously.</summary>
    /// <param name="text">Complete lines; the last needs no line feed. The body limit does not apply, since the text is already in memory.</param>
    /// <param name="request">The request parameters; the durability is ignored.</param>
    /// <exception cref="UnavailableException">Writes are unavailable. The write may be partial; retrying is safe.</exception>
    public WriteReport Write(ReadOnlySpan<byte> text, LineProtocolRequest request) => Write(text, request, static (session, lines) => session.Finish(lines));

    /// <summary>Writes <see cref="RecordRow"/>s with the result of their lines. The request must have the precision of nanoseconds.</summary>
    internal WriteReport WriteRows(ReadOnlySpan<byte> rows, LineProtocolRequest request) =>
        Write(rows, request, static (session, body) => session.FinishRows(body));

    private WriteReport Write(ReadOnlySpan<byte> body, LineProtocolRequest request, Action<LineSession, ReadOnlySpan<byte>> finish)
    {
        ArgumentNullException.ThrowIfNull(request);
        LineSession session = Rent(request);
        try
        {
            finish(session, body);
            session.Context.Comments?.FlushAsync(CancellationToken.None).GetAwaiter().GetResult();
            return ReportOf(session);
        }
        catch (Exception error) when (CountWritten(session) is > 0 and long written)
        {
            throw InterruptedWrite.Describe(error, written, session.Batch);
        }
        finally
        {
            Return(session);
        }
    }

    private static WriteReport ReportOf(LineSession session) => session.Context.Comments?.Plus(session.Report()) ?? session.Report();

    private static long CountWritten(LineSession session) => session.Tally.ValuesWritten + (session.Context.Comments?.ValuesWritten ?? 0);

    private static void Feed(LineSession session, in ReadOnlySequence<byte> buffer, LineProtocolRequest request)
    {
        foreach (ReadOnlyMemory<byte> segment in buffer)
        {
            if (session.Tally.BytesRead + segment.Length > request.MaxBodyBytes)
            {
                throw new RequestTooLargeException(request.MaxBodyBytes, request.MaxBodySetting);
            }

            session.Feed(segment.Span);
        }
    }

    private LineSession NewSession(IAppender appender, LineProtocolOptions options, CacheGenerations<CacheGeneration> cache) =>
        new(appender, options, new SeriesKeyCache(cache), _target.Relabeling) { StringFields = _skipped is null ? null : new StringFieldCollector(_skipped) };

    private LineSession Rent(LineProtocolRequest request)
    {
        LineSession session = _sessions.Rent();
        session.Begin(request, _target);
        return session;
    }

    private void Return(LineSession session)
    {
        _metrics.Record(Protocol, session.Tally);
        session.End();
        session.Context.End();
        if (_sessions.Count >= MaxLargeIdleSessions)
        {
            session.Trim();
        }

        _sessions.Return(session);
    }
}
