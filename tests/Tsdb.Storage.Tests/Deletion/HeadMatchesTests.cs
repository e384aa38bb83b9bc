using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Storage.Deletion;
using Tsdb.Storage.Head.Series;
using MatchType = Tsdb.Model.Matching.MatchType;

namespace Tsdb.Storage.Tests.Deletion;

public sealed class HeadMatchesTests
{
    [Test]
    public void Complete_OverlappingSelectors_ListsEachSeriesOnce()
    {
        var table = new SeriesTable();
        uint[] early = [Add("a"), Add("b"), Add("c")];
        Add("kept");
        var matches = new HeadMatches(table, [Named("c"), Named("[a-c].*"), Named("a|b2|d")], shards: null, default);
        uint[] late = [Add("b2"), Add("d")];
        Add("kept2");

        Assert.That(matches.Complete(table).ToArray(), Is.EqualTo(early.Concat(late)));

        uint Add(string name) => table.GetOrAdd(LabelSet.OfMetric(name).Canonical);

        static LabelMatcher[] Named(string pattern) => [new(MatchType.Matches, LabelNames.MetricName, pattern)];
    }
}
