using Tsdb.Rules.Files;

namespace Tsdb.Rules.Scheduling;

/// <summary>The alerting rules of one version of a tenant's groups, indexed on first use. Thread-safe.</summary>
internal sealed class AlertingRules(IReadOnlyList<RuleGroup> groups)
{
    /// <summary>The rules by name, in order.</summary>
    public ILookup<string, (Rule Rule, RuleGroup Group)> ByName =>
        field ??= (from one in groups from rule in one.Rules where rule.IsAlerting select (rule, one)).ToLookup(one => one.rule.Name);

    /// <summary>The names of the rules that read the series of alerts, and so can keep themselves firing.</summary>
    public IReadOnlySet<string> ReadingAlerts =>
        field ??= (from one in groups from rule in one.Rules where rule.IsAlerting && rule.Inputs.ReadsAlerts select rule.Name).ToHashSet();
}
