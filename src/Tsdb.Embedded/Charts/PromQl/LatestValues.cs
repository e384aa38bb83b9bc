using Tsdb.Embedded.Charts.Points;
using Tsdb.Embedded.Charts.Requests;
using Tsdb.Model.Labels;
using Tsdb.Model.Time;

namespace Tsdb.Embedded.Charts.PromQl;

/// <summary>Evaluates an expression at one time, with the series whose last sample precedes the lookback, and with the age of each value.</summary>
internal sealed class LatestValues(ChartContext context, ChartRequest request, PromQuery query, long timeMs)
{
    private long RangeMs => timeMs - request.Period.StartMs;

    private long TimeNs => ChartRequest.ToNs(timeMs);

    private long DefaultLookbackNs => context.Options.Lookback.Ticks * TimeSpan.NanosecondsPerTick;

    /// <param name="which">Which series have a value.</param>
    /// <param name="lookback">A longer lookback than the configured one.</param>
    public Chart Read(Reduction which, TimeSpan lookback = default)
    {
        Chart plain = Evaluate(timeMs, lookback);
        History[][] histories = plain.IsTruncated ? []
            : query.IsPerSeries ? [History.Read(context, query.InstantSelectors[0], RangeMs, timeMs, Math.Max(request.Limit, 10_000), isWhole: false).Found]
            : StepValues.IsSmall(plain, 1) ? History.ReadAll(context, query.InstantSelectors, RangeMs, timeMs)
            : [];
        Chart chart = histories is [] ? plain : query.IsPerSeries ? OfEachSeries(plain, histories[0], which) : OfExpression(plain, histories, which);
        chart = which >= Reduction.Aged && !chart.IsTruncated ? WithEnded(chart, histories) : chart;
        return which == Reduction.Aged ? WithAges(chart) : chart;
    }

    private static ChartSeries WithLatest(ChartSeries series, long timeNs, bool isOverdue) =>
        series with { Latest = new Latest(timeNs, isOverdue), TimesNs = [timeNs] };

    // A result is as old as its oldest operand, and an operand as its newest series that agrees with the result's labels.
    private static long SampleTimeOf(ChartSeries series, History[][] operands, long evaluatedNs) => operands
        .Select(own => own.Where(one => series.Labels.All(label => one.Key[label.Name] is var value && (value is "" || value == label.Value))))
        .Select(agreeing => agreeing.Select(one => one.LastNs).DefaultIfEmpty(evaluatedNs).Max()).Append(evaluatedNs).Min();

    private Chart Evaluate(long atMs, TimeSpan lookback) => new Evaluation(context, request.Limit, lookback).At(query.Text, atMs).Finish();

    private Chart OfEachSeries(Chart plain, History[] all, Reduction which)
    {
        Dictionary<LabelSet, History> histories = all.Where(one => !one.HasEnded).DistinctBy(one => one.Key).ToDictionary(one => one.Key);
        HashSet<LabelSet> current = [.. plain.Series.Select(series => History.KeyOf(series.Labels))];
        Dictionary<LabelSet, History> earlier = histories.Values
            .Where(one => !current.Contains(one.Key) && (IsReporting(one) || (which != Reduction.Reporting && request.Range.MinTimeNs <= one.LastNs)))
            .ToDictionary(one => one.Key);
        Chart held = earlier.Count == 0 ? plain : Evaluate(timeMs, History.ToSeconds(TimeNs - earlier.Values.Min(one => one.LastNs) + 1));
        IEnumerable<ChartSeries> series = plain.Series.Concat(held.Series.Where(one => earlier.ContainsKey(History.KeyOf(one.Labels))));
        return plain with
        {
            Series = [.. series.Take(request.Limit).Select(Aged)],
            IsTruncated = held.IsTruncated,
            Infos = earlier.Values.Any(IsReporting) ? [.. plain.Infos, History.HeldNotice(History.LongestDistanceNs([all]))] : plain.Infos,
        };

        bool IsReporting(History one) => current.Contains(one.Key) || TimeNs - one.LastNs <= one.MaxDistanceNs;

        // A series with too few samples for a cadence is not known to be overdue.
        ChartSeries Aged(ChartSeries one) => histories.GetValueOrDefault(History.KeyOf(one.Labels)) is { } history
            ? WithLatest(one, history.LastNs, isOverdue: !IsReporting(history) && history.MaxDistanceNs > 0) with
            {
                CadenceNs = history.CadenceNs,
                IsOfSamples = query.Plain is not null,
            }
            : one;
    }

