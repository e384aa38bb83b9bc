using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Blocks.Repair;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Repair;
using Tsdb.Storage.Retention;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Storage.Tests.Repair;
using Tsdb.Storage.Tests.Tiering;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Storage.Tests.Packing;

/// <summary>Which tables are packed, and that everything which works on series also works on packs.</summary>
public sealed class PackedEngineTests
{
    private static readonly CancellationToken None = CancellationToken.None;
    private static readonly FleetRow[] Rows = Fleet.Rows(vehicles: 30, rowsEach: 5);

    [Test]
    public async Task Read_InMemoryFlushedAndCompacted_HasTheLastValueOfEachField()
    {
        var disk = new InMemoryFileSystem();
        await using EngineHarness harness = await EngineHarness.OpenAsync(disk, options: Fleet.Packed);
        List<FleetRow> writes = [];
        for (int round = 0; round < 6; round++)
        {
            FleetRow[] rows = Fleet.Rows(vehicles: 20 + round, rowsEach: 3 + (5 * round % 11), startNs: round % 3 * Timestamps.NsPerSecond);
            writes.AddRange(rows);
            await harness.Tenant().WriteRowsAsync(rows);
            harness.Tenant().AssertRows(writes);
            await (round % 3 == 2 ? harness.Engine.CompactAsync(None) : harness.Engine.FlushAsync(None));
            harness.Tenant().AssertRows(writes);
        }

        Block block = Block.Open(disk, ReplicaPair.OnlyBlockOf(disk));
        new BlockVerifier(block, corruption => throw corruption).Verify();
        new BlockScrubber(block, corruption => throw corruption).Run();
        Assert.That((block.Meta.FormatVersion, block.SeriesLimit), Is.EqualTo((8, 0)));
        Assert.That(block.Meta.SampleCount, Is.EqualTo(Fleet.Merge(writes).Sum(row => (row.Speed is null ? 0 : 1) + (row.Status is null ? 0 : 1))));
        block.Release();
    }

    [TestCase(1023, 2, 7)]
    [TestCase(1024, 2, 8)]
    [TestCase(1024, 400, 7)]
    public async Task Compact_WithTheDefaults_PacksOnlyManyShortSeries(int vehicles, int rowsEach, int version)
    {
        var disk = new InMemoryFileSystem();
        await using EngineHarness harness = await EngineHarness.OpenAsync(disk, options: new StorageOptions());
        await harness.Tenant().WriteRowsAsync(Fleet.Rows(vehicles, rowsEach).Select(row => row with { Speed = 1, Status = row.TimeNs == 0 ? "on" : null }));

        await harness.Engine.CompactAsync(None);

        Assert.That(Fleet.Metas(disk).Single().FormatVersion, Is.EqualTo(version));
    }

    [Test]
    public async Task Compact_SeriesThatHaveGrownLong_GetTheirChunksBack()
    {
        var disk = new InMemoryFileSystem();
        await using EngineHarness harness = await EngineHarness.OpenAsync(disk, options: Fleet.Packed);
        List<FleetRow> writes = [];
        for (int round = 0; round < 8; round++)
        {
            FleetRow[] rows = Fleet.Rows(vehicles: 12, rowsEach: 50, startNs: round * 50 * Timestamps.NsPerSecond);
            writes.AddRange(rows);
            await harness.Tenant().WriteRowsAsync(rows);
            await harness.Engine.CompactAsync(None);

            Assert.That(Fleet.Metas(disk).Single().FormatVersion, Is.EqualTo(round < 6 ? 8 : 7), $"round {round}");
            Assert.That(harness.Tenant().ReadBySeries(), Is.EqualTo(Fleet.Merge(writes)));
        }
    }

    [Test]
    public async Task Compact_AFieldWithHistograms_IsNotPacked()
    {
        var disk = new InMemoryFileSystem();
        await using EngineHarness harness = await EngineHarness.OpenAsync(disk, options: Fleet.Packed);
        await harness.Tenant().WriteRowsAsync(Rows);
        await harness.WriteHistogramsAsync((LabelSet.OfMetric("m_speed", ("id", "v0")), 7, AnyHistogram.Of(1)));

        await harness.Engine.CompactAsync(None);

        Assert.That(harness.ReadHistograms(), Has.Count.EqualTo(1));
        Assert.That(harness.Tenant().ReadBySeries(), Is.EqualTo(Fleet.Merge(Rows)));
    }

