using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using System.Text;
using Tsdb.Import.Lines;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.RemoteWrite;

namespace Tsdb.Import.Tables.Sources;

/// <summary>One pass over the rows of a table.</summary>
/// <param name="Rows">The rows, which can be read once.</param>
/// <param name="Delimiter">The delimiter of CSV; null for other formats.</param>
internal sealed record TableSource(IAsyncEnumerable<TableRow> Rows, char? Delimiter = null) : IAsyncDisposable
{
    private const int MinBufferBytes = 4 << 10;

    /// <inheritdoc cref="TableLayout.TitleRows"/>
    public int TitleRows { get; private init; }

    /// <summary>The first line before the rows, other than the header, that names the zone of the times; null if none does.</summary>
    public string? ZoneTitle { get; private init; }

    public bool IsJson { get; private init; }

    /// <summary>Whether <c>1.234</c> has a decimal point unless other cells show otherwise.</summary>
    public bool PrefersPoint => Delimiter is null or ',';

    private Func<ValueTask> Close { get; init; } = () => default;

    /// <summary>Reads CSV or JSON, whichever the bytes are. The result completes their reader.</summary>
    /// <exception cref="MalformedMessageException">They are neither.</exception>
    public static async Task<TableSource> OpenAsync(PipeReader bytes, SourceOptions options, CancellationToken cancellationToken)
    {
        ImportText text = await ImportText.OpenAsync(bytes, options.Import.Encoding, ImportText.MaxSampleBytes, cancellationToken).ConfigureAwait(false);
        try
        {
            return Open(text, options) with { Close = CloseAsync };
        }
        catch
        {
            await CloseAsync().ConfigureAwait(false);
            throw;
        }

        async ValueTask CloseAsync()
        {
            await text.DisposeAsync().ConfigureAwait(false);
            await bytes.CompleteAsync().ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => Close();

    private static TableSource Open(ImportText text, SourceOptions options)
    {
        if (text.Sample.BinaryFault is { } fault)
        {
            throw new MalformedMessageException(fault);
        }

        ImportRequest request = options.Import;
        if (JsonRowParser.IsJson(text.Sample))
        {
            return new TableSource(ReadAsync(text, new JsonRowParser(options), request)) { IsJson = true };
        }

        var layout = TableLayout.Detect(text.Sample, request.Csv.Delimiter);
        var parser = new CsvRowParser(layout, request.ReserveMemory) { QuotesText = options.QuotesText };
        return new TableSource(ReadAsync(text, parser, request), (char)layout.Table.Delimiter)
        {
            TitleRows = layout.TitleRows,
            ZoneTitle = FindZoneTitle(text.Sample.Lines, layout),
        };
    }

    private static string? FindZoneTitle(ReadOnlySpan<byte> text, TableLayout layout)
    {
        int lines = 0;
        foreach (Range range in text.Split((byte)'\n'))
        {
            ReadOnlySpan<byte> line = text[range].TrimEnd((byte)'\r');
            if (++lines > layout.Table.SkippedLines)
            {
                break;
            }

            if (layout.Table.Header.AsSpan().IndexOf(line) < 0 && Encoding.UTF8.GetString(line) is var title && HeaderZones.OfTitle(title) is [_, ..])
            {
                return title.Trim('#', ' ', '"', (char)layout.Table.Delimiter);
            }
        }

        return null;
    }

    private static async IAsyncEnumerable<TableRow> ReadAsync(
        ImportText text, IRowParser parser, ImportRequest request, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        using Stream stream = text.Reader.AsStream(leaveOpen: true);
        byte[] buffer = new byte[MinBufferBytes];
        int count = 0;
        for (bool isFinal = false; !isFinal;)
        {
            count += await stream.ReadAtLeastAsync(buffer.AsMemory(count), buffer.Length - count, false, cancellationToken).ConfigureAwait(false);
            isFinal = count < buffer.Length;
            int at = 0;
            while (parser.Next(buffer.AsSpan(0, count), ref at, isFinal) is { } row)
            {
                yield return row;
            }

            count -= at;
            buffer.AsSpan(at, count).CopyTo(buffer);
            if (count == buffer.Length)
            {
                request.ReserveMemory?.Invoke(buffer.Length);
                Array.Resize(ref buffer, 2 * buffer.Length);
            }
        }
    }
}
