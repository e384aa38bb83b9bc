using System.Buffers;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Tables.Values;

namespace Tsdb.InfluxQL.Scanning;

/// <summary>Turns the float samples of a field into runs of its type. NaN, which includes staleness markers, is skipped.</summary>
/// <param name="stored">The type in the catalog.</param>
/// <param name="wanted">The type to return.</param>
/// <param name="sink">Receives the runs.</param>
/// <param name="exactAt">Returns the exact copy of a wide integer, or null.</param>
internal sealed class NumberReader(FieldType stored, FieldType wanted, RunSink sink, Func<SourceSeries, long, FieldValue> exactAt) : IDisposable
{
    private readonly RunBuffer _buffer = new(sink);
    private long[] _timesNs = [];
    private double[] _numbers = [];
    private ulong _timeColumn; // identifies the contents of _timesNs

    /// <summary>True to return the wide integers among floats exactly.</summary>
    public bool KeepsWideIntegers { private get; init; }

    public RunShortcut? Shortcut { private get; init; }

    /// <summary>Reads one series, and returns the number of samples.</summary>
    public long Read(SourceSeries series, IColumnReader columns)
    {
        long total = 0;
        for (bool wantsMore = true; wantsMore && columns.MoveNext();)
        {
            ColumnRun run = columns.Current;
            total += run.Count;
            if (Shortcut?.Invoke(series, run, HasPlainStatistics(run) ? wanted : FieldType.None) == true)
            {
                continue;
            }

            Reserve(run.Count);
            columns.Read(_timesNs, _numbers, hasTimestamps: run.TimestampColumnId != 0 && run.TimestampColumnId == _timeColumn);
            _timeColumn = run.TimestampColumnId;
            ReadOnlySpan<double> numbers = _numbers.AsSpan(0, run.Count);
            wantsMore = (run.AreSmallIntegers && wanted is (FieldType.Float64 or FieldType.Signed64)) || ArePlain(numbers)
                ? sink(series, new Run(_timesNs.AsSpan(0, run.Count), numbers, wanted))
                : Convert(series, numbers);
        }

        return total;
    }

    public void Dispose()
    {
        if (_numbers.Length > 0)
        {
            ArrayPool<long>.Shared.Return(_timesNs);
            ArrayPool<double>.Shared.Return(_numbers);
        }

        (_timesNs, _numbers, _timeColumn) = ([], [], 0);
    }

    private static bool Fits(double number, FieldType type) => type switch
    {
        FieldType.Bool => number is 0 or 1,
        FieldType.Signed64 => double.IsInteger(number) && number is >= long.MinValue and <= long.MaxValue,
        FieldType.Unsigned64 => double.IsInteger(number) && number is >= 0 and <= ulong.MaxValue,
        _ => true,
    };

    private bool HasPlainStatistics(in ColumnRun run) => run.Statistics is { Min: > -OpaqueValue.WideInteger, Max: < OpaqueValue.WideInteger }
        && (wanted == FieldType.Float64 || (wanted == FieldType.Signed64 && run.AreSmallIntegers));

    private void Reserve(int count)
    {
        if (_numbers.Length < count)
        {
            Dispose();
            (_timesNs, _numbers) = (ArrayPool<long>.Shared.Rent(count), ArrayPool<double>.Shared.Rent(count));
        }
    }

    private bool ArePlain(ReadOnlySpan<double> numbers)
    {
        if (wanted == FieldType.Float64 && !KeepsWideIntegers)
        {
            return !double.IsNaN(Run.Sum(numbers));
        }

        foreach (double number in numbers)
        {
            if (!Fits(number, wanted) || Math.Abs(number) is not < OpaqueValue.WideInteger)
            {
                return false;
            }
        }

        return true;
    }

    private bool Convert(SourceSeries series, ReadOnlySpan<double> numbers)
    {
        for (int i = 0; i < numbers.Length; i++)
        {
            if (!double.IsNaN(numbers[i]) && !_buffer.Add(series, _timesNs[i], ValueOf(series, _timesNs[i], numbers[i])))
            {
                return false;
            }
        }

        return _buffer.Flush(series);
    }

    // A value that does not fit the catalog's type was stored before the catalog knew the field. An exact copy that does not round to the float is outdated.
    private FieldValue ValueOf(SourceSeries series, long timeNs, double number) =>
        (wanted == FieldType.Float64 && !KeepsWideIntegers) || !Fits(number, stored) ? FieldValue.From(number)
        : wanted == FieldType.Bool ? FieldValue.From(number != 0)
        : Math.Abs(number) >= OpaqueValue.WideInteger && exactAt(series, timeNs) is { IsNumber: true } exact && exact.AsDouble() == number
            ? wanted == FieldType.Float64 ? exact : FieldTypes.Cast(exact, wanted)
        : FieldTypes.Cast(FieldValue.From(number), wanted);
}
