using System.Buffers;
using System.IO.Pipelines;
using Tsdb.Import.Csv;
using Tsdb.Import.Exposition;
using Tsdb.Import.JsonLines;
using Tsdb.Import.Lines;
using Tsdb.Import.Series;
using Tsdb.Ingest;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Ingest.SeriesKeys;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Errors;
using Tsdb.Model.Exemplars;
using Tsdb.Model.Metadata;
using Tsdb.Model.Schema;
using Tsdb.Model.Writing;

namespace Tsdb.Import;

/// <summary>Imports samples from the text formats of other databases. Thread-safe; one instance serves all requests, which share its series cache.</summary>
/// <remarks>An invalid line is reported and skipped; it does not affect valid lines.</remarks>
internal sealed class ImportWriter
{
    private const int MaxLargeIdleSessions = 8; // a burst of large requests would otherwise retain several MB each
    private const int PointSliceBytes = 4 << 10; // default values can make points much longer than their rows
    private const int JsonSampleBytes = 64 << 10; // JSON lines have no layout to determine, only an encoding and line endings

    private readonly WriteTarget _target;
    private readonly LineProtocolOptions _options;
    private readonly IngestMetrics _metrics;
    private readonly bool _isTransient; // serves one request, so its cache gets no gauge
    private readonly IdleSessions<ImportSession>[] _sessions; // by format

    /// <summary>Creates a writer.</summary>
    /// <param name="appender">The storage appender; its series handles are cached while in use.</param>
    /// <param name="metadata">The metadata store.</param>
    /// <param name="options">Label and batch limits.</param>
    /// <param name="metrics">Counts what is written.</param>
    /// <exception cref="ArgumentOutOfRangeException">An option is out of its range.</exception>
    public ImportWriter(IAppender appender, IMetadataStore metadata, LineProtocolOptions options, IngestMetrics metrics)
        : this(new WriteTarget(appender, metadata), options, metrics, isTransient: false)
    {
    }

    private ImportWriter(WriteTarget target, LineProtocolOptions options, IngestMetrics metrics, bool isTransient)
    {
        ArgumentNullException.ThrowIfNull(target.Appender);
        ArgumentNullException.ThrowIfNull(target.Metadata);
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(metrics);
        options.Validate();
        (_target, _options, _metrics, _isTransient) = (target, options, metrics, isTransient);
        _sessions = [.. Enum.GetValues<ImportFormat>().Where(format => format != ImportFormat.PrometheusProtobuf).Select(format => Sessions(format, options))];
    }

    /// <summary>Creates a writer for another tenant of the same engine, which shares the buffers and the limit of the cache.</summary>
    internal ImportWriter(ImportWriter shared, WriteTarget target) =>
        (_target, _options, _metrics, _sessions) = (target, shared._options, shared._metrics, shared._sessions);

    /// <summary>The exemplar store; null (the default) discards exemplars.</summary>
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

    /// <summary>Writes the typed points of annotated CSV. Without it, such a file needs <see cref="ImportRequest.Columns"/>.</summary>
    internal PointWriter? Points { get; init; }

    /// <summary>Resolves the database and policy of a request; null if the target has none.</summary>
    internal DatabaseResolver? Databases { get; init; }

    /// <summary>The catalog of those databases.</summary>
    internal ISchemaCatalog? Catalog { get; init; }

