using Tsdb.Embedded.Charts.Macros;
using Tsdb.Embedded.Charts.Points;
using Tsdb.Embedded.Charts.Requests;
using Tsdb.Model.Labels;
using Tsdb.Model.Time;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Embedded.Charts.PromQl;

/// <summary>Computes the chart of a query in PromQL. A plain selector stands for its samples; any other expression has values only at its steps.</summary>
internal sealed class PromQlChart(ChartContext context, ChartRequest request)
{
    private const long MinSampleIntervalMs = 15_000;
    private const long MinSearchStepMs = 5_000;
    private const int MaxSearchSteps = 10_000;
    private const int SampledSeries = 100;
    private const int SamplesPerIncrease = 3; // two, even if one is late

    public PromQuery Query => field ??= Prepare();

    private MacroValues Period => request.Period;

    public Chart Compute()
    {
        bool addsUp = Query.AddsUp; // preparing the query settles the step
        Chart chart = Evaluate();
        return chart with
        {
            StepMs = Period.StepMs,
            Series = addsUp ? [.. chart.Series.Select(series => series with { AddsUp = true })] : chart.Series,
            AreDates = chart.Series is [] ? null : false,
            IsPerStep = addsUp && Query.UsesStep,
            IsFiltered = Query.IsFiltered,
        };
    }

    private static string Format(long durationMs) => PrometheusDuration.Format(TimeSpan.FromMilliseconds(durationMs));

    private Chart Evaluate()
    {
        var steps = new StepValues(context, request, Query);
        return request.Form switch
        {
            ChartForm.Bars => steps.Bars(),
            ChartForm.Steps => steps.At(Period.StepMs, reachesEnd: false),
            ChartForm.Table or ChartForm.Plan =>
                new LatestValues(context, request, Query, request.PresentMs).Read(Reduction.Reporting, TimeSpan.FromMilliseconds(Period.StepMs)),

            // A window of PromQL includes its end, which the range excludes: a day would have the sample of the next midnight in place of its own.
            _ when request.WantsLatest =>
                new LatestValues(context, request, Query, request.PresentMs == request.NowMs ? request.NowMs : Period.EndMs - 1).Read(request.Reduction),
            ChartForm.Export when Query.Plain is not null => OverRange("").Finish(),
            _ when Query.Plain is { } selector && Scan(selector) is { } samples => samples,
            ChartForm.Figures when request.Reduction == Reduction.Sum => steps.Sum(),
            ChartForm.Figures => steps.Connected(SearchStepMs(), reachesEnd: !Query.HasRate),
            _ => steps.Connected(Period.StepMs, reachesEnd: true),
        };
    }

    // An expression has values only at the steps, so its extremes are searched at more of them.
    private long SearchStepMs() => request is { Reduction: Reduction.Min or Reduction.Max or Reduction.Range, KeepsBins: false }
        ? Math.Min(Period.StepMs, Math.Max(MinSearchStepMs, ChartRequest.StepFor(Period.RangeMs, MaxSearchSteps)))
        : Period.StepMs;

    // Returns null for histograms, which the engine reads.
    private Chart? Scan(VectorSelector selector)
    {
        var scan = new SelectorScan(context, selector.Matchers, request.ThinningOf(usesRange: true));
        Chart chart = scan.Read(request.Limit);
        return scan.HasHistograms ? null : chart.Infos is [] ? chart : WithRollups(chart);
    }

    // Where only rollups remain, as the scan has noted, its samples stand in for many. The functions over time read the rollups' own figures.
    private Chart WithRollups(Chart chart)
    {
        Dictionary<LabelSet, double>[] found = Array.ConvertAll(
            ["count", "sum", "min", "max"],
            name => OverRange($"{name}_over_time").Finish().Series.ToDictionary(one => History.KeyOf(one.Labels), one => one.Values[0]));
        ILookup<LabelSet, ChartSeries> extremes = (request.Form == ChartForm.Lines ? (string[])["min", "max"] : [])
            .SelectMany(name => new Evaluation(context, request.Limit)
                .Over($"{name}_over_time({Query.Text}\n[{Format(Period.StepMs)}])",
                    Period.StartMs + Period.StepMs - 1, Period.EndMs + Period.StepMs - 2, Period.StepMs)
                .Finish().Series)
            .ToLookup(one => History.KeyOf(one.Labels));
        return chart with { Series = [.. chart.Series.Select(Completed)] };

        ChartSeries Completed(ChartSeries series)
        {
            LabelSet key = History.KeyOf(series.Labels);
            if (!found.All(one => one.ContainsKey(key)))
            {
                return series;
            }

            Figures figures = series.Figures with { Count = (long)found[0][key], Sum = found[1][key], Min = found[2][key], Max = found[3][key] };
            var reducer = new RowReducer(request.ThinningOf(usesRange: true), context.Memory);
            foreach ((long timeNs, double value) in extremes[key].SelectMany(one => one.TimesNs.Zip(one.Values)))
            {
                reducer.Add(Math.Min(timeNs + Timestamps.NsPerMillisecond - ChartRequest.ToNs(Period.StepMs), request.Range.MaxTimeNs), value);
            }

            return (extremes.Contains(key) ? reducer.Finish(series) with { IsThinned = true } : series) with { Figures = figures };
        }
    }

    // The line break ends a comment.
    private Evaluation OverRange(string function) =>
        new Evaluation(context, request.Limit).At($"{function}({Query.Text}\n[{Format(Period.RangeMs)}])", Period.EndMs - 1);

    // The time between samples is rounded up, so that jitter does not change the query.
    private PromQuery Prepare()
    {
        string template = PromQlText.WithVariables(request.Query, new Substitution(request.Variables));
        var assumed = new PromQuery(template, Period, TimeSpan.MillisecondsPerMinute, Parse);
        bool usesRateInterval = PromQlText.UsesRateInterval(template);
        long cadenceMs = !usesRateInterval && !(assumed.HasRate && assumed.UsesStep) ? 0 : assumed.Selectors.DistinctBy(one => string.Concat(one.Matchers))
            .SelectMany(one => History.Read(context, one, Period.RangeMs, request.PresentMs, SampledSeries, isWhole: false).Found)
            .Select(one => Timestamps.ToMilliseconds(one.CadenceNs)).DefaultIfEmpty().Max();
        if (!usesRateInterval && SamplesPerIncrease * cadenceMs > Period.StepMs)
        {
            request = request with { Period = Period with { StepMs = ChartRequest.StepFor(SamplesPerIncrease * cadenceMs, steps: 1) } };
        }

        long intervals = Math.Max(1, (long)Math.Ceiling(((double)cadenceMs / MinSampleIntervalMs) - 0.1));
        return cadenceMs == 0 ? assumed : new PromQuery(template, Period, intervals * MinSampleIntervalMs, Parse);
    }

    private Expression Parse(string text) => context.Database.Parse(text, context.Stop);
}
