using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Query.Results;
using Tsdb.Query.Syntax.Text;
using Tsdb.Rules.Evaluation;
using Tsdb.Rules.Files;

namespace Tsdb.Rules.Scheduling;

/// <summary>The series <c>tsdb_rule_group_evaluated</c> of a group, which has a sample for each evaluation, at the time of its other samples.</summary>
/// <remarks>
/// The value is the group's interval in seconds, so that a changed interval is not mistaken for a gap, or 0 if the evaluation is to be repeated. A staleness
/// marker 1 ms after the last sample means that the group was removed. Format: docs/formats/state-records.md#rule-state.
/// </remarks>
internal static class EvaluationLog
{
    /// <summary>How far the clock of the previous primary may be ahead.</summary>
    public const long ClockSkewMs = 60_000;

    /// <summary>The name of the series.</summary>
    public const string Metric = "tsdb_rule_group_evaluated";

    /// <summary>The label with the key of the group.</summary>
    public const string GroupLabel = "rule_group";

    // A group without an evaluation for this long counts as new, and is not backfilled.
    private const int MaxGapDays = 30;

    /// <summary>Records an evaluation, once its samples survive a power loss and a failover.</summary>
    public static async Task WriteAsync(EvaluationRun run, bool isComplete, CancellationToken cancellationToken)
    {
        await run.WaitAsync(cancellationToken).ConfigureAwait(false);
        await AppendAsync(run, run.SampleMs, isComplete ? run.Group.IntervalMs / 1000.0 : 0, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Records that the group was removed, so that a later group of its name does not continue it.</summary>
    public static Task EndAsync(EvaluationRun run, long lastSampleMs, CancellationToken cancellationToken) =>
        AppendAsync(run, lastSampleMs + 1, StalenessMarker.Value, cancellationToken);

    /// <summary>Returns the sample time of the last evaluation within the outage tolerance; null if there is none, or the group was removed after it.</summary>
    public static async Task<long?> ReadLastAsync(EvaluationRun now, CancellationToken cancellationToken)
    {
        long rangeMs = (long)now.Environment.OutageTolerance.TotalMilliseconds + now.Group.IntervalMs + ClockSkewMs;
        if (await ReadAsync(now, $"{Selector(now.Group)}[{rangeMs}ms]", now.SampleMs + ClockSkewMs, cancellationToken).ConfigureAwait(false)
            is not [.., var last])
        {
            return null;
        }

        return await ReadAsync(now, Selector(now.Group), last.TimeMs + 1, cancellationToken).ConfigureAwait(false) is [] ? null : last.TimeMs;
    }

    /// <summary>Returns the sample time of the last evaluation up to that of a run; null if there is none.</summary>
    public static Task<long?> ReadAtOrBeforeAsync(EvaluationRun run, CancellationToken cancellationToken)
    {
        string query = $"timestamp({Selector(run.Group)})";
        return run.RunAsync(query, run.SampleMs, slot =>
        {
            using QueryResult result = slot.Query(query, run.SampleMs, TimeSpan.FromDays(MaxGapDays));
            return result.Series.FirstOrDefault(series => series.Labels.Count() == 1) is { } own ? (long?)Math.Round(1000 * own.First().Value) : null;
        }, cancellationToken);
    }

    /// <summary>Returns the gaps within the catch-up period, oldest first, as the times of the evaluations before and after each.</summary>
    public static async Task<List<(long AfterMs, long BeforeMs)>> ReadGapsAsync(EvaluationRun now, CancellationToken cancellationToken)
    {
        long oldestMs = Math.Max(
            now.SampleMs - (long)now.Environment.CatchUp.TotalMilliseconds, Timestamps.ToMilliseconds(now.Appender.OldestAcceptedTimestampNs));
        string selector = Selector(now.Group);
        List<(long TimeMs, double Value)> samples =
            await ReadAsync(now, $"{selector}[{Math.Max(1, now.SampleMs - oldestMs)}ms]", now.SampleMs, cancellationToken).ConfigureAwait(false);
        if (samples is [{ Value: 0 } first, ..])
        {
            samples.Insert(0, (Math.Max(oldestMs, first.TimeMs - now.Group.IntervalMs), double.Epsilon));
        }

        if (samples is [var earliest, ..] && earliest.TimeMs - oldestMs > now.Group.IntervalMs
            && await ReadAsync(now, $"last_over_time({selector}[{MaxGapDays}d])", oldestMs, cancellationToken).ConfigureAwait(false) is [var before])
        {
            samples.Insert(0, (oldestMs, Math.Max(before.Value, double.Epsilon)));
        }

        samples.RemoveAll(sample => sample.Value == 0);
        long offsetMs = now.Group.QueryOffsetMs;
        return
        [
            .. samples.Zip(samples.Skip(1))
                .Where(pair => pair.Second.TimeMs - pair.First.TimeMs > 1500 * Math.Max(pair.First.Value, pair.Second.Value))
                .Select(pair => (pair.First.TimeMs + offsetMs, pair.Second.TimeMs + offsetMs)),
        ];
    }

    private static string Selector(RuleGroup group) => $"{Metric}{{{GroupLabel}={QuotedText.Quote(group.Key)}}}";

    private static async Task AppendAsync(EvaluationRun run, long timeMs, double value, CancellationToken cancellationToken)
    {
        var labels = LabelSet.OfMetric(Metric, (GroupLabel, run.Group.Key));
        if (!run.Appender.TryAdmit(labels.Canonical, SeriesPriority.SmallResult, out SeriesHandle series, out string? rejection))
        {
            throw new UnavailableException(rejection, TimeSpan.FromSeconds(1));
        }

        run.Batch.ClearSamples();
        run.Batch.Add(series, Timestamps.FromMilliseconds(timeMs), value);
        await run.AppendAsync(cancellationToken).ConfigureAwait(false);
        await run.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    private static async Task<List<(long TimeMs, double Value)>> ReadAsync(EvaluationRun run, string query, long atMs, CancellationToken cancellationToken)
    {
        using QueryResult result = await run.QueryAsync(query, atMs, cancellationToken).ConfigureAwait(false);

        // Another server's series, received by remote write, has more labels.
        ResultSeries? own = result.Series.FirstOrDefault(series => series.Labels.Count() == 2);
        return [.. own?.Select(point => (Timestamps.ToMilliseconds(point.TimestampNs), point.Value)) ?? []];
    }
}
