using Tsdb.Query.Evaluation;

namespace Tsdb.Query.BinaryOperators.Matching;

/// <summary>The <c>fill</c>, <c>fill_left</c> and <c>fill_right</c> modifiers: substitute a constant, with the matching labels, for a missing series.</summary>
internal sealed class MatchFill : IDisposable
{
    private readonly QueryContext _context;
    private readonly MatchRule _rule;
    private readonly MatchCombiner _combiner;
    private readonly PresenceTable _manySteps;
    private readonly SeriesColumn? _manyValue;
    private readonly SeriesColumn? _oneValue;
    private readonly LabelBuffer _key = new();
    private bool _hasUnfilled; // the current series of the "many" side may have steps without a partner
    private int _nextOfOne;

    /// <summary>Creates the fill state of one binary operation.</summary>
    /// <param name="context">The query.</param>
    /// <param name="rule">How series match.</param>
    /// <param name="combiner">Computes the result of a match.</param>
    /// <param name="steps">The number of steps.</param>
    /// <param name="many">The fill value for the "many" side, or null.</param>
    /// <param name="one">The fill value for the "one" side, or null.</param>
    public MatchFill(QueryContext context, MatchRule rule, MatchCombiner combiner, int steps, double? many, double? one)
    {
        _context = context;
        _rule = rule;
        _combiner = combiner;
        _manySteps = new PresenceTable(context, rule, steps);
        _manyValue = ColumnOf(many, steps);
        _oneValue = ColumnOf(one, steps);
    }

    /// <summary>Records the steps at which a series of the "many" side has a value.</summary>
    public void Note(EvaluatedSeries many)
    {
        _hasUnfilled = true;
        if (_manyValue is not null)
        {
            _manySteps.Add(many);
        }
    }

    /// <summary>Combines the current series of the "many" side with the constant, at the steps where it has no partner.</summary>
    public bool TryFillOne(EvaluatedSeries many, List<KeptSeries> partners, ReadOnlySpan<byte> key, EvaluatedSeries result)
    {
        if (_oneValue is null || !_hasUnfilled)
        {
            return false;
        }

        _hasUnfilled = false;
        PresenceBitmap presence = result.Column.Presence;
        many.Column.Presence.Words.CopyTo(presence.Words);
        foreach (KeptSeries partner in partners)
        {
            presence.ExceptWith(partner.Column.Presence);
        }

        if (presence.IsEmpty)
        {
            return false;
        }

        _combiner.Combine(new MatchedSeries(many), new MatchedSeries(key, new OperandValues(_oneValue)), result);
        return true;
    }

    /// <summary>Combines the next series of the "one" side with the constant, at the steps where the other side had no series for it.</summary>
    public bool TryFillMany(OneSide one, EvaluatedSeries result)
    {
        if (_manyValue is null)
        {
            return false;
        }

        while (_nextOfOne < one.Series.Count)
        {
            KeptSeries series = one.Series[_nextOfOne++];
            series.CopyTo(result);
            _manySteps.Subtract(result);
            if (!result.Column.Presence.IsEmpty)
            {
                _rule.WriteKey(series.Labels, _key);
                var filled = new MatchedSeries(_key.Span, new OperandValues(_manyValue));
                _combiner.Combine(filled, new MatchedSeries(series.Labels, new OperandValues(result.Column)), result);
                return true;
            }
        }

        return false;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (SeriesColumn? column in new[] { _manyValue, _oneValue })
        {
            if (column is not null)
            {
                _context.Columns.Return(column);
            }
        }
    }

    private SeriesColumn? ColumnOf(double? value, int steps)
    {
        if (value is null)
        {
            return null;
        }

        SeriesColumn column = _context.Columns.Rent(steps);
        column.Values.Fill(value.Value);
        return column;
    }
}