    [Test]
    public async Task Delete_SomeSeriesAndTimes_HidesThemUntilACompactionDropsThem()
    {
        var disk = new InMemoryFileSystem();
        await using EngineHarness harness = await EngineHarness.OpenAsync(disk, options: Fleet.Packed);
        await harness.Tenant().WriteRowsAsync(Rows);
        await harness.Engine.CompactAsync(None);
        var early = new TimeRange(0, 2 * Timestamps.NsPerSecond);

        await harness.Tenant().DeleteAsync([[new LabelMatcher(MatchType.Equal, "Zone", "z1")]], early, None);
        await harness.Tenant().DeleteAsync([[new LabelMatcher(MatchType.Matches, "id", "v2.")]], TimeRange.All, None);

        FleetRow[] kept = [.. Rows.Where(row => !(row.Zone == "z1" && early.Contains(row.TimeNs)) && row.Id is not ['v', '2', _])];
        for (int round = 0; round < 2; round++)
        {
            harness.Tenant().AssertRows(kept);
            IReadOnlyList<string> ids = harness.Tenant().Series.LabelValues("id", new SeriesSelection([], TimeRange.All), None);
            Assert.That(ids, Is.EquivalentTo(kept.Select(row => row.Id).Distinct()));
            await harness.Engine.CompactAsync(None);
        }

        Assert.That(Fleet.Metas(disk).Single().SampleCount, Is.EqualTo(kept.Sum(row => (row.Speed is null ? 0 : 1) + (row.Status is null ? 0 : 1))));
    }

    [Test]
    public async Task Read_TwoTenants_EachHasItsOwnRows()
    {
        var disk = new InMemoryFileSystem();
        await using EngineHarness harness = await EngineHarness.OpenAsync(disk, options: Fleet.Packed);
        await harness.Tenant().WriteRowsAsync(Rows);
        await harness.Tenant(5).WriteRowsAsync(Rows[..40]);

        await harness.Engine.CompactAsync(None);

        harness.Tenant().AssertRows(Rows);
        harness.Tenant(5).AssertRows(Rows[..40]);
        Block block = Block.Open(disk, ReplicaPair.OnlyBlockOf(disk));
        var owners = new TenantRows(block);
        int ownSeries = Rows[..40].GroupBy(row => row.Id).Sum(own => 1 + (own.Any(row => row.Status is not null) ? 1 : 0));
        Assert.That(Enumerable.Range(0, block.SeriesCount).Count(row => owners.OwnerOf((uint)row) == new TenantId(5)), Is.EqualTo(ownSeries));
        block.Release();
    }

    [Test]
    public async Task Extract_SomeVirtualShards_HasTheirSeriesInAnEarlierVersion()
    {
        var disk = new InMemoryFileSystem();
        await using EngineHarness harness = await EngineHarness.OpenAsync(disk, options: Fleet.Packed);
        await harness.Tenant().WriteRowsAsync(Rows);
        await harness.Engine.CompactAsync(None);
        var half = ShardSet.Of(Enumerable.Range(0, VirtualShard.Count / 2).Select(shard => new VirtualShard((ushort)shard)));
        Block block = Block.Open(disk, ReplicaPair.OnlyBlockOf(disk));
        var series = new PostingBuffer();
        Array.ForEach([.. Enumerable.Range(0, VirtualShard.Count / 2)], shard => block.CopyVirtualShard(new VirtualShard((ushort)shard), series));

        using StagedBlock extract = await harness.Engine.Repair.Extractor.ExtractAsync(new DataSlice(TimeRange.All, half), None);

        Assert.That(series.Count, Is.InRange(1, block.SeriesCount - 1));
        Assert.That((extract.Block!.Meta.FormatVersion, extract.Block.SeriesCount), Is.EqualTo((2, series.Count)));
        block.Release();
    }

