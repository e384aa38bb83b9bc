using Tsdb.Model.Labels;
using Tsdb.Rules.Yaml;

namespace Tsdb.Monitoring.Relabeling;

/// <summary>A list of relabeling steps, for targets, samples, alerts or remote write. Safe for concurrent use.</summary>
internal sealed class Relabeler(IReadOnlyList<RelabelRule> rules)
{
    /// <summary>Changes nothing.</summary>
    public static Relabeler None { get; } = new([]);

    public bool IsEmpty => rules.Count == 0;

    /// <summary>Returns true if a rule names a label as its target.</summary>
    public bool Sets(string label) => rules.Any(rule => rule.TargetLabel == label);

    /// <summary>Reads a list of steps.</summary>
    public static Relabeler Read(YamlValue list) =>
        new(list.List(step => step.IsNull ? throw step.Error("the relabeling step is empty") : step.Map(map => new RelabelRule(map))));

    /// <summary>Returns the labels after all steps; null if a step drops them.</summary>
    public LabelSet? Apply(LabelSet labels)
    {
        if (IsEmpty)
        {
            return labels;
        }

        Dictionary<string, string> current = LabelMaps.Of(labels);
        return Apply(current) ? LabelMaps.ToSet(current) : null;
    }

    /// <summary>Changes labels in place, and returns false if a step drops them.</summary>
    public bool Apply(Dictionary<string, string> labels) => rules.All(rule => rule.Apply(labels));

    /// <summary>Returns the labels after each step; null from the step on that drops them.</summary>
    public IEnumerable<(RelabelRule Rule, LabelSet? Result)> Trace(LabelSet labels)
    {
        Dictionary<string, string> current = LabelMaps.Of(labels);
        bool isKept = true;
        foreach (RelabelRule rule in rules)
        {
            isKept = isKept && rule.Apply(current);
            yield return (rule, isKept ? LabelMaps.ToSet(current) : null);
        }
    }
}
