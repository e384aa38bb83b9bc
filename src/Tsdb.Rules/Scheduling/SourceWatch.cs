using Tsdb.Model.Labels;
using Tsdb.Model.Time;
using Tsdb.Query.Results;
using Tsdb.Rules.Evaluation;

namespace Tsdb.Rules.Scheduling;

/// <summary>Follows the series of one selector through a gap, to tell the times at which they were being collected. Not thread-safe.</summary>
/// <remarks>
/// Only the samples can tell that. A series that this server scrapes every 15 s is overdue at most 15 s into the downtime, and returns after it. One whose
/// sender delivers a backlog is never overdue. One that has ended meanwhile has a staleness marker, or does not return.
/// </remarks>
/// <param name="selector">The selector, without a range or an offset.</param>
/// <param name="rangeMs">The longest range of the rule.</param>
/// <param name="gap">The sample times of the last evaluation before the gap, of the one at which the catch-up starts, and of the first after the gap.</param>
internal sealed class SourceWatch(string selector, long rangeMs, (long StoppedMs, long AfterMs, long BeforeMs) gap)
{
    private const long MaxWindowMs = 24 * 3_600_000;
    private const double Jitter = 1.1;

    private readonly Dictionary<LabelSet, Cadence> _series = [];
    private HashSet<LabelSet>? _returning; // have samples after the gap
    private long _windowMs; // the time for which a sample counts
    private long _readMs = gap.AfterMs;

    /// <summary>What a selector says about a time.</summary>
    public enum Verdict
    {
        /// <summary>It finds no series, as a counter of errors does before the first error.</summary>
        Empty,

        /// <summary>Its series have their samples.</summary>
        Collected,

        /// <summary>Samples are missing.</summary>
        Interrupted,
    }

    /// <summary>Judges the time of a missed evaluation. The times must ascend.</summary>
    public async Task<Verdict> JudgeAsync(EvaluationRun run, CancellationToken cancellationToken)
    {
        _returning ??= await StartAsync(run, cancellationToken).ConfigureAwait(false);

        // The reads overlap, because a rule that comes later may have added a sample at the previous time.
        await ReadAsync(run, run.SampleMs - _readMs + run.Group.IntervalMs, run.SampleMs, cancellationToken).ConfigureAwait(false);
        _readMs = run.SampleMs;
        await ForgetEndedAsync(run, cancellationToken).ConfigureAwait(false);
        if (_series.Count == 0)
        {
            return Verdict.Empty;
        }

        if (_series.Any(one => IsMissing(one.Value, run) && _returning.Contains(one.Key)))
        {
            return Verdict.Interrupted;
        }

        bool isCollected = _series.Values.Any(series => !IsOverdue(series, run))
            || await PausesInBacklogAsync(run, cancellationToken).ConfigureAwait(false);
        return isCollected ? Verdict.Collected : Verdict.Interrupted;
    }

    private static long LookbackMs(EvaluationRun run) => (long)run.Environment.Lookback.TotalMilliseconds;

    private async Task<HashSet<LabelSet>> StartAsync(EvaluationRun run, CancellationToken cancellationToken)
    {
        _windowMs = LookbackMs(run);
        await ReadAsync(run, _windowMs, gap.StoppedMs, cancellationToken).ConfigureAwait(false);
        if (rangeMs > _windowMs && _series.Values.All(series => series.SpacingMs is null))
        {
            // A slow sensor, which the rule reads with a range.
            _series.Clear();
            _windowMs = Math.Min(rangeMs, MaxWindowMs);
            await ReadAsync(run, _windowMs, gap.StoppedMs, cancellationToken).ConfigureAwait(false);
        }

        if (gap.StoppedMs < gap.AfterMs)
        {
            await ReadAsync(run, _windowMs, gap.AfterMs, cancellationToken).ConfigureAwait(false);
        }

        return await FindAsync(run, gap.BeforeMs - run.Group.IntervalMs, gap.BeforeMs + _windowMs, cancellationToken).ConfigureAwait(false);
    }

