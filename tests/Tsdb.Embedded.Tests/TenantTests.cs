using Microsoft.Extensions.Time.Testing;
using Tsdb.Ingest;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Metadata;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Query;
using Tsdb.Query.Results;
using Tsdb.Storage;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Embedded.Tests;

/// <summary>Tenants share a database but are fully isolated.</summary>
public sealed class TenantTests
{
    private const string Mark = "\U0010FFFE";

    private static readonly DateTimeOffset Now = new(2026, 3, 20, 12, 0, 0, default);
    private static readonly TenantId First = new(1);
    private static readonly TenantId Second = new(0xF0000002);
    private static readonly LabelSet Up = LabelSet.OfMetric("up", ("job", "a"));

    private InMemoryFileSystem _files = null!;
    private FakeTimeProvider _time = null!;
    private StorageOptions _storage = null!;
    private TimeSeriesDatabase _db = null!;
    private int _opened; // the clock is frozen, so only the seed makes block names unique

    [SetUp]
    public async Task OpenAsync()
    {
        (_files, _time, _storage) = (new InMemoryFileSystem(), new FakeTimeProvider(Now), new StorageOptions { MemtableBytes = 4 << 20 });
        _db = await OpenAsync(_files);
    }

    [TearDown]
    public async Task CloseAsync() => await _db.DisposeAsync();

    [Test]
    public async Task Query_AggregationByLabels_GroupsTheTenantsOwnSeries([Values] bool isCompacted)
    {
        foreach (TenantId tenant in new[] { TenantId.Default, First, Second })
        {
            for (int i = 0; i < 4; i++)
            {
                _db.ForTenant(tenant).Write(LabelSet.OfMetric("m", ("host", $"{i}"), ("zone", $"{i % 2}")), Now, tenant == Second ? i : 100);
            }
        }

        await (isCompacted ? _db.CompactAsync() : Task.CompletedTask);
        using QueryResult result = _db.ForTenant(Second).Query("sum by (__name__, zone, absent) (m)", Now.ToUnixTimeMilliseconds());

        Assert.That(
            result.Series.Select(series => (series.Labels, series.Single().Value)),
            Is.EquivalentTo(new[] { (LabelSet.OfMetric("m", ("zone", "0")), 2.0), (LabelSet.OfMetric("m", ("zone", "1")), 4.0) }));
    }

    [Test]
    public async Task DefaultTenant_ForgedInternalLabels_CannotAccessOtherTenants()
    {
        _db.ForTenant(First).Write(Up, Now, 1);
        LabelSet forged = LabelSet.Of((Mark, "00000001"), ($"{Mark}00000001__name__", "up"));
        LabelMatcher[][] selectors = [[new(MatchType.Equal, Mark, "00000001")], [new(MatchType.Matches, $"{Mark}00000001job", ".+")], []];

        Assert.That(() => _db.Write(forged, Now, 2), Throws.ArgumentException.With.Message.Contains("reserved"));
        Assert.That(() => _db.WriteLineProtocol("up,\U0010FFFE00000001job=a value=2"u8), Throws.Exception.With.Message.Contains("reserved"));
        Assert.That(_db.SeriesSource.LabelValues(Mark, new SeriesSelection([], TimeRange.All), default), Is.Empty);
        Assert.That(await Task.WhenAll(selectors.Select(selector => DescribeAsync(_db, selector))), Has.All.Empty);
        await _db.DeleteAsync(selectors, TimeRange.All);
        Assert.That(Value(_db.ForTenant(First), "sum(up)"), Is.EqualTo(1));
    }

    [Test]
    public async Task Handle_IsScopedToItsTenant()
    {
        _db.ForTenant(First).Write(Up, Now, 1);
        TimeSeriesDatabase second = _db.ForTenant(Second);
        var ofFirst = new QueryParameters { Tenant = First };

        Assert.That(Value(second, "up", ofFirst), Is.Null);
        Assert.That(second.SeriesSource.LabelNames(new SeriesSelection(First, [], TimeRange.All), default), Is.Empty);
        Assert.That(() => second.ForTenant(First), Throws.InvalidOperationException);
        Assert.That(() => second.SnapshotAsync(), Throws.InvalidOperationException);
        await second.DisposeAsync();
        Assert.That(Value(_db, "up", ofFirst), Is.EqualTo(1));
    }

    [Test]
    public void Cardinality_ExcludesOtherTenants()
    {
        _db.ForTenant(First).Write(Up, 5, 1);
        for (int i = 0; i < 64; i++)
        {
            _db.ForTenant(Second).Write(LabelSet.OfMetric("up", ("n", $"{i}")), i, 1);
        }

        SeriesCardinality found = _db.ForTenant(First).ReadCardinality(limit: 10);

        Assert.That((found.SeriesCount, found.LabelPairCount, found.ChunkCount, found.MinTimeNs, found.MaxTimeNs), Is.EqualTo((1L, 2L, 1L, 5L, 5L)));
    }

