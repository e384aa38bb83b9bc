using Tsdb.Import.Lines;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Ingest.RemoteWrite;

namespace Tsdb.Import.Csv;

/// <summary>The layout of a CSV file, as its first records show it. Immutable.</summary>
internal sealed record CsvLayout
{
    /// <summary>Describes a table.</summary>
    /// <param name="delimiter">The character between cells.</param>
    /// <param name="columns">The columns that are imported.</param>
    /// <param name="timeFormat">The format of time columns that do not specify one.</param>
    /// <exception cref="MalformedMessageException">The time format is invalid.</exception>
    public CsvLayout(byte delimiter, CsvColumn[] columns, string? timeFormat)
    {
        Delimiter = delimiter;
        Times = Array.FindAll(columns, column => column.Kind == CsvColumnKind.Time);
        Labels = Array.FindAll(columns, column => column.Kind == CsvColumnKind.Label);
        Metrics = Array.FindAll(columns, column => column.Kind == CsvColumnKind.Metric);
        MinWidth = Width = columns.Max(column => column.Index) + 1;
        string format = string.Join(' ', Times.Select(column => column.Name)).Trim() is { Length: > 0 } own ? own : timeFormat ?? "";
        TimeFormat = CsvTimeFormat.Parse(format)
            ?? throw new MalformedMessageException($"Invalid time format \"{format}\". Use {CsvTimeFormat.Spellings}.");
    }

    /// <summary>The character between cells.</summary>
    public byte Delimiter { get; }

    /// <summary>The columns that make up the time.</summary>
    public CsvColumn[] Times { get; }

    /// <summary>The index of the first time column; -1 if there is none.</summary>
    public int TimeAt => Times is [var first, ..] ? first.Index : -1;

    /// <summary>The columns of labels.</summary>
    public CsvColumn[] Labels { get; }

    /// <summary>The columns of values.</summary>
    public CsvColumn[] Metrics { get; }

    /// <summary>How times are written.</summary>
    public CsvTimeFormat TimeFormat { get; init; }

    /// <summary>The minimum number of cells that covers all imported columns.</summary>
    public int MinWidth { get; }

    /// <summary>The cells of each row.</summary>
    public int Width { get; init; }

    /// <summary>Whether rows normally end with empty cells beyond <see cref="Width"/>.</summary>
    public bool HasTrailingDelimiters { get; init; }

    /// <summary>The header as it is written, without its line ending; empty if there is none.</summary>
    public byte[] Header { get; init; } = [];

    /// <summary>The records between the header and the first row, such as that of the units.</summary>
    public byte[][] Subheads { get; init; } = [];

    /// <summary>The zone that the header gives the times; null if it gives none.</summary>
    public NamedZone? HeaderZone { get; init; }

    /// <summary>The values of empty cells, from the annotation <c>#default</c>.</summary>
    public string[] Defaults { get; init; } = [];

    /// <summary>The lines before the data: title and header.</summary>
    public int SkippedLines { get; init; }

    /// <summary>The decimal separator; null if it is unknown.</summary>
    public char? DecimalSeparator { get; init; }

    /// <summary>The order of day and month; null if it is unknown.</summary>
    public CsvDateOrder? DateOrder { get; init; }

    /// <summary>The unit detected from the first timestamp; null if detection failed or the times are dates.</summary>
    public LineProtocolPrecision? DetectedUnit { get; init; }

    /// <summary>The text of a row's time: its time cells, joined with spaces. Empty if one of them is.</summary>
    public ReadOnlySpan<byte> TimeOf(CsvFields row)
    {
        ReadOnlySpan<byte> text = row.Trimmed(Times[0].Index);
        for (int i = 1; i < Times.Length && !text.IsEmpty; i++)
        {
            ReadOnlySpan<byte> part = row.Trimmed(Times[i].Index);
            text = part.IsEmpty ? [] : (byte[])[.. text, (byte)' ', .. part];
        }

        return text;
    }

    /// <summary>Returns true if no cell of a row is a number or a date.</summary>
    public static bool HasOnlyWords(CsvFields row) => !Enumerable.Range(0, row.Count).Any(i => IsNumberOrDate(row.Trimmed(i)));

    /// <summary>Returns true if a row's cell count matches this table, so that no cell can have shifted.</summary>
    public bool Fits(CsvFields row) => row.Count == Width || (row.Count > Width && HasTrailingDelimiters && row.FilledCount <= Width);

    /// <summary>Returns true if an unquoted comma may have split a value of a row, leaving its second half in a label or an unused column.</summary>
    public bool MayHaveSplitNumber(CsvFields row)
    {
        foreach (CsvColumn metric in Delimiter == ',' ? Metrics : [])
        {
            int next = metric.Index + 1;
            if (IsDigits(row[metric.Index].TrimStart((byte)'-')) && next < row.Count && IsDigits(row[next])
                && !Metrics.Concat(Times).Any(column => column.Index == next))
            {
                return true;
            }
        }

        return false;

        static bool IsDigits(ReadOnlySpan<byte> cell) => !cell.IsEmpty && !cell.ContainsAnyExceptInRange((byte)'0', (byte)'9');
    }

    private static bool IsNumberOrDate(ReadOnlySpan<byte> cell) =>
        cell.ContainsAnyInRange((byte)'0', (byte)'9') && cell.TrimStart("0123456789+-.,:/ TZ"u8).IsEmpty;
}
