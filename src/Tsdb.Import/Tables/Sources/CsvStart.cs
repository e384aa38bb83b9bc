using Tsdb.Import.Csv;
using Tsdb.Import.Lines;

namespace Tsdb.Import.Tables.Sources;

/// <summary>The first records of a CSV file under one delimiter, in which both tables and series find their header (docs/decisions/0152).</summary>
internal sealed class CsvStart
{
    private const int MaxRecords = 200;
    private const int MaxCells = 50_000;

    private readonly CsvFields _fields;
    private readonly (int Bytes, int Lines) _start;

    /// <param name="sample">The start of the file.</param>
    /// <param name="delimiter">One of <see cref="DelimitersOf"/>.</param>
    /// <param name="minCells">Records with fewer cells are passed over.</param>
    public CsvStart(TextSample sample, byte delimiter, int minCells)
    {
        ReadOnlySpan<byte> text = sample.Lines;
        int start = CsvHeaders.MeasureSeparatorLine(text, out _);
        (Delimiter, _fields, _start) = (delimiter, new CsvFields(delimiter), (start, Math.Sign(start)));
        ReadOnlySpan<byte> rest = text[start..];
        bool hasStrayQuote = false;
        for (int cells = 0, lines = _start.Lines; !rest.IsEmpty && Records.Count < MaxRecords && cells < MaxCells;)
        {
            ReadOnlySpan<byte> before = rest;
            CsvSplit split = _fields.Take(ref rest);

            // An unclosed quote in a title must not swallow the header. Going back only once keeps the search linear.
            if (split == CsvSplit.OpenQuote && !hasStrayQuote && !Records.Exists(one => one.HasTime) && before.IndexOf((byte)'\n') is >= 0 and int end)
            {
                hasStrayQuote = true;
                rest = before[(end + 1)..];
            }

            ReadOnlySpan<byte> record = before[..^rest.Length];
            lines += record.Count((byte)'\n');
            if (split == CsvSplit.Complete && _fields.FilledCount >= minCells)
            {
                Records.Add(new CsvRecord(record.TrimEnd("\r\n"u8).ToArray(), _fields, (text.Length - rest.Length, lines)));
                cells += _fields.Count;
            }
        }
    }

    public byte Delimiter { get; }

    public List<CsvRecord> Records { get; } = [];

    /// <summary>Returns the delimiters that a file may have: the stated one, that of Excel's <c>sep=</c> line, or else the usual ones.</summary>
    public static byte[] DelimitersOf(TextSample sample, char? stated)
    {
        if (stated is not null)
        {
            return [(byte)stated];
        }

        return CsvHeaders.MeasureSeparatorLine(sample.Lines, out byte declared) > 0 ? [declared] : [.. ",;\t|"u8];
    }

    /// <summary>Returns the candidate that names a time column, and among those the one with the most distinct names beside the time.</summary>
    public static CsvRecord? ChooseHeader(IEnumerable<CsvRecord> candidates, int timeAt) =>
        candidates.MaxBy(record => (record.NamesATime, record.CountNames(besides: timeAt)));

    /// <summary>Returns the cells of a record, which are valid until the next call.</summary>
    public CsvFields Split(CsvRecord record)
    {
        _fields.Split(record.Text);
        return _fields;
    }

    /// <summary>Gives a table its header, which sets its width, and finds where its rows start.</summary>
    /// <param name="table">The table.</param>
    /// <param name="header">Null if it has none.</param>
    /// <param name="timeAt">The index of the time; -1 if there is none.</param>
    /// <param name="endsHeader">Returns true for a record that is known not to be a part of the header.</param>
    public HeadedTable WithHeader(CsvLayout table, CsvRecord? header, int timeAt, Func<CsvRecord, bool> endsHeader)
    {
        if (header is null)
        {
            return new HeadedTable(table with { SkippedLines = _start.Lines }, [.. Enumerable.Repeat("", table.Width)], _start.Bytes, Records);
        }

        List<CsvRecord> below = Records[(Records.IndexOf(header) + 1)..];
        List<CsvRecord> subheads = timeAt < 0 ? [] : FindSubheads(header, [.. below.TakeWhile(one => !endsHeader(one))], timeAt);
        string[]? grouped = subheads is [var members, ..] ? JoinGroups(header.Cells, members.Cells[..members.Filled], timeAt) : null;
        (int rowsStart, int lines) = subheads.LastOrDefault(header).End;
        table = table with
        {
            Header = header.Text,
            Subheads = [.. subheads.Select(subhead => subhead.Text)],
            SkippedLines = lines,
            Width = Math.Max(table.MinWidth, grouped?.Length ?? header.Filled),
            HasTrailingDelimiters = header.Cells.Length > header.Filled,
        };
        return new HeadedTable(table, grouped ?? header.Cells[..header.Filled], rowsStart, below[subheads.Count..]);
    }

    // Loggers write units and methods between the names and the first time. Their ID may stand in the place of that time.
    // A record with values, such as "Series Start,2024-01-01", could be a row with a damaged time, unless it has a label and one without values follows.
    private static List<CsvRecord> FindSubheads(CsvRecord header, List<CsvRecord> below, int timeAt)
    {
        HashSet<string> labels = ["", header.Cells.ElementAtOrDefault(timeAt) ?? ""];
        List<CsvRecord> labeled =
            [.. below.TakeWhile(one => one.Cells.ElementAtOrDefault(timeAt) is { } label && !label.Any(char.IsAsciiDigit) && labels.Add(label))];
        int count = labeled.FindLastIndex(LacksValues) + 1;
        return [.. below.TakeWhile((one, index) => index < count || LacksValues(one))];

        bool LacksValues(CsvRecord record) => !record.HasTime && !record.HasNumberBesides(timeAt);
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
}

/// <summary>A CSV table whose header is known.</summary>
/// <param name="Table">Its layout.</param>
/// <param name="Names">The names of its columns; all empty if there is no header.</param>
/// <param name="RowsStart">The bytes before its rows.</param>
/// <param name="Rows">Its first records below the header.</param>
internal sealed record HeadedTable(CsvLayout Table, string[] Names, int RowsStart, List<CsvRecord> Rows);
