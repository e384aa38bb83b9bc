using Tsdb.Query.Evaluation;

namespace Tsdb.Query.BinaryOperators.Matching;

/// <summary>An <see cref="EvaluatedSeries"/> that takes memory only for its lifetime.</summary>
internal sealed record KeptSeries(byte[] Labels, bool DropsName, KeptColumn Column)
{
    /// <summary>Overwrites a series that has the same step count.</summary>
    public void CopyTo(EvaluatedSeries series)
    {
        series.Labels.Set(Labels);
        series.DropsName = DropsName;
        Column.CopyTo(series.Column);
    }
}
