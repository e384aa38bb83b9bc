using Tsdb.Query.Errors;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Query.Labels;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.BinaryOperators.Matching;

/// <summary>Computes the result of two matched series, and rejects a second result for the same labels at the same step.</summary>
internal sealed class MatchCombiner
{
    private readonly MatchRule _rule;
    private readonly HistogramKernel _kernel;
    private readonly bool _dropsName;
    private readonly LabelBuffer _key = new();
    private readonly LabelPresence _results;

    /// <summary>Creates a combiner whose state is charged to the budget.</summary>
    public MatchCombiner(QueryBudget budget, MatchRule rule, HistogramKernel kernel, bool dropsName, int steps)
    {
        _rule = rule;
        _kernel = kernel;
        _dropsName = dropsName;
        _results = new LabelPresence(budget, steps);
    }

    /// <summary>Writes the result's labels and values. On entry, its presence marks the steps where both sides have a value.</summary>
    public void Combine(in MatchedSeries many, in MatchedSeries one, EvaluatedSeries result)
    {
        // Check before applying the operator: an ambiguous match is an error even if a comparison would filter it out.
        _rule.WriteResult(many.Labels, one.Labels, result.Labels);
        RejectSecondMatch(many.Labels, result);
        result.DropsName = _dropsName || many.DropsName;
        _kernel.Apply(_rule.IsOneLeft ? one.Values : many.Values, _rule.IsOneLeft ? many.Values : one.Values, result.Column);
    }

    private void RejectSecondMatch(ReadOnlySpan<byte> manyLabels, EvaluatedSeries result)
    {
        bool isOneToOne = _rule.Cardinality == MatchCardinality.OneToOne;
        if (!isOneToOne && !_rule.IncludesLabels)
        {
            return; // results keep the labels of the "many" side, which are unique already
        }

        _rule.WriteKey(manyLabels, _key);
        PresenceBitmap seen = _results[isOneToOne ? _key.Span : result.Labels.Span];
        if (seen.Overlaps(result.Column.Presence))
        {
            throw new QueryExecutionException(isOneToOne
                ? "multiple matches for labels: many-to-one matching must be explicit (group_left/group_right)"
                : "multiple matches for labels: grouping labels must ensure unique matches");
        }

        seen.UnionWith(result.Column.Presence);
    }
}
