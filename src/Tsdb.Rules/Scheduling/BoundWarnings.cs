using Tsdb.Query.Results;
using Tsdb.Rules.Evaluation;
using Tsdb.Rules.Files;

namespace Tsdb.Rules.Scheduling;

/// <summary>Finds the rules of a group that name a bound in another spelling than their series have. One writer, and concurrent readers.</summary>
/// <remarks>The stored series decide, because remote write and OTLP keep their sender's spelling, and relabeling can restore it.</remarks>
internal sealed class BoundWarnings
{
    // A probe reads all buckets of a histogram, of which the rule reads one.
    private const long IntervalMs = 5 * 60_000;

    private volatile Dictionary<Rule, Finding> _findings = []; // replaced as a whole

    /// <summary>Returns the warning of a rule; null if it has none.</summary>
    public string? Of(Rule rule) => _findings.GetValueOrDefault(rule)?.Warning;

    /// <summary>Checks the rules that are due, and logs new warnings.</summary>
    public async Task UpdateAsync(EvaluationRun run, CancellationToken cancellationToken)
    {
        var findings = new Dictionary<Rule, Finding>();
        foreach (Rule rule in run.Group.Rules.Where(rule => rule.Inputs.Bounds.Count > 0))
        {
            Finding? known = _findings.GetValueOrDefault(rule);
            Finding finding = findings[rule] = known?.DueMs > run.TimeMs ? known : await CheckAsync(rule, run, cancellationToken).ConfigureAwait(false);
            if (finding.Warning is { } warning && warning != known?.Warning)
            {
                run.Environment.Logger.RuleMisses(run.Group.Key, rule.Name, warning);
            }
        }

        _findings = findings;
    }

    private static async Task<Finding> CheckAsync(Rule rule, EvaluationRun run, CancellationToken cancellationToken)
    {
        var warnings = new List<string>();
        bool hasSeries = false;
        try
        {
            foreach (IGrouping<string, NamedBound> alike in rule.Inputs.Bounds.GroupBy(bound => bound.Probe))
            {
                using QueryResult result = await run.QueryAsync(alike.Key, run.SampleMs, cancellationToken).ConfigureAwait(false);
                hasSeries |= result.Series.Count > 0;
                warnings.AddRange(
                    from bound in alike
                    let stored = bound.MissedAmong(result.Series.Select(series => series.Labels[bound.Matcher.Name]))
                    where stored is not null
                    select $"{bound.Matcher} misses the series that it names: they have {bound.Matcher.Name}=\"{stored}\"");
            }
        }
        catch (Exception) when (!cancellationToken.IsCancellationRequested)
        {
            hasSeries = true; // a probe can exceed a limit that the rule does not, and is then not repeated at once
        }

        return new Finding(warnings.Count == 0 ? null : string.Join("; ", warnings.Distinct()), hasSeries ? run.TimeMs + IntervalMs : run.TimeMs);
    }

    private sealed record Finding(string? Warning, long DueMs);
}
