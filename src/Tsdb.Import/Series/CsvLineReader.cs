using Tsdb.Import.Csv;
using Tsdb.Import.Lines;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.Writing;

namespace Tsdb.Import.Series;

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
    private HeldHours? _hours;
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
        _hours = request.Csv.Zone is { IsFixed: false } ? new HeldHours(request) : null;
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
            var footer = new HeldFooter(results, record => _records!.CellsOf(record));
            var tables = new CsvTables(headers, columns, table, request, layout => RowsOf(layout, footer));

            // Exports and the results of queries have no footer, so each unreadable line of them is damage.
            bool mayHaveFooter = table is not null && !string.IsNullOrEmpty(request.Columns);
            _records = new CsvRecordReader(headers, tables.Current, mayHaveFooter ? footer : results, request.ReserveMemory);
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
        _hours?.Finish(results);
        return ImportStatus.Blank;
    }

    /// <inheritdoc/>
    public void End()
    {
        series.End();
        (_request, _records, _hours) = (null, null, null);
    }

    private CsvRowWriter RowsOf(CsvLayout table, HeldFooter footer)
    {
        if (table.TimeFormat.Unit is { } unit)
        {
            Unit.Begin(unit, byDefault: null);
        }

        ImportRequest request = _request! with { Csv = _request.Csv with { Zone = _request.Csv.Zone ?? table.HeaderZone } };
        return new CsvRowWriter(table, new CsvTimeReader(table, request, Unit), series, sink, request, footer) { Hours = _hours };
    }
}
