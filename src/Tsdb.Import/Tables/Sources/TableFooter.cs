using System.Text.RegularExpressions;

namespace Tsdb.Import.Tables.Sources;

/// <summary>Counts the rejected records below the last row that are no rows at all: a legend, a total or a copyright. Not thread-safe.</summary>
/// <remarks>A record with a damaged time, or with values but no time, stays a rejected row. So do all records before it, and those between two rows.</remarks>
internal sealed partial class TableFooter
{
    private const int MaxRecords = 100;
    private const int MaxTimeLetters = 6; // as in "3 Apr 2024 06:00 CET"
    private const int YearDigits = 4;

    private long _lastLine;
    private int _timeAt = -1;
    private bool _isTooLong;

    /// <summary>The number of the last records that are a footer if the table ends here.</summary>
    public int Count { get; private set; }

    /// <summary>The line on which they start.</summary>
    public long FirstLine { get; private set; }

    /// <summary>Notes a row whose time was read, and the index of that time.</summary>
    public void AddRow(long line, int timeAt) => (_lastLine, _timeAt, Count, _isTooLong) = (line, timeAt, 0, false);

    /// <summary>Notes a record that was rejected. Returns true if it may be a part of the footer.</summary>
    public bool AddRejected(long line, string[] cells)
    {
        bool isRow = line == _lastLine; // its time was read, so a value is at fault
        bool isApart = Count > 0 || line > _lastLine + 1;
        _isTooLong |= Count == MaxRecords;
        Count = _timeAt >= 0 && !isRow && !_isTooLong && IsNote(cells, isApart) ? Count + 1 : 0;
        FirstLine = Count == 1 ? line : FirstLine;
        _lastLine = line;
        return Count > 0;
    }

    private static bool HasTimeShape(string cell) => TimeShapes.Of(cell) != TimeShape.None;

    private bool IsNote(string[] cells, bool isApart)
    {
        string time = cells.ElementAtOrDefault(_timeAt) ?? "";
        bool isCutBeforeTime = cells.Length <= _timeAt && !isApart && !cells.Any(cell => cell.Contains(' ', StringComparison.Ordinal) || Label().IsMatch(cell));
        if (cells.Length == 0 || isCutBeforeTime || HasTimeShape(time))
        {
            return false;
        }

        // Below a blank line or a note, the 1 of "1;estimated" is the key of a legend. Directly below a row, it is a truncated time.
        bool isDamagedTime = time.Count(char.IsAsciiDigit) >= (isApart ? YearDigits : 1) && time.Count(char.IsLetter) <= MaxTimeLetters;
        if (isDamagedTime)
        {
            return Label().IsMatch(time);
        }

        if (Array.Exists(cells, Label().IsMatch) || !Array.Exists(cells, CsvRecord.IsNumber))
        {
            return true;
        }

        return isApart && cells.Any(cell => cell.Any(char.IsLetter)) && time.Length > 0 && !Array.Exists(cells, HasTimeShape);
    }

    [GeneratedRegex(
        @"^((grand |sub)?total[es]?|sum(me|mary|ma)?|gesamt\w*|celkem|somme|suma|average|avg|mean|mittel(wert)?|min(imum)?|max(imum)?|count|copyright)\b"
        + @"|©|^\(c\)|^[#*]+\s?\p{L}|^\(?[0-9]+\)|^\(?[0-9]+ rows?\b",
        RegexOptions.IgnoreCase)]
    private static partial Regex Label();
}
