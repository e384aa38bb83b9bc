using Tsdb.Embedded.Charts.Points;
using Tsdb.Embedded.Charts.Requests;
using Tsdb.Model.Labels;
using Tsdb.Query;
using Tsdb.Query.Histograms;
using Tsdb.Query.Results;

namespace Tsdb.Embedded.Charts.PromQl;

/// <summary>Evaluates an expression over consecutive parts of a range, and joins their series. Single use.</summary>
/// <param name="context">The data.</param>
/// <param name="limit">The most series.</param>
/// <param name="lookback">The lookback, if it is to be longer than the configured one.</param>
internal sealed class Evaluation(ChartContext context, int limit, TimeSpan lookback = default)
{
    private const int BytesPerPoint = 48;

    private readonly OrderedDictionary<LabelSet, Points> _series = [];
    private Chart _totals = new([]);

    private QueryParameters Parameters => context.Parameters with
    {
        Limit = limit == int.MaxValue ? 0 : limit,
        Lookback = lookback > context.Options.Lookback ? lookback : null,
    };

    public Evaluation At(string text, long timeMs) => Add(context.Database.Query(text, timeMs, Parameters, context.Stop));

    public Evaluation Over(string text, long firstMs, long lastMs, long stepMs) =>
        Add(context.Database.QueryRange(text, firstMs, lastMs, stepMs, Parameters, context.Stop));

    /// <param name="stepMs">The distance of the points, so that a missing one is a gap; 0 for samples.</param>
    public Chart Finish(long stepMs = 0)
    {
        long stepNs = ChartRequest.ToNs(stepMs);
        return _totals with { Series = [.. _series.Select(one => one.Value.ToSeries(one.Key, stepNs))] };
    }

    private Evaluation Add(QueryResult result)
    {
        using (result)
        {
            if (result.Kind is QueryResultKind.Scalar or QueryResultKind.String)
            {
                Points only = PointsOf(LabelSet.Empty)!;
                only.Add(new ResultPoint(0, ChartRequest.ToNs(result.StepTimeMs(0)), result.Kind == QueryResultKind.Scalar ? result.Scalar : double.NaN));
                only.Text = result.Kind == QueryResultKind.String ? result.Text : null;
            }

            foreach (ResultSeries series in result.Series)
            {
                context.GiveWay();
                context.Memory.Take((long)BytesPerPoint * series.PointCount);
                if (PointsOf(series.Labels) is { } points)
                {
                    foreach (ResultPoint point in series)
                    {
                        points.Add(point);
                    }
                }
            }

            _totals = _totals with
            {
                IsTruncated = _totals.IsTruncated || result.IsTruncated,
                RowCount = _totals.RowCount + result.Statistics.SamplesRead,
                Warnings = [.. _totals.Warnings.Union(result.Warnings)],
                Infos = [.. _totals.Infos.Union(result.Infos)],
            };
            return this;
        }
    }

    // Returns null for a series past the limit.
    private Points? PointsOf(LabelSet labels)
    {
        if (_series.TryGetValue(labels, out Points? points))
        {
            return points;
        }

        _totals = _series.Count < limit ? _totals : _totals with { IsTruncated = true };
        context.Memory.Take(512 + (4L * labels.Canonical.Length));
        return _totals.IsTruncated ? null : _series[labels] = new Points();
    }

    private sealed class Points
    {
        private readonly List<long> _timesNs = [];
        private readonly List<double> _values = [];
        private readonly List<(int, Histogram)> _histograms = [];
        private Figures _figures = Figures.None;

        public string? Text { get; set; }

        public void Add(ResultPoint point)
        {
            if (point.Calculated is { } histogram)
            {
                _histograms.Add((_timesNs.Count, histogram));
            }

            _timesNs.Add(point.TimestampNs);
            _values.Add(point.Calculated?.Count ?? point.Value);
            _figures.Add(point.TimestampNs, _values[^1]);
        }

        public ChartSeries ToSeries(LabelSet labels, long stepNs) => new([.. labels])
        {
            TimesNs = [.. _timesNs],
            Values = [.. _values],
            Histograms = _histograms,
            Figures = _figures,
            Text = Text,
            CadenceNs = stepNs,
            Gaps = stepNs == 0 ? [] : [.. Enumerable.Range(1, _timesNs.Count - 1).Where(i => _timesNs[i] - _timesNs[i - 1] > stepNs)],
        };
    }
}
