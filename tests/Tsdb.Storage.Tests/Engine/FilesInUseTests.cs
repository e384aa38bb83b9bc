using Microsoft.Extensions.Time.Testing;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Labels;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Records;
using Tsdb.Testing.Files;
using Tsdb.Testing.Logging;

namespace Tsdb.Storage.Tests.Engine;

/// <summary>
/// Blocks that cannot be deleted because another process has them open or access is denied: the engine continues, logs once, retries, and remembers them across
/// a restart.
/// </summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class FilesInUseTests : IDisposable
{
    private const string Blocks = "/data/blocks";
    private static readonly LabelSet CpuA = LabelSet.OfMetric("cpu", ("host", "a"));

    private readonly InMemoryFileSystem _disk = new();
    private readonly ListLoggerFactory _logging = new();

    public void Dispose() => _logging.Dispose();

    [Test]
    public async Task Compact_BlockOpenInAnotherProcess_IsDeletedAfterItIsClosed()
    {
        await using EngineHarness harness = await OpenAsync(_disk);
        Block read = await CompactWithReaderAsync(harness);
        Assert.That(_disk.List(Blocks), Has.Some.EqualTo(read.Meta.Id.ToString()));

        read.Release();
        await harness.Engine.ReclaimAsync(CancellationToken.None);

        Assert.That(_disk.List(Blocks), Has.Count.EqualTo(1));
        Assert.That(CountLogged("cannot be deleted yet"), Is.EqualTo(1));
    }

    [Test]
    public async Task Open_BlockThatCouldNotBeDeleted_IsDeletedNotQuarantined([Values] CrashSurvivors survivors, [Values] bool isManifestLost)
    {
        InMemoryFileSystem image;
        await using (EngineHarness harness = await OpenAsync(_disk))
        {
            Block read = await CompactWithReaderAsync(harness);
            _disk.SyncDirectory(Blocks);
            image = _disk.Crash(survivors);
            read.Release();
        }

        if (isManifestLost)
        {
            image.DeleteFile("/data/MANIFEST");
        }

        await using EngineHarness reopened = await OpenAsync(image);
        Assert.That(reopened.ReadAll()[CpuA].Select(sample => sample.Value), Is.EqualTo(new[] { 1.0, 2 }));
        Assert.That(image.List(Blocks), Has.Count.EqualTo(1));
        Assert.That(image.DirectoryExists("/data/quarantine"), Is.False);
    }

    [Test]
    public async Task Flush_WalAndCheckpointOpenInAnotherProcess_AreLoggedOnceEach()
    {
        await using (EngineHarness harness = await OpenAsync(_disk))
        {
            await harness.WriteAsync((CpuA, 1, 1));
        }

        const string log = "/data/wal/0000";
        List<IDisposable> read = [];
        foreach (string name in _disk.List(log))
        {
            IReadableFile file = _disk.OpenForReading($"{log}/{name}");
            read.AddRange([file.Map(), file]);
        }

        await using EngineHarness again = await OpenAsync(_disk);
        for (int time = 2; time < 6; time++)
        {
            await again.WriteAsync((CpuA, time, time));
            await again.Engine.CompactAsync(CancellationToken.None);
        }

        Assert.That((CountLogged("obsolete segments of the WAL"), CountLogged("obsolete checkpoints of shard")), Is.EqualTo((1, 1)));
        read.ForEach(file => file.Dispose());
    }

    [Test]
    public async Task Open_LeftoverReadByAnotherProcess_Starts()
    {
        await using (EngineHarness harness = await OpenAsync(_disk))
        {
            await harness.WriteAsync((CpuA, 1, 1));
            await harness.Engine.CompactAsync(CancellationToken.None);
        }

        string block = Path.Combine(Blocks, _disk.List(Blocks)[0]);
        _disk.DeleteFile("/data/MANIFEST");
        _disk.WriteAllBytes("/data/MANIFEST", ManifestWithoutBlocks());
        Block read = Block.Open(_disk, block);

        await using EngineHarness reopened = await OpenAsync(_disk);
        Assert.That(CountLogged("delete the orphaned"), Is.EqualTo(1));
        Assert.That(_disk.DirectoryExists(block));
        read.Release();
    }

    [Test]
    public async Task Open_UnfinishedSnapshotInUse_Starts()
    {
        const string Leftover = "/data/snapshots/tmp-20260101T000000Z-5a1f0c8e77b3d942";
        _disk.CreateDirectory(Leftover);
        using IDisposable? held = _disk.TryLock(Leftover + "/LOCK");

        await using EngineHarness harness = await OpenAsync(_disk);

        Assert.That(CountLogged(Leftover), Is.EqualTo(1));
    }

    [Test]
    public void Rewrite_FileOpenInAnotherProcess_SucceedsAfterItIsClosed()
    {
        _disk.CreateDirectory("/data");
        using var log = new RecordLog(_disk, "/data", "F", minRewriteBytes: 0);
        log.Rewrite("old"u8);
        using (_disk.OpenForReading("/data/F"))
        {
            Assert.That(() => log.Rewrite("new"u8), Throws.InstanceOf<IOException>());
        }

        Assert.That(_disk.ReadAllBytes("/data/F"), Is.EqualTo("old"u8.ToArray()));
        Assert.That(log.NeedsRewrite);
        log.Rewrite("new"u8);
        Assert.That(_disk.ReadAllBytes("/data/F"), Is.EqualTo("new"u8.ToArray()));
    }

    [Test]
    public async Task Delete_AccessDenied_KeepsTheSetsConsistentAndBlocksNothing()
    {
        var files = new FaultyFileSystem(_disk);
        await using EngineHarness harness = await OpenAsync(files);
        await harness.WriteAsync((CpuA, 1, 1), (CpuA, TimeSpan.FromDays(5000).Ticks * 100, 1));
        await harness.Engine.CompactAsync(CancellationToken.None);
        string[] blocks = [.. _disk.List(Blocks)];
        files.BeforeCall = (call, path) =>
        {
            if (call is FileCall.Rename or FileCall.Delete && Array.Exists(blocks, block => path.EndsWith(block, StringComparison.Ordinal)))
            {
                throw new IOException($"Access to the path '{path}' is denied.");
            }
        };

        await harness.Engine.DeleteAsync([[]], TimeRange.All, CancellationToken.None);
        for (int i = 0; i < 3; i++)
        {
            await harness.Engine.ReclaimAsync(CancellationToken.None);
        }

        Assert.That(blocks, Has.Length.EqualTo(2));
        Assert.That(harness.Engine.Statistics.Blocks, Is.Zero);
        Assert.That(CountLogged("cannot be deleted yet"), Is.EqualTo(2), "once per block");
        Assert.That(await harness.Engine.SnapshotAsync(withMemory: true, CancellationToken.None), Is.Not.Empty);
        await harness.WriteAsync((CpuA, 3, 3));
        await harness.Engine.CompactAsync(CancellationToken.None);
        Assert.That(harness.ReadAll()[CpuA].Select(sample => sample.Value), Is.EqualTo(new[] { 3.0 }));

        files.BeforeCall = null;
        await harness.Engine.ReclaimAsync(CancellationToken.None);
        Assert.That(_disk.List(Blocks), Has.Count.EqualTo(1));
    }

    [Test]
    public async Task Flush_BlockThatCannotBeOpened_LeavesNone()
    {
        var files = new FaultyFileSystem(_disk);
        // The fake clock never advances, so no retry interferes.
        await using EngineHarness harness = await EngineHarness.OpenAsync(files, shards: 1, time: new FakeTimeProvider());
        await harness.WriteAsync((CpuA, 1, 1));
        files.BeforeCall = (call, path) =>
        {
            if (call == FileCall.Open && path.EndsWith(BlockNames.Chunks, StringComparison.Ordinal))
            {
                throw new IOException("Too many open files");
            }
        };

        Assert.That(async () => await harness.Engine.CompactAsync(CancellationToken.None), Throws.InstanceOf<UnavailableException>());

        Assert.That(_disk.List(Blocks), Is.Empty);
        files.BeforeCall = null;
    }

    private Task<EngineHarness> OpenAsync(IFileSystem files) => EngineHarness.OpenAsync(files, shards: 1, logging: _logging);

    // The block held open has one sample, the compacted block two.
    private async Task<Block> CompactWithReaderAsync(EngineHarness harness)
    {
        await harness.WriteAsync((CpuA, 1, 1));
        await harness.Engine.CompactAsync(CancellationToken.None);
        Block read = Block.Open(_disk, Path.Combine(Blocks, _disk.List(Blocks)[0]));
        await harness.WriteAsync((CpuA, 2, 2));
        await harness.Engine.CompactAsync(CancellationToken.None);
        Assert.That(harness.Engine.Statistics.Blocks, Is.EqualTo(1));
        return read;
    }

    private static byte[] ManifestWithoutBlocks()
    {
        var files = new InMemoryFileSystem();
        files.CreateDirectory("/data");
        Manifest.Create(files, "/data", new ManifestEdit { ShardCount = 1 });
        return files.ReadAllBytes("/data/MANIFEST");
    }

    private int CountLogged(string text) => _logging.Logger.Messages.Count(message => message.Message.Contains(text, StringComparison.Ordinal));
}
