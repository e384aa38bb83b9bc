using System.Text.Unicode;
using Tsdb.Ingest.Importing.Lines;
using Tsdb.Ingest.RemoteWrite;

namespace Tsdb.Ingest.Importing.Csv;

/// <summary>Detects the delimiter, header and width of a CSV file from its first rows. An ambiguous layout is an error.</summary>
internal static class CsvLayoutDetector
{
    private const int MaxRows = 100; // rows searched for the header, or compared to detect the delimiter and width
    private const int MaxNamesShown = 20;

    /// <summary>The delimiters that are detected.</summary>
    public static ReadOnlySpan<byte> Delimiters => ",;\t|"u8;

    /// <summary>Determines the layout of a file; null if it is empty.</summary>
    /// <exception cref="MalformedMessageException">The column description is invalid, columns are missing, or the file is ambiguous.</exception>
    public static CsvLayout? Detect(TextSample sample, ImportRequest request)
    {
        var columns = CsvColumns.Parse(request.Columns);
        ReadOnlySpan<byte> text = sample.Lines;
        if (sample.IsComplete && !text.ContainsAnyExcept(" \t\r\n"u8))
        {
            return null;
        }

        int start = MeasureSeparatorLine(text, out byte declared);
        byte[] delimiters = request.Csv.Delimiter is { } stated ? [(byte)stated] : start > 0 ? [declared] : Delimiters.ToArray();
        CsvLayout table = columns.AreNamed
            ? FindHeader(sample, ref start, columns, delimiters, request.Csv.TimeFormat)
            : FindNumbered(text, ref start, columns.Resolve([]), delimiters, request.Csv.TimeFormat);
        table = MeasureRows(table with { SkippedLines = text[..start].Count((byte)'\n') }, text[start..]);

        // Concatenated rows share a cell at each boundary, so 2 rows of n cells yield at least 2n - 1 cells.
        if (!sample.HasLineFeed && (table.Header.Length > 0 || (table.Width > table.MinWidth && table.Width >= (2 * table.MinWidth) - 1)))
        {
            throw new MalformedMessageException(
                $"The body is a single line, with {(table.Header.Length > 0 ? "the header" : "more cells than the format defines")}. " +
                $"If you sent multiple lines: {TextSample.MissingLineFeeds}. Otherwise end it with a line feed.");
        }

        return CsvNotationDetector.Detect(table, text[start..], request.Csv);
    }

    /// <summary>Returns the length of Excel's <c>sep=;</c> line; 0 if there is none.</summary>
    public static int MeasureSeparatorLine(ReadOnlySpan<byte> text, out byte delimiter)
    {
        int length = text.IndexOf((byte)'\n') + 1;
        ReadOnlySpan<byte> line = text[..length].TrimEnd("\r\n"u8).Trim((byte)'"');
        bool isDeclared = line.Length == "sep=;".Length && System.Text.Ascii.EqualsIgnoreCase(line[..^1], "sep="u8) && CsvOptions.IsDelimiter((char)line[^1]);
        delimiter = isDeclared ? line[^1] : default;
        return isDeclared ? length : 0;
    }

