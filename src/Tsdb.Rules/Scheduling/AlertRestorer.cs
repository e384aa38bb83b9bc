using System.Collections.ObjectModel;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Rules.Evaluation;
using Tsdb.Rules.Files;

namespace Tsdb.Rules.Scheduling;

/// <summary>Gives a new or changed alerting rule the stored alerts that it produces, whichever file, group, process or Prometheus had them before.</summary>
/// <remarks>
/// A stored alert is only a candidate, because it may be that of another rule or server, and adopting it would resolve it. It becomes the rule's own when the
/// expression produces it: here at the time when it was stored, or else at a later evaluation.
/// </remarks>
/// <param name="evaluator">The group.</param>
/// <param name="rule">The rule.</param>
/// <param name="state">Its state.</param>
/// <param name="now">The present.</param>
internal sealed class AlertRestorer(GroupEvaluator evaluator, Rule rule, AlertingState state, EvaluationRun now)
{
    // Bounds the queries for a very long keep_firing_for.
    private const int MaxStepsBack = 1000;

    private readonly EvaluationGrid _grid = new(evaluator.Group);
    private readonly long _offsetMs = evaluator.Group.QueryOffsetMs;

    /// <summary>Restores the alerts, and returns how many the rule has adopted. May be repeated after a failure.</summary>
    /// <param name="loggedMs">The sample time of the group's last evaluation; null if it is new.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    /// <exception cref="UnavailableException">The data cannot be read at the moment.</exception>
    public async Task<int> RestoreAsync(long? loggedMs, CancellationToken cancellationToken)
    {
        // An alert that the rule inherits from a former expression may have any labels.
        bool inheritsOthers = now.Environment.Inherited?.Invoke(rule).Any(alert => !AlertSeries.IsSelected(rule, alert.Labels)) == true;
        string matcher = inheritsOthers ? StoredAlert.MatcherOf(rule) : StoredAlert.PresentMatcherOf(rule, now);
        Dictionary<LabelSet, StoredAlert> stored = await now.RunAsync(
            $"{AlertSeries.ForState} of {rule.Name}", now.SampleMs, slot => StoredAlert.Read(rule, matcher, now, slot), cancellationToken)
            .ConfigureAwait(false);
        int count = await RestoreProducedAsync(stored, loggedMs, cancellationToken).ConfigureAwait(false);
        if (now.Environment.HasWebhook)
        {
            count += await new OpenAlertRestorer(evaluator, rule, state, now).RestoreAsync(stored, matcher, cancellationToken).ConfigureAwait(false);
        }

        return count + AdoptInherited(stored, loggedMs);
    }

    // These are known to be this server's, so they need not be candidates first.
    private int AdoptInherited(Dictionary<LabelSet, StoredAlert> stored, long? loggedMs)
    {
        int count = 0;
        foreach (AlertNotification inherited in now.Environment.Inherited?.Invoke(rule) ?? [])
        {
            if (state.Output.IsHeldByOther(AlertSeries.ForStateOf(inherited.Labels, rule, now.Scratch)) && stored.ContainsKey(inherited.Labels))
            {
                continue; // its own rule has restored it from the series
            }

            long firedAtMs = Math.Min(inherited.StartsAt.ToUnixTimeMilliseconds(), now.TimeMs);
            long lastMs = stored.TryGetValue(inherited.Labels, out StoredAlert known) ? known.SampleMs : loggedMs ?? firedAtMs;
            var alert = new TrackedAlert(new AlertInstance(inherited.Labels, inherited.Annotations, double.NaN), firedAtMs - (long)rule.For.TotalMilliseconds)
            {
                Restored = (now.TimeMs, Math.Max(0, now.TimeMs - lastMs)),
                FiredAtMs = firedAtMs,
                Link = inherited.GeneratorUrl.EndsWith(rule.Link, StringComparison.Ordinal) ? rule.Link : inherited.GeneratorUrl,
            };
            count += state.AddCandidate(alert) is null ? 0 : 1;
        }

        if (count > 0)
        {
            state.AssumeWritten(rule, evaluator.At(now.TimeMs));
        }

        return count;
    }

