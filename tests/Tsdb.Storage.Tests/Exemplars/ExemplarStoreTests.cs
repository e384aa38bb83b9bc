using Tsdb.Model.Exemplars;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Time;
using Tsdb.Storage.Exemplars;
using Tsdb.Storage.State;
using MatchType = Tsdb.Model.Matching.MatchType;

namespace Tsdb.Storage.Tests.Exemplars;

public sealed class ExemplarStoreTests
{
    private static readonly LabelSet Requests = LabelSet.OfMetric("requests", ("path", "/"));
    private static readonly LabelSet Errors = LabelSet.OfMetric("errors");
    private static readonly LabelSet Trace = LabelSet.Of(("trace_id", "1f"));
    private static readonly TimeRange AnyTime = new(long.MinValue, long.MaxValue);

    [Test]
    public void Add_Exemplars_AreFoundOnceByTheirSeries()
    {
        ExemplarStore store = Open();
        Add(store, Requests, 2, 0.5);
        Add(store, Errors, 1, 7);
        Add(store, Requests, 1, 0.25);
        Add(store, Requests, 1, 0.25);

        IReadOnlyList<SeriesExemplars> found = store.Select([[new LabelMatcher(MatchType.Equal, "path", "/")]], AnyTime);
        Assert.That(found.Select(series => series.Series), Is.EqualTo(new[] { Requests }));
        Assert.That(found[0].Exemplars, Is.EqualTo(new[] { new Exemplar(Trace, 1, 0.25), new Exemplar(Trace, 2, 0.5) }));
        Assert.That(store.Select([[]], new TimeRange(1, 1)), Has.Count.EqualTo(2), "both series, at that time");
    }

    [Test]
    public void Add_OverTheLimit_EvictsTheOldest()
    {
        ExemplarStore store = Open(maxCount: 2);
        for (int i = 0; i < 5; i++)
        {
            Add(store, Requests, i, i);
        }

        Assert.That(Values(store), Is.EqualTo(new double[] { 3, 4 }));
    }

    [Test]
    public void Add_LongLabels_AreRejected()
    {
        ExemplarStore store = Open();
        LabelSet fits = LabelSet.Of(("id", new string('\u00fc', ExemplarStore.MaxLabelCharacters - 2)));
        LabelSet isLonger = LabelSet.Of(("id", new string('x', ExemplarStore.MaxLabelCharacters - 1)));

        Assert.That(store.Add(Requests.Canonical, fits.Canonical, 1, 1), Is.True);
        Assert.That(store.Add(Requests.Canonical, isLonger.Canonical, 2, 2), Is.False);
    }

    [Test]
    public void Select_OlderThanRetention_FindsNone()
    {
        long oldestNs = 0;
        var store = new ExemplarStore(new StateLog(), 10, () => oldestNs, () => oldestNs);
        Add(store, Requests, 1, 1);
        Add(store, Requests, 5, 5);

        oldestNs = 3;

        Assert.That(Values(store), Is.EqualTo(new double[] { 5 }));
    }

    private static void Add(ExemplarStore store, LabelSet series, long timestampNs, double value) =>
        Assert.That(store.Add(series.Canonical, Trace.Canonical, timestampNs, value), Is.True);

    private static IEnumerable<double> Values(ExemplarStore store) =>
        store.Select([[]], AnyTime).SelectMany(series => series.Exemplars).Select(exemplar => exemplar.Value);

    private static ExemplarStore Open(int maxCount = 100) => new(new StateLog(), maxCount, () => long.MinValue, () => long.MinValue);
}
