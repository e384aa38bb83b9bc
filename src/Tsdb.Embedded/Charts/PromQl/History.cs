using Tsdb.Embedded.Charts.Points;
using Tsdb.Embedded.Charts.Requests;
using Tsdb.Model.Labels;
using Tsdb.Model.Time;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Embedded.Charts.PromQl;

/// <summary>When a stored series has reported. It tells how long a series that is slower than the lookback keeps its value.</summary>
internal sealed class History(ChartSeries samples)
{
    private const long MinWindowMs = 6 * TimeSpan.MillisecondsPerHour; // a short range has too few samples to show a cadence
    private const int SamplesForCadence = 25;
    private const int Steps = 1000;

    public LabelSet Key { get; } = KeyOf(samples.Labels);

    public long CadenceNs => samples.CadenceNs;

    public long LastNs => samples.TimesNs[^1];

    /// <summary>0 if there are too few samples for a cadence.</summary>
    public long MaxDistanceNs => Cadence.MaxDistanceOf(samples.CadenceNs);

    /// <summary>True if a staleness marker follows the last sample.</summary>
    public bool HasEnded => samples.Endings.Contains(samples.TimesNs.Length - 1);

    /// <summary>Identifies a series also in the result of a function, which drops the metric name.</summary>
    public static LabelSet KeyOf(IEnumerable<Label> labels) =>
        LabelSet.Of([.. labels.Where(label => label.Name != LabelNames.MetricName).Select(label => (label.Name, label.Value))]);

    /// <summary>Reads the samples of up to one more series than a limit, in a range that ends with a millisecond.</summary>
    /// <returns>The histories, and whether they are those of all series.</returns>
    public static (History[] Found, bool IsComplete) Read(ChartContext context, VectorSelector selector, long rangeMs, long lastMs, int limit, bool isWhole)
    {
        long windowMs = Math.Max(rangeMs, MinWindowMs);
        var range = new TimeRange(ChartRequest.ToNs(lastMs - windowMs), ChartRequest.ToNs(lastMs + 1) - 1);
        var thinning = new Thinning(range, ChartRequest.ToNs((windowMs / Steps) + 1), 4 * (Steps + 2));
        Chart chart = new SelectorScan(context, selector.Matchers, thinning) { LastSamples = isWhole ? null : SamplesForCadence, IsForTimes = true }
            .Read(limit);
        return ([.. chart.Series.Select(series => new History(series))], !chart.IsTruncated);
    }

    /// <summary>Returns the histories of each selector; none if one has too many series.</summary>
    public static History[][] ReadAll(ChartContext context, VectorSelector[] selectors, long rangeMs, long lastMs, bool isWhole = false)
    {
        var all = Array.ConvertAll(selectors, selector => Read(context, selector, rangeMs, lastMs, ChartRequest.DefaultLimit, isWhole));
        return all.All(one => one.IsComplete) ? Array.ConvertAll(all, one => one.Found) : [];
    }

    public static long LongestDistanceNs(IEnumerable<History[]> all) => all.SelectMany(own => own).Select(one => one.MaxDistanceNs).DefaultIfEmpty().Max();

    /// <summary>Returns a lookback that is long enough for the slowest series, unless that would keep a faster one in a sum after it fell silent.</summary>
    public static long SharedLookbackNs(History[][] all, long startMs, long endMs)
    {
        long wantedNs = LongestDistanceNs(all);
        return all.SelectMany(own => own).Where(one => one.FallsSilent(ChartRequest.ToNs(startMs), ChartRequest.ToNs(endMs), wantedNs))
            .Select(one => one.MaxDistanceNs).Append(wantedNs).Min();
    }

    public static string HeldNotice(long lookbackNs) =>
        $"Slow series keep their value until their next sample, for up to {PrometheusDuration.Format(ToSeconds(lookbackNs))}. " +
        "In rule files and other queries, this needs last_over_time.";

    /// <summary>Rounds up to whole seconds.</summary>
    public static TimeSpan ToSeconds(long durationNs) => TimeSpan.FromSeconds(((durationNs - 1) / Timestamps.NsPerSecond) + 1);

    private bool FallsSilent(long startNs, long endNs, long heldNs) => MaxDistanceNs > 0
        && samples.Gaps.Append(samples.TimesNs.Length).Except(samples.Endings.Select(point => point + 1)).Any(next =>
        {
            (long fromNs, long toNs) = (samples.TimesNs[next - 1], next < samples.TimesNs.Length ? samples.TimesNs[next] : long.MaxValue);
            return Math.Min(toNs, endNs) - fromNs > MaxDistanceNs && Math.Min(toNs, Timestamps.AddSaturating(fromNs, heldNs)) > startNs;
        });
}
