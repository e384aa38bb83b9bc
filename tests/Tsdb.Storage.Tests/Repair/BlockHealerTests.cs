using System.Runtime.CompilerServices;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Repair;
using Tsdb.Storage.Tests.Blocks;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;
using static Tsdb.Storage.Tests.Repair.ReplicaPair;

namespace Tsdb.Storage.Tests.Repair;

/// <summary>A corrupt block is replaced with a peer's data, and keeps its position among writes and deletions.</summary>
public sealed class BlockHealerTests
{
    private ReplicaPair _pair = null!;
    private string _block = null!;

    [SetUp]
    public async Task WriteBlock()
    {
        _pair = new ReplicaPair();
        await _pair.OpenAsync();
        await _pair.OnBothAsync(async harness =>
        {
            await harness.WriteAsync((Host("a"), 10, 1), (Host("a"), 20, 2), (Host("a"), 30, 3), (Host("b"), 5, 4), (Host("b"), 40, 5));
            await harness.WriteHistogramsAsync((Host("c"), 10, AnyHistogram.Of(1)), (Host("c"), 20, AnyHistogram.Of(2)));
        });
        await _pair.Local.Engine.CompactAsync(CancellationToken.None); // the peer keeps them in memory
        _block = _pair.LocalBlock;
    }

    [TearDown]
    public async Task Close() => await _pair.DisposeAsync();

    [TestCase(0u, "a", 30)]
    [TestCase(2u, "c", 20)]
    public async Task Heal_CorruptChunk_FetchesOnlyItsShardAndTime(uint row, string host, long maxTimeNs)
    {
        BlockMeta before = BlockMetaFile.Read(_pair.LocalDisk, $"{_block}/meta.json");
        await _pair.CorruptAsync(_block, wholeBlock: false, row);

        DataSlice? fetched = await _pair.HealAsync();

        Assert.That(fetched, Is.EqualTo(new DataSlice(new TimeRange(10, maxTimeNs), ShardSet.Of([SeriesPlacement.VirtualShardOf(Host(host).Canonical)]))));
        BlockMeta after = BlockMetaFile.Read(_pair.LocalDisk, $"{_pair.LocalBlock}/meta.json");
        Assert.That(
            (after.MinSequence, after.MaxSequence, after.DeletionsThrough, after.Level, after.SampleCount, after.Replaces.Single()),
            Is.EqualTo((before.MinSequence, before.MaxSequence, before.DeletionsThrough, before.Level, before.SampleCount, before.Id)));
        await _pair.AssertRepairedAsync();
    }

    [Test]
    public async Task Heal_OverwritesAndDeletionsBeforeAndDuringTheRepair_StillApply([Values] bool wholeBlock)
    {
        await _pair.CorruptAsync(_block, wholeBlock);
        await _pair.OnBothAsync(async harness =>
        {
            await DeleteAsync(harness, "a", new TimeRange(10, 20));
            await harness.WriteAsync((Host("a"), 20, 22), (Host("a"), 25, 25), (Host("b"), 5, 44));
        });

        await _pair.HealAsync(FetchThenChangeAsync);

        Assert.That(_pair.Local.ReadAll()[Host("a")], Is.EqualTo(new Sample[] { new(20, 22), new(30, 33) }));
        await _pair.AssertRepairedAsync();

        async IAsyncEnumerable<BlockFilePart> FetchThenChangeAsync(DataSlice slice, [EnumeratorCancellation] CancellationToken cancellationToken)
        {
            await foreach (BlockFilePart part in _pair.FetchAsync(slice, cancellationToken))
            {
                yield return part;
            }

            await _pair.OnBothAsync(async harness =>
            {
                await DeleteAsync(harness, "a", new TimeRange(25, 25));
                await harness.WriteAsync((Host("a"), 30, 33));
            });

            // Compaction would drop a tombstone that matches no live block, although it matches the extract.
            using var soon = new CancellationTokenSource(TimeSpan.FromMilliseconds(50));
            await Assert.CatchAsync<OperationCanceledException>(() => _pair.Local.Engine.CompactAsync(soon.Token));
        }
    }

    [Test]
    public async Task Heal_EverythingWasDeleted_RemovesTheBlock([Values] bool wholeBlock)
    {
        await _pair.CorruptAsync(_block, wholeBlock);
        await _pair.OnBothAsync(harness => harness.Engine.DeleteAsync([[]], TimeRange.All, CancellationToken.None));

        await _pair.HealAsync();

        await _pair.AssertRepairedAsync();
        Assert.That(_pair.LocalDisk.List("/data/blocks"), Is.Empty);
    }

    [Test]
    public async Task Heal_TenantSeries_KeepsItsTenant([Values] bool wholeBlock)
    {
        var tenant = new TenantId(7);
        await _pair.OnBothAsync(async harness =>
        {
            await harness.Engine.DeleteAsync([[]], TimeRange.All, CancellationToken.None);
            IAppender appender = harness.Engine.Tenant(tenant).Appender;
            var batch = new WriteBatch(appender.ShardCount);
            batch.Add(appender.Resolve(Host("t").Canonical), 10, 7);
            appender.Append(batch);
            await harness.Engine.CompactAsync(CancellationToken.None);
        });
        await _pair.CorruptAsync(_pair.LocalBlock, wholeBlock);

        await _pair.HealAsync();

        await _pair.AssertRepairedAsync();
        using ISeriesCursor cursor = _pair.Local.Engine.Series.Select(new SeriesSelection(tenant, [], TimeRange.All), CancellationToken.None);
        Assert.That(cursor.MoveNext() && cursor.Columns.MoveNext() && cursor.Columns.Current.Count == 1);
    }

