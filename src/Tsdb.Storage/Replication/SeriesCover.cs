using System.Collections.Immutable;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;

namespace Tsdb.Storage.Replication;

/// <summary>A short description of some series, which may include others: the labels that all of them have, each with its values. Immutable.</summary>
/// <param name="labels">The values of each label, sorted.</param>
internal sealed class SeriesCover(ImmutableSortedDictionary<string, string[]> labels)
{
    private static readonly ImmutableSortedDictionary<string, string[]> NoLabels = ImmutableSortedDictionary.Create<string, string[]>(StringComparer.Ordinal);

    public static SeriesCover All { get; } = new(NoLabels);

    public ImmutableSortedDictionary<string, string[]> Labels => labels;

    public LabelMatcher[] Matchers => field ??= [.. labels.Select(label => LabelMatcher.OneOf(label.Key, label.Value))];

    public static SeriesCover Of(IEnumerable<KeyValuePair<string, string[]>> labels) => new(NoLabels.AddRange(labels));

    public static SeriesCover Of(LabelSet series) => Of(series.Select(label => KeyValuePair.Create(label.Name, new[] { label.Value })));

    public bool Includes(LabelSet series)
    {
        foreach ((string name, string[] values) in labels)
        {
            if (Array.IndexOf(values, series[name]) < 0)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Returns false if no series of the cover can match.</summary>
    public bool MayMatch(LabelMatcher matcher) =>
        !labels.TryGetValue(matcher.Name, out string[]? values) || values.Any(value => matcher.Matches(System.Text.Encoding.UTF8.GetBytes(value)));

    /// <summary>Returns a cover of both. It omits the labels that one lacks, or that would have too many values.</summary>
    public SeriesCover Union(SeriesCover other, int maxValues) => IsSame(other) ? this : Of(
        from label in labels
        where other.Labels.ContainsKey(label.Key)
        let values = label.Value.Union(other.Labels[label.Key]).Order(StringComparer.Ordinal).ToArray()
        where values.Length <= maxValues
        select KeyValuePair.Create(label.Key, values));

    public bool IsSame(SeriesCover other) => other == this
        || (labels.Count == other.Labels.Count && labels.All(label => label.Value.AsSpan().SequenceEqual(other.Labels.GetValueOrDefault(label.Key))));
}