    private Chart OfExpression(Chart plain, History[][] histories, Reduction which)
    {
        long lookbackNs = History.SharedLookbackNs(histories, timeMs, timeMs);
        Chart current = lookbackNs > DefaultLookbackNs ? Held(timeMs, histories, isOverdue: false) : plain;
        if (current.Series is not [] || which == Reduction.Reporting)
        {
            return current;
        }

        // A longer lookback would add up series that never existed together, so the query moves back to when its operands last reported.
        long lastNs = histories.Min(own => own.Where(one => !one.HasEnded && one.LastNs >= request.Range.MinTimeNs).Max(one => (long?)one.LastNs)) ?? TimeNs;
        if (TimeNs - lastNs <= Math.Max(lookbackNs, DefaultLookbackNs))
        {
            return current;
        }

        long lastMs = Timestamps.ToMilliseconds(lastNs) + 1; // a sample's time may have a fraction of a millisecond
        return Held(lastMs, History.ReadAll(context, query.InstantSelectors, RangeMs, lastMs), isOverdue: History.LongestDistanceNs(histories) > 0);
    }

    private Chart Held(long atMs, History[][] histories, bool isOverdue)
    {
        long lookbackNs = Math.Max(DefaultLookbackNs, History.SharedLookbackNs(histories, atMs, atMs));
        Chart held = Evaluate(atMs, History.ToSeconds(lookbackNs));
        return held with
        {
            Series = [.. held.Series.Select(one => WithLatest(one, SampleTimeOf(one, histories, ChartRequest.ToNs(atMs)), isOverdue))],
            Infos = [.. held.Infos, History.HeldNotice(lookbackNs)],
        };
    }

    // A value outlasts its sample by a window or the lookback. With too many stored series to read, its own time must do.
    private Chart WithAges(Chart chart)
    {
        History[][] histories = query.IsPerSeries ? [] : History.ReadAll(context, [.. query.Selectors], RangeMs, timeMs);
        return chart with { Series = [.. chart.Series.Select(one => WithLatest(one, TimeOf(one), one.Latest is { IsOverdue: true }))] };

        long TimeOf(ChartSeries one) =>
            SampleTimeOf(one, histories, long.MaxValue) is < long.MaxValue and var storedNs ? storedNs : one.Latest?.TimeNs ?? one.Figures.LastNs;
    }

    private Chart WithEnded(Chart chart, History[][] histories)
    {
        ChartRequest before = request with { Period = request.Period with { EndMs = timeMs } };
        Chart earlier = new StepValues(context, before, query).Connected(ChartRequest.StepFor(RangeMs, steps: 120), reachesEnd: true);
        ChartSeries[] present = [.. chart.Series.Where(one => !one.Figures.IsEmpty)];
        HashSet<string> known = [.. present.Select(one => string.Concat(one.Labels))];
        ChartSeries[] ended = [.. earlier.Series.Where(one => !one.Figures.IsEmpty && !known.Contains(string.Concat(one.Labels))).Select(LastOf)];
        return ended is [] ? chart : chart with { Series = [.. present, .. ended], IsTruncated = earlier.IsTruncated };

        ChartSeries LastOf(ChartSeries one) => WithLatest(
            one with { Values = [one.Figures.Last], Gaps = [], Histograms = [] }, SampleTimeOf(one, histories, one.Figures.LastNs), isOverdue: true);
    }
}
