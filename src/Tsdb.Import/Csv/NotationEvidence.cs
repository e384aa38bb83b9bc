using Tsdb.Import.Lines;
using Tsdb.Ingest.Importing;

namespace Tsdb.Import.Csv;

/// <summary>What unambiguous cells, such as <c>21,5</c> and <c>13.04.2024</c>, show of the decimal separator and the order of day and month.</summary>
/// <param name="prefersPoint">Whether commas delimit the cells. A point is then a decimal point, unless another cell has a decimal comma.</param>
internal sealed class NotationEvidence(bool prefersPoint)
{
    private const int Months = 12;

    private bool _hasDecimalPoint;
    private bool _hasDecimalComma;
    private bool _hasDayFirst;
    private bool _hasMonthFirst;
    private string? _ambiguousNumber;
    private string? _assumedPoint;

    /// <summary>Null if the evidence is missing or conflicting.</summary>
    public char? DecimalSeparator => (_hasDecimalPoint, _hasDecimalComma) switch { (true, false) => '.', (false, true) => ',', _ => null };

    /// <summary>Null if the evidence is missing or conflicting.</summary>
    public CsvDateOrder? DateOrder =>
        (_hasDayFirst, _hasMonthFirst) switch { (true, false) => CsvDateOrder.DayFirst, (false, true) => CsvDateOrder.MonthFirst, _ => null };

    public IntervalEvidence Intervals { get; } = new();

    /// <summary>The first date that ends with its year, with its position.</summary>
    public string? YearLastDate { get; private set; }

    /// <summary>A number that the evidence leaves ambiguous, with its position.</summary>
    public string? AmbiguousNumber => (_hasDecimalComma ? _assumedPoint : null) ?? (DecimalSeparator is null ? _ambiguousNumber : null);

    /// <summary>A date that the evidence leaves ambiguous, with its position.</summary>
    public string? AmbiguousDate => DateOrder is null ? YearLastDate : null;

    /// <summary>Quotes a cell with its position.</summary>
    public static string Describe(ReadOnlySpan<byte> cell, long line, int index) => $"\"{LineResults.Excerpt(cell)}\" in line {line}, column {index + 1}";

    public void AddNumber(ReadOnlySpan<byte> cell, long line, int index)
    {
        CsvNumberKind kind = CsvNumbers.Read(cell, out _);
        _hasDecimalPoint |= kind == CsvNumberKind.DecimalPoint;
        _hasDecimalComma |= kind == CsvNumberKind.DecimalComma;
        if (kind == CsvNumberKind.Ambiguous)
        {
            ref string? first = ref prefersPoint && !cell.Contains((byte)',') ? ref _assumedPoint : ref _ambiguousNumber;
            first ??= Describe(cell, line, index);
        }
    }

    public void AddDate(ReadOnlySpan<byte> cell, long line, int index)
    {
        Span<char> text = stackalloc char[CsvDates.MaxLength];
        if (System.Text.Encoding.UTF8.TryGetChars(cell, text, out int length) && CsvDates.IsYearLast(text[..length], out int first, out int second, out _))
        {
            _hasDayFirst |= first > Months && second <= Months;
            _hasMonthFirst |= second > Months && first <= Months;
            YearLastDate ??= Describe(cell, line, index);
        }
    }
}
