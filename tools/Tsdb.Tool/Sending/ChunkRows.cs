using System.Buffers;
using System.Collections.Specialized;
using System.Diagnostics.Metrics;
using System.Globalization;
using System.IO.Pipelines;
using System.Text;
using System.Web;
using Tsdb.Import;
using Tsdb.Ingest;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Ingest.SeriesKeys;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;

namespace Tsdb.Tool.Sending;

/// <summary>
/// Finds the rows in the chunks of one file with the server's parsers, and rewrites chunks with other times. A server sees only one request at a time, so only
/// the tool can compare all rows of a file. Not thread-safe.
/// </summary>
/// <param name="address">The server's address; null for a data directory.</param>
/// <param name="nowNs">The time of rows without one.</param>
internal sealed class ChunkRows(Uri? address, long nowNs) : IDisposable
{
    private const long MaxSeriesBytes = 128 << 20;

    // The server applies its own limits.
    private static readonly LineProtocolOptions Widest = new()
    {
        MaxLineBytes = 32 << 20,
        MaxLabels = 1024,
        MaxLabelNameBytes = int.MaxValue,
        MaxLabelValueBytes = int.MaxValue,
        SamplesPerAppend = 1,
    };

    private readonly NameValueCollection _query = HttpUtility.ParseQueryString(address?.Query ?? "");
    private readonly ArrayBufferWriter<byte> _text = new();
    private readonly ArrayBufferWriter<byte> _points = new();
    private readonly List<string> _errors = [];
    private Parsers? _parsers;
    private long _nowNs = nowNs;

    /// <summary>True if the rows without a time get another one in each chunk, as they do from a server.</summary>
    public bool HasTimePerChunk { get; init; }

    /// <summary>True if a chunk of a Prometheus format was rewritten, which keeps only its samples.</summary>
    public bool OmitsMetadata { get; private set; }

    /// <summary>Passes the valid rows of a chunk to a visitor.</summary>
    /// <param name="chunk">The chunk; disposed unless it is returned.</param>
    /// <param name="visit">The visitor.</param>
    /// <param name="retimes">True to return the rows with the times that the visitor gives them, and false to return the chunk.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    public async ValueTask<TextChunk> VisitAsync(TextChunk chunk, RowVisitor visit, bool retimes, CancellationToken cancellationToken)
    {
        if (_parsers is null || _parsers.Series.SizeBytes > MaxSeriesBytes)
        {
            _parsers?.Dispose();
            _parsers = new Parsers(_text, _points);
        }

        _nowNs += HasTimePerChunk ? LineProtocolPrecisions.NsPerUnit(LineProtocolPrecision.Hours) : 0;
        _text.ResetWrittenCount();
        _points.ResetWrittenCount();
        ChunkOrigin origin = chunk.Origin!;
        ChunkOrigin retimed = origin with { Unit = LineProtocolPrecision.Nanoseconds, IsRetimed = true };
        _errors.Clear();
        if (origin.Format is not { } format)
        {
            LineProtocolPrecision unit = ImportParameters.Read(ImportFormat.Csv, name => _query[name]).Precision ?? origin.Unit;
            VisitLines(_parsers, chunk.Text.Span, unit, InPlaceOf(chunk, visit), retimes ? retimed : null);
        }
        else
        {
            _errors.AddRange(await ImportAsync(_parsers, chunk, format, cancellationToken));
            retimed = retimed with { IsConverted = true, Format = ImportFormat.JsonLines, Parameters = ImportParameters.DestinationOf(origin.Parameters) };
            if (retimes && _parsers.HasTypedLines)
            {
                throw new InvalidDataException("it has both equal times and typed values; post it with the parameter duplicates=keep instead");
            }

            if (_points.WrittenCount > 0)
            {
                retimed = retimed with { Format = null, Database = origin.Parameters.GetValueOrDefault(ImportParameters.Database) };
                _text.Write(origin.Parameters.TryGetValue(ImportParameters.RetentionPolicy, out string? policy) ? DumpComments.PolicyComment(policy) : []);
                VisitLines(_parsers, _points.WrittenSpan, LineProtocolPrecision.Nanoseconds, visit, retimes ? retimed : null);
            }
            else
            {
                bool hasMetadata = format is ImportFormat.PrometheusText or ImportFormat.OpenMetrics;
                retimes &= _parsers.Rows.Visit(visit) || !hasMetadata;
                if (retimes)
                {
                    _parsers.Rows.AppendAll(new WriteBatch(shardCount: 1), int.MaxValue);
                    OmitsMetadata |= hasMetadata;
                }

                _parsers.Rows.Clear();
            }
        }

        if (!retimes)
        {
            return chunk;
        }

        using (chunk)
        {
            var rewritten = TextChunk.Copy(_text.WrittenSpan, chunk.LineCount, chunk.SampleCount);
            (rewritten.Origin, rewritten.Errors) = (retimed, _errors.ToArray());
            return rewritten;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _parsers?.Dispose();

    // The text of a line without its timestamp. A set of fields never ends with a space and digits.
    private static ReadOnlySpan<byte> WithoutTime(ReadOnlySpan<byte> line)
    {
        line = line.TrimEnd(" \t\r\n"u8);
        ReadOnlySpan<byte> before = line.TrimEnd("-0123456789"u8);
        return before.EndsWith(" "u8) ? before[..^1] : line;
    }

    private async ValueTask<IReadOnlyList<string>> ImportAsync(Parsers parsers, TextChunk chunk, ImportFormat format, CancellationToken cancellationToken)
    {
        ChunkOrigin origin = chunk.Origin!;
        ImportRequest request = ImportParameters.Read(format, origin.Parameters.GetValueOrDefault) with { TimestampMs = Timestamps.ToMilliseconds(_nowNs) };
        try
        {
            WriteReport report = await parsers.Imports.WriteAsync(PipeReader.Create(new ReadOnlySequence<byte>(chunk.Text)), request, cancellationToken);
            return [.. report.Errors.Select(error => origin.Describe(error.Line, error.Reason, error.Text))];
        }
        catch (MalformedMessageException malformed)
        {
            return [$"{origin.File}: {malformed.Message}"];
        }
    }

    // Rows of different databases or policies are different series. A chunk names its policy in its first lines.
    private RowVisitor InPlaceOf(TextChunk chunk, RowVisitor visit)
    {
        string? policy = null;
        ReadOnlySpan<byte> rest = chunk.Text.Span;
        while (rest.IndexOf((byte)'\n') is >= 0 and int length && DumpComments.IsContext(rest[..length]))
        {
            policy = ContextComment.TryRead(rest[..length], ContextComment.Policy);
            rest = rest[(length + 1)..];
        }

        string place = $"{_query["db"] ?? _query["bucket"] ?? chunk.Origin!.Database}\n{_query["rp"] ?? chunk.Origin!.Policy ?? policy}";
        ulong salt = KeyDigest.Of(System.Text.Encoding.UTF8.GetBytes(place)).Low;
        ulong[] salted = [];
        return (group, timeNs, series) =>
        {
            salted = salted.Length < series.Length ? new ulong[series.Length] : salted;
            for (int i = 0; i < series.Length; i++)
            {
                salted[i] = series[i] ^ salt;
            }

            return visit(group ^ salt, timeNs, salted.AsSpan(0, series.Length));
        };
    }

    // Also rewrites the lines, if they have an origin for that.
    private void VisitLines(Parsers parsers, ReadOnlySpan<byte> text, LineProtocolPrecision unit, RowVisitor visit, ChunkOrigin? retimed)
    {
        var request = new LineProtocolRequest { ReceivedNs = _nowNs, Precision = unit };
        if (retimed is null)
        {
            parsers.Lines.Write(text, request);
            parsers.Rows.Visit(visit);
            parsers.Rows.Clear();
            return;
        }

        text = text.EndsWith("\n"u8) ? text : (byte[])[.. text, (byte)'\n'];
        long placedNs = 0;
        RowVisitor place = (group, timeNs, series) => placedNs = visit(group, timeNs, series);
        while (!text.IsEmpty)
        {
            ReadOnlySpan<byte> line = text[..LineEnd.Find(text, isFinal: true)];
            text = text[line.Length..];
            WriteReport report = parsers.Lines.Write(line, request);
            parsers.Rows.Visit(place);
            parsers.Rows.Clear();
            if (report is { WrittenLines: 0, Errors: [var error, ..] })
            {
                LeaveOut(line, error, retimed);
            }
            else if (report.WrittenLines == 0)
            {
                _text.Write(line);
            }
            else if (report is { WrittenLines: 1, RefusedLines: 0 })
            {
                _text.Write(WithoutTime(line));
                System.Text.Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $" {placedNs}\n"), _text);
            }
            else
            {
                throw new InvalidDataException("a stray quote or byte order mark joins lines, so that they cannot be given other times");
            }
        }
    }

