using System.Buffers;
using System.Text;
using System.Text.Unicode;

namespace Tsdb.Import.Csv;

/// <summary>Splits records into cells (RFC 4180). Not thread-safe; reused from record to record.</summary>
/// <remarks>Blanks around a cell are removed. A quote opens a cell only at its start; elsewhere in an unquoted cell it is data, as in <c>5" pipe</c>.</remarks>
/// <param name="delimiter">The character between cells.</param>
internal sealed class CsvFields(byte delimiter)
{
    /// <summary>The longest record, including line breaks in quoted cells. Cells are copied and decoded outside the request memory budget.</summary>
    public const int MaxRecordBytes = 1 << 20;

    private readonly ArrayBufferWriter<byte> _text = new(256);
    private readonly List<Range> _cells = [];
    private readonly List<bool> _areQuoted = [];

    /// <summary>Whether blanks at the end of an unquoted cell are data. InfluxDB quotes a cell only for those at its start.</summary>
    public bool KeepsTrailingBlanks { get; init; }

    public bool IsUtf8 => _cells.TrueForAll(cell => Utf8.IsValid(_text.WrittenSpan[cell]));

    /// <summary>How many cells the record has.</summary>
    public int Count => _cells.Count;

    /// <summary>Whether all cells are empty.</summary>
    public bool IsBlank => _text.WrittenCount == 0;

    /// <summary>The number of cells up to the last non-empty one.</summary>
    public int FilledCount => _cells.FindLastIndex(cell => !cell.Start.Equals(cell.End)) + 1;

    /// <summary>The length of all cells.</summary>
    public int TextBytes => _text.WrittenCount;

    private ReadOnlySpan<byte> Padding => CsvQuoting.PaddingOf(delimiter);

    /// <summary>A cell, without its quotes; valid until the next record is split.</summary>
    public ReadOnlySpan<byte> this[int index] => _text.WrittenSpan[_cells[index]];

    /// <summary>A cell without blanks around it, even within its quotes.</summary>
    public ReadOnlySpan<byte> Trimmed(int index) => this[index].Trim(" \t"u8);

    /// <summary>The cells as the names of columns.</summary>
    public string[] ToNames() => [.. Enumerable.Range(0, Count).Select(i => ToName(Encoding.UTF8.GetString(SpreadsheetText.Unescape(this[i]))))];

    /// <summary>The name of the column with this header cell.</summary>
    public static string ToName(string cell) => cell.Trim().Trim('\uFEFF').ReplaceLineEndings(" ");

    public bool IsQuoted(int index) => _areQuoted[index];

    public string Text(int index) => Encoding.UTF8.GetString(this[index]);

    /// <summary>Returns cells that stay valid when the next record is split.</summary>
    public CsvFields Copy()
    {
        var copy = new CsvFields(delimiter);
        copy._text.Write(_text.WrittenSpan);
        copy._cells.AddRange(_cells);
        copy._areQuoted.AddRange(_areQuoted);
        return copy;
    }

    /// <summary>Gives each empty cell the value at its position.</summary>
    public void FillEmpty(string[] values)
    {
        for (int i = 0; i < Math.Min(Count, values.Length); i++)
        {
            if (this[i].IsEmpty)
            {
                int start = _text.WrittenCount;
                Encoding.UTF8.GetBytes(values[i], _text);
                _cells[i] = start.._text.WrittenCount;
            }
        }
    }

    /// <summary>Splits a record.</summary>
    /// <param name="record">The record, without its line ending.</param>
    /// <param name="ignoresQuotes">Whether quotes are data.</param>
    public CsvSplit Split(ReadOnlySpan<byte> record, bool ignoresQuotes = false)
    {
        _text.ResetWrittenCount();
        _cells.Clear();
        _areQuoted.Clear();
        while (_cells.Count < CsvColumns.MaxColumns)
        {
            int cellStart = _text.WrittenCount;
            record = record.TrimStart(Padding);
            bool isQuoted = !ignoresQuotes && record.StartsWith((byte)'"');
            if (isQuoted && !TryTakeQuoted(ref record))
            {
                return CsvSplit.OpenQuote;
            }

            int length = record.IndexOf(delimiter);
            ReadOnlySpan<byte> plain = length < 0 ? record : record[..length];
            plain = KeepsTrailingBlanks && !isQuoted ? plain : plain.TrimEnd(Padding);
            if (isQuoted && !plain.IsEmpty)
            {
                return CsvSplit.StrayQuote;
            }

            _text.Write(plain);
            _cells.Add(cellStart.._text.WrittenCount);
            _areQuoted.Add(isQuoted);
            if (length < 0)
            {
                return CsvSplit.Complete;
            }

            record = record[(length + 1)..];
        }

        return CsvSplit.TooManyCells;
    }

    /// <summary>Splits the record at the start of a text, which may take several lines, and removes it from the text.</summary>
    /// <remarks>An unclosed quote consumes the lines up to the next one that has a quoted cell.</remarks>
    public CsvSplit Take(scoped ref ReadOnlySpan<byte> text)
    {
        ReadOnlySpan<byte> all = text;
        CsvLineEnd end = CsvQuoting.Scan(TakeLine(ref text), delimiter, isOpen: false);
        while (end is CsvLineEnd.Opened or CsvLineEnd.StillOpen && !text.IsEmpty)
        {
            ReadOnlySpan<byte> rest = text;
            end = CsvQuoting.Scan(TakeLine(ref rest), delimiter, isOpen: true);
            text = end == CsvLineEnd.OtherRecord ? text : rest;
        }

        return end == CsvLineEnd.Closed ? Split(all[..^text.Length].TrimEnd("\r\n"u8)) : CsvSplit.OpenQuote;
    }

    /// <summary>The length of the complete records at the start of a partial text. A line break in a quoted cell does not end a record.</summary>
    public int MeasureRecords(ReadOnlySpan<byte> text)
    {
        text = text[..(text.LastIndexOf((byte)'\n') + 1)];
        ReadOnlySpan<byte> rest = text.Contains((byte)'"') ? text : [];
        while (rest.Length is > 0 and int left)
        {
            if (Take(ref rest) == CsvSplit.OpenQuote && rest.IsEmpty)
            {
                return text.Length - left;
            }
        }

        return text.Length;
    }

    private static ReadOnlySpan<byte> TakeLine(scoped ref ReadOnlySpan<byte> text)
    {
        int length = text.IndexOf((byte)'\n');
        ReadOnlySpan<byte> line = length < 0 ? text : text[..length];
        text = length < 0 ? [] : text[(length + 1)..];
        return line.TrimEnd((byte)'\r');
    }

    private bool TryTakeQuoted(scoped ref ReadOnlySpan<byte> record)
    {
        record = record[1..];
        while (record.IndexOf((byte)'"') is >= 0 and int length)
        {
            bool isEscaped = record[(length + 1)..].StartsWith((byte)'"');
            _text.Write(record[..(isEscaped ? length + 1 : length)]);
            record = record[(length + (isEscaped ? 2 : 1))..];
            if (!isEscaped)
            {
                return true;
            }
        }

        return false;
    }
}

/// <summary>The outcome of splitting a record.</summary>
internal enum CsvSplit : byte
{
    /// <summary>All cells were read.</summary>
    Complete,

    /// <summary>The text ends within a quoted cell.</summary>
    OpenQuote,

    /// <summary>Text follows the closing quote of a cell.</summary>
    StrayQuote,

    /// <summary>There are more than <see cref="CsvColumns.MaxColumns"/> cells.</summary>
    TooManyCells,
}
