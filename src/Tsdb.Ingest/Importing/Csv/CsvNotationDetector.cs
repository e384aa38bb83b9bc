using System.Text;
using Tsdb.Ingest.Importing.Lines;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Ingest.RemoteWrite;

namespace Tsdb.Ingest.Importing.Csv;

/// <summary>
/// Detects the decimal separator and the order of day and month from unambiguous cells, such as <c>21,5</c> and <c>13.04.2024</c>. If a file needs either
/// setting and the evidence is missing or conflicting, it is rejected before anything is written.
/// </summary>
internal sealed class CsvNotationDetector
{
    private const int Months = 12;

    private readonly CsvTable _table;
    private bool _needsNumbers;
    private bool _needsTimes;
    private bool _hasDecimalPoint;
    private bool _hasDecimalComma;
    private bool _hasDayFirst;
    private bool _hasMonthFirst;
    private string? _ambiguousNumber; // the first of its kind, with its position
    private string? _assumedPoint; // the first number such as 1.234 in a comma-delimited file
    private string? _yearLastDate;
    private LineProtocolPrecision? _unit;

    private CsvNotationDetector(CsvTable table) => _table = table;

    /// <summary>Completes the layout of a table.</summary>
    /// <param name="table">The table.</param>
    /// <param name="rows">The sample after its header.</param>
    /// <param name="stated">The options stated in the request, which need no detection.</param>
    /// <exception cref="MalformedMessageException">A number or a date is ambiguous.</exception>
    public static CsvTable Detect(CsvTable table, ReadOnlySpan<byte> rows, CsvOptions stated)
    {
        var detector = new CsvNotationDetector(table)
        {
            _needsNumbers = stated.DecimalSeparator is null && (table.Delimiter != ',' || rows.Contains((byte)'"')),
            _needsTimes = table.Times.Length > 0 && table.TimeFormat is { Unit: null, Pattern: null },
        };
        var row = new CsvFields(table.Delimiter);
        for (long line = table.SkippedLines + 1; !rows.IsEmpty && (detector._needsNumbers || detector._needsTimes);)
        {
            ReadOnlySpan<byte> before = rows;
            if (row.Take(ref rows) == CsvSplit.Complete && table.Fits(row))
            {
                detector.InspectNumbers(row, line);
                detector.InspectTime(row, line);
            }

            line += before[..^rows.Length].Count((byte)'\n');
        }

        if (detector is { _hasDecimalComma: true, _assumedPoint: { } conflict })
        {
            throw new MalformedMessageException(conflict);
        }

        return table with
        {
            DecimalSeparator = stated.DecimalSeparator ?? Decide(detector._hasDecimalPoint, '.', detector._hasDecimalComma, ',', detector._ambiguousNumber),
            DateOrder = stated.DateOrder
                ?? Decide(detector._hasDayFirst, CsvDateOrder.DayFirst, detector._hasMonthFirst, CsvDateOrder.MonthFirst, detector._yearLastDate),
            DetectedUnit = detector._unit,
        };
    }

    private static T? Decide<T>(bool showsOne, T one, bool showsOther, T other, string? ambiguity)
        where T : struct => showsOne != showsOther ? (showsOne ? one : other) : ambiguity is null ? null : throw new MalformedMessageException(ambiguity);

    private static string Describe(ReadOnlySpan<byte> cell, long line, CsvColumn column, string ambiguity) =>
        $"\"{LineResults.Excerpt(cell)}\" in line {line}, column {column.Index + 1} {ambiguity}.";

    private void InspectNumbers(CsvFields row, long line)
    {
        foreach (CsvColumn metric in _needsNumbers ? _table.Metrics : [])
        {
            ReadOnlySpan<byte> cell = row.Trimmed(metric.Index);
            CsvNumberKind kind = CsvNumbers.Read(cell, out _);
            _hasDecimalPoint |= kind == CsvNumberKind.DecimalPoint;
            _hasDecimalComma |= kind == CsvNumberKind.DecimalComma;

            // In a comma-delimited file, a point is a decimal point unless another cell has a decimal comma.
            if (kind == CsvNumberKind.Ambiguous)
            {
                ref string? first = ref _table.Delimiter == ',' && !cell.Contains((byte)',') ? ref _assumedPoint : ref _ambiguousNumber;
                first ??= Describe(cell, line, metric, CsvNumbers.Ambiguity);
            }
        }
    }

    private void InspectTime(CsvFields row, long line)
    {
        ReadOnlySpan<byte> cell = _needsTimes ? _table.TimeOf(row) : [];
        Span<char> text = stackalloc char[CsvDates.MaxLength];
        if (cell.IsEmpty || !Encoding.UTF8.TryGetChars(cell, text, out int length))
        {
            return;
        }

        if (CsvDates.IsYearLast(text[..length], out int first, out int second, out _))
        {
            _hasDayFirst |= first > Months && second <= Months;
            _hasMonthFirst |= second > Months && first <= Months;
            _yearLastDate ??= Describe(cell, line, _table.Times[0], CsvDates.Ambiguity);
        }
        else if (_yearLastDate is null && CsvTimeReader.TryReadNumber(cell, out decimal number))
        {
            _unit = TimestampUnit.Detect(long.CreateSaturating(number));
            _needsTimes = false;
        }
        else if (_yearLastDate is null)
        {
            _needsTimes = !CsvDates.TryRead(text[..length], null, null, out _, out _);
        }
    }
}