    // Only a series that continues into the gap may be a little late. For another, rate(x[2m]) is already empty once its sample of each minute is due.
    private bool IsOverdue(Cadence series, EvaluationRun run)
    {
        double tolerance = series.LastMs >= gap.AfterMs + run.Group.IntervalMs ? Jitter : 1;
        return run.SampleMs - series.LastMs >= (series.SpacingMs * tolerance ?? _windowMs);
    }

    // A crash can leave a sample just after the first missed evaluation, so that one proves no backlog.
    private bool HasBacklog(Cadence series, EvaluationRun run) => series.LastMs > gap.AfterMs + (2 * run.Group.IntervalMs);

    // One late sample in a backlog does not hold up a sum of many series. It counts as missing once queries no longer see the series.
    private bool IsMissing(Cadence series, EvaluationRun run) =>
        IsOverdue(series, run) && (!HasBacklog(series, run) || run.SampleMs - series.LastMs >= _windowMs);

    // A sender without a regular interval is often overdue. It is being collected if its backlog continues soon.
    private async Task<bool> PausesInBacklogAsync(EvaluationRun run, CancellationToken cancellationToken)
    {
        long lastMs = _series.Values.Where(series => HasBacklog(series, run)).Select(series => series.LastMs).DefaultIfEmpty(long.MinValue).Max();
        long untilMs = Math.Min(lastMs + _windowMs, gap.BeforeMs - (2 * run.Group.IntervalMs));
        return untilMs > run.SampleMs && (await FindAsync(run, run.SampleMs, untilMs, cancellationToken).ConfigureAwait(false)).Count > 0;
    }

    // A range has no staleness markers. A series has one if an instant query misses it although its last sample is within the lookback.
    private async Task ForgetEndedAsync(EvaluationRun run, CancellationToken cancellationToken)
    {
        LabelSet[] doubtful =
        [
            .. from one in _series
               where one.Value.LastMs < run.SampleMs && run.SampleMs - one.Value.LastMs < LookbackMs(run)
               select one.Key,
        ];
        if (doubtful.Length > 0)
        {
            using QueryResult visible = await run.QueryAsync(selector, run.SampleMs, cancellationToken).ConfigureAwait(false);
            foreach (LabelSet ended in doubtful.Except(visible.Series.Select(series => series.Labels)))
            {
                _series.Remove(ended);
            }
        }
    }

    private async Task<HashSet<LabelSet>> FindAsync(EvaluationRun run, long afterMs, long untilMs, CancellationToken cancellationToken)
    {
        using QueryResult result = await run.QueryAsync($"last_over_time({selector}[{untilMs - afterMs}ms])", untilMs, cancellationToken).ConfigureAwait(false);
        return [.. result.Series.Select(series => series.Labels)];
    }

    private async Task ReadAsync(EvaluationRun run, long lengthMs, long untilMs, CancellationToken cancellationToken)
    {
        using QueryResult result = await run.QueryAsync($"{selector}[{lengthMs}ms]", untilMs, cancellationToken).ConfigureAwait(false);
        foreach (ResultSeries series in result.Series)
        {
            Cadence? cadence = _series.GetValueOrDefault(series.Labels);
            foreach (ResultPoint point in series)
            {
                long timeMs = Timestamps.ToMilliseconds(point.TimestampNs);
                cadence ??= _series[series.Labels] = new Cadence(timeMs);
                cadence.Add(timeMs);
            }
        }
    }

    private sealed class Cadence(long firstMs)
    {
        private (long Oldest, long Middle, long Newest) _spacingsMs; // 0 until there are that many

        public long LastMs { get; private set; } = firstMs;

        // The median of the last three, so that an earlier restart does not count as the interval.
        public long? SpacingMs => _spacingsMs switch
        {
            (_, _, 0) => null,
            (_, 0, long only) => only,
            (0, long first, long second) => Math.Min(first, second),
            (long first, long second, long third) => Math.Clamp(third, Math.Min(first, second), Math.Max(first, second)),
        };

        public void Add(long timeMs)
        {
            if (timeMs > LastMs)
            {
                _spacingsMs = (_spacingsMs.Middle, _spacingsMs.Newest, timeMs - LastMs);
                LastMs = timeMs;
            }
        }
    }
}
