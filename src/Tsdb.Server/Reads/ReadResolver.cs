using Tsdb.Embedded;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Query.Syntax;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Reads;

/// <summary>Finds the last read of metrics in the records of all nodes.</summary>
internal static class ReadResolver
{
    /// <summary>Returns the time in Unix milliseconds for each of the metrics that has been read.</summary>
    /// <param name="metrics">The metric names.</param>
    /// <param name="nodes">The reads of each node.</param>
    /// <param name="source">The tenant's series, in which selectors with other labels are looked up.</param>
    /// <param name="all">A selection without matchers, for those lookups.</param>
    /// <param name="cancellationToken">Cancels the work.</param>
    public static Dictionary<string, long> Resolve(
        IEnumerable<string> metrics, IReadOnlyList<LastReads> nodes, ISeriesSource source, SeriesSelection all, CancellationToken cancellationToken)
    {
        Dictionary<string, byte[]> unresolved = metrics.ToDictionary(name => name, System.Text.Encoding.UTF8.GetBytes);
        Dictionary<string, long> times = [];
        IEnumerable<(string Text, bool IsName, long TimeMs)> reads = nodes.SelectMany(node =>
            node.Metrics.Select(read => (read.Key, true, read.Value)).Concat(node.Selectors.Select(read => (read.Key, false, read.Value))));
        foreach ((string text, bool isName, long timeMs) in reads.OrderByDescending(read => read.TimeMs).DistinctBy(read => (read.Text, read.IsName)))
        {
            cancellationToken.ThrowIfCancellationRequested();
            foreach (string name in (isName || unresolved.Count == 0 ? [text] : NamesOf(Parse(text))).Where(unresolved.Remove))
            {
                times[name] = timeMs;
            }
        }

        return times;

        IReadOnlyList<string> NamesOf(IReadOnlyList<LabelMatcher> matchers) => matchers.All(matcher => matcher.Name == LabelNames.MetricName)
            ? [.. unresolved.Where(metric => matchers.All(matcher => matcher.Matches(metric.Value))).Select(metric => metric.Key)]
            : source.LabelValues(LabelNames.MetricName, all with { Matchers = matchers }, cancellationToken);
    }

    // Remote read and InfluxQL can select what PromQL cannot express. Such a selector counts for every metric.
    private static IReadOnlyList<LabelMatcher> Parse(string selector)
    {
        try
        {
            return SelectorText.Parse(selector, mayMatchAll: true);
        }
        catch (QuerySyntaxException)
        {
            return [];
        }
    }
}
