using Microsoft.Extensions.Time.Testing;
using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Recovery;

/// <summary>The blocks that a kill leaves outside the MANIFEST are deleted. Only unexplained ones, and possible last copies, are quarantined.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class UnlistedBlockTests
{
    private const string Blocks = "/data/blocks";
    private const string Quarantine = "/data/quarantine";
    private static readonly LabelSet Cpu = LabelSet.OfMetric("cpu");

    private readonly InMemoryFileSystem _disk = new();

    // The reader holds one block that is compacted, rewritten or dropped. The images cover a flush and all these steps.
    [Test]
    public async Task Open_KilledBeforeAnyCallBesideAReader_QuarantinesNothing([Values("compacted", "rewritten", "dropped")] string fate)
    {
        var images = new List<(string Call, InMemoryFileSystem Disk)>();
        await using (EngineHarness harness = await OpenAsync(_disk))
        {
            _disk.BeforeCall = (call, path) => images.Add(($"{call} {path}", _disk.Crash(CrashSurvivors.Everything)));
            using ISeriesCursor reader = await RemoveBlockBesideReaderAsync(harness, fate);
            _disk.BeforeCall = null;
        }

        Assert.That(images.Count(image => UnlistedIn(image.Disk).Length > 0), Is.GreaterThan(3));
        foreach ((string call, InMemoryFileSystem image) in images)
        {
            await (await OpenAsync(image)).DisposeAsync();

            Assert.That(image.DirectoryExists(Quarantine), Is.False, call);
            Assert.That(UnlistedIn(image), Is.Empty, call);
            Assert.That(image.List(Blocks).SelectMany(block => image.List($"{Blocks}/{block}")), Has.No.Member(BlockNames.Pending), call);
        }
    }

    [Test]
    public async Task Open_ReaderOutlivedTheEngine_DeletesItsBlock([Values] bool isPowerLost)
    {
        EngineHarness harness = await OpenAsync(_disk);
        using ISeriesCursor reader = await RemoveBlockBesideReaderAsync(harness, "rewritten");
        InMemoryFileSystem afterPowerLoss = _disk.Crash(CrashSurvivors.SyncedOnly);
        await harness.DisposeAsync();
        InMemoryFileSystem image = isPowerLost ? afterPowerLoss : _disk.Crash(CrashSurvivors.Everything);
        Assert.That(UnlistedIn(image), Is.Not.Empty);

        await using EngineHarness reopened = await OpenAsync(image);

        Assert.That(reopened.ReadAll()[Cpu], Is.EqualTo([new Sample(2, 2)]));
        Assert.That(UnlistedIn(image), Is.Empty);
        Assert.That(image.DirectoryExists(Quarantine), Is.False);
    }

    [Test]
    public async Task Open_PendingBlockMayBeTheLastCopy_QuarantinesIt([Values("successor lost", "WAL lost", "given up by a repair")] string cause)
    {
        await using EngineHarness harness = await OpenAsync(_disk);
        using ISeriesCursor reader = await RemoveBlockBesideReaderAsync(harness, "compacted");
        await harness.WriteAsync((Cpu, 4, 4));
        InMemoryFileSystem image = _disk.Crash(CrashSurvivors.Everything);
        string held = UnlistedIn(image).Single();
        if (cause == "given up by a repair")
        {
            image.CreateDirectory($"{Quarantine}/{held}");
        }
        else
        {
            image.DeleteDirectory(cause == "WAL lost" ? "/data/wal/0000" : $"{Blocks}/{Manifest.Read(image, "/data").Blocks.Single()}");
        }

        await (await OpenAsync(image)).DisposeAsync();

        Assert.That(image.List($"{Quarantine}/{held}"), Does.Contain(BlockNames.Chunks).And.No.Member(BlockNames.Pending));
    }

    [Test]
    public async Task Open_ManifestIsOlderThanACommittedBlock_QuarantinesIt([Values] bool isCompacted)
    {
        byte[] older;
        InMemoryFileSystem image;
        await using (EngineHarness harness = await OpenAsync(_disk))
        {
            await harness.WriteAsync((Cpu, 1, 1));
            await harness.Engine.FlushAsync(CancellationToken.None);
            older = _disk.ReadAllBytes("/data/MANIFEST");
            await harness.WriteAsync((Cpu, 2, 2));
            await (isCompacted ? harness.Engine.CompactAsync(CancellationToken.None) : harness.Engine.FlushAsync(CancellationToken.None));
            image = _disk.Crash(CrashSurvivors.Everything);
        }

        image.WriteAllBytes("/data/MANIFEST", older);
        image.DeleteFile("/data/MANIFEST.check");
        string committed = UnlistedIn(image).Single();
        Assert.That(image.List($"{Blocks}/{committed}"), Has.No.Member(BlockNames.Pending));

        await (await OpenAsync(image)).DisposeAsync();

        Assert.That(image.List(Quarantine), Does.Contain(committed));
    }

    private static Task<EngineHarness> OpenAsync(InMemoryFileSystem disk) => EngineHarness.OpenAsync(disk, shards: 1, time: new FakeTimeProvider());

    private static string[] UnlistedIn(InMemoryFileSystem disk) =>
        [.. disk.List(Blocks).Except(Manifest.Read(disk, "/data").Blocks.Select(id => id.ToString()))];

    private static async Task<ISeriesCursor> RemoveBlockBesideReaderAsync(EngineHarness harness, string fate)
    {
        await harness.WriteAsync((Cpu, 1, 1), (Cpu, 2, 2));
        await harness.Engine.FlushAsync(CancellationToken.None);
        ISeriesCursor reader = harness.Engine.Series.Select(new SeriesSelection([], TimeRange.All), CancellationToken.None);
        if (fate == "compacted")
        {
            await harness.WriteAsync((Cpu, 3, 3));
            await harness.Engine.CompactAsync(CancellationToken.None);
        }
        else
        {
            await harness.Engine.DeleteAsync([[]], fate == "dropped" ? TimeRange.All : new TimeRange(1, 1), CancellationToken.None);
            await harness.Engine.ReclaimAsync(CancellationToken.None);
        }

        return reader;
    }
}