    [Test]
    public async Task Heal_ReceivedFileIsCorrupt_KeepsTheBlockAndCanBeRepeated([Values("chunks.dat", "index.dat", "meta.json", "../MANIFEST")] string name)
    {
        await _pair.CorruptAsync(_block, wholeBlock: false);

        await Assert.ThrowsAsync<CorruptionException>(() => _pair.HealAsync((slice, stop) => _pair.FetchAsync(slice, stop).Select(Corrupt)));

        Assert.That(_pair.LocalBlock, Is.EqualTo(_block));
        await _pair.HealAsync();
        await _pair.AssertRepairedAsync();

        BlockFilePart Corrupt(BlockFilePart part)
        {
            byte[] bytes = part.Content.ToArray();
            bytes[bytes.Length / 2] ^= 1;
            return name.StartsWith('.') ? part with { Name = name } : part.Name == name ? part with { Content = bytes } : part;
        }
    }

    [Test]
    public async Task Heal_PeerHasOtherShardsCorrupt_Succeeds()
    {
        await _pair.Peer.Engine.CompactAsync(CancellationToken.None);
        BlockCorruptor.FlipChunk(_pair.PeerDisk, OnlyBlockOf(_pair.PeerDisk), row: 1);
        await _pair.CorruptAsync(_block, wholeBlock: false);

        await _pair.HealAsync();

        Assert.That(_pair.Local.ReadAll().Values.Sum(samples => samples.Length), Is.EqualTo(5));
    }

    [Test]
    public async Task Heal_PeerHasTheSameCorruption_FailsAndPeerDetectsIt([Values] bool wholePeerBlock)
    {
        await _pair.Peer.Engine.CompactAsync(CancellationToken.None);
        _pair.Peer.ReadAll(); // its checksums are now cached as verified
        string peerBlock = OnlyBlockOf(_pair.PeerDisk);
        if (wholePeerBlock)
        {
            BlockCorruptor.Flip(_pair.PeerDisk, $"{peerBlock}/index.dat", 100);
        }
        else
        {
            BlockCorruptor.FlipChunk(_pair.PeerDisk, peerBlock, row: 0);
        }

        await _pair.CorruptAsync(_block, wholeBlock: false);

        await Assert.ThrowsAsync<CorruptionException>(() => _pair.HealAsync());

        Assert.That(_pair.Peer.Engine.Repair.Detector.FindKnown(), Has.Count.EqualTo(1));
        Assert.That((_pair.LocalBlock, OnlyBlockOf(_pair.PeerDisk)), Is.EqualTo((_block, peerBlock)));
    }

    [Test]
    public async Task Heal_BlockExcludedWhileOpen_IsReplaced()
    {
        BlockCorruptor.Flip(_pair.LocalDisk, $"{_block}/meta.json", 20);
        await _pair.Local.Engine.Repair.Detector.ScrubAsync(CancellationToken.None);

        Assert.That((await _pair.HealAsync())?.Shards, Is.EqualTo(ShardSet.All));

        await _pair.AssertRepairedAsync();
    }

    [Test]
    public async Task FindKnown_UnreadableMeta_IsNotHealable()
    {
        await _pair.CorruptAsync(_block, () => _pair.LocalDisk.DeleteDirectory(_block));

        Assert.That(_pair.Corrupt.Single().IsHealable, Is.False);
        Assert.That(await _pair.HealAsync(), Is.Null);
    }

    [Test]
    public async Task Heal_ManifestWriteFails_IsCommittedByTheNextAttempt([Values] bool wholeBlock)
    {
        await _pair.CorruptAsync(_block, wholeBlock);
        _pair.LocalDisk.BeforeCall = (_, path) =>
        {
            if (path.Contains("MANIFEST", StringComparison.Ordinal))
            {
                throw new IOException("injected");
            }
        };
        await Assert.CatchAsync<IOException>(() => _pair.HealAsync());
        _pair.LocalDisk.BeforeCall = null;

        await _pair.HealAsync();

        await _pair.AssertRepairedAsync();
    }

    [Test]
    public async Task Heal_CrashAtAnyPoint_LeavesTheOldBlockOrTheNewOne([Values] bool wholeBlock)
    {
        await _pair.CorruptAsync(_block, wholeBlock);
        var images = new List<InMemoryFileSystem>();
        _pair.LocalDisk.BeforeCall = (_, _) =>
            images.Add(_pair.LocalDisk.Crash(images.Count % 2 == 0 ? CrashSurvivors.SyncedOnly : CrashSurvivors.Everything));
        await _pair.HealAsync();
        _pair.LocalDisk.BeforeCall = null;

        foreach (InMemoryFileSystem image in TestSize.Sample(images))
        {
            await using EngineHarness restarted = await EngineHarness.OpenAsync(image);
            Assert.That(image.List("/data/blocks"), Has.Count.EqualTo(1));
            RepairTools tools = restarted.Engine.Repair;
            await tools.Detector.ScrubAsync(CancellationToken.None);
            foreach (CorruptBlock block in tools.Detector.FindKnown())
            {
                await tools.Healer.HealAsync(block.Id, _pair.FetchAsync, CancellationToken.None);
            }

            Assert.That(restarted.ReadAll(), Is.EqualTo(_pair.Peer.ReadAll()));
        }
    }
}
