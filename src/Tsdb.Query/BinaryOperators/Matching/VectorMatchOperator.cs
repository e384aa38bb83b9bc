using Tsdb.Query.Evaluation;
using Tsdb.Query.Operators;

namespace Tsdb.Query.BinaryOperators.Matching;

/// <summary>A binary operator between two vectors, as a hash join: the "many" side is streamed and probes a table of the "one" side.</summary>
/// <remarks>
/// Prometheus matches per step, so a key may have several series on the "one" side if they never overlap; the result is then emitted in parts. One-to-one
/// matching treats the left side as "many" and rejects a second match for a key at the same step.
/// </remarks>
internal sealed class VectorMatchOperator : VectorOperator
{
    private readonly VectorOperator _many;
    private readonly OneSide _one;
    private readonly MatchRule _rule;
    private readonly MatchCombiner _combiner;
    private readonly MatchFill? _fill;
    private readonly EvaluatedSeries _current;
    private readonly SeriesColumn _partner;
    private readonly LabelBuffer _key = new();
    private List<KeptSeries> _partners = [];
    private int _nextPartner;
    private bool _isManyDone;

    /// <summary>Creates the operator.</summary>
    /// <param name="context">The query.</param>
    /// <param name="many">The side that streams: the left one, except with <c>group_right</c>. Owned.</param>
    /// <param name="one">The side that is held in memory. Owned.</param>
    /// <param name="rule">The matching rule.</param>
    /// <param name="combiner">Computes the result of a match.</param>
    /// <param name="fill">The fill values for missing series, or null.</param>
    public VectorMatchOperator(
        QueryContext context, VectorOperator many, OneSide one, MatchRule rule, MatchCombiner combiner, MatchFill? fill)
        : base(context, many.Grid)
    {
        _many = many;
        _one = one;
        _rule = rule;
        _combiner = combiner;
        _fill = fill;
        _current = EvaluatedSeries.Rent(context.Columns, Grid.Count);
        _partner = context.Columns.Rent(Grid.Count);
    }

    /// <inheritdoc/>
    public override bool MayRepeatLabels => true;

    /// <inheritdoc/>
    public override bool MoveNext(EvaluatedSeries series)
    {
        while (true)
        {
            while (_nextPartner < _partners.Count)
            {
                if (TryCombine(_partners[_nextPartner++], series))
                {
                    return true;
                }
            }

            if (_fill is not null && _fill.TryFillOne(_current, _partners, _key.Span, series))
            {
                return true;
            }

            _one.Load();
            if (_isManyDone || !_many.MoveNext(_current))
            {
                _isManyDone = true;
                return _fill is not null && _fill.TryFillMany(_one, series);
            }

            _rule.WriteKey(_current.Labels.Span, _key);
            _partners = _one.PartnersOf(_key.Span, _current.Column.Presence);
            _nextPartner = 0;
            _fill?.Note(_current);
        }
    }

    /// <inheritdoc/>
    public override void Dispose()
    {
        _many.Dispose();
        _one.Dispose();
        _fill?.Dispose();
        _current.Return(Context.Columns);
        Context.Columns.Return(_partner);
    }

    private bool TryCombine(KeptSeries partner, EvaluatedSeries result)
    {
        if (!partner.Column.Presence.Overlaps(_current.Column.Presence))
        {
            return false;
        }

        partner.Column.CopyTo(_partner);
        _partner.Presence.Words.CopyTo(result.Column.Presence.Words);
        result.Column.Presence.IntersectWith(_current.Column.Presence);
        _combiner.Combine(new MatchedSeries(_current), new MatchedSeries(partner.Labels, new OperandValues(_partner)), result);
        return true;
    }
}
