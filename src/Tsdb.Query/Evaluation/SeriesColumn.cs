using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics.X86;
using Tsdb.Query.Histograms;

namespace Tsdb.Query.Evaluation;

/// <summary>The values of one series at every step of a grid, and at which steps it has one.</summary>
/// <remarks>Rented from the query's <see cref="ColumnPool"/>. Values at steps without presence are garbage, never to be shown.</remarks>
internal sealed class SeriesColumn
{
    private readonly int _presenceWords; // they come first

    /// <summary>Wraps an array of at least <see cref="LengthFor"/> the steps; the caller keeps owning it.</summary>
    public SeriesColumn(double[] memory, int steps)
    {
        Memory = memory;
        _presenceWords = PresenceBitmap.WordCount(steps);
        Steps = steps;
    }

    /// <summary>How many steps the grid has.</summary>
    public int Steps { get; }

    /// <summary>One value a step.</summary>
    public Span<double> Values => Memory.AsSpan(_presenceWords, Steps);

    /// <summary>At which steps there is a value.</summary>
    public PresenceBitmap Presence => new(MemoryMarshal.Cast<double, ulong>(Memory.AsSpan(0, _presenceWords)), Steps);

    /// <summary>
    /// What is behind the column: the words of its presence, then its values. One array, as a query may need ten thousand columns of few steps.
    /// </summary>
    public double[] Memory { get; }

    /// <summary>
    /// The histograms among the values, one a step: a step with a value has the histogram that stands here, and where none does, the float. Null when all
    /// values are floats. The array of a column that was handed on never changes, so copies share it.
    /// </summary>
    public Histogram?[]? Histograms { get; set; }

    /// <summary>True when there is a value that is no histogram.</summary>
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

    /// <summary>Roughly the memory its histograms take.</summary>
    public long HistogramBytes => BytesOf(Histograms);

    /// <summary>Roughly the memory of histograms and their array; 0 when there is none.</summary>
    public static long BytesOf(Histogram?[]? histograms) => histograms?.Sum(static histogram => sizeof(long) + (histogram?.HeldBytes ?? 0)) ?? 0;

    /// <summary>How long the array behind a column of so many steps is at least.</summary>
    public static int LengthFor(int steps) => PresenceBitmap.WordCount(steps) + steps;

    /// <summary>Sets the value of a step.</summary>
    public void Set(int step, double value)
    {
        double[] memory = Memory;
        memory[_presenceWords + step] = value;
        Unsafe.As<double, ulong>(ref memory[step >>> 6]) |= 1UL << step; // as PresenceBitmap.Set, without the views: kernels do this at each step
    }

    /// <summary>Sets the value of a step to a histogram; only in a column that was cleared since it was last handed on.</summary>
    public void Set(int step, Histogram value)
    {
        Histograms ??= new Histogram?[Steps];
        Histograms[step] = value;
        Presence.Set(step);
    }

    /// <summary>Sets the value of a step to the one another column has there, of either kind.</summary>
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

    /// <summary>Has the processor bring the column, or the beginning of a long one, into its caches.</summary>
    public unsafe void Prefetch()
    {
        const int doublesPerLine = 8, mostLines = 32;
        int length = Math.Min(LengthFor(Steps), mostLines * doublesPerLine);
        for (int i = 0; Sse.IsSupported && i < length; i += doublesPerLine)
        {
            Sse.Prefetch0(Unsafe.AsPointer(ref Memory[i]));
        }
    }

    /// <summary>Takes every value away.</summary>
    public void Clear()
    {
        Histograms = null;
        Presence.Clear();
    }

    /// <summary>Takes the histograms away and leaves the floats.</summary>
    public void RemoveHistograms()
    {
        if (Histograms is { } histograms)
        {
            Histograms = null;
            Remove(histograms);
        }
    }

    /// <summary>Copies another column of as many steps.</summary>
    public void CopyFrom(SeriesColumn other)
    {
        Histograms = other.Histograms;
        other.Memory.AsSpan(0, LengthFor(Steps)).CopyTo(Memory);
    }

    /// <summary>Takes over the values of <paramref name="other"/> at the steps where it has some.</summary>
    public void Overlay(SeriesColumn other)
    {
        Histograms = other.WriteOver(Histograms);
        other.WriteOver(Values, Presence);
    }

    /// <summary>Gives the histograms that another column has once the values of this one are written over its own.</summary>
    public Histogram?[]? WriteOver(Histogram?[]? others)
    {
        if (others is null && Histograms is null)
        {
            return null;
        }

        Histogram?[] all = others is null ? new Histogram?[Steps] : [.. others];
        PresenceBitmap presence = Presence;
        for (int step = presence.NextSet(0); step >= 0; step = presence.NextSet(step + 1))
        {
            all[step] = Histograms?[step];
        }

        return all;
    }

    /// <summary>Writes its values over those of another column, at the steps where it has some.</summary>
    public void WriteOver(Span<double> others, PresenceBitmap othersPresence)
    {
        ReadOnlySpan<double> values = Values;
        PresenceBitmap presence = Presence;
        for (int step = presence.NextSet(0); step >= 0; step = presence.NextSet(step + 1))
        {
            others[step] = values[step];
        }

        othersPresence.UnionWith(presence);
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
