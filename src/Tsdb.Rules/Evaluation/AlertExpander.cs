using Tsdb.Model.Labels;
using Tsdb.Query.Errors;
using Tsdb.Query.Results;
using Tsdb.Rules.Files;
using Tsdb.Rules.Templates;

namespace Tsdb.Rules.Evaluation;

/// <summary>Evaluates an alerting rule's expression once, and turns the samples into alerts, within one timeout and the rule's memory. Single use.</summary>
/// <remarks>
/// An incident that exhausts either must still page. So the labels of all alerts are expanded before any annotation, alerts that exist are never omitted,
/// and an alert fires without the annotations that do not fit.
/// </remarks>
/// <param name="rule">The rule.</param>
/// <param name="run">The evaluation.</param>
/// <param name="slot">Runs the queries.</param>
/// <param name="tracked">The alerts that the rule has. Not changed.</param>
/// <param name="memory">The rule's memory, which the caller resets afterward.</param>
internal sealed class AlertExpander(Rule rule, EvaluationRun run, QuerySlot slot, IReadOnlyDictionary<LabelSet, TrackedAlert> tracked, AlertMemory memory)
{
    private const int BytesPerAnnotation = 128; // besides its text

    // Keeps a flood of alerts from leaving no memory for annotations of the usual length.
    private readonly long _reservedBytes = rule.Annotations.Any(text => text.Template is not null) ? rule.Annotations.Count * 3L * BytesPerAnnotation : 0;
    private readonly TemplateQueries _queries = new(slot, run.TimeMs, memory);
    private readonly Dictionary<LabelSet, TemplateSample> _samples = []; // by the labels of their alerts
    private readonly Dictionary<LabelSet, (LabelSet Keys, LabelSet? Former)> _rows = []; // likewise, for SQL
    private readonly List<string> _shortfalls = [];
    private LabelOverrides? _constantLabels;
    private bool _isPartial;

    /// <summary>Returns the alerts, what a limit has cost, if anything, and whether data was unavailable.</summary>
    /// <param name="findsOnlyCandidates">True to return only the candidates among the tracked alerts.</param>
    public (Dictionary<LabelSet, AlertInstance> Alerts, string? Shortfall, bool IsPartial) Evaluate(bool findsOnlyCandidates)
    {
        memory.Reset(tracked.Keys.Sum(AlertInstance.BytesOf) + (tracked.Count * _reservedBytes));
        FindAlerts(findsOnlyCandidates);
        memory.Reset(
            tracked.Values.Where(alert => !_samples.ContainsKey(alert.Instance.Labels)).Sum(alert => alert.Bytes) + _samples.Keys.Sum(AlertInstance.BytesOf));
        Dictionary<LabelSet, AlertInstance> alerts = Annotate();
        foreach ((LabelSet labels, (LabelSet keys, LabelSet? former)) in _rows)
        {
            alerts[labels] = alerts[labels] with { Keys = keys, FormerLabels = former };
        }

        return (alerts, _shortfalls.Count == 0 ? null : string.Join("; ", _shortfalls), _isPartial);
    }

    private void FindAlerts(bool findsOnlyCandidates)
    {
        using RuleResult result = slot.Evaluate(rule, run);
        _isPartial = result.IsPartial;
        (ResultVector vector, int omitted) = (result.Vector, 0);
        KeyedAlerts? keyed = result.Table is { } table
            ? new KeyedAlerts(rule, table, tracked.Values.Where(alert => alert.IsCandidate || !findsOnlyCandidates), run.Scratch)
            : null;
        for (int index = 0; index < vector.Count; index++)
        {
            (LabelSet series, ResultPoint point) = vector[index];
            SqlRow? row = result.Table?.Rows[index];
            var sample = new TemplateSample(row?.Columns ?? series, (object?)point.Histogram ?? point.Value);
            LabelSet labels = ExpandLabels(series, sample);
            LabelSet? keys = keyed?.KeysOf(labels);
            TrackedAlert? known = row is { SharesKeys: false } ? keyed!.Take(keys!, labels) : null;
            known ??= tracked.GetValueOrDefault(labels);
            if (findsOnlyCandidates ? known is not { IsCandidate: true } : known is null && !memory.TryTake(AlertInstance.BytesOf(labels) + _reservedBytes))
            {
                omitted++;
                continue;
            }

            // The labels follow the row until the alert fires. From then on, receivers know it by them.
            bool isRelabeled = known is { FiredAtMs: null } && !findsOnlyCandidates && known.Instance.Labels != labels;
            labels = isRelabeled || known is null ? labels : known.Instance.Labels;
            if (!_samples.TryAdd(labels, sample))
            {
                throw new QueryExecutionException("vector contains metrics with the same labelset after applying alert labels");
            }

            if (keys is not null)
            {
                _rows[labels] = (keys == labels ? labels : keys, isRelabeled ? known!.Instance.Labels : null);
            }
        }

        if (omitted > 0)
        {
            _shortfalls.Add($"{omitted} of {vector.Count} alerts were omitted: they exceed the rule's share of memory ({memory.Setting})");
        }
    }