    [Test]
    public async Task Heal_ACorruptFrame_WarnsAndIsRepairedFromThePeer()
    {
        await using var pair = new ReplicaPair(Fleet.Packed);
        await pair.OpenAsync();
        await pair.OnBothAsync(harness => harness.Tenant().WriteRowsAsync(Rows));
        await pair.OnBothAsync(harness => harness.Engine.CompactAsync(None));
        await pair.CorruptAsync(pair.LocalBlock, wholeBlock: false);

        Func<TenantStore, ReadingNotes?, List<FleetRow>>[] reads = [Fleet.ReadBySeries, Fleet.ReadByRows];
        foreach (Func<TenantStore, ReadingNotes?, List<FleetRow>> read in reads)
        {
            var notes = new ReadingNotes();
            Assert.That(read(pair.Local.Tenant(), notes).Count(row => row.Speed is not null), Is.LessThan(Rows.Count(row => row.Speed is not null)));
            Assert.That(notes.Warnings, Has.Some.Contains("samples are missing"));
            Assert.That(() => read(pair.Local.Tenant(), null), Throws.InstanceOf<CorruptionException>());
        }

        await pair.HealAsync();

        await pair.AssertRepairedAsync();
        pair.Local.Tenant().AssertRows(Rows);
    }

    [Test]
    public async Task Tier_APackedBlock_IsReadFromTheStore()
    {
        var store = new MemoryObjectStore();
        await using var engine = new TieredEngine(store) { Options = Fleet.Packed };
        await engine.StartAsync();
        await engine.Harness.Tenant().WriteRowsAsync(Rows);
        await engine.SyncAsync();
        await engine.StartAsync();

        Assert.That(Fleet.Metas(engine.Disk).Single(), Has.Property(nameof(BlockMeta.FormatVersion)).EqualTo(8).And.Property(nameof(BlockMeta.Tier)).Not.Null);
        Assert.That(engine.Harness.Tenant().ReadBySeries(), Is.EqualTo(Fleet.Merge(Rows)));

        FleetRow[] late = [.. Rows.Select(row => row with { Speed = -1 })];
        await engine.Harness.Tenant().WriteRowsAsync(late);
        await engine.SyncAsync();

        Assert.That(engine.Harness.Tenant().ReadBySeries(), Is.EqualTo(Fleet.Merge(late)));
    }

    [Test]
    public async Task Crash_BeforeEachCall_KeepsTheAcknowledgedRows([Values] CrashSurvivors survivors)
    {
        FleetRow[][] requests = [.. Enumerable.Range(0, 4).Select(request => Fleet.Rows(vehicles: 6, rowsEach: 3, request * 10 * Timestamps.NsPerSecond))];
        List<(string Call, int Acknowledged, InMemoryFileSystem Disk)> images = [];
        (var disk, int acknowledged) = (new InMemoryFileSystem(), 0);
        await using (EngineHarness harness = await EngineHarness.OpenAsync(disk, options: Fleet.Packed))
        {
            disk.BeforeCall = (call, path) => Record($"{call} {path}");
            foreach (FleetRow[] request in requests)
            {
                await harness.Tenant().WriteRowsAsync(request);
                await (Interlocked.Increment(ref acknowledged) % 2 == 0 ? harness.Engine.CompactAsync(None) : harness.Engine.FlushAsync(None));
            }

            disk.BeforeCall = null;
        }

        Assert.That((images.Count > 100, Fleet.Metas(disk).Single().FormatVersion), Is.EqualTo((true, 8)));
        foreach ((string call, int written, InMemoryFileSystem image) in TestSize.Sample(images))
        {
            await using EngineHarness harness = await EngineHarness.OpenAsync(image, options: Fleet.Packed);
            List<FleetRow> found = harness.Tenant().ReadBySeries();
            List<FleetRow> all = Fleet.Merge(requests.SelectMany(request => request));
            Assert.That(found, Is.SupersetOf(requests[..written].SelectMany(request => request)), $"after a crash before: {call}");
            Assert.That(Fleet.Merge([.. all, .. found]), Is.EqualTo(all), $"after a crash before: {call}");
        }

        void Record(string call)
        {
            lock (images)
            {
                images.Add((call, Volatile.Read(ref acknowledged), disk.Crash(survivors, images.Count)));
            }
        }
    }
}
