using System.Text;
using Tsdb.Ingest.Importing.Csv;
using Tsdb.Ingest.Importing.Lines;
using Tsdb.Ingest.RemoteWrite;

namespace Tsdb.Ingest.Importing.Tables.Sources;

/// <summary>The delimiter and header of CSV whose columns are not described. The rows are recognized by their times, or else by their numbers.</summary>
/// <param name="Table">The delimiter, the width and the lines before the rows.</param>
/// <param name="Names">The names of the columns; all empty if there is no header.</param>
/// <param name="KeyName">The name by which a later header is recognized.</param>
/// <param name="TitleRows">The rows with several cells above the header, and those without values below it.</param>
/// <param name="Score">How well the delimiter fits: the rows of the right width that have a time, and all of them.</param>
internal sealed record TableLayout(CsvLayout Table, string[] Names, string KeyName, int TitleRows, (int TimedRows, int Rows) Score)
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
            "Specify a delimiter other than a comma, semicolon, tab or pipe with delimiter=CHARACTER.");
    }

    // Reads the text with one delimiter. In this file, the rows have 2 cells with the time first, line 2 is the header, and line 1 is a title:
    //   Export of;meter 7
    //   date;kwh
    //   2026-01-01;4.5
    private static TableLayout? With(byte delimiter, ReadOnlySpan<byte> text, int start)
    {
        var fields = new CsvFields(delimiter);
        List<Record> records = ReadRecords(fields, text, start);
        if (records.Count == 0)
        {
            return null;
        }

        Shape shape = FindShapeOfRows(records);
        Record? header = FindHeader(records, shape);

        // Loggers write units and methods between the names and the first time. Their ID may stand in the place of that time.
        List<Record> subheads = header is null || !shape.HasTime
            ? []
            : [.. records.Skip(records.IndexOf(header) + 1).TakeWhile(record => !record.HasTime && !record.HasNumberBesides(shape.TimeAt))];

        // A CSV layout needs a column, although none is described here. A header replaces the width of the rows by its own.
        var csv = new CsvLayout(delimiter, [new CsvColumn(CsvColumnKind.Label, "")], timeFormat: null) { Width = shape.CellCount };
        int rowsStart = start;
        if (header is not null)
        {
            fields.Split(text[header.Range].TrimEnd("\r\n"u8));
            csv = CsvLayoutDetector.WithHeader(csv, fields, text[header.Range]);
            rowsStart = subheads.LastOrDefault(header).Range.End.Value;
        }

        string[]? grouped = subheads is [var below, ..] ? JoinGroups(header!.Cells, below.Cells[..below.Filled], shape.TimeAt) : null;
        csv = csv with { Width = Math.Max(csv.Width, grouped?.Length ?? 0) };

        // Spreadsheets pad rows with delimiters, so a row may have empty cells beyond the width.
        int width = csv.Width;
        List<Record> rows = records.FindAll(record => record.Range.Start.Value >= rowsStart && record.Cells.Length >= width && record.Filled <= width);
        csv = csv with
        {
            SkippedLines = text[..rowsStart].Count((byte)'\n'),
            HasTrailingDelimiters = csv.HasTrailingDelimiters || rows.TrueForAll(row => row.Cells.Length > width),
        };

        string[] names = grouped ?? header?.Cells[..width] ?? [.. Enumerable.Repeat("", width)];
        string timeName = names.ElementAtOrDefault(shape.TimeAt) ?? "";
        int titleRows = header is null ? 0 : records.IndexOf(header) + subheads.Count;
        int timedRows = rows.Count(row => row.HasTime);
        return new TableLayout(csv, names, timeName, titleRows, (timedRows, rows.Count));
    }

    // In a header such as "time,Inside,,Outside," above ",temp,hum,temp,hum", a name stands for the empty cells after it. Returns null for others.
    private static string[]? JoinGroups(string[] groups, string[] members, int timeAt)
    {
        if (!members.Where((name, i) => i > timeAt && name.Length > 0 && string.IsNullOrEmpty(groups.ElementAtOrDefault(i))).Any())
        {
            return null;
        }

        string[] names = new string[Math.Max(members.Length, Array.FindLastIndex(groups, name => name.Length > 0) + 1)];
        string group = "";
        for (int i = 0; i < names.Length; i++)
        {
            string member = members.ElementAtOrDefault(i) ?? "";
            group = groups.ElementAtOrDefault(i) is { Length: > 0 } own ? own : group;
            names[i] = member == group ? group : $"{group} {member}".Trim();
            group = i == timeAt ? "" : group;
        }

        return names;
    }

    // The rows are the most common shape, among the records with a time if there are any. A title may have a date too, but rarely in the same
    // column and with as many cells.
    private static Shape FindShapeOfRows(List<Record> records)
    {
        IEnumerable<KeyValuePair<Shape, int>> counts = FirstTable(records).CountBy(record => new Shape(record.TimeAt, record.Cells.Length));
        return counts.MaxBy(count => (count.Key.HasTime, count.Value, count.Key.CellCount)).Key;
    }

    // The header is above the first row, and has words but no time. Among several such records, the one that names a time column wins, and
    // then the one with the most distinct names beside the time.
    private static Record? FindHeader(List<Record> records, Shape shape)
    {
        // A table of only words has no recognizable row. Its header can then only be the first record.
        int firstRow = records.FindIndex(shape.Fits);
        IEnumerable<Record> above = records.Take(firstRow < 0 ? 1 : firstRow);
        return above.Where(record => !record.HasTime && record.HasWord).MaxBy(record => (record.NamesATime, record.CountNames(besides: shape.TimeAt)));
    }

    // Of concatenated files, a short first one must not pass for the title of the second. So the records end before the next header, which repeats the
    // name of the first one's time column.
    private static List<Record> FirstTable(List<Record> records)
    {
        for (int row = 1; row < records.Count; row++)
        {
            (Record above, Record current) = (records[row - 1], records[row]);

            // A header has no numbers, and names every cell of its rows.
            bool isBelowHeader = current.HasTime && !above.HasNumber && above.Filled >= current.Filled;
            if (isBelowHeader)
            {
                return BeforeNextHeader(records, row, timeName: above.Cells[current.TimeAt]);
            }
        }

        return records;
    }

    private static List<Record> BeforeNextHeader(List<Record> records, int firstRow, string timeName)
    {
        if (timeName.Length == 0)
        {
            return records;
        }

        int next = records.FindIndex(firstRow, record => !record.HasTime && record.Cells.Contains(timeName));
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
                records.Add(new Record(at..(text.Length - rest.Length), fields.ToNames(), fields.FilledCount, !CsvLayout.HasOnlyWords(fields)));
                cells += fields.Count;
            }
        }

        return records;
    }

    /// <summary>What the rows of a table have in common.</summary>
    /// <param name="TimeAt">The index of the first cell with a time; -1 if there is none.</param>
    /// <param name="CellCount">The number of cells.</param>
    private readonly record struct Shape(int TimeAt, int CellCount)
    {
        public bool HasTime => TimeAt >= 0;

        // In a table without times, only a number tells a row from the header.
        public bool Fits(Record record) => record.Cells.Length == CellCount && (HasTime ? record.TimeAt == TimeAt : record.HasNumber);
    }

    /// <summary>A CSV record of at least two cells: a title, a header or a row.</summary>
    /// <param name="Range">Its bytes in the text.</param>
    /// <param name="Cells">Its cells.</param>
    /// <param name="Filled">The number of cells without the empty ones at the end.</param>
    /// <param name="HasNumber">False if it has only words.</param>
    private sealed record Record(Range Range, string[] Cells, int Filled, bool HasNumber)
    {
        public int TimeAt { get; } = Array.FindIndex(Cells, cell => TimeShapes.Of(cell) != TimeShape.None);

        public bool HasTime => TimeAt >= 0;

        public bool HasWord => Cells.Any(cell => cell.Any(char.IsLetter));

        public bool NamesATime => Cells.Any(name => ColumnNames.IsTime(ColumnNames.Normalize(name)));

        public bool HasNumberBesides(int column) => HasNumber
            && Cells.Where((_, index) => index != column).Any(cell => CsvNumbers.Read(Encoding.UTF8.GetBytes(cell), out _) != CsvNumberKind.None);

        public int CountNames(int besides) => Cells.Where((name, index) => name.Length > 0 && index != besides).Distinct().Count();
    }
}
