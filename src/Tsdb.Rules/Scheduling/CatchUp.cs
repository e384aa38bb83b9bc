using Tsdb.Model.Errors;
using Tsdb.Rules.Evaluation;
using Tsdb.Rules.Files;

namespace Tsdb.Rules.Scheduling;

/// <summary>Backfills the missed evaluations of recording rules, one at a time and oldest first across all groups, since groups read each other.</summary>
/// <remarks>
/// Alerting rules are never replayed: that would page for the server's own outage. For the same reason, a recording rule skips the times at which its
/// sources were not being collected, where <c>or vector(0)</c> would record that outage as one of the monitored service.
/// </remarks>
internal static class CatchUp
{
    private const long RetryMs = 10_000;

    /// <summary>Fills the gaps of these groups. One that fails for a temporary reason is scheduled again.</summary>
    public static async Task RunAsync(IEnumerable<GroupRunner> runners, RuleEnvironment environment, CancellationToken cancellationToken)
    {
        var queue = new PriorityQueue<Gap, long>();
        foreach (GroupRunner runner in runners)
        {
            GroupEvaluator live = runner.Evaluator;
            RuleGroup group = live.Group with { Rules = [.. live.Group.Rules.Where(rule => !rule.IsAlerting)] };
            await TryAsync(runner, environment, async () =>
            {
                var now = new EvaluationRun(environment, group, live.ExternalLabels, environment.NowMs) { IsBackground = true };
                foreach ((long afterMs, long beforeMs) in
                    group.Rules.Count == 0 ? [] : await EvaluationLog.ReadGapsAsync(now, cancellationToken).ConfigureAwait(false))
                {
                    queue.Enqueue(new Gap(runner, live, group, environment with { Outputs = new() }, afterMs, beforeMs), afterMs);
                }
            }, cancellationToken).ConfigureAwait(false);
        }

        int count = 0;
        while (queue.TryDequeue(out Gap? gap, out long timeMs))
        {
            if (gap.Runner.Evaluator != gap.Live || !gap.Runner.IsActive)
            {
                gap.Runner.ScheduleCatchUp(environment.NowMs); // with the new definition
            }
            else if (await TryAsync(gap.Runner, environment, () => gap.EvaluateAsync(timeMs, cancellationToken), cancellationToken).ConfigureAwait(false)
                && timeMs < gap.BeforeMs)
            {
                count += timeMs > gap.AfterMs ? 1 : 0;
                queue.Enqueue(gap, gap.After(timeMs));
            }
        }

        if (count > 0)
        {
            environment.Logger.CaughtUp(count);
        }
    }

    private static async Task<bool> TryAsync(GroupRunner runner, RuleEnvironment environment, Func<Task> work, CancellationToken cancellationToken)
    {
        try
        {
            await work().ConfigureAwait(false);
            return true;
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            environment.Logger.GroupFailed(runner.Evaluator.Group.Key, "backfill its missed evaluations", error.Message);
            if (error is UnavailableException)
            {
                runner.ScheduleCatchUp(environment.NowMs + RetryMs);
            }

            return false;
        }
    }

    // The evaluations at both ends are repeated without their values, to find the series that need staleness markers.
    private sealed record Gap(GroupRunner Runner, GroupEvaluator Live, RuleGroup Group, RuleEnvironment Environment, long AfterMs, long BeforeMs)
    {
        private readonly GroupEvaluator _replay = new(Group, Environment, Live.ExternalLabels);
        private readonly Dictionary<Rule, SourceWatch[]> _sources = [];
        private long? _stoppedMs;

        public long After(long timeMs) => Math.Min(new EvaluationGrid(Group).After(timeMs), BeforeMs);

        public async Task EvaluateAsync(long timeMs, CancellationToken cancellationToken)
        {
            bool isMissed = timeMs > AfterMs && timeMs < BeforeMs;
            var run = new EvaluationRun(Environment, Group, Live.ExternalLabels, timeMs)
            {
                IsBackground = true,
                WritesValues = isMissed,
                Admits = isMissed ? IsCollectedAsync : null,
            };
            _stoppedMs ??= await EvaluationLog.ReadAtOrBeforeAsync(run, cancellationToken).ConfigureAwait(false) ?? run.SampleMs;
            if (!(await _replay.EvaluateAsync(run, cancellationToken).ConfigureAwait(false)).IsComplete)
            {
                throw new UnavailableException("A query or a write failed for a temporary reason.", TimeSpan.FromMilliseconds(RetryMs));
            }

            if (isMissed)
            {
                await EvaluationLog.WriteAsync(run, isComplete: true, cancellationToken).ConfigureAwait(false);
            }
        }

        private async Task<bool> IsCollectedAsync(Rule rule, EvaluationRun run, CancellationToken cancellationToken)
        {
            if (!_sources.TryGetValue(rule, out SourceWatch[]? sources))
            {
                (long, long, long) times = (_stoppedMs!.Value, AfterMs - Group.QueryOffsetMs, BeforeMs - Group.QueryOffsetMs);
                _sources[rule] = sources = [.. rule.Inputs.Selectors.Select(selector => new SourceWatch(selector, rule.Inputs.RangeMs, times))];
            }

            var verdicts = new List<SourceWatch.Verdict>();
            foreach (SourceWatch source in sources)
            {
                verdicts.Add(await source.JudgeAsync(run, cancellationToken).ConfigureAwait(false));
            }

            return sources.Length == 0 || (verdicts.Contains(SourceWatch.Verdict.Collected) && !verdicts.Contains(SourceWatch.Verdict.Interrupted));
        }
    }
}
