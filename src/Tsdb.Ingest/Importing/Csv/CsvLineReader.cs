using Tsdb.Ingest.Importing.Lines;
using Tsdb.Ingest.Writing;

namespace Tsdb.Ingest.Importing.Csv;

/// <summary>
/// Reads CSV, as <see cref="CsvColumns"/> describe it: each row has a time, labels, and the values of one or more metrics. Not thread-safe; reused from
/// request to request.
/// </summary>
/// <param name="series">Resolves series.</param>
/// <param name="sink">Receives the samples.</param>
/// <param name="results">Receives the outcomes directly, since that of a line may be known only some lines later.</param>
internal sealed class CsvLineReader(ImportedSeries series, SampleSink sink, LineResults results) : ILineReader
{
    private ImportRequest? _request;
    private CsvRecordReader? _records;
    private int _skippedLines;

    /// <inheritdoc/>
    public string Fault => "";

    /// <inheritdoc/>
    public bool QuotesSpanLines => true;

    /// <inheritdoc/>
    public TimestampUnit Unit { get; } = new();

    /// <inheritdoc/>
    public void Begin(ImportRequest request)
    {
        series.Begin(request);
        _request = request;
    }

    /// <inheritdoc/>
    public void Inspect(TextSample sample)
    {
        ImportRequest request = _request!;
        var columns = CsvColumns.Parse(request.Columns);
        var headers = CsvHeaders.DetectAnnotated(sample, request.Csv.Delimiter);
        CsvLayout? table = headers is null ? CsvLayoutDetector.Detect(sample, request) : null;
        Unit.Begin(request.Precision, byDefault: null);
        headers ??= table is null ? null : new CsvHeaders(table, columns.KeyName);
        if (headers is not null)
        {
            _records = new CsvRecordReader(headers, new CsvTables(headers, columns, table, request, RowsOf).Current, results, request.ReserveMemory);
            _skippedLines = headers.SkippedLines;
        }
    }

    /// <inheritdoc/>
    public ImportStatus Read(ReadOnlySpan<byte> line)
    {
        if (results.Line > _skippedLines)
        {
            _records?.Read(line, results.Line);
        }

        return ImportStatus.Blank;
    }

    /// <inheritdoc/>
    public ImportStatus Finish()
    {
        _records?.Flush();
        return ImportStatus.Blank;
    }

    /// <inheritdoc/>
    public void End()
    {
        series.End();
        (_request, _records) = (null, null);
    }

    private CsvRowWriter RowsOf(CsvLayout table)
    {
        if (table.TimeFormat.Unit is { } unit)
        {
            Unit.Begin(unit, byDefault: null);
        }

        return new CsvRowWriter(table, new CsvTimeReader(table, _request!, Unit), series, sink, _request!);
    }
}
