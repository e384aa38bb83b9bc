using Tsdb.Query.Evaluation;
using Tsdb.Query.Labels;
using Tsdb.Query.Operators;

namespace Tsdb.Query.Aggregations;

/// <summary><c>topk</c> and <c>bottomk</c>: at each step the k series of a group with the largest or smallest values, under their own labels.</summary>
internal sealed class TopKOperator(QueryContext context, VectorOperator input, LabelProjection grouping, ScalarValues k, bool keepsLargest)
    : SingleInputOperator(context, input)
{
    private const int BytesPerCandidate = 96; // with its array's header and its entry in the list
    private readonly LabelTable<TopHeaps> _groups = new(context.Budget, bytesPerValue: 0);
    private readonly List<Candidate> _candidates = []; // series that entered a heap when they were read
    private readonly LabelBuffer _key = new();
    private TopSamples? _kept;
    private int _next;

    /// <inheritdoc/>
    public override bool IsOrdered => true;

    /// <inheritdoc/>
    public override bool MoveNext(EvaluatedSeries series)
    {
        if (_kept is null)
        {
            SelectAll(series);
            _kept = TopSamples.Of(Context.Budget, _groups, _candidates, Grid.Count);
            _candidates.RemoveAll(static candidate => !candidate.IsKept);
            InterruptibleSort.Sort(_candidates, Compare, Context.Budget);
        }

        if (_next == _candidates.Count)
        {
            return false;
        }

        Candidate next = _candidates[_next++];
        series.Labels.Set(next.Labels);
        series.DropsName = next.DropsName;
        _kept.Write(next, series.Column);
        return true;
    }

    /// <inheritdoc/>
    public override void Dispose()
    {
        base.Dispose();
        k.Dispose();
        for (int i = 0; i < _groups.Count; i++)
        {
            _groups.ValueAt(i).Return();
        }
    }

    private void SelectAll(EvaluatedSeries series)
    {
        long[] limits = SeriesCount.OfEach(k.Values);
        while (Input.MoveNext(series))
        {
            grouping.Project(series.Labels.Span, _key);
            if (!_groups.TryGet(_key.Span, out TopHeaps? heaps))
            {
                heaps = new TopHeaps(Context.Budget, Grid.Count, keepsLargest);
                _groups.Add(_key.Span, heaps);
            }

            if (heaps.Offer(series.Column, limits, _candidates.Count))
            {
                Context.Budget.Take(0, series.Labels.Span.Length + BytesPerCandidate);
                _candidates.Add(new Candidate(series.Labels.Span.ToArray(), series.DropsName, _groups.IndexOf(_key.Span), _candidates.Count));
            }
        }

        for (int i = 0; i < _groups.Count; i++)
        {
            Context.Statistics.HasBrokenTies |= _groups.ValueAt(i).HasTies;
        }
    }

    // Groups are in arrival order. Within a group of an instant query: best series first, NaN last, ties by arrival.
    private int Compare(Candidate left, Candidate right)
    {
        if (left.Group != right.Group)
        {
            return left.Group - right.Group;
        }

        double l = _kept!.FirstValueOf(left);
        double r = _kept.FirstValueOf(right);
        int order = double.IsNaN(l) || double.IsNaN(r) ? double.IsNaN(l).CompareTo(double.IsNaN(r))
            : keepsLargest ? r.CompareTo(l)
            : l.CompareTo(r);
        return order != 0 ? order : left.Arrival - right.Arrival;
    }
}
