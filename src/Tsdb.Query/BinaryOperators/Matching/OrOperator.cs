using Tsdb.Query.Evaluation;
using Tsdb.Query.Labels;
using Tsdb.Query.Operators;

namespace Tsdb.Query.BinaryOperators.Matching;

/// <summary>A chain of <c>or</c> operators: keeps each operand's series at the steps where no earlier operand has a series with the same key.</summary>
internal sealed class OrOperator : VectorOperator
{
    private readonly IReadOnlyList<VectorOperator> _operands;
    private readonly MatchRule _rule;
    private readonly OperandPresence _presence;
    private readonly LabelBuffer _key = new();
    private int _current;

    /// <summary>Creates the operator; it owns its operands, of which there are at least two.</summary>
    public OrOperator(QueryContext context, IReadOnlyList<VectorOperator> operands, MatchRule rule)
        : base(context, operands[0].Grid)
    {
        _operands = operands;
        _rule = rule;
        _presence = new OperandPresence(context.Budget, Grid.Count);
    }

    /// <inheritdoc/>
    public override bool MayRepeatLabels => true;

    /// <inheritdoc/>
    public override bool MoveNext(EvaluatedSeries series)
    {
        while (!_operands[_current].MoveNext(series))
        {
            if (_current + 1 == _operands.Count)
            {
                return false;
            }

            _current++;
        }

        _rule.WriteKey(series.Labels.Span, _key);
        _presence.Take(_key.Span, _current, isLast: _current + 1 == _operands.Count, series.Column.Presence);
        return true;
    }

    /// <inheritdoc/>
    public override void Dispose()
    {
        foreach (VectorOperator operand in _operands)
        {
            operand.Dispose();
        }
    }
}
