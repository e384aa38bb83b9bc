using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Query.Results;
using Tsdb.Query.Syntax.Printing;
using Tsdb.Query.Syntax.Tree;
using Tsdb.Rules.Evaluation;
using Tsdb.Rules.Files;

namespace Tsdb.Rules.Scheduling;

/// <summary>
/// An alert whose <c>ALERTS_FOR_STATE</c> has not ended, whichever rule or server wrote it. Format: docs/formats/state-records.md#rule-state.
/// </summary>
/// <param name="SampleMs">The time of its last sample.</param>
/// <param name="ActiveAtMs">When it became pending, in whole seconds.</param>
/// <param name="State">Its state in <c>ALERTS</c>; inactive if that series is missing, or has ended because its rule was removed.</param>
internal readonly record struct StoredAlert(long SampleMs, long ActiveAtMs, AlertState State)
{
    /// <summary>Reads the alerts within the outage tolerance that a rule can have produced, by their labels.</summary>
    public static Dictionary<LabelSet, StoredAlert> Read(Rule rule, string matcher, EvaluationRun now, QuerySlot slot)
    {
        Dictionary<LabelSet, long> activeAt = SelectTimes(AlertSeries.ForState + matcher, AlertSeries.ForState, now, slot);
        if (activeAt.Count == 0)
        {
            return [];
        }

        Dictionary<LabelSet, long> written = SelectTimes($"timestamp({AlertSeries.ForState}{matcher})", AlertSeries.ForState, now, slot);
        Dictionary<LabelSet, long> states = SelectTimes($"timestamp({AlertSeries.Alerts}{matcher})", AlertSeries.Alerts, now, slot);
        var withoutExternal = new LabelOverrides(now.ExternalLabels.Select(label => (label.Name, "")));
        var stored = new Dictionary<LabelSet, StoredAlert>();
        foreach ((LabelSet series, long activeAtMs) in activeAt)
        {
            slot.GiveWay();
            if (!written.TryGetValue(series, out long sampleMs) || activeAtMs < 0
                || activeAtMs > sampleMs + now.Group.QueryOffsetMs + EvaluationLog.ClockSkewMs)
            {
                continue;
            }

            // A series without a marker may be left from an earlier activation.
            bool Has(AlertState state) =>
                states.TryGetValue(AlertSeries.AlertsOf(series, state, now.Scratch), out long atMs) && atMs + now.Group.QueryOffsetMs >= activeAtMs;
            var alert = new StoredAlert(
                sampleMs, activeAtMs, Has(AlertState.Firing) ? AlertState.Firing : Has(AlertState.Pending) ? AlertState.Pending : AlertState.Inactive);
            LabelSet labels = AlertSeries.AlertOf(series, rule, now.Scratch);
            Add(labels, alert);

            // The Prometheus that this server replaces may have sent its series by remote write.
            if (!now.ExternalLabels.IsEmpty && now.ExternalLabels.All(label => labels[label.Name] == label.Value))
            {
                Add(withoutExternal.Apply(labels, now.Scratch), alert);
            }
        }

        return stored;

        void Add(LabelSet labels, StoredAlert alert)
        {
            if (AlertSeries.CanProduce(rule, labels) && !(stored.TryGetValue(labels, out StoredAlert other) && other.SampleMs >= alert.SampleMs))
            {
                stored[labels] = alert;
            }
        }
    }

    /// <summary>Returns the matchers, in braces, for the series of the alerts that a rule can have had with any expression.</summary>
    public static string MatcherOf(Rule rule) => MatcherOf(rule, []);

    /// <summary>Like <see cref="MatcherOf(Rule)"/>, for its present expression, so that a rule does not read the alerts of all that share its name.</summary>
    /// <remarks>The series of a Prometheus may have the external labels in addition.</remarks>
    public static string PresentMatcherOf(Rule rule, EvaluationRun now) =>
        MatcherOf(rule, AlertSeries.MatchersOf(rule).Where(matcher => now.ExternalLabels[matcher.Name].Length == 0));

    /// <summary>Reads seconds as milliseconds, by series of a metric. The lookback finds the last sample of each unless it is a staleness marker.</summary>
    public static Dictionary<LabelSet, long> SelectTimes(string query, string metric, EvaluationRun now, QuerySlot slot)
    {
        TimeSpan lookback = now.Environment.OutageTolerance + TimeSpan.FromMilliseconds(now.Group.IntervalMs + EvaluationLog.ClockSkewMs);
        using QueryResult result = slot.Query(query, now.SampleMs + EvaluationLog.ClockSkewMs, lookback);
        var named = new LabelOverrides((LabelNames.MetricName, metric));
        return result.Series.Where(series => double.IsFinite(series.First().Value))
            .ToDictionary(series => named.Apply(series.Labels, now.Scratch), series => (long)Math.Round(series.First().Value * 1000));
    }

    private static string MatcherOf(Rule rule, IEnumerable<LabelMatcher> more)
    {
        IEnumerable<LabelMatcher> constant =
            from label in rule.Labels
            where label is { Template: null, Text.Length: > 0, Name: not (AlertSeries.NameLabel or AlertSeries.StateLabel or AlertSeries.OwnerLabel) }
            where !label.Name.StartsWith("__", StringComparison.Ordinal)
            select Equal(label.Name, label.Text);
        return ExpressionPrinter.Print(new VectorSelector(default, Name: null, [Equal(AlertSeries.NameLabel, rule.Name), .. constant, .. more]));

        static LabelMatcher Equal(string name, string value) => new(Model.Matching.MatchType.Equal, name, value);
    }
}
