using Tsdb.Query.Evaluation;
using Tsdb.Query.Histograms;

namespace Tsdb.Query.BinaryOperators;

/// <summary>The values of one side of a binary operator. A view over its owner's column.</summary>
/// <param name="floats">One float per step.</param>
/// <param name="histograms">The histograms that override some of the floats, or null.</param>
internal readonly ref struct OperandValues(ReadOnlySpan<double> floats, Histogram?[]? histograms)
{
    public OperandValues(SeriesColumn column)
        : this(column.Values, column.Histograms)
    {
    }

    public ReadOnlySpan<double> Floats { get; } = floats;

    /// <summary>True when any value may be a histogram.</summary>
    public bool MayHaveHistograms => histograms is not null;

    /// <summary>The histogram of a step; null where the value is a float.</summary>
    public Histogram? HistogramAt(int step) => histograms?[step];
}