    // The header is the first row that has all required names, with any delimiter.
    private static CsvLayout FindHeader(TextSample sample, ref int start, CsvColumns columns, byte[] delimiters, string? timeFormat)
    {
        ReadOnlySpan<byte> text = sample.Lines;
        (string[] Names, string[] Missing) closest = ([], [.. columns.RequiredNames.Distinct()]);
        foreach (byte delimiter in delimiters)
        {
            var row = new CsvFields(delimiter);
            ReadOnlySpan<byte> rest = text[start..];
            for (int i = 0; i < MaxRows && !rest.IsEmpty; i++)
            {
                int at = text.Length - rest.Length;
                string[] names = row.Take(ref rest) == CsvSplit.Complete ? row.ToNames() : [];
                string[] missing = columns.MissingFrom(names);
                if (missing.Length == 0)
                {
                    CsvLayout table = WithHeader(new CsvLayout(delimiter, columns.Resolve(names), timeFormat), row, text[at..^rest.Length]);
                    CheckTitle(table, text[start..at]);
                    start = text.Length - rest.Length;
                    return columns.RequiredNames is not [CsvColumns.ValueName] || Utf8.IsValid(table.Header) ? table
                        : throw new MalformedMessageException($"The header is not valid UTF-8; {ImportText.EncodingRemedy}.");
                }

                bool isCloser = missing.Length < closest.Missing.Length
                    || (missing.Length == closest.Missing.Length && i == 0 && names.Length > closest.Names.Length);
                closest = isCloser ? (names, missing) : closest;
            }
        }

        throw MissingColumn(closest.Names, closest.Missing[0], sample.HasLineFeed);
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

    private static void CheckTitle(CsvLayout table, ReadOnlySpan<byte> title)
    {
        var row = new CsvFields(table.Delimiter);
        while (!title.IsEmpty)
        {
            ReadOnlySpan<byte> before = title;
            if (row.Take(ref title) == CsvSplit.Complete && row.FilledCount == table.Width && table.Times.Length > 0 && table.IsData(row))
            {
                throw new MalformedMessageException(
                    $"A data row precedes the header: {LineResults.Excerpt(before[..^title.Length].TrimEnd("\r\n"u8))}. Move the header to the top.");
            }
        }
    }

    // Choose the delimiter for which the most rows have numbers in the expected columns.
    private static CsvLayout FindNumbered(ReadOnlySpan<byte> text, ref int start, CsvColumn[] columns, byte[] delimiters, string? timeFormat)
    {
        var candidates = new List<(CsvLayout Table, int Rows)>();
        foreach (byte delimiter in delimiters)
        {
            var table = new CsvLayout(delimiter, columns, timeFormat);
            var row = new CsvFields(delimiter);
            ReadOnlySpan<byte> rest = text[start..];
            int rows = 0;
            for (int i = 0; i < MaxRows && !rest.IsEmpty; i++)
            {
                rows += row.Take(ref rest) == CsvSplit.Complete && row.Count > 1 && table.IsData(row) ? 1 : 0;
            }

            candidates.Add((table, rows));
        }

        int maxRows = candidates.Max(candidate => candidate.Rows);
        CsvLayout[] best = [.. candidates.Where(candidate => candidate.Rows == maxRows).Select(candidate => candidate.Table)];
        return best.Length == 1 || maxRows == 0 ? SkipHeader(best[0], text, ref start) : throw new MalformedMessageException(
            $"The delimiter is ambiguous: the rows fit the columns with '{(char)best[0].Delimiter}' and with '{(char)best[1].Delimiter}'. " +
            "Specify delimiter=comma, semicolon, tab or pipe.");
    }

    // Numbered columns may have a header too: a row of words before the first row of data.
    private static CsvLayout SkipHeader(CsvLayout table, ReadOnlySpan<byte> text, ref int start)
    {
        var row = new CsvFields(table.Delimiter);
        ReadOnlySpan<byte> rest = text[start..];
        for (int i = 0; i < MaxRows && !rest.IsEmpty; i++)
        {
            ReadOnlySpan<byte> before = rest;
            if (row.Take(ref rest) != CsvSplit.Complete || table.IsData(row))
            {
                break;
            }

            if (table.IsHeader(row))
            {
                start = text.Length - rest.Length;
                return WithHeader(table, row, before[..^rest.Length]);
            }
        }

        return table;
    }

    /// <summary>Gives a table its header, which sets its width.</summary>
    public static CsvLayout WithHeader(CsvLayout table, CsvFields header, ReadOnlySpan<byte> text) => table with
    {
        Header = text.TrimEnd("\r\n"u8).ToArray(),
        Width = Math.Max(table.MinWidth, header.FilledCount),
        HasTrailingDelimiters = header.Count > header.FilledCount,
    };

    // Without a header the narrowest row sets the width: an unquoted delimiter in a cell only ever widens a row.
    private static CsvLayout MeasureRows(CsvLayout table, ReadOnlySpan<byte> rows)
    {
        var row = new CsvFields(table.Delimiter);
        int? narrowest = null;
        bool areAllTrailing = true;
        for (int i = 0; i < MaxRows && !rows.IsEmpty; i++)
        {
            if (row.Take(ref rows) == CsvSplit.Complete && table.IsData(row))
            {
                narrowest = Math.Min(narrowest ?? int.MaxValue, row.Count);
                areAllTrailing &= row.Count > table.Width && row.FilledCount <= table.Width && !table.MayHaveSplitNumber(row);
            }
        }

        return narrowest is not { } width ? table
            : table.Header.Length == 0 ? table with { Width = width }
            : table with { HasTrailingDelimiters = table.HasTrailingDelimiters || areAllTrailing };
    }
}