    [Test]
    public async Task Manifest_AfterFirstTenantSeries_IsVersion2()
    {
        _db.Write(Up, Now, 1);
        Assert.That(_files.ReadAllBytes("/data/MANIFEST")[8], Is.EqualTo(1));

        _db.ForTenant(First).Write(Up, Now, 1);
        await ReopenAsync(crashes: true);
        string snapshot = await _db.SnapshotAsync();

        Assert.That(_files.ReadAllBytes(Path.Combine(snapshot, "MANIFEST"))[..16], Is.EqualTo(FormatDocument.Bytes("hex MANIFEST 2")));
    }

    [Test]
    public void MaxSeries_Reached_RejectsOnlyNewSeries([Values(0u, 1u)] uint tenant)
    {
        _db.ForTenant(Second).Write(Up, Now, 1);
        TimeSeriesDatabase db = _db.ForTenant(new TenantId(tenant));
        db.Tenant.MaxSeries = 2;

        WriteReport report = Assert.Throws<RejectedLinesException>(() => db.WriteLineProtocol("a value=1\nb value=1\nc value=1\na value=2\n"u8)).Report;

        Assert.That((report.WrittenSamples, report.Errors.Single().Line), Is.EqualTo((3L, 3L)));
        Assert.That(() => db.Write(Up, Now, 1), Throws.TypeOf<LimitExceededException>());
        Assert.That((db.Tenant.WrittenSamples, db.Tenant.RefusedSeries, db.Tenant.Measure().Series), Is.EqualTo((3L, 2L, 2L)));
    }

    [Test]
    public async Task MaxSeries_SeriesAreDeleted_AcceptsAsManyNewOnesUpToFiveTimesTheLimit([Values(0u, 1u)] uint tenant)
    {
        TimeSeriesDatabase db = _db.ForTenant(new TenantId(tenant));
        db.Tenant.MaxSeries = 2;
        List<long> written = [];
        for (int release = 0; release < 6; release++)
        {
            string lines = string.Concat(Enumerable.Range(0, 3).Select(i => $"m,release={release},i={i} value=1\n"));
            written.Add(Assert.Throws<RejectedLinesException>(() => db.WriteLineProtocol(System.Text.Encoding.UTF8.GetBytes(lines))).Report.WrittenSamples);
            await db.Tenant.DeleteAsync([[new LabelMatcher(Model.Matching.MatchType.Equal, "__name__", "m")]], TimeRange.All, CancellationToken.None);
        }

        Assert.That(written, Is.EqualTo([2, 2, 2, 2, 2, 0]));
        Assert.That(db.Tenant.Measure().Series, Is.Zero);
    }

    [Test]
    public async Task Retention_PerTenant_HidesRejectsAndReclaimsOldSamples()
    {
        await FillAsync(First, Second);
        long before = _db.Statistics.BlockBytes;
        TimeSeriesDatabase first = _db.ForTenant(First);

        first.Tenant.Retention = TimeSpan.FromHours(1);

        Assert.That(Value(first, "count_over_time(up[9d])"), Is.EqualTo(61));
        Assert.That(() => first.Write(Up, Now.AddHours(-2), 1), Throws.TypeOf<LimitExceededException>().With.Message.Contains("3600"));
        Assert.That(_db.ReadRetentionGrace().Deadline, Is.EqualTo(Now.AddDays(1)));
        Assert.That(first.ReadRetentionGrace, Throws.InvalidOperationException);

        _storage = _storage with { RetentionGrace = TimeSpan.FromMinutes(1) };
        await ReopenAsync(crashes: false);
        _db.ForTenant(First).Tenant.Retention = TimeSpan.FromHours(1);
        await Eventually.HoldsAsync(
            () =>
            {
                _time.Advance(TimeSpan.FromSeconds(10));
                return Task.FromResult(_db.Statistics.BlockBytes < before * 0.7);
            },
            Eventually.MaxWait,
            () => "the space is not reclaimed");
        Assert.That(Value(_db.ForTenant(Second), "count_over_time(up[9d])"), Is.EqualTo(4 * 1440));
    }

