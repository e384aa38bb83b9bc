using Tsdb.Model.Labels;
using Tsdb.Rules.Yaml;

namespace Tsdb.Monitoring.Relabeling;

/// <summary>Converts label sets to and from forms that can be edited.</summary>
internal static class LabelMaps
{
    public static Dictionary<string, string> Of(LabelSet labels)
    {
        var map = new Dictionary<string, string>(capacity: 16); // avoids two resizes for a typical series
        foreach (Label label in labels)
        {
            map.Add(label.Name, label.Value);
        }

        return map;
    }

    /// <summary>Builds a set, without the labels that are empty.</summary>
    public static LabelSet ToSet(IEnumerable<KeyValuePair<string, string>> labels) => LabelSet.Of([.. labels.Select(label => (label.Key, label.Value))]);

    /// <summary>Reads a mapping of label names to values.</summary>
    public static LabelSet Read(YamlValue map) => LabelSet.Of(
        [.. map.Entries().Select(entry => (entry.Key.Length > 0 ? entry.Key : throw entry.Value.Error("the label name is empty"), entry.Value.Text() ?? ""))]);

    /// <summary>Adds the labels of <paramref name="defaults"/> that a set lacks.</summary>
    public static LabelSet WithDefaults(LabelSet labels, LabelSet defaults) =>
        defaults.IsEmpty ? labels : LabelSet.Of([.. labels.UnionBy(defaults, label => label.Name).Select(label => (label.Name, label.Value))]);
}
