using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;

namespace Tsdb.Model.Rollups;

/// <summary>A summary of a series' samples in a time span, excluding staleness markers.</summary>
/// <remarks>
/// For a window made of whole spans, functions return the same results from rollups as from samples. Sums agree to the last digits of a double, because they
/// are compensated (Neumaier, ZAMM 1974). Everything else is exact, except for a counter that reset more than once in a span.
/// </remarks>
/// <param name="startNs">The exclusive start of the span.</param>
/// <param name="lengthNs">Its length in nanoseconds: (start, start + length]. At most <see cref="MaxLengthNs"/>.</param>
internal struct Rollup(long startNs, long lengthNs)
{
    /// <summary>The maximum span length: 1 day. Nanosecond offsets within it are exactly representable as doubles.</summary>
    public const long MaxLengthNs = 86_400 * Timestamps.NsPerSecond;

    private Values _values;

    /// <summary>The exclusive start of the span.</summary>
    public readonly long StartNs => startNs;

    /// <summary>The span's length in nanoseconds.</summary>
    public readonly long LengthNs => lengthNs;

    /// <summary>The inclusive end of the span.</summary>
    public readonly long EndNs => Timestamps.AddSaturating(startNs, lengthNs);

    /// <summary>The value of a column; 0 if the column was not requested.</summary>
    public double this[RollupColumn column]
    {
        readonly get => _values[(int)column];
        set => _values[(int)column] = value;
    }

    /// <summary>The exclusive start of the span that contains a timestamp. Spans are aligned to multiples of their length since the Unix epoch.</summary>
    public static long StartOf(long timestampNs, long lengthNs)
    {
        long rest = timestampNs % lengthNs;
        return Timestamps.AddSaturating(timestampNs, -(rest <= 0 ? rest + lengthNs : rest));
    }

    /// <summary>Converts the value of a time column to a timestamp.</summary>
    public readonly long TimeNs(RollupColumn column) => startNs + (long)_values[(int)column];

    /// <summary>Adds the next sample of the span. Timestamps must be ascending.</summary>
    public void Add(long timestampNs, double value)
    {
        if (StalenessMarker.Is(value))
        {
            return;
        }

        double at = timestampNs - startNs;
        if (this[RollupColumn.Count] == 0)
        {
            this[RollupColumn.First] = this[RollupColumn.Min] = this[RollupColumn.Max] = value;
            this[RollupColumn.FirstAt] = this[RollupColumn.MinAt] = this[RollupColumn.MaxAt] = at;
        }
        else if (value < this[RollupColumn.Last])
        {
            this[RollupColumn.Resets]++;
            this[RollupColumn.BeforeResets] += this[RollupColumn.Last];
        }

        AddToExtremes(at, value);
        AddToSum(value);
        this[RollupColumn.Last] = value;
        this[RollupColumn.LastAt] = at;
        this[RollupColumn.Count]++;
    }

    /// <summary>Adds the next samples of the span. Equivalent to calling <see cref="Add(long, double)"/> for each.</summary>
    /// <param name="timestampsNs">The samples' timestamps, ascending.</param>
    /// <param name="values">Their values.</param>
    /// <param name="columns">The columns to compute, for these and earlier samples. Other columns are undefined.</param>
    public void Add(ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values, RollupColumns columns)
    {
        if (MemoryMarshal.Cast<double, ulong>(values).Contains(StalenessMarker.Bits) || columns.Has(RollupColumn.MinAt) || columns.Has(RollupColumn.MaxAt))
        {
            for (int i = 0; i < values.Length; i++)
            {
                Add(timestampsNs[i], values[i]);
            }

            return;
        }

        if (values.IsEmpty)
        {
            return;
        }

        if (this[RollupColumn.Count] == 0)
        {
            this[RollupColumn.First] = this[RollupColumn.Min] = this[RollupColumn.Max] = this[RollupColumn.Last] = values[0];
            this[RollupColumn.FirstAt] = timestampsNs[0] - startNs;
        }

        if (columns.Has(RollupColumn.Min) || columns.Has(RollupColumn.Max))
        {
            AddToExtremes(values);
        }

        if (columns.Has(RollupColumn.Resets) || columns.Has(RollupColumn.BeforeResets))
        {
            AddResets(values);
        }

        if (columns.Has(RollupColumn.Sum) || columns.Has(RollupColumn.SumRest))
        {
            AddToSum(values);
        }

        this[RollupColumn.Last] = values[^1];
        this[RollupColumn.LastAt] = timestampsNs[^1] - startNs;
        this[RollupColumn.Count] += values.Length;
    }

    // These loops are branchless, because new extremes and decreases are unpredictable.
    private void AddToExtremes(ReadOnlySpan<double> values)
    {
        double min = this[RollupColumn.Min];
        double max = this[RollupColumn.Max];
        foreach (double value in values)
        {
            min = value < min || double.IsNaN(min) ? value : min;
            max = value > max || double.IsNaN(max) ? value : max;
        }

        this[RollupColumn.Min] = min;
        this[RollupColumn.Max] = max;
    }

    private void AddResets(ReadOnlySpan<double> values)
    {
        double last = this[RollupColumn.Last];
        double lost = this[RollupColumn.BeforeResets];
        int decreases = 0;
        foreach (double value in values)
        {
            bool isFall = value < last;
            decreases += isFall ? 1 : 0;
            lost += isFall ? last : 0;
            last = value;
        }

        this[RollupColumn.Resets] += decreases;
        this[RollupColumn.BeforeResets] = lost;
    }

    // Ties keep the first value (visible only for -0 and 0) and the last timestamp, as the functions over raw samples do.
    private void AddToExtremes(double at, double value)
    {
        double min = this[RollupColumn.Min];
        if (value <= min || double.IsNaN(min))
        {
            this[RollupColumn.Min] = value == min ? min : value;
            this[RollupColumn.MinAt] = at;
        }

        double max = this[RollupColumn.Max];
        if (value >= max || double.IsNaN(max))
        {
            this[RollupColumn.Max] = value == max ? max : value;
            this[RollupColumn.MaxAt] = at;
        }
    }

    private void AddToSum(params ReadOnlySpan<double> values)
    {
        double sum = this[RollupColumn.Sum];
        double rest = this[RollupColumn.SumRest];
        foreach (double value in values)
        {
            double total = sum + value;
            rest = double.IsInfinity(total) ? 0 : rest + (Math.Abs(sum) >= Math.Abs(value) ? sum - total + value : value - total + sum);
            sum = total;
        }

        this[RollupColumn.Sum] = sum;
        this[RollupColumn.SumRest] = rest;
    }

    [InlineArray(RollupColumns.Count)]
    private struct Values
    {
        private double _first;
    }
}
