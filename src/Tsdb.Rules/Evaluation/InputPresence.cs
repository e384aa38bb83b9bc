using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Query.Results;
using Tsdb.Rules.Files;

namespace Tsdb.Rules.Evaluation;

/// <summary>Tells why a rule no longer produces an alert: because of the values of its series, or because they have no samples.</summary>
/// <remarks>A series counts for an alert unless they differ in a label that both have and that the rule does not set.</remarks>
internal static class InputPresence
{
    /// <summary>Sets <see cref="TrackedAlert.Inputs"/> of some alerts.</summary>
    /// <exception cref="UnavailableException">The data cannot be read at the moment.</exception>
    public static async Task CheckAsync(TrackedAlert[] alerts, Rule rule, EvaluationRun run, CancellationToken cancellationToken)
    {
        int[] found = new int[alerts.Length];
        try
        {
            foreach (string probe in rule.Inputs.Probes)
            {
                using QueryResult result = await run.QueryAsync(probe, run.SampleMs, cancellationToken).ConfigureAwait(false);
                Count(alerts, [.. result.Series.Select(series => series.Labels)], rule, found);
            }
        }
        catch (Exception error) when (error is not UnavailableException && !cancellationToken.IsCancellationRequested)
        {
            Array.ForEach(alerts, alert => alert.Inputs = InputState.Incomplete); // a probe can exceed a limit that the rule's aggregation does not
            return;
        }

        for (int i = 0; i < alerts.Length; i++)
        {
            InputState lack = found[i] == 0 ? InputState.Missing : InputState.Incomplete;
            alerts[i].Inputs = found[i] == rule.Inputs.Probes.Count ? InputState.Complete : lack;
        }
    }

    // Nearly all alerts of a rule have the same label names, and so have the series of a selector.
    private static void Count(TrackedAlert[] alerts, LabelSet[] series, Rule rule, int[] found)
    {
        HashSet<string> ignored = [AlertSeries.NameLabel, .. rule.Labels.Select(label => label.Name)];
        foreach (IGrouping<LabelSet, (int Index, TrackedAlert Item)> alike in alerts.Index().GroupBy(alert => NamesOf(alert.Item.Instance.Labels)))
        {
            HashSet<LabelSet> shared = [.. series.Select(labels => Only(labels, name => alike.Key[name].Length > 0 && !ignored.Contains(name)))];
            LabelSet[] shapes = [.. shared.Select(NamesOf).Distinct()];
            foreach ((int index, TrackedAlert alert) in alike)
            {
                found[index] += Array.Exists(shapes, shape => shared.Contains(Only(alert.Instance.Labels, name => shape[name].Length > 0))) ? 1 : 0;
            }
        }
    }

    private static LabelSet NamesOf(LabelSet labels) => LabelSet.Of([.. labels.Select(label => (label.Name, "1"))]);

    private static LabelSet Only(LabelSet labels, Func<string, bool> isKept) =>
        LabelSet.Of([.. labels.Where(label => isKept(label.Name)).Select(label => (label.Name, label.Value))]);
}
