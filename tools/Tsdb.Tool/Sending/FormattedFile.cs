using System.Buffers;
using System.Runtime.CompilerServices;
using Tsdb.Import;
using Tsdb.Import.Csv;
using Tsdb.Import.Lines;
using Tsdb.Import.Series;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.LineProtocol;

namespace Tsdb.Tool.Sending;

/// <summary>
/// Reads a file in a format other than line protocol as self-contained chunks of complete records. Each repeats the lines that it depends on, such as the
/// header, and carries the detected parameters, such as the delimiter.
/// </summary>
internal sealed class FormattedFile
{
    private const int ChunkBytes = 4 << 20;

    private readonly string _name;
    private readonly ImportFormat _format;
    private readonly Dictionary<string, string> _parameters;
    private readonly CsvHeaders? _headers;
    private readonly ArrayBufferWriter<byte> _text = new();
    private byte[] _context = []; // what the next chunk begins with
    private long _linesBefore;

    /// <summary>Determines the layout of a file.</summary>
    /// <param name="name">The file's name, for messages.</param>
    /// <param name="format">Its format.</param>
    /// <param name="specified">The <see cref="ImportParameters"/> that the user has stated.</param>
    /// <param name="sample">Its start.</param>
    /// <exception cref="Ingest.RemoteWrite.MalformedMessageException">The file lacks a column or is ambiguous.</exception>
    public FormattedFile(string name, ImportFormat format, IReadOnlyDictionary<string, string> specified, TextSample sample)
    {
        (_name, _format, _parameters) = (name, format, new Dictionary<string, string>(specified));
        _parameters.Remove(ImportParameters.TextEncoding); // the chunks are UTF-8
        ImportRequest request = ImportParameters.Read(format, _parameters.GetValueOrDefault);
        IsWhole = request.KeepsDuplicates;
        _headers = format == ImportFormat.Csv ? CsvHeaders.DetectAnnotated(sample, request.Csv.Delimiter) : null;
        FollowsTables = _headers is not null && request.Duplicates is null && !IsQueryResult(sample, request.Csv.Delimiter);
        CsvLayout? table = format == ImportFormat.Csv && _headers is null ? CsvLayoutDetector.Detect(sample, request) : null;
        _headers ??= table is null ? null : new CsvHeaders(table, CsvColumns.Parse(request.Columns).KeyName);
        DetectedUnit = request.Precision is not null ? null : format == ImportFormat.Csv ? table?.DetectedUnit : FileFormat.DetectUnit(sample, format);

        // Not as the stated unit: that would switch off the rejection of timestamps in another unit further down.
        AddParameter(ImportParameters.DefaultPrecision, DetectedUnit is { } unit ? WriteAddress.FormatUnit(unit) : null);
        AddParameter(ImportParameters.Delimiter, _headers is null ? null : ((char)_headers.Delimiter).ToString());
        AddParameter(ImportParameters.DecimalSeparator, table?.DecimalSeparator?.ToString());
        AddParameter(ImportParameters.TimeFormat, table is { TimeFormat.IsInterval: true } ? CsvTimeFormat.Interval : null);
        AddParameter(ImportParameters.DateOrder, table?.DateOrder is { } order ? (order == CsvDateOrder.DayFirst ? "dmy" : "mdy") : null);
    }

    /// <summary>The unit that the first timestamp shows; null if it shows none, or the unit was stated.</summary>
    public LineProtocolPrecision? DetectedUnit { get; }

    /// <summary>True if it may have identical rows, and their table's rule decides about them.</summary>
    public bool FollowsTables { get; }

    /// <inheritdoc cref="ChunkOrigin.IsWhole"/>
    public bool IsWhole { get; set; }

    private static ReadOnlySpan<byte> EofMarker => "# EOF\n"u8;

    /// <summary>Reads the lines.</summary>
    /// <exception cref="InvalidDataException">The compressed file is corrupt or truncated, or a line exceeds the server's limit.</exception>
    public IAsyncEnumerable<TextChunk> ReadAsync(Stream text, CancellationToken cancellationToken) => ReadAsync(text, ChunkBytes, cancellationToken);

