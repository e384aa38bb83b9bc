using System.IO.Pipelines;
using Tsdb.Import.Columnar;
using Tsdb.Import.Lines;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Import.Tables.Sources;
using Tsdb.Ingest.RemoteWrite;

namespace Tsdb.Import.Tables.Inputs;

/// <summary>CSV, JSON, a workbook or Parquet in a seekable stream, which stays open. Not thread-safe.</summary>
/// <param name="bytes">The file.</param>
/// <param name="createScratch">Creates a temporary file.</param>
internal sealed class TableBytes(Stream bytes, Func<Stream> createScratch) : ITableInput, IDisposable
{
    private const int MaxBufferBytes = 128 << 10;

    private (string? Name, Spool? Csv) _sheet;
    private ParquetTable? _parquet;

    /// <summary>Is charged for what outlasts a pass over the rows; null for no budget.</summary>
    public Action<long>? ReserveMemory { get; init; }

    /// <summary>Opens the bytes, which may then be compressed.</summary>
    public Func<Stream, CancellationToken, Task<PipeReader>> Decode { get; init; } = (stream, _) => Task.FromResult(ReaderOf(stream));

    /// <inheritdoc/>
    public Stream Bytes => bytes;

    /// <inheritdoc/>
    public async Task<TableSource> OpenAsync(TableRequest request, CancellationToken cancellationToken)
    {
        if ((_parquet ??= OpenIfParquet()) is { } parquet)
        {
            return await parquet.OpenAsync(request, cancellationToken).ConfigureAwait(false);
        }

        SourceOptions options = request.Source;
        if (!Workbook.IsWorkbook(bytes))
        {
            return await TableSource.OpenAsync(await Decode(bytes, cancellationToken).ConfigureAwait(false), options, cancellationToken).ConfigureAwait(false);
        }

        PipeReader reader = ReaderOf(SheetAsCsv(options, cancellationToken));
        options = options with { QuotesText = true, Import = options.Import with { Encoding = null, Csv = options.Import.Csv with { Delimiter = ',' } } };
        TableSource sheet = await TableSource.OpenAsync(reader, options, cancellationToken).ConfigureAwait(false);
        var marks = new SheetMarks([.. request.Columns.Where(column => column.Role == ColumnRole.Ignore).Select(column => column.Key)]);
        return sheet with { Rows = sheet.Rows.Select(marks.Resolve) };
    }

    /// <inheritdoc/>
    public ColumnRole? DeclaredRoleOf(string header) => _parquet?.DeclaredRoleOf(header);

    public void Dispose() => _sheet.Csv?.Dispose();

    private static PipeReader ReaderOf(Stream stream) =>
        PipeReader.Create(stream, new StreamPipeReaderOptions(bufferSize: (int)Math.Min(MaxBufferBytes, stream.Length + MaxBufferBytes / 32), leaveOpen: true));

    private ParquetTable? OpenIfParquet()
    {
        Span<byte> start = stackalloc byte[8];
        bytes.Position = 0;
        if (!ParquetFooter.IsStartOfFile(start[..bytes.ReadAtLeast(start, start.Length, throwOnEndOfStream: false)]))
        {
            return null;
        }

        var memory = new PassMemory(ReserveMemory);
        var footer = ParquetFooter.Read(bytes, memory);
        return footer.Checksum is null
            ? new ParquetTable(bytes, footer, partitions: [], memory)
            : throw new MalformedMessageException("The file is an export of series, not a table; import it with tsdb import.");
    }

    private Stream SheetAsCsv(SourceOptions options, CancellationToken cancellationToken)
    {
        if (_sheet.Csv is null || _sheet.Name != options.Sheet)
        {
            Dispose();
            _sheet = default; // also if the conversion fails
            _sheet = (options.Sheet, Workbook.ToCsv(bytes, options, createScratch, cancellationToken));
        }

        _sheet.Csv.Bytes.Position = 0;
        return _sheet.Csv.Bytes;
    }
}
