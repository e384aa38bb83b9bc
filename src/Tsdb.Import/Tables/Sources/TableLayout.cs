using Tsdb.Import.Csv;
using Tsdb.Import.Lines;
using Tsdb.Ingest.RemoteWrite;

namespace Tsdb.Import.Tables.Sources;

/// <summary>The delimiter and header of CSV whose columns are not described. The rows are recognized by their times, or else by their numbers.</summary>
/// <param name="Table">The delimiter, the width and the lines before the rows.</param>
/// <param name="Names">The names of the columns; all empty if there is no header.</param>
/// <param name="KeyName">The name by which a later header is recognized.</param>
/// <param name="TitleRows">The rows with several cells above the header, and those without values below it.</param>
/// <param name="Score">How well the delimiter fits: the rows of the right width that have a time, and all of them.</param>
internal sealed record TableLayout(CsvLayout Table, string[] Names, string KeyName, int TitleRows, (int TimedRows, int Rows) Score)
{
    /// <summary>The first of the rows.</summary>
    public required CsvRecord FirstRow { get; init; }

    /// <summary>The first of the times that the table has in the place of column names; null if it has a time in each row instead.</summary>
    private string? TimeAcross { get; init; }

    /// <exception cref="MalformedMessageException">The text is not a table.</exception>
    public static TableLayout Detect(TextSample sample, char? statedDelimiter)
    {
        if (CsvHeaders.DetectAnnotated(sample, statedDelimiter) is not null)
        {
            throw new MalformedMessageException("The file is annotated CSV; send it to /api/v1/import/csv, or use tsdb import without column options.");
        }

        TableLayout? best = Find(sample, statedDelimiter);
        if (best?.TimeAcross is { } time)
        {
            throw TimesAcross.Refuse(time);
        }

        if (!sample.HasLineFeed && !sample.Text.IsEmpty)
        {
            throw new MalformedMessageException($"The table is a single line. If you sent multiple lines: {TextSample.MissingLineFeeds}.");
        }

        return best ?? throw new MalformedMessageException(
            "No rows were found. A table is JSON objects, or CSV with at least 2 columns and as many cells in each row as in the header. " +
            "Specify a delimiter other than a comma, semicolon, tab or pipe with delimiter=CHARACTER.");
    }

    /// <summary>Returns the layout with the delimiter that fits best; null if none gives rows.</summary>
    public static TableLayout? Find(TextSample sample, char? statedDelimiter)
    {
        var layouts = new List<TableLayout>();
        foreach (byte delimiter in CsvStart.DelimitersOf(sample, statedDelimiter))
        {
            if (Of(new CsvStart(sample, delimiter, minCells: 2)) is { } layout)
            {
                layouts.Add(layout);
            }
        }

        // Commas lose a tie, because they also occur within names and numbers.
        return layouts.MaxBy(layout => (layout.Score, layout.Table.Header.Length > 0, layout.Table.Delimiter != ','));
    }

