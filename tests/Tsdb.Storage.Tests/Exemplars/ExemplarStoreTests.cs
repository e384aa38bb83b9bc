using Tsdb.Model.Exemplars;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Time;
using Tsdb.Storage.Exemplars;
using Tsdb.Testing.Files;
using MatchType = Tsdb.Model.Matching.MatchType;

namespace Tsdb.Storage.Tests.Exemplars;

public sealed class ExemplarStoreTests
{
    private const string Folder = "/data";
    private const string FilePath = "/data/EXEMPLARS";

    private static readonly LabelSet Requests = LabelSet.OfMetric("requests", ("path", "/"));
    private static readonly LabelSet Errors = LabelSet.OfMetric("errors");
    private static readonly LabelSet Trace = LabelSet.Of(("trace_id", "1f"));
    private static readonly TimeRange AnyTime = new(long.MinValue, long.MaxValue);

    private InMemoryFileSystem _disk = null!;

    [SetUp]
    public void SetUp()
    {
        _disk = new InMemoryFileSystem();
        _disk.CreateDirectory(Folder);
    }

    [Test]
    public async Task Add_Exemplars_AreFoundByTheirSeriesAndAfterACrash()
    {
        using (ExemplarStore store = Open())
        {
            Add(store, Requests, 2, 0.5);
            Add(store, Errors, 1, 7);
            Add(store, Requests, 1, 0.25);
            await store.SaveAsync(CancellationToken.None);
        }

        using ExemplarStore reopened = Open(_disk.Crash());

        IReadOnlyList<SeriesExemplars> found = reopened.Select([[new LabelMatcher(MatchType.Equal, "path", "/")]], AnyTime);
        Assert.That(found.Select(series => series.Series), Is.EqualTo(new[] { Requests }));
        Assert.That(found[0].Exemplars, Is.EqualTo(new[] { new Exemplar(Trace, 1, 0.25), new Exemplar(Trace, 2, 0.5) }));
        Assert.That(reopened.Select([[]], new TimeRange(1, 1)), Has.Count.EqualTo(2), "both series, at that time");
    }

    [Test]
    public async Task Add_Duplicate_IsIgnoredAndWritesNothing()
    {
        using ExemplarStore store = Open();
        Add(store, Requests, 1, 1);
        await store.SaveAsync(CancellationToken.None);
        _disk.BeforeCall = (call, path) => Assert.Fail($"{call} {path}");

        Add(store, Requests, 1, 1);
        await store.SaveAsync(CancellationToken.None);

        Assert.That(Values(store), Is.EqualTo(new double[] { 1 }));
    }

    [Test]
    public void Add_OverTheLimit_EvictsTheOldest()
    {
        using ExemplarStore store = Open(maxCount: 2);
        for (int i = 0; i < 5; i++)
        {
            Add(store, Requests, i, i);
        }

        Assert.That(Values(store), Is.EqualTo(new double[] { 3, 4 }));
    }

    [Test]
    public void Add_LongLabels_AreRejected()
    {
        using ExemplarStore store = Open();
        LabelSet fits = LabelSet.Of(("id", new string('\u00fc', ExemplarStore.MaxLabelCharacters - 2)));
        LabelSet isLonger = LabelSet.Of(("id", new string('x', ExemplarStore.MaxLabelCharacters - 1)));

        Assert.That(store.Add(Requests.Canonical, fits.Canonical, 1, 1), Is.True);
        Assert.That(store.Add(Requests.Canonical, isLonger.Canonical, 2, 2), Is.False);
    }

    [Test]
    public void Delete_SeriesInARange_IsDurable()
    {
        using ExemplarStore store = Open();
        Add(store, Requests, 1, 1);
        Add(store, Requests, 2, 2);
        Add(store, Errors, 2, 3);

        store.Delete([[new LabelMatcher(MatchType.Equal, LabelNames.MetricName, "requests")]], new TimeRange(2, 9));

        using ExemplarStore reopened = Open(_disk.Crash());
        Assert.That(Values(reopened), Is.EquivalentTo(new double[] { 1, 3 }));
    }

    [Test]
    public async Task Select_OlderThanRetention_FindsNone()
    {
        long oldestNs = 0;
        using ExemplarStore store = ExemplarStore.Open(_disk, Folder, 10, () => oldestNs);
        Add(store, Requests, 1, 1);
        Add(store, Requests, 5, 5);
        await store.SaveAsync(CancellationToken.None);

        oldestNs = 3;

        Assert.That(Values(store), Is.EqualTo(new double[] { 5 }));
    }

    [Test]
    public async Task Open_TornOrCorruptFile_KeepsIntactRecords([Values] bool isTorn)
    {
        using (ExemplarStore store = Open())
        {
            for (int i = 0; i < 3; i++)
            {
                Add(store, Requests, i, i);
                await store.SaveAsync(CancellationToken.None);
            }
        }

        byte[] bytes = _disk.ReadAllBytes(FilePath);
        if (isTorn)
        {
            bytes = bytes[..^3];
        }
        else
        {
            bytes[bytes.Length / 2] ^= 1;
        }

        _disk.WriteAllBytes(FilePath, bytes);
        using ExemplarStore reopened = Open();

        Assert.That(reopened.CorruptBytes, isTorn ? Is.Zero : Is.Positive);
        Assert.That(Values(reopened), isTorn ? Is.EqualTo(new double[] { 0, 1 }) : Is.EqualTo(new double[] { 0, 2 }));
    }

    [Test]
    public void ReadNext_GivesEachOnceInOrder()
    {
        using ExemplarStore store = Open(maxCount: 4);
        long place = 0;
        for (int i = 0; i < 5; i++)
        {
            Add(store, Requests, i, i);
        }

        double[] first = [.. store.ReadNext(ref place, 3).Select(exemplar => exemplar.Value)];
        Add(store, Requests, 5, 5);
        double[] second = [.. store.ReadNext(ref place, 3).Select(exemplar => exemplar.Value)];

        Assert.That(first, Is.EqualTo(new double[] { 1, 2, 3 }));
        Assert.That(second, Is.EqualTo(new double[] { 4, 5 }));
        Assert.That(store.ReadNext(ref place, 3), Is.Empty);
    }

    private static void Add(ExemplarStore store, LabelSet series, long timestampNs, double value) =>
        Assert.That(store.Add(series.Canonical, Trace.Canonical, timestampNs, value), Is.True);

    private static IEnumerable<double> Values(ExemplarStore store) =>
        store.Select([[]], AnyTime).SelectMany(series => series.Exemplars).Select(exemplar => exemplar.Value);

    private ExemplarStore Open(InMemoryFileSystem? disk = null, int maxCount = 100) =>
        ExemplarStore.Open(disk ?? _disk, Folder, maxCount, () => long.MinValue);
}