    // It might be valid in nanoseconds, so it is reported here. Its line feeds keep the numbers of the next lines.
    private void LeaveOut(ReadOnlySpan<byte> line, WriteError error, ChunkOrigin origin)
    {
        if (_errors.Count < Widest.MaxReportedErrors)
        {
            _errors.Add(origin.Describe(_text.WrittenSpan.Count((byte)'\n') + 1, error.Reason, error.Text));
        }

        for (int feeds = line.Count((byte)'\n'); feeds > 0; feeds--)
        {
            _text.Write("\n"u8);
        }
    }

    private sealed class Parsers : IDisposable
    {
        private readonly Meter _unobserved = new(nameof(ChunkRows));

        /// <param name="json">Receives the rows that are appended.</param>
        /// <param name="points">Receives annotated CSV as line protocol.</param>
        public Parsers(IBufferWriter<byte> json, IBufferWriter<byte> points)
        {
            var metrics = new IngestMetrics(_unobserved);
            Series = new LocalSeries(json);
            Rows = new HeldRows(Series);
            Lines = new LineProtocolWriter(new LineProtocolTarget(Rows, TypedAppender: Rows), Widest, metrics);
            Imports = new ImportWriter(Rows, Series, Widest, metrics)
            {
                Points = async (lines, request, cancellationToken) =>
                {
                    if (request.Database.PolicyLabel is not null)
                    {
                        HasTypedLines = true;
                        return new WriteReport();
                    }

                    foreach (ReadOnlyMemory<byte> part in (await lines.ReadAsync(cancellationToken)).Buffer)
                    {
                        points.Write(part.Span);
                    }

                    return new WriteReport();
                },
            };
        }

        /// <summary>True once the strings of an export were read, which a rewritten chunk would lack.</summary>
        public bool HasTypedLines { get; private set; }

        public LocalSeries Series { get; }

        public HeldRows Rows { get; }

        public LineProtocolWriter Lines { get; }

        public ImportWriter Imports { get; }

        public void Dispose() => _unobserved.Dispose();
    }
}