    private LabelSet ExpandLabels(LabelSet series, TemplateSample sample)
    {
        LabelOverrides? overrides = _constantLabels;
        if (overrides is null)
        {
            TemplateData data = DataOf(sample);
            overrides = new LabelOverrides(
                [(LabelNames.MetricName, ""), .. rule.Labels.Select(label => (label.Name, Expand(label, data))), (AlertSeries.NameLabel, rule.Name)]);
            _constantLabels = rule.Labels.All(label => label.Template is null) ? overrides : null;
        }

        return overrides.Apply(series, run.Scratch);
    }

    private Dictionary<LabelSet, AlertInstance> Annotate()
    {
        var alerts = new Dictionary<LabelSet, AlertInstance>(_samples.Count);
        Dictionary<string, string>? shared = rule.Annotations.All(text => text.Template is null) ? Unexpanded("") : null;
        foreach ((LabelSet labels, TemplateSample sample) in _samples)
        {
            double value = sample.Value as double? ?? 0;
            if (shared is null && TryAnnotate(labels, sample, value, out string reason) is var alert)
            {
                if (alert is not null)
                {
                    alerts[labels] = alert;
                    continue;
                }

                _shortfalls.Add($"the annotations of {_samples.Count - alerts.Count} of {_samples.Count} alerts were not expanded: {reason}");
                shared = Unexpanded(reason);
            }

            alerts[labels] = new AlertInstance(labels, shared!, value);
        }

        return alerts;
    }

    private AlertInstance? TryAnnotate(LabelSet labels, TemplateSample sample, double value, out string reason)
    {
        (TemplateData data, var annotations, long bytes) = (DataOf(sample), new Dictionary<string, string>(rule.Annotations.Count), 0);
        reason = "the rule has timed out or was canceled (setting Query:Timeout)";
        try
        {
            foreach (RuleText annotation in rule.Annotations)
            {
                string text = annotations[annotation.Name] = Expand(annotation, data);
                long taken = BytesPerAnnotation + (annotation.Template is null ? 0 : 2L * text.Length);
                if (!memory.TryTake(taken))
                {
                    reason = $"they exceed the rule's share of memory ({memory.Setting})";
                    return null;
                }

                bytes += taken;
            }
        }
        catch (OperationCanceledException) when (slot.Stop.IsCancellationRequested)
        {
            return null;
        }

        // Keeping the old object spares the garbage collector, and the queues that still refer to it.
        IReadOnlyDictionary<string, string>? old = tracked.GetValueOrDefault(labels)?.Instance.Annotations;
        return new AlertInstance(labels, old?.SequenceEqual(annotations) == true ? old : annotations, value, bytes);
    }

    private Dictionary<string, string> Unexpanded(string reason) =>
        rule.Annotations.ToDictionary(text => text.Name, text => text.Template is null ? text.Text : $"<error expanding template: {reason}>");

    private TemplateData DataOf(TemplateSample sample)
    {
        slot.GiveWay();
        _queries.Trim();
        return new TemplateData(sample.Labels, sample.Value, run.ExternalLabels, run.Environment.ExternalUrl, run.TimeMs, (query, _) => _queries.Run(query))
        {
            GiveWay = slot.GiveWay,
        };
    }

    private string Expand(RuleText text, TemplateData data)
    {
        if (text.Template is not { } template)
        {
            return text.Text;
        }

        string expanded = template.Expand(data, out bool hasFailed, slot.Stop);
        run.Expansions++;
        run.FailedExpansions += hasFailed ? 1 : 0;
        return expanded;
    }
}
