using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Rules;
using Tsdb.Rules.Evaluation;
using Tsdb.Rules.Files;
using Tsdb.Rules.Scheduling;

namespace Tsdb.Monitoring.Ledger;

/// <summary>Which alerts the rules of a tenant have firing at one moment, on this node and on others.</summary>
internal sealed class RuleSurvey
{
    /// <summary>The time for a rule to appear: after a start, or when it is deleted and stored again.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(10);

    private readonly List<(Rule Rule, RuleStatus Status, long IntervalMs)> _local = [];
    private readonly List<(Rule Rule, RuleGroup Group, bool IsRead)> _remote = [];

    private RuleSurvey()
    {
    }

    /// <summary>With the intervals of their rules.</summary>
    public Dictionary<LabelSet, TimeSpan> FiringHere { get; } = [];

    public HashSet<LabelSet> FiringElsewhere { get; } = [];

    /// <summary>True if each rule of this node has restored its alerts.</summary>
    public bool IsRestored { get; private set; } = true;

    /// <summary>Looks at the rules with some names. It runs queries only for those that another node evaluates.</summary>
    public static async Task<RuleSurvey> TakeAsync(RuleScheduler scheduler, IReadOnlySet<string> names, CancellationToken cancellationToken)
    {
        var survey = new RuleSurvey();
        Dictionary<(string, long, long), bool> wasRead = []; // rules that differ only in their expressions would read the same
        foreach (GroupStatus group in scheduler.SnapshotAll())
        {
            bool isLocal = scheduler.Environment.Host.IsAssigned(group.Group);
            foreach ((Rule rule, RuleStatus status) in group.Rules.Where(one => one.Rule.IsAlerting && names.Contains(one.Rule.Name)))
            {
                if (isLocal)
                {
                    survey._local.Add((rule, status, group.Group.IntervalMs));
                    foreach (Alert alert in status.Alerts.Where(alert => alert.State == AlertState.Firing))
                    {
                        survey.FiringHere[alert.Labels] = TimeSpan.FromMilliseconds(group.Group.IntervalMs);
                    }

                    survey.IsRestored &= IsSound(status);
                }
                else
                {
                    (string, long, long) reading = (rule.Identity, group.Group.IntervalMs, group.Group.QueryOffsetMs);
                    if (!wasRead.TryGetValue(reading, out bool isRead))
                    {
                        wasRead[reading] = isRead = await survey.TryReadAsync(rule, group.Group, scheduler, cancellationToken).ConfigureAwait(false);
                    }

                    survey._remote.Add((rule, group.Group, isRead));
                }
            }
        }

        return survey;
    }

    /// <summary>Returns true if a rule of another node may have an alert, although that could not be seen.</summary>
    public bool IsUnknown(LabelSet alert) => _remote.Exists(one => !one.IsRead && AlertSeries.CanProduce(one.Rule, alert));

    /// <summary>Returns true if every rule that can produce an alert has had its chance since the alert went missing.</summary>
    public bool IsGone(LedgerEntry entry, TimeSpan missingFor)
    {
        // While another rule has its name, a removed rule's series last two more intervals, and a rule that is added meanwhile continues them.
        // That rule's interval stands in for one that no review has seen.
        long? otherMs = _local.Where(one => one.Rule.Name == entry.Labels[AlertSeries.NameLabel]).Min(one => (long?)one.IntervalMs);
        TimeSpan lingering = otherMs is { } intervalMs ? 2 * (entry.Interval ?? TimeSpan.FromMilliseconds(intervalMs)) : default;
        return missingFor >= Grace + lingering
            && _local.TrueForAll(one => !CanProduce(one.Rule) || (IsSound(one.Status) && one.Status.LastEvaluation > entry.MissingSince))
            && _remote.TrueForAll(one => !CanProduce(one.Rule) || missingFor >= Grace + TimeSpan.FromMilliseconds(3 * one.Group.IntervalMs));

        bool CanProduce(Rule rule) => AlertSeries.CanProduce(rule, entry.Labels);
    }

    /// <summary>Returns true if a rule of another node can produce an alert.</summary>
    public bool MayBeElsewhere(LabelSet alert) => _remote.Exists(one => AlertSeries.CanProduce(one.Rule, alert));

    private static bool IsSound(RuleStatus status) => status is { LastEvaluation: not null, Error: null, IsPartial: false };

    private async Task<bool> TryReadAsync(Rule rule, RuleGroup group, RuleScheduler scheduler, CancellationToken cancellationToken)
    {
        try
        {
            FiringElsewhere.UnionWith(await FiringAlerts.ReadAsync(rule, group, scheduler.Environment, cancellationToken).ConfigureAwait(false));
            return true;
        }
        catch (Exception error) when (error is UnavailableException or TimeoutException or Query.Errors.QueryTimeoutException)
        {
            return false;
        }
    }
}
