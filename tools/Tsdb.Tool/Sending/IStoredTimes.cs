using Tsdb.Model.Labels;
using Tsdb.Model.Matching;

namespace Tsdb.Tool.Sending;

/// <summary>Reads which samples the destination of an import has.</summary>
internal interface IStoredTimes
{
    /// <summary>Returns the times of the samples that some series have in an inclusive range, in any order. Series without any are absent.</summary>
    Task<Dictionary<LabelSet, List<long>>> ReadTimesAsync(IReadOnlySet<LabelSet> series, long firstMs, long lastMs, CancellationToken cancellationToken);

    /// <summary>Returns one selector for some series. It may match others too, but few for the neighbors in a sorted directory.</summary>
    static LabelMatcher[] SelectorOf(IReadOnlyCollection<LabelSet> series) =>
    [
        .. from label in series.SelectMany(labels => labels)
           group label.Value by label.Name into values
           let all = values.Count() == series.Count ? values : values.Append("")
           select new LabelMatcher(Model.Matching.MatchType.Matches, values.Key, string.Join('|', all.Distinct().Select(Escape))),
    ];

    private static string Escape(string value) => string.Concat(value.Select(letter => @"\.+*?()|[]{}^$".Contains(letter) ? $"\\{letter}" : $"{letter}"));
}
