using Tsdb.Embedded.Charts.Points;
using Tsdb.Embedded.Charts.Requests;
using Tsdb.Model.Time;
using Tsdb.Query.Errors;
using Tsdb.Sql.Time;
using Tsdb.Tables.Time;

namespace Tsdb.Embedded.Charts.PromQl;

/// <summary>Evaluates an expression at steps or for bins.</summary>
internal sealed class StepValues(ChartContext context, ChartRequest request, PromQuery query)
{
    private long StartMs => request.Period.StartMs;

    /// <summary>True if reading the series again, for their cadence, does not slow down the dashboards of a fleet.</summary>
    public static bool IsSmall(Chart chart, long steps) => !chart.IsTruncated && chart.RowCount <= ChartRequest.DefaultLimit * steps;

    /// <summary>Returns the values at the multiples of a step, so that lines do not jitter on a refresh, and the result cache serves them.</summary>
    /// <param name="stepMs">The step.</param>
    /// <param name="reachesEnd">True to add a shorter last step, which shows the newest sample. Its window overlaps that of the step before.</param>
    /// <param name="lookback">A lookback for slow series.</param>
    public Chart At(long stepMs, bool reachesEnd, TimeSpan lookback = default)
    {
        // The lookback extends to the previous step, so that no sample falls between two.
        var evaluation = new Evaluation(context, request.Limit, TimeSpan.FromMilliseconds(Math.Max(stepMs, (long)lookback.TotalMilliseconds)));
        (long firstMs, long endMs) = (-WallClock.FloorDivide(-StartMs, stepMs) * stepMs, request.PresentMs);
        endMs -= request.Form == ChartForm.Figures && query.RepeatsSamples && endMs != request.NowMs ? 1 : 0; // a sample at the end is not in the range
        long lastMs = WallClock.FloorDivide(endMs, stepMs) * stepMs;
        if (firstMs <= lastMs)
        {
            evaluation.Over(query.Text, firstMs, lastMs, stepMs);
        }

        bool hasShortStep = firstMs > lastMs || (reachesEnd && lastMs < endMs && query.CanBeSplit);
        return (hasShortStep ? evaluation.Over(query.Text, endMs, endMs, stepMs) : evaluation).Finish(stepMs);
    }

    /// <summary>Like <see cref="At"/>, but a series that reports less often than the lookback keeps its value until its next sample.</summary>
    public Chart Connected(long stepMs, bool reachesEnd) => Held(stepMs, lookback => At(stepMs, reachesEnd, lookback));

    /// <summary>Returns one value for each bin, with <c>$__interval</c> as its length. The range cuts the first and the last bin.</summary>
    public Chart Bars()
    {
        long stepMs = request.Period.StepMs;
        List<(long StartMs, long EndMs)> bins = Bins();
        Dictionary<long, long> starts = bins.ToDictionary(bin => ChartRequest.ToNs(bin.EndMs - 1), bin => ChartRequest.ToNs(bin.StartMs));
        Chart chart = Held(stepMs, lookback => OverBins(bins, TimeSpan.FromMilliseconds(Math.Max(stepMs, (long)lookback.TotalMilliseconds))));
        return chart with { Series = [.. chart.Series.Select(AsBins)] };

        ChartSeries AsBins(ChartSeries series)
        {
            long[] laterNs = request.SkipsPartialBins && query.AddsUp ? [.. starts.Keys.Where(timeNs => timeNs > series.TimesNs[^1]).Order()] : [];
            Figures figures = series.Figures;
            Array.ForEach(laterNs, timeNs => figures.Add(timeNs, 0));
            series = series with { TimesNs = [.. series.TimesNs, .. laterNs], Values = [.. series.Values, .. new double[laterNs.Length]], Figures = figures };

            long[] timesNs = Array.ConvertAll(series.TimesNs, timeNs => starts[timeNs]);
            long[] endsNs = Array.ConvertAll(series.TimesNs, timeNs => timeNs + Timestamps.NsPerMillisecond);
            int[] gaps = [.. Enumerable.Range(1, timesNs.Length - 1).Where(i => timesNs[i] > endsNs[i - 1])];
            return series with { TimesNs = timesNs, EndsNs = endsNs, Gaps = gaps, CadenceNs = ChartRequest.ToNs(stepMs) };
        }
    }

