using System.Collections.ObjectModel;
using Tsdb.Model.Labels;
using Tsdb.Rules.Evaluation;
using Tsdb.Rules.Files;

namespace Tsdb.Rules.Scheduling;

/// <summary>Reads the series of <c>tsdb_alert_open</c> that releases up to 0.6.0 wrote, and has the rule end them.</summary>
/// <remarks>
/// The rule gets the alerts whose resolution it still owes to a webhook, although its expression no longer produces them. Either the resolution was not
/// delivered, or a late sample has changed the result of the last evaluation.
/// </remarks>
internal sealed class OpenAlertRestorer(GroupEvaluator evaluator, Rule rule, AlertingState state, EvaluationRun now)
{
    // Bounds the queries for annotations. The other alerts are sent without.
    private const int MaxEvaluations = 20;

    /// <summary>Restores those that <see cref="AlertRestorer"/> has left, and returns their number.</summary>
    /// <param name="active">The stored alerts that had not ended.</param>
    /// <param name="matcher">The matchers with which they were read.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    public async Task<int> RestoreAsync(Dictionary<LabelSet, StoredAlert> active, string matcher, CancellationToken cancellationToken)
    {
        Dictionary<LabelSet, TrackedAlert> owed = [];
        long lastMs = 0;
        foreach ((LabelSet labels, long firedAtMs, bool isResolved, long sampleMs) in
            await now.RunAsync($"{AlertSeries.Open} of {rule.Name}", now.SampleMs, slot => Read(matcher, slot), cancellationToken).ConfigureAwait(false))
        {
            state.Output.Retire(AlertSeries.OpenOf(labels, rule, now), sampleMs);
            long timeMs = sampleMs + now.Group.QueryOffsetMs;
            bool isActive = active.TryGetValue(labels, out StoredAlert stored);
            var alert = new TrackedAlert(new AlertInstance(labels, ReadOnlyDictionary<string, string>.Empty, 0), isActive ? stored.ActiveAtMs : firedAtMs)
            {
                Restored = (now.TimeMs, Math.Max(0, now.TimeMs - timeMs)),
                IsCandidate = true,
                FiredAtMs = firedAtMs,
                ResolvedAtMs = isResolved ? timeMs : null,
            };

            // A later sample is from a rule that has taken the alert over.
            bool isLatest = isResolved ? !isActive : stored.State == AlertState.Firing && stored.SampleMs <= sampleMs;
            if (isLatest && state.AddCandidate(alert) is not null)
            {
                owed[labels] = alert;
                lastMs = Math.Max(lastMs, timeMs);
            }
        }

        if (owed.Count == 0)
        {
            return 0;
        }

        try
        {
            await AnnotateAsync(owed, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            owed.Values.ToList().ForEach(alert => alert.IsCandidate = false);
            state.AssumeWritten(rule, evaluator.At(lastMs));
        }

        return owed.Count;
    }

    private async Task AnnotateAsync(Dictionary<LabelSet, TrackedAlert> owed, CancellationToken cancellationToken)
    {
        foreach (long timeMs in owed.Values.Select(alert => alert.FiredAtMs!.Value).Distinct().Take(MaxEvaluations))
        {
            foreach (AlertInstance instance in await state.FindCandidatesAsync(rule, evaluator.RestoringAt(timeMs), cancellationToken).ConfigureAwait(false))
            {
                owed.GetValueOrDefault(instance.Labels)?.Instance = instance;
            }
        }
    }

    private (LabelSet Labels, long FiredAtMs, bool IsResolved, long SampleMs)[] Read(string matcher, QuerySlot slot)
    {
        string selector = AlertSeries.Open + matcher;
        Dictionary<LabelSet, long> firedAt = StoredAlert.SelectTimes(selector, AlertSeries.Open, now, slot);
        var ofAlert = new LabelOverrides((LabelNames.MetricName, ""), (AlertSeries.OwnerLabel, ""));
        return firedAt.Count == 0 ? [] :
        [
            .. from written in StoredAlert.SelectTimes($"timestamp({selector})", AlertSeries.Open, now, slot)
               let labels = ofAlert.Apply(written.Key, now.Scratch)
               let signedMs = firedAt.GetValueOrDefault(written.Key)
               where signedMs != 0 && Math.Abs((double)signedMs) <= written.Value + now.Group.QueryOffsetMs
               where AlertSeries.CanProduce(rule, labels) && written.Key == AlertSeries.OpenOf(labels, rule, now)
               select (labels, Math.Abs(signedMs), signedMs < 0, written.Value),
        ];
    }
}
