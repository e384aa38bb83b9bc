using System.Runtime.InteropServices;
using Tsdb.Query.Histograms;

namespace Tsdb.Query.Evaluation;

/// <summary>The values of one series, in an array that it shares with others: all presence words, and then the values of some steps.</summary>
/// <param name="Memory">The array.</param>
/// <param name="Start">The offset of the presence words in the array.</param>
/// <param name="Steps">The number of steps.</param>
/// <param name="Extent">The steps whose values are stored. No other step has a value.</param>
internal readonly record struct KeptColumn(double[] Memory, int Start, int Steps, StepRange Extent)
{
    /// <summary>The histograms among the values, as in <see cref="SeriesColumn.Histograms"/>.</summary>
    public Histogram?[]? Histograms { get; init; }

    /// <summary>The offset of the values in the array.</summary>
    public int ValuesStart => Start + PresenceBitmap.WordCount(Steps);

    /// <summary>The number of array elements that it takes.</summary>
    public int Length => PresenceBitmap.WordCount(Steps) + Extent.Count;

    /// <summary>The steps that have a value.</summary>
    /// <remarks>Not public, because the generated <c>ToString</c> would box it, which is invalid code.</remarks>
    internal PresenceBitmap Presence => new(MemoryMarshal.Cast<double, ulong>(Memory.AsSpan(Start, PresenceBitmap.WordCount(Steps))), Steps);

    private Span<double> Values => Memory.AsSpan(ValuesStart, Extent.Count);

    // The elements that are laid out as in a SeriesColumn, and so take a single copy.
    private int CommonLength => Extent.First == 0 ? Length : PresenceBitmap.WordCount(Steps);

    /// <summary>Copies a column, which has no value outside the extent, to an offset in an array.</summary>
    public static KeptColumn Write(SeriesColumn column, StepRange extent, double[] memory, int start)
    {
        var kept = new KeptColumn(memory, start, column.Steps, extent) { Histograms = column.Histograms };
        column.Memory.AsSpan(0, kept.CommonLength).CopyTo(memory.AsSpan(start));
        if (extent.First > 0)
        {
            extent.Of(column.Values).CopyTo(kept.Values);
        }

        return kept;
    }

    /// <summary>Returns the value of a step within the extent.</summary>
    public double ValueAt(int step) => Values[step - Extent.First];

    /// <summary>Returns the values of steps within the extent.</summary>
    public ReadOnlySpan<double> ValuesOf(StepRange steps) => Values.Slice(steps.First - Extent.First, steps.Count);

    /// <summary>Overwrites a column that has the same step count.</summary>
    public void CopyTo(SeriesColumn column)
    {
        column.Histograms = Histograms;
        Memory.AsSpan(Start, CommonLength).CopyTo(column.Memory);
        if (Extent.First > 0)
        {
            Values.CopyTo(Extent.Of(column.Values));
        }
    }
}
