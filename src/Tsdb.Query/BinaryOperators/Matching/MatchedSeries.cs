using Tsdb.Query.Evaluation;

namespace Tsdb.Query.BinaryOperators.Matching;

/// <summary>One side of a match: a series or a fill value. A view over its owner's buffers.</summary>
internal readonly ref struct MatchedSeries
{
    public MatchedSeries(EvaluatedSeries series)
        : this(series.Labels.Span, new OperandValues(series.Column))
    {
        DropsName = series.DropsName;
    }

    public MatchedSeries(ReadOnlySpan<byte> labels, OperandValues values)
    {
        Labels = labels;
        Values = values;
    }

    /// <summary>The canonical labels.</summary>
    public ReadOnlySpan<byte> Labels { get; }

    /// <summary>One value per step.</summary>
    public OperandValues Values { get; }

    /// <summary>True if the metric name is dropped at the end of the query.</summary>
    public bool DropsName { get; }
}
