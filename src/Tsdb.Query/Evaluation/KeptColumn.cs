using System.Runtime.InteropServices;
using Tsdb.Query.Histograms;

namespace Tsdb.Query.Evaluation;

/// <summary>The values of one series, laid out as in a <see cref="SeriesColumn"/> but in an array that it shares with others.</summary>
/// <param name="Memory">The array.</param>
/// <param name="Start">The offset of the presence words in the array; the values follow them.</param>
/// <param name="Steps">The number of steps.</param>
internal readonly record struct KeptColumn(double[] Memory, int Start, int Steps)
{
    /// <summary>The histograms among the values, as in <see cref="SeriesColumn.Histograms"/>.</summary>
    public Histogram?[]? Histograms { get; init; }

    /// <summary>The offset of the values in the array.</summary>
    public int ValuesStart => Start + PresenceBitmap.WordCount(Steps);

    /// <summary>One value per step.</summary>
    public Span<double> Values => Memory.AsSpan(ValuesStart, Steps);

    /// <summary>The steps that have a value.</summary>
    /// <remarks>Not public, because the generated <c>ToString</c> would box it, which is invalid code.</remarks>
    internal PresenceBitmap Presence => new(MemoryMarshal.Cast<double, ulong>(Memory.AsSpan(Start, PresenceBitmap.WordCount(Steps))), Steps);

    /// <summary>Overwrites a column that has the same step count.</summary>
    public void CopyTo(SeriesColumn column)
    {
        column.Histograms = Histograms;
        Memory.AsSpan(Start, SeriesColumn.LengthFor(Steps)).CopyTo(column.Memory);
    }
}
