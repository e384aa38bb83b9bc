using System.Text.Unicode;
using Tsdb.Import.Csv;
using Tsdb.Import.Lines;
using Tsdb.Import.Tables.Sources;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.RemoteWrite;

namespace Tsdb.Import.Series;

/// <summary>Finds the described columns in the <see cref="CsvStart"/> of a file. An ambiguous layout is an error.</summary>
internal static class CsvLayoutDetector
{
    private const int MaxRows = 100; // compared to detect the delimiter and width
    private const int MaxNamesShown = 20;

    /// <summary>Determines the layout of a file; null if it is empty.</summary>
    /// <exception cref="MalformedMessageException">The column description is invalid, columns are missing, or the file is ambiguous.</exception>
    public static CsvLayout? Detect(TextSample sample, ImportRequest request)
    {
        var columns = CsvColumns.Parse(request.Columns);
        if (sample.IsComplete && !sample.Lines.ContainsAnyExcept(" \t\r\n"u8))
        {
            return null;
        }

        (CsvStart start, CsvLayout table, CsvRecord? header) = columns.AreNamed
            ? FindNamed(sample, columns, request.Csv)
            : FindNumbered(sample, columns.Resolve([]), request.Csv);

        // The header of the next file follows that of an empty one.
        HeadedTable headed = start.WithHeader(table, header, table.TimeAt, endsHeader: record =>
            table.HasValue(start.Split(record)) || (columns.AreNamed && record.Cells.Contains(columns.KeyName, StringComparer.OrdinalIgnoreCase)));
        table = MeasureRows(start, headed).WithTimeNames(headed.Names, hasWholeTimes: headed.Rows.Exists(row => row.HasTime));

        // Concatenated rows share a cell at each boundary, so 2 rows of n cells yield at least 2n - 1 cells.
        if (!sample.HasLineFeed && (table.Header.Length > 0 || (table.Width > table.MinWidth && table.Width >= (2 * table.MinWidth) - 1)))
        {
            throw new MalformedMessageException(
                $"The body is a single line, with {(table.Header.Length > 0 ? "the header" : "more cells than the format defines")}. " +
                $"If you sent multiple lines: {TextSample.MissingLineFeeds}. Otherwise end it with a line feed.");
        }

        return CsvNotationDetector.Detect(table, sample.Lines[headed.RowsStart..], request.Csv);
    }

    // The header is the first record that has all required names, with any delimiter. Else the names may be those that a table joins from two rows.
    private static (CsvStart, CsvLayout, CsvRecord?) FindNamed(TextSample sample, CsvColumns columns, CsvOptions stated)
    {
        var starts = new List<CsvStart>();
        foreach (byte delimiter in CsvStart.DelimitersOf(sample, stated.Delimiter))
        {
            starts.Add(new CsvStart(sample, delimiter, minCells: 1));
            if (starts[^1].Records.Find(record => columns.MissingFrom(record.Cells) is []) is { } header)
            {
                return Resolve(starts[^1], header, header.Cells);
            }
        }

        if (TableLayout.Find(sample, stated.Delimiter) is { } joined && columns.MissingFrom(joined.Names) is []
            && starts.Find(start => start.Delimiter == joined.Table.Delimiter) is { } own
            && own.Records.Find(record => record.Text.SequenceEqual(joined.Table.Header)) is { } groups)
        {
            return Resolve(own, groups, joined.Names);
        }

        string[] closest = starts.SelectMany(start => start.Records.Select((record, index) => (record.Cells, FirstWidth: index == 0 ? record.Cells.Length : 0)))
            .OrderBy(record => columns.MissingFrom(record.Cells).Length).ThenByDescending(record => record.FirstWidth).FirstOrDefault().Cells ?? [];
        throw MissingColumn(closest, columns.MissingFrom(closest)[0], sample.HasLineFeed);

        (CsvStart, CsvLayout, CsvRecord?) Resolve(CsvStart start, CsvRecord header, string[] names)
        {
            var table = new CsvLayout(start.Delimiter, columns.Resolve(names), stated.TimeFormat);
            CheckTitle(start, table, header);
            return columns.RequiredNames is not [CsvColumns.ValueName] || Utf8.IsValid(header.Text) ? (start, table, header)
                : throw new MalformedMessageException($"The header is not valid UTF-8; {ImportText.EncodingRemedy}.");
        }
    }

