using System.Runtime.InteropServices;
using Tsdb.Model.Labels;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Histograms;
using Tsdb.Query.Labels;
using Tsdb.Query.Operators;
using Tsdb.Query.Samples;
using Tsdb.Query.Selectors;

namespace Tsdb.Query.Results;

/// <summary>Runs a plan to completion and collects the result series, applying delayed metric name removal.</summary>
internal sealed class ResultCollector
{
    /// <summary>The memory of a series besides its labels and values: its object, its label set, its entries in the list and the dictionary.</summary>
    public const int BytesPerResult = 160;

    private const int MaxUncharged = 256; // samples; charges are batched because one costs as much as a short series

    private readonly QueryContext _context;
    private readonly LabelBuffer _labels = new();
    private readonly List<(LabelSet Labels, KeptColumn Column)> _series = [];
    private int _unchargedSamples; // held but not yet charged to the budget
    private long _unchargedBytes;  // likewise
    private Dictionary<LabelSet, int>? _known; // index of each series; built once duplicate labels are possible

    public ResultCollector(QueryContext context)
    {
        _context = context;
        Columns = new KeptColumns(context.Budget);
    }

    /// <summary>The storage of the series' values.</summary>
    public KeptColumns Columns { get; }

    /// <summary>Collects every non-empty series, in plan order or sorted by labels.</summary>
    /// <exception cref="Errors.QueryExecutionException">Two series have the same labels and a value at the same step.</exception>
    public List<ResultSeries> Collect(VectorOperator plan)
    {
        var scratch = EvaluatedSeries.Rent(_context.Columns, plan.Grid.Count);
        while (plan.MoveNext(scratch))
        {
            _context.Budget.ThrowIfStopped();
            if (!scratch.Column.Presence.IsEmpty)
            {
                Add(scratch, plan.MayRepeatLabels || scratch.DropsName);
            }
        }

        Count();
        scratch.Return(_context.Columns);
        var results = new List<ResultSeries>(_series.Count);
        foreach ((LabelSet labels, KeptColumn column) in _series)
        {
            results.Add(new ResultSeries(labels, column, Columns, plan.Grid));
        }

        if (_context.IsRangeQuery || !plan.IsOrdered)
        {
            SortByLabels(results);
        }

        return results;
    }

    /// <summary>Collects the raw samples of the window of a plan's only step, sorted by labels.</summary>
    public List<ResultSeries> CollectSamples(RangeOperator plan)
    {
        var results = new List<ResultSeries>();
        using var scratch = new RangeSeries(_context, plan.Windows);
        while (plan.MoveNext(scratch))
        {
            int first = scratch.Bounds.First[0];
            int end = scratch.Bounds.End[0];
            if (scratch.Histograms.Count > 0 && RawSamples.Of(scratch) is { } mixed)
            {
                Add(scratch, mixed.TimestampsNs, mixed.Values, mixed.Histograms, results);
            }
            else if (first < end)
            {
                Add(scratch, scratch.Samples.TimestampsNs[first..end].ToArray(), scratch.Samples.Values[first..end].ToArray(), null, results);
            }
        }

        SortByLabels(results);
        return results;
    }

    private void Add(RangeSeries series, long[] timestampsNs, double[] values, Histogram?[]? histograms, List<ResultSeries> results)
    {
        ReadOnlySpan<byte> labels = FinalLabels(series.Labels.Span, series.DropsName);
        long heldBytes = SeriesColumn.BytesOf(histograms);
        _context.Budget.Take(values.Length, (values.Length * (long)(sizeof(long) + sizeof(double))) + heldBytes + labels.Length + BytesPerResult);
        results.Add(new ResultSeries(LabelSet.FromTrusted(labels), timestampsNs, values, histograms));
    }

    private void SortByLabels(List<ResultSeries> results) => LabelOrder.Sort(CollectionsMarshal.AsSpan(results), _context.Budget);

    private void Add(EvaluatedSeries series, bool mayBeKnown)
    {
        ReadOnlySpan<byte> canonical = FinalLabels(series.Labels.Span, series.DropsName);
        var labels = LabelSet.FromTrusted(canonical);
        if (mayBeKnown || _known is not null)
        {
            _known ??= _series.Select(static (known, index) => (known.Labels, index)).ToDictionary();
            if (!_known.TryAdd(labels, _series.Count))
            {
                int index = _known[labels];
                _series[index] = (labels, Merge(_series[index].Column, series.Column));
                return;
            }
        }

        _unchargedSamples += series.Column.Presence.Extent.Count;
        _unchargedBytes += BytesPerResult + canonical.Length + series.Column.HistogramBytes;
        if (_unchargedSamples >= MaxUncharged || series.Column.Histograms is not null)
        {
            Count();
        }

        _series.Add((labels, Columns.Add(series.Column)));
    }

    private KeptColumn Merge(KeptColumn existing, SeriesColumn added)
    {
        SeriesConflict.ThrowIfOverlapping(existing.Presence, added.Presence);
        _unchargedSamples += existing.Steps - existing.Extent.Count;
        return Columns.Merge(existing, added, _context.Columns);
    }

    private void Count()
    {
        _context.Budget.Take(_unchargedSamples, _unchargedBytes);
        _unchargedSamples = 0;
        _unchargedBytes = 0;
    }

    private ReadOnlySpan<byte> FinalLabels(ReadOnlySpan<byte> labels, bool dropsName)
    {
        if (!dropsName)
        {
            return labels;
        }

        MetricName.Remove(labels, _labels);
        return _labels.Span;
    }
}
