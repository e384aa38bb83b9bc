using Tsdb.Rules.Evaluation;
using Tsdb.Rules.Files;
using Tsdb.Rules.Scheduling;

namespace Tsdb.Monitoring.Ledger;

/// <summary>Distributes the inherited entries of a ledger among the rules, once for all of them. Immutable.</summary>
/// <remarks>
/// An alert's link tells to which of the rules with its name it belongs. If none has that expression, it goes to those whose selectors allow its labels.
/// If there are none either, one rule is enough to end it.
/// </remarks>
internal sealed class AlertHeirs
{
    private readonly ILookup<(string Identity, string Link), LedgerEntry> _entries;

    public AlertHeirs(AlertingRules rules, IRuleHost host, IEnumerable<LedgerEntry> inherited)
    {
        Rules = rules;
        _entries = inherited.GroupBy(entry => entry.Labels[AlertSeries.NameLabel])
            .SelectMany(named => Distribute(named, [.. rules.ByName[named.Key].OrderBy(one => !host.IsAssigned(one.Group)).Select(one => one.Rule)]))
            .Distinct().ToLookup(share => share.Rule, share => share.Entry);
    }

    public AlertingRules Rules { get; }

    public IEnumerable<LedgerEntry> Of(Rule rule) => _entries[(rule.Identity, rule.Link)];

    private static IEnumerable<((string, string) Rule, LedgerEntry Entry)> Distribute(IEnumerable<LedgerEntry> entries, Rule[] namesakes)
    {
        ILookup<string, Rule> byQuery = namesakes.ToLookup(rule => QueryOf(rule.Link));
        foreach (LedgerEntry entry in entries)
        {
            string url = entry.Sent.Alert.GeneratorUrl;
            Rule[] heirs = [.. byQuery[QueryOf(url)].Where(rule => url.EndsWith(rule.Link, StringComparison.Ordinal) && CanProduce(rule))];
            heirs = heirs is [] ? Array.FindAll(namesakes, rule => AlertSeries.IsSelected(rule, entry.Labels) && CanProduce(rule)) : heirs;
            foreach (Rule heir in heirs is [] ? namesakes.Where(CanProduce).Take(1) : heirs)
            {
                yield return ((heir.Identity, heir.Link), entry);
            }

            bool CanProduce(Rule rule) => AlertSeries.CanProduce(rule, entry.Labels);
        }
    }

    private static string QueryOf(string link) => link[(link.LastIndexOf('?') + 1)..];
}
