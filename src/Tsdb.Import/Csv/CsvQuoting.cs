namespace Tsdb.Import.Csv;

/// <summary>Follows the quotes of a record, valid or not, to find the line on which it ends.</summary>
internal static class CsvQuoting
{
    /// <summary>Scans a line, without its line ending.</summary>
    /// <param name="line">The line.</param>
    /// <param name="delimiter">The character between cells.</param>
    /// <param name="isOpen">Whether an earlier line has left a quote open.</param>
    public static CsvLineEnd Scan(ReadOnlySpan<byte> line, byte delimiter, bool isOpen)
    {
        ReadOnlySpan<byte> padding = PaddingOf(delimiter);
        CsvLineEnd end = isOpen ? CsvLineEnd.StillOpen : CsvLineEnd.Closed;
        bool isInQuotedCell = isOpen;
        for (int at = 0; line[at..].IndexOf((byte)'"') is >= 0 and int length;)
        {
            ReadOnlySpan<byte> before = line[..(at + length)].TrimEnd(padding);
            bool startsCell = before.IsEmpty || before[^1] == delimiter;
            bool followsDelimiter = line.Slice(at, length).Contains(delimiter);
            at += length + 1;
            if (end == CsvLineEnd.Closed)
            {
                isInQuotedCell = startsCell || (isInQuotedCell && !followsDelimiter); // unescaped quotes in a cell come in pairs
                end = isInQuotedCell ? CsvLineEnd.Opened : end;
            }
            else if (line[at..].StartsWith((byte)'"'))
            {
                at++;
            }
            else if (end == CsvLineEnd.StillOpen && startsCell && line[at..].TrimStart(padding) is [byte next, ..] && next != delimiter)
            {
                return CsvLineEnd.OtherRecord;
            }
            else
            {
                end = CsvLineEnd.Closed;
            }
        }

        return end;
    }

    /// <summary>The blanks that may surround a cell.</summary>
    public static ReadOnlySpan<byte> PaddingOf(byte delimiter) => delimiter switch { (byte)'\t' => " "u8, (byte)' ' => "\t"u8, _ => " \t"u8 };
}

/// <summary>The state of a record at the end of a line.</summary>
internal enum CsvLineEnd : byte
{
    /// <summary>The record ends.</summary>
    Closed,

    /// <summary>A quote of this line is open.</summary>
    Opened,

    /// <summary>The whole line is within the quote of an earlier line.</summary>
    StillOpen,

    /// <summary>The next quote starts a cell instead of ending one, so the open quote was stray and this line is not part of its record.</summary>
    OtherRecord,
}
