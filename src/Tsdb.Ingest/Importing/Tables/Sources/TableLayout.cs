using Tsdb.Ingest.Importing.Csv;
using Tsdb.Ingest.Importing.Lines;
using Tsdb.Ingest.RemoteWrite;

namespace Tsdb.Ingest.Importing.Tables.Sources;

/// <summary>The delimiter and header of CSV whose columns are not described. The rows are recognized by their times, or else by their numbers.</summary>
/// <param name="Table">The delimiter, the width and the lines before the rows.</param>
/// <param name="Names">The names of the columns; all empty if there is no header.</param>
/// <param name="KeyName">The name by which a later header is recognized.</param>
/// <param name="TitleRows">The rows with several cells above the header.</param>
/// <param name="Score">How well the delimiter fits: the rows of the right width that have a time, and all of them.</param>
internal sealed record TableLayout(CsvTable Table, string[] Names, string KeyName, int TitleRows, (int TimedRows, int Rows) Score)
{
    private const int MaxRecords = 200;
    private const int MaxCells = 50_000;

    /// <exception cref="MalformedMessageException">The text is not a table.</exception>
    public static TableLayout Detect(TextSample sample, char? statedDelimiter)
    {
        if (CsvHeaders.DetectAnnotated(sample, statedDelimiter) is not null)
        {
            throw new MalformedMessageException("The file is annotated CSV; send it to /api/v1/import/csv, or use tsdb import without column options.");
        }

        int start = CsvLayoutDetector.MeasureSeparatorLine(sample.Lines, out byte declared);
        ReadOnlySpan<byte> delimiters = start > 0 ? [declared] : CsvLayoutDetector.Delimiters;
        var layouts = new List<TableLayout>();
        foreach (byte delimiter in statedDelimiter is { } stated ? [(byte)stated] : delimiters)
        {
            if (With(delimiter, sample.Lines, start) is { Score.Rows: > 0 } layout)
            {
                layouts.Add(layout);
            }
        }

        // Commas lose a tie, because they also occur within names and numbers.
        TableLayout? best = layouts.MaxBy(layout => (layout.Score, layout.Table.Header.Length > 0, layout.Table.Delimiter != ','));
        if (!sample.HasLineFeed && !sample.Text.IsEmpty)
        {
            throw new MalformedMessageException($"The table is a single line. If you sent multiple lines: {TextSample.MissingLineFeeds}.");
        }

        return best ?? throw new MalformedMessageException(
            "No rows were found. A table is JSON objects, or CSV with at least 2 columns and as many cells in each row as in the header. " +
            "Specify a delimiter other than a comma, semicolon, tab or pipe with delimiter (tsdb import: --delimiter).");
    }

    private static TableLayout? With(byte delimiter, ReadOnlySpan<byte> text, int start)
    {
        var fields = new CsvFields(delimiter);
        List<Record> records = ReadRecords(fields, text, start);
        if (records.Count == 0)
        {
            return null;
        }

        // A title may have a date too, but rarely in the same column and with as many cells.
        (int timeAt, int count) = FirstTable(records).CountBy(record => (record.TimeAt, record.Cells.Length))
            .MaxBy(shape => (shape.Key.TimeAt >= 0, shape.Value, shape.Key.Length)).Key;
        int first = records.FindIndex(record => record.Cells.Length == count && (timeAt >= 0 ? record.TimeAt == timeAt : record.HasNumber));
        Record? header = records.Take(first < 0 ? 1 : first).Where(record => record.TimeAt < 0 && record.HasWord)
            .MaxBy(record => (record.Cells.Any(name => ColumnNames.IsTime(ColumnNames.Normalize(name))), record.Cells.Count(name => name.Length > 0)));
        var table = new CsvTable(delimiter, [new CsvColumn(CsvColumnKind.Label, "")], timeFormat: null) { Width = count };
        if (header is not null)
        {
            fields.Split(text[header.Range].TrimEnd("\r\n"u8));
            table = CsvLayoutDetector.WithHeader(table, fields, text[header.Range]);
            start = header.Range.End.Value;
        }

        List<Record> rows = records.FindAll(record => record.Range.Start.Value >= start && record.Cells.Length >= table.Width && record.Filled <= table.Width);
        table = table with
        {
            SkippedLines = text[..start].Count((byte)'\n'),
            HasTrailingDelimiters = table.HasTrailingDelimiters || rows.TrueForAll(row => row.Cells.Length > table.Width),
        };
        string[] names = header?.Cells[..table.Width] ?? [.. Enumerable.Repeat("", count)];
        int titleRows = header is null ? 0 : records.IndexOf(header);
        return new TableLayout(table, names, names.ElementAtOrDefault(timeAt) ?? "", titleRows, (rows.Count(row => row.TimeAt >= 0), rows.Count));
    }

    // Of concatenated files, a short first one must not pass for the title of the second.
    private static List<Record> FirstTable(List<Record> records)
    {
        int row = Enumerable.Range(1, records.Count - 1)
            .FirstOrDefault(i => records[i].TimeAt >= 0 && !records[i - 1].HasNumber && records[i - 1].Filled >= records[i].Filled);
        string timeName = row == 0 ? "" : records[row - 1].Cells[records[row].TimeAt];
        int next = timeName.Length == 0 ? -1 : records.FindIndex(row, record => record.TimeAt < 0 && record.Cells.Contains(timeName));
        return next < 0 ? records : records[..next];
    }

    private static List<Record> ReadRecords(CsvFields fields, ReadOnlySpan<byte> text, int start)
    {
        var records = new List<Record>();
        ReadOnlySpan<byte> rest = text[start..];
        for (int cells = 0; !rest.IsEmpty && records.Count < MaxRecords && cells < MaxCells;)
        {
            int at = text.Length - rest.Length;
            if (fields.Take(ref rest) == CsvSplit.Complete && fields.FilledCount > 1)
            {
                records.Add(new Record(at..(text.Length - rest.Length), fields.ToNames(), fields.FilledCount, !CsvTable.HasOnlyWords(fields)));
                cells += fields.Count;
            }
        }

        return records;
    }

    private sealed record Record(Range Range, string[] Cells, int Filled, bool HasNumber)
    {
        public int TimeAt { get; } = Array.FindIndex(Cells, cell => TimeShapes.Of(cell) != TimeShape.None);

        public bool HasWord => Cells.Any(cell => cell.Any(char.IsLetter));
    }
}
