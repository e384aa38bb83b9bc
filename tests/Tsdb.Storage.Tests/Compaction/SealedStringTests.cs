using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Blocks.Repair;
using Tsdb.Storage.Repair;
using Tsdb.Storage.Tests.Blocks;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Storage.Tests.Repair;
using Tsdb.Storage.Tests.Schema;
using Tsdb.Storage.Tests.Tiering;
using Tsdb.Testing.Files;
using Texts = (Tsdb.Model.Labels.LabelSet Labels, long TimestampNs, string Text)[];

namespace Tsdb.Storage.Tests.Compaction;

/// <summary>Compaction writes strings as dictionary chunks, in blocks of version 7.</summary>
public sealed class SealedStringTests
{
    private const long SecondNs = Timestamps.NsPerSecond;

    private static readonly CancellationToken None = CancellationToken.None;
    private static readonly LabelSet Status = TypedSamples.Status(("host", "0"));

    [Test]
    public async Task Compact_OverwrittenAndDeletedStrings_EveryRangeReadsTheLastWrites([Range(1, 2)] int seed)
    {
        var random = new Random(seed);
        var disk = new InMemoryFileSystem();
        await using EngineHarness harness = await EngineHarness.OpenAsync(disk, options: new StorageOptions());
        Texts first = Events(random, 20_000, i => i % 6000 == 5 ? new string('x', 900_000) : i % 5000 < 2500 ? random.GetHexString(16) : $"{i % 9}");
        var expected = new SortedDictionary<long, string>();
        foreach (Texts written in (Texts[])[first, [.. first.Where(_ => random.Next(5) == 0).Select(sample => sample with { Text = "again" })]])
        {
            await TenantOf(harness).WriteTextsAsync(written);
            Array.ForEach(written, sample => expected[sample.TimestampNs] = sample.Text);
            AssertRanges();
            await harness.Engine.CompactAsync(None);
            AssertRanges();

            int start = random.Next(first.Length - 1500);
            var deleted = new TimeRange(first[start].TimestampNs, first[start + 1499].TimestampNs);
            await TenantOf(harness).DeleteAsync([[TieredEngine.Host(0)]], deleted, None);
            Array.ForEach(first[start..(start + 1500)], sample => expected.Remove(sample.TimestampNs));
            AssertRanges();
        }

        Block block = Block.Open(disk, ReplicaPair.OnlyBlockOf(disk));
        new BlockVerifier(block, corruption => throw corruption).Verify();
        Assert.That(block.Meta.FormatVersion, Is.EqualTo(7));
        block.Release();

        void AssertRanges()
        {
            for (int round = 0; round < 12; round++)
            {
                int from = random.Next(first.Length);
                int to = Math.Min(from + random.Next(1 << round) + 1, first.Length - 1);
                TimeRange range = round == 0 ? TimeRange.All : new(first[from].TimestampNs + random.Next(2), first[to].TimestampNs - random.Next(2));
                KeyValuePair<long, string>[] inRange = [.. expected.Where(sample => range.Contains(sample.Key))];
                var ends = new SampleEnds(Count: random.Next(1, 2 << round), FromEnd: true);
                Assert.That(Read(harness, range).SequenceEqual(inRange), Is.True, $"{range}");
                Assert.That(Read(harness, range, ends).TakeLast(ends.Count).SequenceEqual(inRange.TakeLast(ends.Count)), Is.True, $"{range}, {ends}");
            }
        }
    }