    /// <summary>Reads the lines in chunks of about a given size.</summary>
    public async IAsyncEnumerable<TextChunk> ReadAsync(Stream text, int chunkBytes, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        byte[] bytes = new byte[chunkBytes];
        int count = 0;
        bool isAtEnd = false;
        while (!isAtEnd)
        {
            count += await text.ReadAtLeastAsync(bytes.AsMemory(count), bytes.Length - count, throwOnEndOfStream: false, cancellationToken);
            isAtEnd = count < bytes.Length;
            int end = isAtEnd ? count : IsWhole ? 0 : FindEnd(bytes.AsSpan(0, count));
            if (end > 0)
            {
                yield return CreateChunk(bytes.AsSpan(0, end), isAtEnd);
                bytes.AsSpan(end, count - end).CopyTo(bytes);
                count -= end;
            }
            else if (!isAtEnd)
            {
                ChunkOrigin.CheckWholeSize(IsWhole ? bytes.Length : 0);
                if (bytes.Length > ImportSession.MaxLineBytes && !IsWhole)
                {
                    throw new InvalidDataException($"the next line is longer than {ImportSession.MaxLineBytes >> 20} MiB, or has an unclosed quote");
                }

                Array.Resize(ref bytes, bytes.Length * 2);
            }
        }
    }

    private void AddParameter(string parameter, string? value)
    {
        if (value is not null)
        {
            _parameters.TryAdd(parameter, value);
        }
    }

    private int FindEnd(ReadOnlySpan<byte> text) =>
        _headers is null ? text.LastIndexOf((byte)'\n') + 1 : new CsvFields(_headers.Delimiter).MeasureRecords(text);

    private TextChunk CreateChunk(ReadOnlySpan<byte> text, bool isLast)
    {
        _text.ResetWrittenCount();
        _text.Write(_context);
        _text.Write(text);
        if (_format == ImportFormat.OpenMetrics && !isLast && !text.TrimEnd("\r\n"u8).EndsWith(EofMarker[..^1]))
        {
            _text.Write(EofMarker);
        }
        else if (_linesBefore > 0 && text[^1] != '\n')
        {
            _text.Write("\n"u8); // a body without any line feed looks like one that has lost them
        }

        int lines = text.Count((byte)'\n') + (text[^1] == '\n' ? 0 : 1); // the last one needs no line feed
        var chunk = TextChunk.Copy(_text.WrittenSpan, lines, 0);
        chunk.Origin = new ChunkOrigin(_name, _linesBefore - _context.AsSpan().Count((byte)'\n'), LineProtocolPrecision.Nanoseconds, null)
        {
            Format = _format,
            Parameters = _parameters,
            IsWhole = IsWhole,
        };
        if (_headers is not null)
        {
            _context = isLast ? [] : LastHeaders(_headers, text, _linesBefore == 0 ? _headers.SkippedLines : 0);
        }
        else if (_format is ImportFormat.PrometheusText or ImportFormat.OpenMetrics && LastMetadata(text) is { Length: > 0 } metadata)
        {
            _context = metadata;
        }

        _linesBefore += lines;
        return chunk;
    }

    // The rows of a database have no equal keys.
    private static bool IsQueryResult(TextSample sample, char? delimiter)
    {
        CsvHeaders headers = CsvHeaders.DetectAnnotated(sample, delimiter)!;
        LastHeaders(headers, sample.Lines, headers.SkippedLines);
        return headers.IsQueryResult;
    }

    private static byte[] LastHeaders(CsvHeaders headers, ReadOnlySpan<byte> text, int skippedLines)
    {
        for (int i = 0; i < skippedLines; i++)
        {
            text = text[(text.IndexOf((byte)'\n') + 1)..];
        }

        var row = new CsvFields(headers.Delimiter);
        while (!text.IsEmpty)
        {
            ReadOnlySpan<byte> record = text = ByteOrderMark.IsAt(text, 0) ? text[ByteOrderMark.Length..] : text;
            CsvSplit split = row.Take(ref text);
            if (split == CsvSplit.OpenQuote)
            {
                text = record[(record.IndexOf((byte)'\n') + 1)..]; // like the server, read the lines after a stray quote on their own
            }
            else if (split == CsvSplit.Complete && !row.IsBlank)
            {
                headers.TryTake(row, record[..^text.Length].TrimEnd("\r\n"u8));
            }
        }

        return headers.Context();
    }

    // The comments around the last # TYPE: the samples that follow belong to them.
    private static byte[] LastMetadata(ReadOnlySpan<byte> text)
    {
        int type = text.LastIndexOf("# TYPE "u8);
        if (type < 0 || (type > 0 && text[type - 1] != '\n'))
        {
            return [];
        }

        int start = type;
        while (start > 0 && text[..(start - 1)].LastIndexOf((byte)'\n') + 1 is var previous && text[previous..].StartsWith("# "u8))
        {
            start = previous;
        }

        int end = type;
        while (text[end..].StartsWith("# "u8) && text[end..].IndexOf((byte)'\n') is var length and >= 0)
        {
            end += length + 1;
        }

        return text[start..end].ToArray();
    }
}