    [Test]
    public async Task Rules_ApplyToAllTenantsOrTheNamedOne()
    {
        LabelMatcher[] up = [new(MatchType.Equal, "job", "a")];
        _storage = _storage with { RollupRules = [new RollupRule(up, TimeSpan.FromHours(1), null) { Tenant = First }] };
        await ReopenAsync(crashes: false);
        await FillAsync(TenantId.Default, First, Second);

        _storage = _storage with
        {
            RetentionRules = [new RetentionRule(up, null) { Tenant = TenantId.Default }, new RetentionRule(up, TimeSpan.FromDays(1))],
        };
        await ReopenAsync(crashes: false);

        Assert.That(Value(_db, "count_over_time(up[9d])"), Is.EqualTo(4 * 1440));
        Assert.That(Value(_db.ForTenant(First), "count_over_time(up{job='a'}[9d]) and on (job) up"), Is.EqualTo(4 * 1440), "from rollups");
        Assert.That(Value(_db.ForTenant(Second), "count_over_time(up[9d])"), Is.EqualTo(1441));
        Assert.That(Value(_db, "count_over_time({'\U0010FFFF'=~'.+'}[9d])"), Is.Null, "the label that all rollups have");
    }

    [Test]
    public async Task DeleteTenant_RemovesAllItsData()
    {
        _storage = _storage with { RollupRules = [new RollupRule([new(MatchType.Equal, "job", "a")], TimeSpan.FromMinutes(5), null)] };
        await ReopenAsync(crashes: false);
        await FillAsync(First, Second);
        StorageStatistics before = _db.Statistics;
        TimeSeriesDatabase first = _db.ForTenant(First);
        Assert.That(first.Tenant.Measure().Bytes, Is.EqualTo((before.BlockBytes + before.RollupBytes) / 2).Within(5).Percent);
        first.Write(Up, Now.AddSeconds(-1), 1);
        first.Metadata.Set("up"u8, MetricType.Gauge, "help"u8, ""u8);
        first.Exemplars.Add(Up.Canonical, LabelSet.Of(("trace", "1")).Canonical, 1, 1);
        await Task.WhenAll(first.Databases.AddAsync("db").AsTask(), first.Metadata.SaveAsync(default).AsTask(), first.Exemplars.SaveAsync(default).AsTask());

        await _db.DeleteTenantAsync(First);

        Assert.That(() => first.Write(Up, Now, 1), Throws.TypeOf<UnavailableException>());
        await ReopenAsync(crashes: true);
        first = _db.ForTenant(First);
        Assert.That(await DescribeAsync(first, []), Is.Empty);
        Assert.That(first.Metadata.List().Count + first.Databases.All.Count + first.Exemplars.Select([[]], TimeRange.All).Count, Is.Zero);
        Assert.That(_db.Statistics.BlockBytes, Is.LessThan(before.BlockBytes * 0.6));
        Assert.That(_db.Statistics.RollupBytes, Is.LessThan(before.RollupBytes * 0.6));
        Assert.That(Value(_db.ForTenant(Second), "count_over_time(up[9d])"), Is.EqualTo(4 * 1440));
        await _db.DeleteTenantAsync(Second);
        Assert.That(_db.Statistics.BlockBytes + _db.Statistics.RollupBytes, Is.LessThan(before.RollupBytes * 0.1));
    }

    private static async Task<string[]> DescribeAsync(TimeSeriesDatabase db, LabelMatcher[] selector)
    {
        var selection = new SeriesSelection(selector, TimeRange.All);
        List<Series> found = await db.SelectAsync(selector, Now.AddDays(-9), Now).ToListAsync();
        return
        [
            .. found.Select(series => $"{series.Labels} {string.Join(' ', series.Samples.ToArray())}").Order(StringComparer.Ordinal),
            .. db.SeriesSource.LabelNames(selection, default), .. db.SeriesSource.LabelValues("l1", selection, default),
        ];
    }

    private static double? Value(TimeSeriesDatabase db, string query, QueryParameters? parameters = null)
    {
        using QueryResult result = db.Query(query, Now.ToUnixTimeMilliseconds(), parameters);
        return result.Series.SingleOrDefault()?.Single().Value;
    }

    // Writes 4 days of samples at 1-minute intervals and flushes them to blocks.
    private async Task FillAsync(params TenantId[] tenants)
    {
        var random = new Random(1);
        var batch = new SampleBatch();
        for (int minute = (4 * 1440) - 1; minute >= 0; minute--)
        {
            batch.Add(Up, Now.AddMinutes(-minute), random.NextDouble());
        }

        Array.ForEach(tenants, tenant => _db.ForTenant(tenant).Write(batch));
        await _db.CompactAsync();
    }

    private async Task ReopenAsync(bool crashes)
    {
        await _db.SyncAsync();
        _files = crashes ? _files.Crash() : _files;
        await _db.DisposeAsync();
        _db = await OpenAsync(_files);
    }

    private Task<TimeSeriesDatabase> OpenAsync(InMemoryFileSystem files) => TimeSeriesDatabase.OpenAsync(
        "/data", new TimeSeriesDatabaseOptions { FileSystem = files, TimeProvider = _time, Storage = _storage, RandomSeed = _opened++ });
}
