using System.Runtime.CompilerServices;
using Tsdb.Ingest.Importing.Lines;
using Tsdb.Ingest.RemoteWrite;

namespace Tsdb.Ingest.Importing.Tables.Sources;

/// <summary>The rows of a table.</summary>
/// <param name="Rows">The rows, which can be read once.</param>
/// <param name="Delimiter">The delimiter of CSV; null for other formats.</param>
internal sealed record TableSource(IAsyncEnumerable<TableRow> Rows, char? Delimiter = null)
{
    private const int MinBufferBytes = 4 << 10;

    /// <inheritdoc cref="TableLayout.TitleRows"/>
    public int TitleRows { get; private init; }

    public bool IsJson { get; private init; }

    /// <summary>Whether <c>1.234</c> has a decimal point unless other cells show otherwise.</summary>
    public bool PrefersPoint => Delimiter is null or ',';

    /// <summary>Reads CSV or JSON objects, whichever the text is.</summary>
    /// <exception cref="MalformedMessageException">It is neither.</exception>
    public static TableSource Open(ImportText text, ImportRequest request)
    {
        string? fault = text.Sample.Text.StartsWith("PAR1\u0015"u8) ? "The body is Parquet; import it with tsdb import." : text.Sample.BinaryFault;
        if (fault is not null)
        {
            throw new MalformedMessageException(fault);
        }

        if (JsonRowParser.IsJson(text.Sample))
        {
            return new TableSource(ReadAsync(text, new JsonRowParser(), request)) { IsJson = true };
        }

        var layout = TableLayout.Detect(text.Sample, request.Csv.Delimiter);
        var parser = new CsvRowParser(layout, request.ReserveMemory);
        return new TableSource(ReadAsync(text, parser, request), (char)layout.Table.Delimiter) { TitleRows = layout.TitleRows };
    }

    private static async IAsyncEnumerable<TableRow> ReadAsync(
        ImportText text, IRowParser parser, ImportRequest request, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        using Stream stream = text.Reader.AsStream(leaveOpen: true);
        byte[] buffer = new byte[MinBufferBytes];
        int count = 0;
        long totalBytes = 0;
        for (bool isFinal = false; !isFinal;)
        {
            int read = await stream.ReadAtLeastAsync(buffer.AsMemory(count), buffer.Length - count, false, cancellationToken).ConfigureAwait(false);
            count += read;
            totalBytes += read;
            isFinal = count < buffer.Length;
            if (totalBytes > request.MaxBodyBytes)
            {
                throw new RequestTooLargeException(request.MaxBodyBytes, request.MaxBodySetting);
            }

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