    // In this file, the rows have 2 cells with the time first, line 2 is the header, and line 1 is a title:
    //   Export of;meter 7
    //   date;kwh
    //   2026-01-01;4.5
    private static TableLayout? Of(CsvStart start)
    {
        List<CsvRecord> records = start.Records;
        if (records.Count == 0)
        {
            return null;
        }

        Shape shape = FindShapeOfRows(records);
        CsvRecord? header = FindHeader(records, shape);

        // A CSV layout needs a column, although none is described here. A header replaces the width of the rows by its own.
        var csv = new CsvLayout(start.Delimiter, [new CsvColumn(CsvColumnKind.Label, "")], timeFormat: null) { Width = shape.CellCount };
        (csv, string[] names, _, List<CsvRecord> below) = start.WithHeader(csv, header, shape.TimeAt, endsHeader: _ => false);

        // A last column without a name is one if it has values.
        if (header is not null && below.TrueForAll(row => !row.HasNumber || row.Cells.Length >= header.Cells.Length)
            && below.Where(row => row.HasNumber && row.Cells.Length == header.Cells.Length).Max(row => (int?)row.Filled) is { } filled && filled > csv.Width)
        {
            (csv, names) = (csv with { Width = filled }, [.. names, .. header.Cells[names.Length..filled]]);
        }

        // Spreadsheets pad rows with delimiters, so a row may have empty cells beyond the width.
        int width = csv.Width;
        List<CsvRecord> rows = below.FindAll(record => record.Cells.Length >= width && record.Filled <= width);
        string? timeAcross = TimesAcross.FindInHeader(records, header);
        if (rows.Count == 0 && timeAcross is null)
        {
            return null;
        }

        csv = csv with { HasTrailingDelimiters = csv.HasTrailingDelimiters || rows.TrueForAll(row => row.Cells.Length > width) };
        string timeName = names.ElementAtOrDefault(shape.TimeAt) ?? "";
        int titleRows = header is null ? 0 : records.IndexOf(header) + csv.Subheads.Length;
        return new TableLayout(csv, names, timeName, titleRows, (rows.Count(row => row.HasTime), rows.Count))
        {
            FirstRow = rows.FirstOrDefault(records[0]),
            TimeAcross = timeAcross,
        };
    }

    // The rows are the most common shape, among the records with a time if there are any. A title may have a date too, but rarely in the same
    // column and with as many cells.
    private static Shape FindShapeOfRows(List<CsvRecord> records)
    {
        IEnumerable<KeyValuePair<Shape, int>> counts = FirstTable(records).CountBy(record => new Shape(record.TimeAt, record.Cells.Length));
        return counts.MaxBy(count => (count.Key.HasTime, count.Value, count.Key.CellCount)).Key;
    }

    // The header is above the first row, and has words but no time.
    private static CsvRecord? FindHeader(List<CsvRecord> records, Shape shape)
    {
        // A table of only words has no recognizable row. Its header can then only be the first record.
        int firstRow = records.FindIndex(shape.Fits);
        CsvRecord[] above = [.. records.Take(firstRow < 0 ? 1 : firstRow).Where(record => !record.HasTime && record.HasWord)];

        // A sentence may have more commas than the header, but the rows then do not fit it.
        bool hasFittingLast = above is [.., var last] && last.Cells.Length == shape.CellCount;
        return CsvStart.ChooseHeader(above.Where(record => !hasFittingLast || record.Filled <= shape.CellCount), shape.TimeAt);
    }

    // Of concatenated files, a short first one must not pass for the title of the second. So the records end before the next header, which repeats the
    // name of the first one's time column.
    private static List<CsvRecord> FirstTable(List<CsvRecord> records)
    {
        for (int row = 1; row < records.Count; row++)
        {
            (CsvRecord above, CsvRecord current) = (records[row - 1], records[row]);

            // A header has no numbers, and names every cell of its rows.
            bool isBelowHeader = current.HasTime && !above.HasNumber && above.Filled >= current.Filled;
            if (isBelowHeader)
            {
                return BeforeNextHeader(records, row, timeName: above.Cells[current.TimeAt]);
            }
        }

        return records;
    }

    private static List<CsvRecord> BeforeNextHeader(List<CsvRecord> records, int firstRow, string timeName)
    {
        if (timeName.Length == 0)
        {
            return records;
        }

        int next = records.FindIndex(firstRow, record => !record.HasTime && record.Cells.Contains(timeName));
        return next < 0 ? records : records[..next];
    }

    /// <summary>What the rows of a table have in common.</summary>
    /// <param name="TimeAt">The index of the first cell with a time; -1 if there is none.</param>
    /// <param name="CellCount">The number of cells.</param>
    private readonly record struct Shape(int TimeAt, int CellCount)
    {
        public bool HasTime => TimeAt >= 0;

        // In a table without times, only a number tells a row from the header.
        public bool Fits(CsvRecord record) => record.Cells.Length == CellCount && (HasTime ? record.TimeAt == TimeAt : record.HasNumber);
    }
}