    /// <summary>Reads the whole body, writes the valid lines, and waits for the requested durability.</summary>
    /// <param name="body">The decompressed body; read to its end, not completed.</param>
    /// <param name="request">Format, labels to add and so on.</param>
    /// <param name="cancellationToken">Cancels reading or waiting; appended samples are kept.</param>
    /// <returns>A report of the written and rejected lines.</returns>
    /// <exception cref="RequestTooLargeException">The body is larger than the request allows. Lines before the limit may have been written.</exception>
    /// <exception cref="MalformedMessageException">
    /// The body does not match its format, the column description is invalid, or the layout is ambiguous. The message says if anything was written.
    /// </exception>
    /// <exception cref="UnavailableException">Writes are unavailable. The write may be partial; retrying is safe.</exception>
    public async ValueTask<WriteReport> WriteAsync(PipeReader body, ImportRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(body);
        ArgumentNullException.ThrowIfNull(request);
        if (request.Format == ImportFormat.PrometheusProtobuf)
        {
            body = await FamilyMessages.ToTextAsync(body, request, cancellationToken).ConfigureAwait(false);
            request = request with { Format = ImportFormat.PrometheusText, Encoding = null, MaxBodyBytes = long.MaxValue };
        }

        int sampleBytes = request.Format == ImportFormat.JsonLines ? JsonSampleBytes : ImportText.MaxSampleBytes;
        ImportText text = await ImportText.OpenAsync(body, request.Encoding, sampleBytes, cancellationToken).ConfigureAwait(false);
        await using (text.ConfigureAwait(false))
        {
            if (text.Sample.BinaryFault is { } fault)
            {
                throw new MalformedMessageException(fault);
            }

            if (request.Format == ImportFormat.PrometheusText && ExpositionSample.IsOpenMetrics(text.Sample))
            {
                request = request with { Format = ImportFormat.OpenMetrics, IsLenient = true };
            }

            if (request is { Format: ImportFormat.Csv, Columns: null or "" } && Points is not null && CsvHeaders.DetectAnnotated(text.Sample, null) is not null)
            {
                request = request with { IsAnnotated = true };
            }
            else if (Databases is not null)
            {
                ResolvedDatabase? named = await Databases.ResolveSamplesAsync(request.Database, request.RetentionPolicy, registers: true, cancellationToken)
                    .ConfigureAwait(false);
                request = request with { Resolved = named ?? request.Resolved };
            }

            request = request with { Databases = Databases };
            if (request.Format is ImportFormat.JsonLines or ImportFormat.Csv && (Catalog, Databases) is ({ } catalog, { } databases))
            {
                long generation = await catalog.BeginWriteAsync(cancellationToken).ConfigureAwait(false);
                request = request with { Schema = new ImportedSchema(catalog, databases, generation) };
            }

            // The strings of an export belong to its samples, which ignore the rule of their table.
            var rules = new RuleChoice(RowSource.Lines, request.Duplicates ?? (request.IsAnnotated ? null : TsdbDuplicates.Overwrite));
            request = request with { Points = Points is null ? null : PointBuffer.For(Points, request, rules, _options.MaxReportedErrors) };
            return await WriteLinesAsync(text, request, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Creates a writer for one request whose samples the caller buffers. It has its own series cache: the handles are the buffer's.</summary>
    internal ImportWriter Into(IAppender buffer, IMetadataStore metadata) =>
        new(_target with { Appender = buffer, Metadata = metadata }, _options, _metrics, isTransient: true);

    private async ValueTask<WriteReport> WriteLinesAsync(ImportText text, ImportRequest request, CancellationToken cancellationToken)
    {
        IdleSessions<ImportSession> idle = _sessions[(int)request.Format];
        ImportSession session = idle.Rent();
        try
        {
            session.Begin(request, _target, text.Sample);
            bool isCompleted;
            do
            {
                ReadResult result = await text.Reader.ReadAsync(cancellationToken).ConfigureAwait(false);
                try
                {
                    await FeedAsync(session, result.Buffer, request, cancellationToken).ConfigureAwait(false);
                }
                finally
                {
                    // Advance even on rejection: the owner of the body drains it, so that the client can read the response.
                    text.Reader.AdvanceTo(result.Buffer.End);
                }

                isCompleted = result.IsCompleted;
                if (session.Sink.Router is { } router)
                {
                    await router.SendIfLargeAsync(session.Sink.Batch, request.Durability, cancellationToken).ConfigureAwait(false);
                }
            }
            while (!isCompleted);

            session.Finish();
            await (request.Schema?.SaveAsync(cancellationToken) ?? Task.CompletedTask).ConfigureAwait(false);
            await session.Sink.WaitAsync(request.Durability, cancellationToken).ConfigureAwait(false);
            await (request.Points?.FlushAsync(cancellationToken) ?? Task.CompletedTask).ConfigureAwait(false);
            return request.Points?.Plus(session.Report()) ?? session.Report();
        }
        catch (Exception error) when ((_isTransient ? 0 : session.Sink.Tally.ValuesWritten) + (request.Points?.ValuesWritten ?? 0) is > 0 and long written)
        {
            throw InterruptedWrite.Describe(error, written, session.Sink.Batch);
        }
        finally
        {
            _metrics.Record(Protocol(request.Format), session.Sink.Tally);
            session.End();
            if (idle.Count >= MaxLargeIdleSessions)
            {
                session.Sink.Batch.Trim();
            }

            idle.Return(session, session.LongestLineBytes);
        }
    }

    private static async ValueTask FeedAsync(ImportSession session, ReadOnlySequence<byte> buffer, ImportRequest request, CancellationToken cancellationToken)
    {
        foreach (ReadOnlyMemory<byte> segment in buffer)
        {
            if (session.Sink.Tally.BytesRead + segment.Length > request.MaxBodyBytes)
            {
                throw new RequestTooLargeException(request.MaxBodyBytes, request.MaxBodySetting);
            }

            int step = request.IsAnnotated ? PointSliceBytes : segment.Length;
            for (int at = 0; at < segment.Length; at += step)
            {
                session.Feed(segment.Span.Slice(at, Math.Min(step, segment.Length - at)));
                if (request.Points is { IsFull: true } points)
                {
                    await points.FlushAsync(cancellationToken).ConfigureAwait(false);
                }
            }
        }
    }

    private static string Protocol(ImportFormat format) => format switch
    {
        ImportFormat.PrometheusText => "prometheus_text",
        ImportFormat.OpenMetrics => "openmetrics",
        ImportFormat.Csv => "csv",
        _ => "json_lines",
    };

    private IdleSessions<ImportSession> Sessions(ImportFormat format, LineProtocolOptions options)
    {
        var limits = new SeriesLimits(
            options.MaxLabels, options.MaxLabelNameBytes, options.MaxLabelValueBytes, options.SamplesPerAppend, options.MaxReportedErrors);
        var known = new CacheGenerations<KeyTable>(_target.Appender, options.SeriesCacheBytes);
        if (!_isTransient)
        {
            _metrics.ObserveCache(Protocol(format), () => known.SizeBytes);
        }

        StartTimes? starts = null;
        return new IdleSessions<ImportSession>(() =>
        {
            var cache = new SeriesHandleCache(known);
            var sink = new SampleSink(_target, limits, cache)
            {
                Starts = format == ImportFormat.OpenMetrics ? LazyInitializer.EnsureInitialized(ref starts) : null,
            };
            var series = new ImportedSeries(sink, limits, cache);
            var results = new LineResults(sink, options.MaxReportedErrors);
            ILineReader reader = format switch
            {
                ImportFormat.PrometheusText => new ExpositionLineReader(series, sink, isOpenMetrics: false),
                ImportFormat.OpenMetrics => new ExpositionLineReader(series, sink, isOpenMetrics: true),
                ImportFormat.Csv => new CsvLineReader(series, sink, results),
                _ => new JsonLineReader(series, sink, results),
            };
            return new ImportSession(sink, reader, results);
        });
    }
}
