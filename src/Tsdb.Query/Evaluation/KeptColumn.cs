using System.Runtime.InteropServices;
using Tsdb.Query.Histograms;

namespace Tsdb.Query.Evaluation;

/// <summary>The values of one series, laid out as in a <see cref="SeriesColumn"/> but in an array that it shares with others.</summary>
/// <param name="Memory">The array.</param>
/// <param name="Start">Where in it the words of the column's presence lie; its values follow.</param>
/// <param name="Steps">How many steps the grid has.</param>
internal readonly record struct KeptColumn(double[] Memory, int Start, int Steps)
{
    /// <summary>The histograms among the values, as in <see cref="SeriesColumn.Histograms"/>.</summary>
    public Histogram?[]? Histograms { get; init; }

    /// <summary>Where its values lie.</summary>
    public int ValuesStart => Start + PresenceBitmap.WordCount(Steps);

    /// <summary>One value a step.</summary>
    public Span<double> Values => Memory.AsSpan(ValuesStart, Steps);

    /// <summary>At which steps there is a value.</summary>
    public PresenceBitmap Presence => new(MemoryMarshal.Cast<double, ulong>(Memory.AsSpan(Start, PresenceBitmap.WordCount(Steps))), Steps);

    /// <summary>Replaces a column of as many steps with this one.</summary>
    public void CopyTo(SeriesColumn column)
    {
        column.Histograms = Histograms;
        Memory.AsSpan(Start, SeriesColumn.LengthFor(Steps)).CopyTo(column.Memory);
    }
}
