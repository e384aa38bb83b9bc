using System.Numerics;
using System.Runtime.CompilerServices;
using Tsdb.Model.Schema;

namespace Tsdb.InfluxQL.Scanning;

/// <summary>Receives a run of a series. Returns false to skip the rest of the series.</summary>
internal delegate bool RunSink(SourceSeries series, Run run);

/// <summary>Points of one series in ascending time, without nulls. Values that floats hold exactly stay floats, so that reducers can use SIMD.</summary>
internal readonly ref struct Run
{
    private readonly ReadOnlySpan<FieldValue> _values;

    /// <summary>Creates a plain run: floats that all stand for values of one type.</summary>
    public Run(ReadOnlySpan<long> timesNs, ReadOnlySpan<double> numbers, FieldType type)
    {
        TimesNs = timesNs;
        Numbers = numbers;
        PlainType = type;
    }

    public Run(ReadOnlySpan<long> timesNs, ReadOnlySpan<FieldValue> values)
    {
        TimesNs = timesNs;
        _values = values;
    }

    public ReadOnlySpan<long> TimesNs { get; }

    /// <summary>The values of a plain run.</summary>
    public ReadOnlySpan<double> Numbers { get; }

    /// <summary>The type of a plain run's values; none if the run is not plain.</summary>
    public FieldType PlainType { get; }

    public bool IsPlain => PlainType != FieldType.None;

    public int Length => TimesNs.Length;

    public FieldValue this[int index] => IsPlain ? ValueOf(Numbers[index], PlainType) : _values[index];

    /// <summary>Returns the value that a float of a plain run stands for.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static FieldValue ValueOf(double number, FieldType plainType) => plainType switch
    {
        FieldType.Float64 => FieldValue.From(number),
        FieldType.Signed64 => FieldValue.From((long)number),
        FieldType.Unsigned64 => FieldValue.From((ulong)number),
        _ => FieldValue.From(number != 0),
    };

    public static double Sum(ReadOnlySpan<double> numbers)
    {
        Vector<double> sums = Vector<double>.Zero;
        for (; numbers.Length >= Vector<double>.Count; numbers = numbers[Vector<double>.Count..])
        {
            sums += new Vector<double>(numbers);
        }

        double sum = Vector.Sum(sums);
        foreach (double number in numbers)
        {
            sum += number;
        }

        return sum;
    }

    public Run Slice(int start, int length) => IsPlain
        ? new Run(TimesNs.Slice(start, length), Numbers.Slice(start, length), PlainType)
        : new Run(TimesNs.Slice(start, length), _values.Slice(start, length));

    /// <summary>Returns the index of the first point at or after a time, searching from an index.</summary>
    public int IndexAtOrAfter(long timeNs, int from) =>
        TimesNs[from..].IndexOfAnyInRange(timeNs, long.MaxValue) is >= 0 and int index ? from + index : Length;
}
