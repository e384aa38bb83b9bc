using Tsdb.Model.Labels;
using Tsdb.Rules.Files;

namespace Tsdb.Rules.Evaluation;

/// <summary>Finds the alert that a row of SQL continues, although its other labels may have changed. For one evaluation.</summary>
/// <remarks>The keys of an alert are a part of its labels, so they are known of a stored alert too, and need no state of their own.</remarks>
internal sealed class KeyedAlerts
{
    private readonly LabelOverrides _withoutDetails;
    private readonly LabelOverrides? _withoutOtherKeys;
    private readonly LabelSetBuilder _scratch;
    private readonly ILookup<LabelSet, TrackedAlert> _byKeys;
    private readonly HashSet<TrackedAlert> _taken = [];

    public KeyedAlerts(Rule rule, SqlRows table, IEnumerable<TrackedAlert> alerts, LabelSetBuilder scratch)
    {
        _scratch = scratch;
        _withoutDetails = Without(table.Details);

        // A row whose other keys are all NULL is the true owner of an alert that lacks them.
        bool hasOtherKeys = table.Rows.TrueForAll(row => Array.Exists(table.OtherKeys, name => row.Labels[name].Length > 0));
        _withoutOtherKeys = hasOtherKeys ? Without(table.OtherKeys) : null;
        _byKeys = alerts.Where(alert => alert.ResolvedAtMs is null)
            .ToLookup(alert => KeysOf(hasOtherKeys ? alert.Instance.Keys ?? alert.Instance.Labels : alert.Instance.Labels));

        // What the rule sets identifies an alert, as in PromQL.
        LabelOverrides Without(string[] names) =>
            new(names.Except([AlertSeries.NameLabel, .. rule.Labels.Select(label => label.Name)]).Select(name => (name, "")));
    }

    public LabelSet KeysOf(LabelSet labels) => _withoutDetails.Apply(labels, _scratch);

    /// <summary>Returns the alert with the keys of a row; null if there is none, or another row has taken it.</summary>
    public TrackedAlert? Take(LabelSet keys, LabelSet labels)
    {
        IEnumerable<TrackedAlert> alike = _byKeys[keys];
        if (!alike.Any() && _withoutOtherKeys is not null)
        {
            // Release 0.7.0 made labels only of selected text. An alert that it left open keeps those until it is resolved.
            alike = _byKeys[_withoutOtherKeys.Apply(keys, _scratch)].Where(alert => alert.Instance.Keys is null);
        }

        TrackedAlert? found = alike.Where(alert => !_taken.Contains(alert))
            .MaxBy(alert => (!alert.IsCandidate, alert.FiredAtMs is not null, alert.Instance.Labels == labels, alert.ActiveAtMs));
        return found is not null && _taken.Add(found) ? found : null;
    }
}
