using Tsdb.Model.Labels;
using Tsdb.Rules.Files;

namespace Tsdb.Tool.Backfilling;

/// <summary>Finds when an alerting rule would have fired, without storing or sending anything. Single use.</summary>
/// <remarks>An alert is identified by the labels of its series: templates are not expanded.</remarks>
internal sealed class AlertReplay(RuleGroup group, Rule rule, RuleSteps steps)
{
    private const int MaxListed = 100;

    private readonly LabelOverrides _withoutName = new((LabelNames.MetricName, ""));
    private readonly LabelSetBuilder _scratch = new();
    private readonly Dictionary<LabelSet, ActiveAlert> _active = [];
    private readonly List<Firing> _firings = [];

    /// <summary>How often an alert began to fire.</summary>
    public long Count { get; private set; }

    /// <summary>The first firings, oldest first.</summary>
    public IReadOnlyList<Firing> Firings => _firings;

    /// <summary>Evaluates at each interval from the first time up to the last.</summary>
    public Task RunAsync(long firstMs, long lastMs, CancellationToken cancellationToken) => steps.RunAsync(firstMs, lastMs, (timeMs, results) =>
    {
        foreach ((int index, List<(LabelSet Labels, double? Value)> result) in results.Index())
        {
            Advance(result, timeMs + (index * group.IntervalMs));
        }

        return Task.CompletedTask;
    }, cancellationToken);

    private void Advance(List<(LabelSet Labels, double? Value)> result, long timeMs)
    {
        HashSet<LabelSet> present = [.. result.Select(sample => _withoutName.Apply(sample.Labels, _scratch))];
        if (present.Count < result.Count)
        {
            steps.Fail(timeMs, "two series have the same labels without their metric name");
            return;
        }

        if (group.Limit > 0 && present.Count > group.Limit)
        {
            steps.Fail(timeMs, $"exceeded limit of {group.Limit} with {present.Count} alerts");
            _active.Clear();
            return;
        }

        foreach (LabelSet labels in present)
        {
            Continue(labels, timeMs);
        }

        foreach ((LabelSet labels, ActiveAlert alert) in _active.Where(one => !present.Contains(one.Key)).ToArray())
        {
            alert.AbsentSinceMs ??= timeMs;
            if (alert.Firing is null || timeMs - alert.AbsentSinceMs >= rule.KeepFiringFor.TotalMilliseconds)
            {
                alert.Firing?.UntilMs = timeMs;
                _active.Remove(labels);
            }
        }
    }

    private void Continue(LabelSet labels, long timeMs)
    {
        ActiveAlert alert = _active.GetValueOrDefault(labels) ?? (_active[labels] = new ActiveAlert(timeMs));
        alert.AbsentSinceMs = null;
        if (alert.Firing is null && timeMs - alert.SinceMs >= rule.For.TotalMilliseconds)
        {
            alert.Firing = new Firing(labels, timeMs);
            if (++Count <= MaxListed)
            {
                _firings.Add(alert.Firing);
            }
        }
    }

    /// <summary>The time for which an alert fired.</summary>
    public sealed record Firing(LabelSet Labels, long FromMs)
    {
        /// <summary>When it resolved; null if it had not at the last time.</summary>
        public long? UntilMs { get; set; }
    }

    private sealed record ActiveAlert(long SinceMs)
    {
        public long? AbsentSinceMs { get; set; }

        public Firing? Firing { get; set; }
    }
}