    [Test]
    public async Task Read_BlocksThatFollowOrOverlapEachOther_TheLastWriteWins()
    {
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem());
        var expected = new SortedDictionary<long, string>();
        foreach (int first in (int[])[0, 10, 20, 29, 5, 40, 15])
        {
            Texts written = [.. Enumerable.Range(first, 10).Select(i => (Status, (long)i, $"{first}"))];
            Array.ForEach(written, sample => expected[sample.TimestampNs] = sample.Text);
            await TenantOf(harness).WriteTextsAsync(written);
            await (first == 0 ? harness.Engine.CompactAsync(None) : harness.Engine.FlushAsync(None));

            Assert.That(Read(harness, TimeRange.All), Is.EqualTo(expected.ToList()));
        }
    }

    [Test]
    public async Task Compact_StringsAndFloatsOfTheSameLines_StoreTheirTimestampsOnce()
    {
        var disk = new InMemoryFileSystem();
        await using EngineHarness harness = await EngineHarness.OpenAsync(disk, options: new StorageOptions());
        Texts texts = Events(new Random(1), 40_000, _ => "Living room");
        await harness.WriteAsync([.. texts.Select(sample => (TieredEngine.Cpu(0), sample.TimestampNs, 1.0))]);
        await harness.Engine.CompactAsync(None);
        long floatBytes = Metas(disk).Single().SizeBytes;

        await TenantOf(harness).WriteTextsAsync(texts);
        await harness.Engine.CompactAsync(None);

        Assert.That(Metas(disk).Single().SizeBytes - floatBytes, Is.InRange(1, texts.Length / 10));
    }

    [Test]
    public async Task Compact_ShortBursts_AreNotAChunkEach()
    {
        var disk = new InMemoryFileSystem();
        await using EngineHarness harness = await EngineHarness.OpenAsync(disk);
        await TenantOf(harness).WriteTextsAsync([.. Enumerable.Range(0, 2000).Select(i => (Status, (i / 20 * 600 * SecondNs) + (i % 20 * 1000), "ok"))]);

        await harness.Engine.CompactAsync(None);

        Assert.That(Metas(disk).Single().ChunkCount, Is.EqualTo(2));
    }

    [Test]
    public async Task Compact_WithoutStrings_KeepsTheEarlierVersion()
    {
        var disk = new InMemoryFileSystem();
        await using EngineHarness harness = await EngineHarness.OpenAsync(disk);
        await harness.WriteAsync((TieredEngine.Cpu(0), 1, 1));
        await harness.Engine.CompactAsync(None);
        Assert.That(Metas(disk).Single().FormatVersion, Is.EqualTo(2));

        await TenantOf(harness).WriteTextsAsync((Status, 1, "ok"));
        await harness.Engine.CompactAsync(None);

        Assert.That(Metas(disk).Single().FormatVersion, Is.EqualTo(7));
    }

    [Test]
    public async Task Heal_CorruptStringsOrTimestamps_AreFetchedInTheEarlierVersion([Values] bool inTimestamps)
    {
        await using var pair = new ReplicaPair();
        await pair.OpenAsync();
        Texts texts = Events(new Random(1), 300, i => $"text {i % 7}");
        await pair.OnBothAsync(harness => TenantOf(harness).WriteTextsAsync(texts));
        await pair.OnBothAsync(harness => harness.Engine.CompactAsync(None));
        string block = pair.LocalBlock;
        await (inTimestamps
            ? pair.CorruptAsync(block, () => BlockCorruptor.Flip(pair.LocalDisk, $"{block}/chunks.dat", 100))
            : pair.CorruptAsync(block, wholeBlock: false));
        Assert.That(() => TenantOf(pair.Local).ReadTexts(), Throws.InstanceOf<CorruptionException>());

        using (StagedBlock extract = await pair.Peer.Engine.Repair.Extractor.ExtractAsync(new DataSlice(TimeRange.All, ShardSet.All), None))
        {
            Assert.That(extract.Block!.Meta.FormatVersion, Is.EqualTo(2));
        }

        await pair.HealAsync();

        await pair.AssertRepairedAsync();
        Assert.That(TenantOf(pair.Local).ReadTexts(), Is.EqualTo(texts));
    }

    [Test]
    public async Task Tier_UploadedAndAdopted_HasTheVersionOfTheSharedFiles([Values] bool isUploadSealed)
    {
        var store = new MemoryObjectStore();
        await using var first = new TieredEngine(store) { Options = new StorageOptions { SealsFieldValues = isUploadSealed } };
        await using var second = new TieredEngine(store) { Options = new StorageOptions { SealsFieldValues = !isUploadSealed } };
        Texts texts = Events(new Random(1), 3000, i => $"text {i % 7}");
        foreach (TieredEngine engine in (TieredEngine[])[first, second])
        {
            await engine.StartAsync();
            await TenantOf(engine.Harness).WriteTextsAsync(texts);
            await engine.SyncAsync();
            await engine.StartAsync();

            Assert.That((engine.Status.TieredBlocks, store.Blocks.Length), Is.EqualTo((1, 1)));
            Assert.That(Metas(engine.Disk).Single().FormatVersion, Is.EqualTo(isUploadSealed ? 7 : 6));
            Assert.That(TenantOf(engine.Harness).ReadTexts(), Is.EqualTo(texts));
        }
    }

    private static TenantStore TenantOf(EngineHarness harness) => harness.Engine.Tenant(TenantId.Default);

    private static IEnumerable<BlockMeta> Metas(InMemoryFileSystem disk) =>
        disk.List("/data/blocks").Select(block => BlockMetaFile.Read(disk, $"/data/blocks/{block}/meta.json"));

    private static Texts Events(Random random, int count, Func<int, string> textOf)
    {
        long timestampNs = 0;
        return [.. Enumerable.Range(0, count).Select(i => (Status, timestampNs += random.NextInt64(2, 2 * SecondNs), textOf(i)))];
    }

    private static List<KeyValuePair<long, string>> Read(EngineHarness harness, TimeRange range, SampleEnds? ends = null)
    {
        var found = new List<KeyValuePair<long, string>>();
        using ISeriesCursor cursor = TenantOf(harness).TypedSeries.Select(new SeriesSelection([], range) { Ends = ends }, None);
        while (cursor.MoveNext())
        {
            while (cursor.Histograms.MoveNext())
            {
                found.Add(new(cursor.Histograms.TimestampNs, OpaqueValue.Decode(cursor.Histograms.Encoded).AsString()));
            }
        }

        return found;
    }
}