    private static MalformedMessageException MissingColumn(string[] names, string missing, bool hasLineFeed)
    {
        string found = names.Length == 0 ? $" (a header must have balanced quotes and at most {CsvColumns.MaxColumns} cells)"
            : ", only " + string.Join(", ", names.Take(MaxNamesShown).Select(name => $"\"{LineResults.Excerpt(System.Text.Encoding.UTF8.GetBytes(name))}\""));
        string remedy = !hasLineFeed ? $"The body is a single line. If you sent multiple lines: {TextSample.MissingLineFeeds}"
            : Array.Exists(names, name => name.Contains('\uFFFD', StringComparison.Ordinal)) ? $"It is not valid UTF-8; {ImportText.EncodingRemedy}"
            : missing == CsvColumns.ValueName ? "Describe other columns with format=time:time,host:label,temperature:metric"
            : missing.All(char.IsAsciiDigit) ? "Identify all columns by name, or all by number"
            : "Check the names, or specify the delimiter if it is not a comma, semicolon, tab or pipe";
        return new MalformedMessageException($"The header has no column \"{missing}\"{found}. {remedy}.");
    }

    private static void CheckTitle(CsvStart start, CsvLayout table, CsvRecord header)
    {
        IEnumerable<CsvRecord> title = table.Times.Length == 0 ? [] : start.Records.TakeWhile(record => record != header);
        if (title.FirstOrDefault(record => record.Filled == header.Filled && table.IsData(start.Split(record))) is { } row)
        {
            throw new MalformedMessageException($"A data row precedes the header: {LineResults.Excerpt(row.Text)}. Move the header to the top.");
        }
    }

    // The delimiter is the one for which the most rows have numbers in the expected columns. A header is a row of words before the first of them.
    private static (CsvStart, CsvLayout, CsvRecord?) FindNumbered(TextSample sample, CsvColumn[] columns, CsvOptions stated)
    {
        var candidates = new List<(CsvStart Start, CsvLayout Table, int Rows)>();
        foreach (byte delimiter in CsvStart.DelimitersOf(sample, stated.Delimiter))
        {
            (var one, var layout) = (new CsvStart(sample, delimiter, minCells: 1), new CsvLayout(delimiter, columns, stated.TimeFormat));
            candidates.Add((one, layout, one.Records.Take(MaxRows).Count(record => record.Cells.Length > 1 && layout.IsData(one.Split(record)))));
        }

        (CsvStart start, CsvLayout table, int rows) = candidates.MaxBy(candidate => candidate.Rows);
        if (rows > 0 && candidates.Find(other => other.Rows == rows && other.Start != start).Start is { } rival)
        {
            throw new MalformedMessageException(
                $"The delimiter is ambiguous: the rows fit the columns with '{(char)start.Delimiter}' and with '{(char)rival.Delimiter}'. " +
                "Specify delimiter=comma, semicolon, tab or pipe.");
        }

        IEnumerable<CsvRecord> above = start.Records.TakeWhile(record => !table.IsData(start.Split(record)));
        return (start, table, CsvStart.ChooseHeader(above.Where(record => !record.HasTime && table.IsHeader(start.Split(record))), table.TimeAt));
    }

    // Without a header the narrowest row sets the width: an unquoted delimiter in a cell only ever widens a row.
    private static CsvLayout MeasureRows(CsvStart start, HeadedTable headed)
    {
        CsvLayout table = headed.Table;
        CsvRecord[] rows = [.. headed.Rows.Take(MaxRows).Where(record => table.IsData(start.Split(record)))];
        if (rows.Length == 0)
        {
            return table;
        }

        return table.Header.Length == 0
            ? table with { Width = rows.Min(row => row.Cells.Length) }
            : table with { HasTrailingDelimiters = table.HasTrailingDelimiters || Array.TrueForAll(rows, IsPadded) };

        bool IsPadded(CsvRecord row) => row.Cells.Length > table.Width && row.Filled <= table.Width && !table.MayHaveSplitNumber(start.Split(row));
    }
}
