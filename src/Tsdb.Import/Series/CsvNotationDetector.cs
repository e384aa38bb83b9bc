using System.Text;
using Tsdb.Import.Csv;
using Tsdb.Import.Lines;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Ingest.RemoteWrite;

namespace Tsdb.Import.Series;

/// <summary>
/// Detects the decimal separator and the order of day and month from unambiguous cells, such as <c>21,5</c> and <c>13.04.2024</c>. If a file needs either
/// setting and the evidence is missing or conflicting, it is rejected before anything is written.
/// </summary>
internal sealed class CsvNotationDetector
{
    private readonly CsvLayout _table;
    private readonly NotationEvidence _evidence;
    private bool _needsNumbers;
    private bool _needsTimes;
    private LineProtocolPrecision? _unit;

    private CsvNotationDetector(CsvLayout table)
    {
        _table = table;
        _evidence = new NotationEvidence(prefersPoint: table.Delimiter == ',');
    }

    private bool NeedsIntervals => _table.Times.Length > 0 && _table.TimeFormat is { Unit: null, IsDate: false } && _evidence.Intervals.NeedsMore;

    /// <summary>Completes the layout of a table.</summary>
    /// <param name="table">The table.</param>
    /// <param name="rows">The sample after its header.</param>
    /// <param name="stated">The options stated in the request, which need no detection.</param>
    /// <exception cref="MalformedMessageException">A number or a date is ambiguous.</exception>
    public static CsvLayout Detect(CsvLayout table, ReadOnlySpan<byte> rows, CsvOptions stated)
    {
        var detector = new CsvNotationDetector(table)
        {
            _needsNumbers = stated.DecimalSeparator is null && (table.Delimiter != ',' || rows.Contains((byte)'"')),
            _needsTimes = table.Times.Length > 0 && table.TimeFormat is { Unit: null, Pattern: null },
        };
        var row = new CsvFields(table.Delimiter);
        for (long line = table.SkippedLines + 1; !rows.IsEmpty && (detector._needsNumbers || detector._needsTimes || detector.NeedsIntervals);)
        {
            ReadOnlySpan<byte> before = rows;
            if (row.Take(ref rows) == CsvSplit.Complete && table.Fits(row))
            {
                detector.InspectNumbers(row, line);
                detector.InspectTime(row, line);
                detector._evidence.Intervals.Add(detector.NeedsIntervals ? table.TimeOf(row) : []);
            }

            line += before[..^rows.Length].Count((byte)'\n');
        }

        NotationEvidence evidence = detector._evidence;
        if (evidence.AmbiguousNumber is { } number)
        {
            throw new MalformedMessageException($"{number} {CsvNumbers.Ambiguity}.");
        }

        if (stated.DateOrder is null && evidence.AmbiguousDate is { } date)
        {
            throw new MalformedMessageException($"{date} {CsvDates.Ambiguity}.");
        }

        return table with
        {
            DecimalSeparator = stated.DecimalSeparator ?? evidence.DecimalSeparator,
            DateOrder = stated.DateOrder ?? evidence.DateOrder,
            DetectedUnit = detector._unit,
            TimeFormat = evidence.Intervals.AreIntervals ? CsvTimeFormat.Parse(CsvTimeFormat.Interval)! : table.TimeFormat,
        };
    }

    private void InspectNumbers(CsvFields row, long line)
    {
        foreach (CsvColumn metric in _needsNumbers ? _table.Metrics : [])
        {
            _evidence.AddNumber(DescribedTables.NumberIn(row.Trimmed(metric.Index), out _), line, metric.Index);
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

        _evidence.AddDate(cell, line, _table.Times[0].Index);
        if (_evidence.YearLastDate is null && CsvTimeReader.TryReadNumber(cell, out decimal number))
        {
            _unit = TimestampUnit.Detect(long.CreateSaturating(number));
            _needsTimes = false;
        }
        else if (_evidence.YearLastDate is null)
        {
            _needsTimes = !CsvDates.TryRead(text[..length], null, null, out _, out _);
        }
    }
}
