using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Tsdb.Query.Histograms;

namespace Tsdb.Query.Evaluation;

/// <summary>The values of one series at every step of a grid, with a presence bitmap.</summary>
/// <remarks>Rented from the query's <see cref="ColumnPool"/>. Values at absent steps are undefined and must not be exposed.</remarks>
internal sealed class SeriesColumn
{
    private readonly int _presenceWords; // stored before the values

    /// <summary>Wraps a caller-owned array of at least <see cref="LengthFor"/> elements.</summary>
    public SeriesColumn(double[] memory, int steps)
    {
        Memory = memory;
        _presenceWords = PresenceBitmap.WordCount(steps);
        Steps = steps;
    }

    public int Steps { get; }

    /// <summary>One value per step.</summary>
    public Span<double> Values => Memory.AsSpan(_presenceWords, Steps);

    /// <summary>The values from the first step that has one to the last.</summary>
    public Span<double> LiveValues => Presence.Extent.Of(Values);

    /// <summary>The steps that have a value.</summary>
    public PresenceBitmap Presence
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => new(MemoryMarshal.Cast<double, ulong>(Memory.AsSpan(0, _presenceWords)), Steps);
    }

    /// <summary>The backing array: presence words, then values. A single array, because a query may need 10,000 short columns.</summary>
    public double[] Memory { get; }

    /// <summary>
    /// The histogram of each step, which overrides the float if not null. Null if all values are floats. The array is immutable once the column has been passed
    /// to a consumer, so copies share it.
    /// </summary>
    public Histogram?[]? Histograms { get; set; }

    /// <summary>True if any value is a float.</summary>
    public bool HasFloats
    {
        get
        {
            PresenceBitmap presence = Presence;
            int step = presence.NextSet(0);
            while (step >= 0 && Histograms?[step] is not null)
            {
                step = presence.NextSet(step + 1);
            }

            return step >= 0;
        }
    }

    /// <summary>The approximate size of the histograms.</summary>
    public long HistogramBytes => BytesOf(Histograms);

    /// <summary>The approximate size of the histograms and their array; 0 for null.</summary>
    public static long BytesOf(Histogram?[]? histograms) => histograms?.Sum(static histogram => sizeof(long) + (histogram?.HeldBytes ?? 0)) ?? 0;

    /// <summary>The minimum backing array length for a step count.</summary>
    public static int LengthFor(int steps) => PresenceBitmap.WordCount(steps) + steps;

    /// <summary>Sets the value of a step.</summary>
    public void Set(int step, double value)
    {
        double[] memory = Memory;
        memory[_presenceWords + step] = value;
        Unsafe.As<double, ulong>(ref memory[step >>> 6]) |= 1UL << step; // inlines PresenceBitmap.Set, because kernels call this at every step
    }

    /// <summary>Sets a step to a histogram. The column must have been cleared since it was last passed to a consumer.</summary>
    public void Set(int step, Histogram value)
    {
        Histograms ??= new Histogram?[Steps];
        Histograms[step] = value;
        Presence.Set(step);
    }

    /// <summary>Copies the float or histogram of one step from another column.</summary>
    public void Set(int step, SeriesColumn other)
    {
        if (other.Histograms?[step] is { } histogram)
        {
            Set(step, histogram);
        }
        else
        {
            Set(step, other.Values[step]);
        }
    }

    public void Clear()
    {
        Histograms = null;
        Presence.Clear();
    }

    /// <summary>Removes the histograms and keeps the floats.</summary>
    public void RemoveHistograms()
    {
        if (Histograms is { } histograms)
        {
            Histograms = null;
            Remove(histograms);
        }
    }

    /// <summary>Copies a column that has the same step count.</summary>
    public void CopyFrom(SeriesColumn other)
    {
        Histograms = other.Histograms;
        other.Memory.AsSpan(0, LengthFor(Steps)).CopyTo(Memory);
    }

    /// <summary>Copies the values of <paramref name="other"/> at the steps where it has one.</summary>
    public void Overlay(SeriesColumn other)
    {
        if (Histograms is not null || other.Histograms is not null)
        {
            Histograms = Histograms is null ? new Histogram?[Steps] : [.. Histograms];
        }

        Span<double> values = Values;
        PresenceBitmap added = other.Presence;
        for (int step = added.NextSet(0); step >= 0; step = added.NextSet(step + 1))
        {
            values[step] = other.Values[step];
            Histograms?[step] = other.Histograms?[step];
        }

        Presence.UnionWith(added);
    }

    private void Remove(Histogram?[] histograms)
    {
        PresenceBitmap presence = Presence;
        for (int step = 0; step < histograms.Length; step++)
        {
            if (histograms[step] is not null)
            {
                presence.Unset(step);
            }
        }
    }
}
