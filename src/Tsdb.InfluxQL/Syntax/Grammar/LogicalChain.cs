using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Matching;
using Tsdb.Model.Schema;

namespace Tsdb.InfluxQL.Syntax.Grammar;

/// <summary>Joins operands by <c>OR</c> or <c>AND</c>. A long list, <c>a = 'x' OR a = 'y' …</c> or <c>a != 'x' AND a != 'y' …</c>, becomes one set.</summary>
internal sealed class LogicalChain(BinaryOperator op)
{
    private const int MinSetCount = 32;

    private readonly List<(Expression Operand, Variable? Listed)> _operands = [];
    private readonly Dictionary<Variable, List<string>> _lists = [];

    /// <summary>Adds an operand. Returns true if it joins a set, and so does not deepen the tree.</summary>
    public bool Add(Expression operand)
    {
        if (ItemOf(operand) is not var (variable, value))
        {
            _operands.Add((operand, null));
            return false;
        }

        List<string> list = _lists.GetValueOrDefault(variable) ?? (_lists[variable] = []);
        list.Add(value);
        _operands.Add((operand, variable));
        return list.Count >= MinSetCount;
    }

    public Expression Build()
    {
        BinaryOperator match = op == BinaryOperator.Or ? BinaryOperator.Matches : BinaryOperator.NotMatches;
        IEnumerable<Expression> sets =
            from list in _lists where list.Value.Count >= MinSetCount select new Binary(match, list.Key, new RegexLiteral(RegexPattern.OneOf(list.Value)));
        return _operands.Where(item => item.Listed is null || _lists[item.Listed].Count < MinSetCount).Select(item => item.Operand)
            .Concat(sets).Aggregate((left, right) => new Binary(op, left, right));
    }

    private (Variable Variable, string Value)? ItemOf(Expression operand) => operand switch
    {
        Binary { Left: Literal, Right: Variable } swapped => ItemOf(swapped with { Left = swapped.Right, Right = swapped.Left }),
        Binary { Left: Variable { IsTime: false } variable, Right: Literal { Value: { Type: FieldType.Text } text } } comparison
            when comparison.Operator == (op == BinaryOperator.Or ? BinaryOperator.Equal : BinaryOperator.NotEqual) => (variable, text.AsString()),
        _ => null,
    };
}