    /// <summary>Adds up an expression such as <c>increase(x[$__interval])</c>. Steps count back from the end, and the first is what remains.</summary>
    public Chart Sum()
    {
        if (query.RepeatsSamples)
        {
            throw new QueryExecutionException("This sum would count a sample at each step. Use a plain selector, or sum_over_time(…[$__interval]).");
        }

        (long stepMs, long endMs) = (request.Period.StepMs, request.Period.EndMs);
        (long count, long restMs) = Math.DivRem(request.Period.RangeMs, stepMs);
        var evaluation = new Evaluation(context, request.Limit, TimeSpan.FromMilliseconds(stepMs));
        if (restMs > 0 && (query.UsesStep || count == 0)) // a window of a fixed length cannot be shortened
        {
            evaluation.At(query.TextAt(restMs), StartMs + restMs - 1);
        }

        return (count == 0 ? evaluation : evaluation.Over(query.Text, StartMs + restMs + stepMs - 1, endMs - 1, stepMs)).Finish(stepMs);
    }

    private Chart Held(long stepMs, Func<TimeSpan, Chart> evaluate)
    {
        Chart plain = evaluate(default);
        (long rangeMs, long endMs) = (request.PresentMs - StartMs, request.PresentMs);
        long coveredNs = ChartRequest.ToNs(Math.Max(stepMs, (long)context.Options.Lookback.TotalMilliseconds));
        if (!IsSmall(plain, (rangeMs / stepMs) + 2) || History.LongestDistanceNs(History.ReadAll(context, query.InstantSelectors, rangeMs, endMs)) <= coveredNs)
        {
            return plain;
        }

        long lookbackNs = History.SharedLookbackNs(History.ReadAll(context, query.InstantSelectors, rangeMs, endMs, isWhole: true), StartMs, endMs);
        return lookbackNs > coveredNs && evaluate(History.ToSeconds(lookbackNs)) is var held
            ? held with { Infos = [.. held.Infos, History.HeldNotice(lookbackNs)] }
            : plain;
    }

    private List<(long StartMs, long EndMs)> Bins()
    {
        long stepNs = ChartRequest.ToNs(request.Period.StepMs);
        var windows = new Windowing(new WindowLength(stepNs), OffsetNs: 0, request.ZoneOfBins(stepNs));
        List<(long StartMs, long EndMs)> bins = [];
        for (long startMs = StartMs; startMs < request.PresentMs;)
        {
            Window window = windows.Of(ChartRequest.ToNs(startMs));
            long endMs = window.EndNs == long.MaxValue ? request.PresentMs : Math.Min(Timestamps.ToMilliseconds(window.EndNs), request.PresentMs);
            bool isWhole = window == new Window(ChartRequest.ToNs(startMs), ChartRequest.ToNs(endMs));

            // A window of a fixed length would reach into the bar before, or out of the range.
            if (isWhole || !query.AddsUp || (query.UsesStep && !request.SkipsPartialBins))
            {
                bins.Add(bins.Count < ChartRequest.MaxBars ? (startMs, endMs) : throw new QueryExecutionException(ChartRequest.TooManyBars));
            }

            startMs = endMs;
        }

        return bins;
    }

    // A window of PromQL includes its end, which a bin excludes. Bins of equal length are the steps of one query.
    private Chart OverBins(List<(long StartMs, long EndMs)> bins, TimeSpan lookback)
    {
        var evaluation = new Evaluation(context, request.Limit, lookback);
        for ((int first, int last) = (0, 0); first < bins.Count; first = ++last)
        {
            long lengthMs = bins[first].EndMs - bins[first].StartMs;
            while (last + 1 < bins.Count && bins[last + 1].EndMs - bins[last].EndMs == lengthMs)
            {
                last++;
            }

            evaluation.Over(query.TextAt(lengthMs), bins[first].EndMs - 1, bins[last].EndMs - 1, lengthMs);
        }

        return evaluation.Finish();
    }
}
