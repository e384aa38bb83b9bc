using Tsdb.Query.Errors;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Formatting;
using Tsdb.Query.Labels;
using Tsdb.Query.Operators;

namespace Tsdb.Query.BinaryOperators.Matching;

/// <summary>The "one" side of vector matching, held in memory by matching key.</summary>
internal sealed class OneSide : IDisposable
{
    private const int BytesPerList = 128; // includes capacity for 4 partners, here and in _series
    private const int BytesPerSeries = 88; // without its labels and values
    private readonly QueryContext _context;
    private readonly VectorOperator _input;
    private readonly MatchRule _rule;
    private readonly LabelTable<List<KeptSeries>> _partners;
    private readonly List<KeptSeries> _series = [];
    private readonly SeriesColumn _conflicts; // steps at which two series share a key: an error as soon as the other side has a value there
    private readonly HeldColumns _columns;
    private string _conflict = "";
    private bool _isLoaded;

    /// <summary>Takes ownership of the input.</summary>
    public OneSide(QueryContext context, VectorOperator input, MatchRule rule)
    {
        _context = context;
        _input = input;
        _rule = rule;
        _partners = new LabelTable<List<KeptSeries>>(context.Budget, BytesPerList);
        _columns = new HeldColumns(context.Columns);
        _conflicts = context.Columns.Rent(input.Grid.Count);
    }

    /// <summary>All series of this side, once loaded.</summary>
    public IReadOnlyList<KeptSeries> Series => _series;

    /// <summary>Reads the input on the first call.</summary>
    public void Load()
    {
        if (_isLoaded)
        {
            return;
        }

        _isLoaded = true;
        var scratch = EvaluatedSeries.Rent(_context.Columns, _input.Grid.Count);
        var key = new LabelBuffer();
        while (_input.MoveNext(scratch))
        {
            if (scratch.Column.Presence.IsEmpty)
            {
                continue;
            }

            _rule.WriteKey(scratch.Labels.Span, key);
            if (!_partners.TryGet(key.Span, out List<KeptSeries>? partners))
            {
                partners = [];
                _partners.Add(key.Span, partners);
            }

            NoteConflicts(partners, scratch, key.Span);
            KeptColumn column = _columns.Add(scratch.Column, BytesPerSeries + scratch.Labels.Span.Length);
            var series = new KeptSeries(scratch.Labels.Span.ToArray(), scratch.DropsName, column);
            partners.Add(series);
            _series.Add(series);
        }

        scratch.Return(_context.Columns);
    }

    /// <summary>The series with a key.</summary>
    /// <param name="key">The labels both sides share.</param>
    /// <param name="manySteps">The steps at which the "many" side's series has a value.</param>
    /// <exception cref="QueryExecutionException">Two series of this side share some key at one of the steps.</exception>
    public List<KeptSeries> PartnersOf(ReadOnlySpan<byte> key, PresenceBitmap manySteps)
    {
        if (_conflict.Length > 0 && _conflicts.Presence.Overlaps(manySteps))
        {
            throw new QueryExecutionException(_conflict);
        }

        return _partners.TryGet(key, out List<KeptSeries>? partners) ? partners : [];
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _input.Dispose();
        _columns.Dispose();
        _context.Columns.Return(_conflicts);
    }

    private void NoteConflicts(List<KeptSeries> partners, EvaluatedSeries added, ReadOnlySpan<byte> key)
    {
        foreach (KeptSeries partner in partners)
        {
            if (!partner.Column.Presence.Overlaps(added.Column.Presence))
            {
                continue;
            }

            if (_conflict.Length == 0)
            {
                _conflict = DescribeConflict(key, added, partner);
            }

            SeriesColumn both = _context.Columns.Rent(_conflicts.Steps);
            both.Presence.UnionWith(partner.Column.Presence);
            both.Presence.IntersectWith(added.Column.Presence);
            _conflicts.Presence.UnionWith(both.Presence);
            _context.Columns.Return(both);
        }
    }

    private string DescribeConflict(ReadOnlySpan<byte> key, EvaluatedSeries added, KeptSeries partner) =>
        $"found duplicate series for the match group {LabelText.Of(key)} on the {(_rule.IsOneLeft ? "left" : "right")} " +
        $"hand-side of the operation: [{LabelText.OfBoth(added.Labels.Span, partner.Labels)}]" +
        ";many-to-many matching not allowed: matching labels must be unique on one side";
}
