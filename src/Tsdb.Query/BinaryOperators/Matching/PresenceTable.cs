using Tsdb.Query.Evaluation;
using Tsdb.Query.Labels;
using Tsdb.Query.Operators;

namespace Tsdb.Query.BinaryOperators.Matching;

/// <summary>The steps at which each match key has a value, which is all that set operators need from an operand.</summary>
internal sealed class PresenceTable
{
    private readonly QueryContext _context;
    private readonly MatchRule _rule;
    private readonly int _steps;
    private readonly LabelPresence _presence;
    private readonly LabelBuffer _key = new();

    public PresenceTable(QueryContext context, MatchRule rule, int steps)
    {
        _context = context;
        _rule = rule;
        _steps = steps;
        _presence = new LabelPresence(context.Budget, steps);
    }

    /// <summary>Adds the steps of a series.</summary>
    public void Add(EvaluatedSeries series)
    {
        _rule.WriteKey(series.Labels.Span, _key);
        _presence[_key.Span].UnionWith(series.Column.Presence);
    }

    /// <summary>Adds every series of an operator.</summary>
    public void AddAll(VectorOperator input)
    {
        var scratch = EvaluatedSeries.Rent(_context.Columns, _steps);
        while (input.MoveNext(scratch))
        {
            Add(scratch);
        }

        scratch.Return(_context.Columns);
    }

    /// <summary>Removes from a series the steps at which its key is present in this table.</summary>
    public void Subtract(EvaluatedSeries series)
    {
        _rule.WriteKey(series.Labels.Span, _key);
        if (_presence.TryGet(_key.Span, out PresenceBitmap presence))
        {
            series.Column.Presence.ExceptWith(presence);
        }
    }

    /// <summary>Restricts a series to the steps at which its key is present in this table.</summary>
    public void Intersect(EvaluatedSeries series)
    {
        _rule.WriteKey(series.Labels.Span, _key);
        if (_presence.TryGet(_key.Span, out PresenceBitmap presence))
        {
            series.Column.Presence.IntersectWith(presence);
        }
        else
        {
            series.Column.Presence.Clear();
        }
    }
}
