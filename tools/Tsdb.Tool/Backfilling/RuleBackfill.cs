using Tsdb.Model.Labels;
using Tsdb.Model.Samples;
using Tsdb.Rules.Files;

namespace Tsdb.Tool.Backfilling;

/// <summary>Writes the samples and staleness markers that one recording rule would have written at a series of past times. Single use.</summary>
/// <param name="group">The rule's group.</param>
/// <param name="rule">The rule.</param>
/// <param name="steps">Evaluates it.</param>
/// <param name="output">Receives the samples.</param>
/// <param name="earlier">The backfills of the group's earlier rules, whose values no marker may replace.</param>
internal sealed class RuleBackfill(RuleGroup group, Rule rule, RuleSteps steps, PendingSamples output, RuleBackfill[] earlier)
{
    private readonly LabelSetBuilder _scratch = new();
    private readonly Dictionary<LabelSet, List<(long FromMs, long UntilMs)>> _ended = []; // kept only if another rule has the same name
    private readonly bool _sharesName = group.Rules.Count(other => other.Name == rule.Name) > 1;
    private readonly Dictionary<LabelSet, long> _presentSinceMs = [];

    /// <summary>The values that were sent.</summary>
    public long Samples { get; private set; }

    /// <summary>The native histograms that were omitted, because the query API does not return their layout.</summary>
    public long Histograms { get; private set; }

    /// <summary>Evaluates at each interval from the first time up to the last.</summary>
    public Task RunAsync(long firstMs, long lastMs, CancellationToken cancellationToken) => steps.RunAsync(firstMs, lastMs, (timeMs, results) =>
    {
        var recorded = new Dictionary<LabelSet, LabelSet>(ReferenceEqualityComparer.Instance);
        foreach ((int index, List<(LabelSet Labels, double? Value)> result) in results.Index())
        {
            Record(result, timeMs + (index * group.IntervalMs), recorded);
        }

        return output.SendAsync(cancellationToken);
    }, cancellationToken);

    private void Record(List<(LabelSet Labels, double? Value)> result, long timeMs, Dictionary<LabelSet, LabelSet> recorded)
    {
        var values = new Dictionary<LabelSet, double?>(result.Count);
        foreach ((LabelSet labels, double? value) in result)
        {
            values[recorded.GetValueOrDefault(labels) ?? (recorded[labels] = rule.RecordedSeries(labels, _scratch))] = value;
        }

        bool exceedsLimit = group.Limit > 0 && result.Count > group.Limit;
        if (exceedsLimit || values.Count < result.Count)
        {
            steps.Fail(
                timeMs, exceedsLimit ? $"exceeded limit of {group.Limit} with {result.Count} series" : "two series have the same labels after the rule's");
            return;
        }

        foreach ((LabelSet series, double? value) in values)
        {
            _presentSinceMs.TryAdd(series, timeMs);
            (Samples, Histograms) = value is null ? (Samples, Histograms + 1) : (Samples + 1, Histograms);
            if (value is { } number)
            {
                output.Add(series, timeMs, number);
            }
        }

        foreach (LabelSet series in _presentSinceMs.Keys.Where(series => !values.ContainsKey(series)).ToArray())
        {
            End(series, timeMs);
        }
    }

    private void End(LabelSet series, long timeMs)
    {
        _presentSinceMs.Remove(series, out long sinceMs);
        if (_sharesName)
        {
            _ended.TryAdd(series, []);
            _ended[series].Add((sinceMs, timeMs));
        }

        if (!earlier.Any(other => other.HasValue(series, timeMs)))
        {
            output.Add(series, timeMs, StalenessMarker.Value);
        }
    }

    private bool HasValue(LabelSet series, long timeMs) => _presentSinceMs.GetValueOrDefault(series, long.MaxValue) <= timeMs
        || (_ended.GetValueOrDefault(series)?.Exists(run => run.FromMs <= timeMs && timeMs < run.UntilMs) ?? false);
}
