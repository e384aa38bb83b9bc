using Tsdb.Model.Schema;
using Tsdb.Tables.Batches;

namespace Tsdb.InfluxQL.Windows;

/// <summary>Points of one series in ascending time, without nulls.</summary>
internal readonly ref struct Run(ReadOnlySpan<long> timesNs, ColumnVector values)
{
    public ReadOnlySpan<long> TimesNs { get; } = timesNs;

    public ColumnVector Values => values;

    /// <summary>The type of all values; none if they differ.</summary>
    public FieldType Type => values.Type;

    public int Length => TimesNs.Length;

    public FieldValue this[int index] => values[index];

    public double NumberAt(int index) => values.NumberAt(index);

    public Run Slice(int start, int length) => new(TimesNs.Slice(start, length), values.Slice(start, length));

    /// <summary>Returns the index of the first point at or after a time, searching from an index.</summary>
    public int IndexAtOrAfter(long timeNs, int from) =>
        TimesNs[from..].IndexOfAnyInRange(timeNs, long.MaxValue) is >= 0 and int index ? from + index : Length;
}