    private async Task<int> RestoreProducedAsync(Dictionary<LabelSet, StoredAlert> stored, long? loggedMs, CancellationToken cancellationToken)
    {
        // An old alert is announced at once only by the group that was stopped with it. Others have long expired at the Alertmanager.
        long recentMs = Math.Min(loggedMs ?? long.MaxValue, now.SampleMs - _grid.IntervalMs - (long)now.Environment.Lookback.TotalMilliseconds);
        Dictionary<LabelSet, TrackedAlert> wanted = [];
        foreach ((LabelSet labels, StoredAlert alert) in stored)
        {
            // The alert of a removed rule waits until it is produced again, which one that keep_firing_for holds never is.
            if (state.AddCandidate(Track(labels, alert)) is { } candidate && alert.SampleMs >= recentMs
                && (alert.State != AlertState.Inactive || (candidate.FiredAtMs is not null && rule.KeepFiringFor > TimeSpan.Zero)))
            {
                wanted[labels] = candidate;
            }
        }

        if (wanted.Count == 0)
        {
            return 0;
        }

        long lastMs = wanted.Keys.Any(labels => stored[labels].SampleMs == loggedMs) ? loggedMs!.Value : wanted.Keys.Max(labels => stored[labels].SampleMs);
        EvaluationRun last = evaluator.At(lastMs + _offsetMs);
        int count = wanted.Count;
        try
        {
            await AdoptAsync(wanted, last.TimeMs, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception error) when (error is not UnavailableException && !cancellationToken.IsCancellationRequested)
        {
            now.Environment.Logger.RuleFailed(now.Group.Key, rule.Name, error.Message);
        }
        finally
        {
            state.AssumeWritten(rule, last);
        }

        return count - wanted.Count;
    }

    // A short outage counts towards for and keep_firing_for. A longer one, about which the data says nothing, does not.
    private long ShiftSince(long timeMs) =>
        Math.Max(0, now.TimeMs - timeMs) / _grid.IntervalMs * _grid.IntervalMs is var missedMs && missedMs > now.Environment.Lookback.TotalMilliseconds
            ? missedMs
            : 0;

    private TrackedAlert Track(LabelSet labels, StoredAlert alert)
    {
        // The series has whole seconds; the grid has the rest.
        (long onGridMs, long timeMs) = (_grid.After(alert.ActiveAtMs - 1), alert.SampleMs + _offsetMs);
        long activeAtMs = onGridMs - alert.ActiveAtMs < 1000 && onGridMs <= timeMs ? onGridMs : alert.ActiveAtMs;
        long forMs = ((long)rule.For.TotalMilliseconds + _grid.IntervalMs - 1) / _grid.IntervalMs * _grid.IntervalMs;
        bool isFiring = alert.State == AlertState.Inactive ? timeMs - activeAtMs >= rule.For.TotalMilliseconds : alert.State == AlertState.Firing;
        return new TrackedAlert(new AlertInstance(labels, ReadOnlyDictionary<string, string>.Empty, 0), isFiring ? activeAtMs : activeAtMs + ShiftSince(timeMs))
        {
            Restored = (now.TimeMs, Math.Max(0, now.TimeMs - timeMs)),
            IsCandidate = true,
            FiredAtMs = isFiring ? Math.Min(activeAtMs + forMs, timeMs) : null,
        };
    }

    // Evaluates backward, because an alert that keep_firing_for holds had its last sample earlier.
    private async Task AdoptAsync(Dictionary<LabelSet, TrackedAlert> wanted, long lastMs, CancellationToken cancellationToken)
    {
        long steps = Math.Min((long)Math.Ceiling(rule.KeepFiringFor.TotalMilliseconds / _grid.IntervalMs), MaxStepsBack);
        for (long step = 0; step == 0 || (step <= steps && wanted.Values.Any(alert => alert.FiredAtMs is not null)); step++)
        {
            long timeMs = lastMs - (step * _grid.IntervalMs);
            foreach (AlertInstance instance in await state.FindCandidatesAsync(rule, evaluator.RestoringAt(timeMs), cancellationToken).ConfigureAwait(false))
            {
                if (wanted.TryGetValue(instance.Labels, out TrackedAlert? alert) && (step == 0 || alert.FiredAtMs is not null))
                {
                    (alert.Instance, alert.IsCandidate) = (instance, false);
                    alert.KeepFiringSinceMs = step == 0 ? null : timeMs + _grid.IntervalMs + ShiftSince(lastMs);
                    wanted.Remove(instance.Labels);
                }
            }
        }
    }
}
