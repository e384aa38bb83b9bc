using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Storage.Files;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.StateFiles;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Engine;

public sealed class ChangedMachineTests
{
    [Test]
    public async Task Open_MoreCpus_KeepsForeignFilesAndTheShards([Values] bool isNode)
    {
        var disk = new InMemoryFileSystem();
        string[] foreign = ["/data/wal/lost+found", "/data/blocks/lost+found", "/data/wal/2024", "/data/blocks/notes", "/data/blocks/tmp-notes"];
        Array.ForEach(foreign, disk.CreateDirectory);
        await (await EngineHarness.OpenAsync(disk, shards: 2)).DisposeAsync();
        Array.ForEach(isNode ? [.. foreign, "/data/cluster"] : foreign, disk.CreateDirectory);
        foreach (int newShards in (int[])[2, 4])
        {
            await using EngineHarness harness = await EngineHarness.OpenAsync(disk, shards: null, new() { Budget = new MemtableBudget(1L << 30, newShards) });
            await harness.WriteAsync((LabelSet.OfMetric($"m{newShards}"), 1, 1));
            Assert.That(harness.ReadAll(), Has.Count.EqualTo(newShards / 2));
        }

        Assert.That(Manifest.Read(disk, "/data").ShardCount, Is.EqualTo(2));
        Assert.That(foreign.Where(disk.DirectoryExists), Is.EqualTo(foreign));
    }

    [Test]
    public async Task Open_FarLessMemory_ReducesTheShardsExceptOfANode([Values] bool isNode)
    {
        var disk = new InMemoryFileSystem();
        await using (EngineHarness before = await EngineHarness.OpenAsync(disk, shards: 4))
        {
            await before.WriteAsync((LabelSet.OfMetric("m"), 1, 1));
        }

        disk.CreateDirectory(isNode ? "/data/cluster" : "/data/notes");
        await using EngineHarness after = await EngineHarness.OpenAsync(disk, shards: null, new() { Budget = new MemtableBudget(256L << 20, 2) });

        Assert.That(after.Engine.Appender.ShardCount, Is.EqualTo(isNode ? 4 : 1));
        Assert.That(after.ReadAll(), Has.Count.EqualTo(1));
    }

    [Test]
    public async Task Open_VolumeIsNotMounted_FailsUntilItsDataIsBack([Values("wal", "wal/0000", "blocks")] string name)
    {
        using var directory = new TemporaryDirectory();
        string volume = directory[$"data/{name}"];
        await (await OpenAsync()).DisposeAsync(); // a new directory must not have WAL shards yet
        using (SmallDisk.TryMount(volume, mebibytes: 32) ?? throw new IgnoreException("Needs permission to mount a tmpfs."))
        {
            await using (EngineHarness harness = await OpenAsync())
            {
                await harness.WriteAsync((LabelSet.OfMetric("in_block"), 1, 1));
                await harness.Engine.CompactAsync(CancellationToken.None);
                await harness.WriteAsync((LabelSet.OfMetric("in_wal"), 1, 1));
            }

            TemporaryDirectory.Copy(volume, directory["copy"]);
        }

        Assert.That((await Assert.ThrowsAsync<DataFolderException>(OpenAsync))!.Message, Does.Contain("not mounted"));
        TemporaryDirectory.Copy(directory["copy"], volume);
        await using EngineHarness moved = await OpenAsync();
        Assert.That(moved.ReadAll(), Has.Count.EqualTo(2));

        Task<EngineHarness> OpenAsync() => EngineHarness.OpenAsync(PhysicalFileSystem.Instance, folder: directory["data"]);
    }

    [Test]
    public async Task Open_VolumeWithoutBlocksIsNotMounted_FailsUntilItIsCopiedOrGivenUp([Values] bool isCopied)
    {
        using var directory = new TemporaryDirectory();
        string volume = directory["data/blocks"];
        using (SmallDisk.TryMount(volume, mebibytes: 32) ?? throw new IgnoreException("Needs permission to mount a tmpfs."))
        {
            await (await OpenAsync()).DisposeAsync();
            TemporaryDirectory.Copy(volume, directory["copy"]);
        }

        Assert.That((await Assert.ThrowsAsync<DataFolderException>(OpenAsync))!.Message, Does.Contain("blocks was a separate volume"));
        if (isCopied)
        {
            TemporaryDirectory.Copy(directory["copy"], volume);
        }
        else
        {
            File.Delete(directory["data/MOUNTED-blocks"]);
        }

        await (await OpenAsync()).DisposeAsync();
        Assert.That(Directory.GetFiles(directory["data"], "MOUNTED-*"), Is.Empty);
        Assert.That(Directory.GetFiles(volume), Is.Empty);

        Task<EngineHarness> OpenAsync() => EngineHarness.OpenAsync(PhysicalFileSystem.Instance, folder: directory["data"]);
    }

    [Test]
    public async Task Open_CopyWithoutBlocksOfAnEarlierRelease_Succeeds()
    {
        var disk = new InMemoryFileSystem();
        await (await EngineHarness.OpenAsync(disk)).DisposeAsync();
        disk.CreateFile("/data/MOUNTED-blocks").Dispose();

        await (await EngineHarness.OpenAsync(disk)).DisposeAsync();

        Assert.That(disk.FileExists("/data/MOUNTED-blocks"), Is.False);
    }

    [Test]
    public async Task Open_ClusterVolumeIsNotMounted_Fails()
    {
        using var directory = new TemporaryDirectory();
        using (SmallDisk.TryMount(directory["data/cluster"], mebibytes: 1) ?? throw new IgnoreException("Needs permission to mount a tmpfs."))
        {
            await (await OpenAsync()).DisposeAsync();
        }

        Assert.That((await Assert.ThrowsAsync<DataFolderException>(OpenAsync))!.Message, Does.Contain("cluster was a separate volume"));

        Task<EngineHarness> OpenAsync() => EngineHarness.OpenAsync(PhysicalFileSystem.Instance, folder: directory["data"]);
    }

    [TestCase("CLOCK-skew", "a")]
    [TestCase("BACKED_UP-notes", "a")]
    [TestCase("blocks/01JD8Z7C00ABCDEFGHJKMNPQR3", "chunks")]
    public async Task ForeignEntry_WithASimilarName_IsNotTheDatabases(string name, string child)
    {
        var disk = new InMemoryFileSystem();
        await (await EngineHarness.OpenAsync(disk)).DisposeAsync();
        disk.CreateDirectory($"/data/{name}/{child}");

        await (await EngineHarness.OpenAsync(disk)).DisposeAsync();
        OwnEntries.Delete(disk, new DataDirectory("/data"));

        Assert.That(disk.DirectoryExists($"/data/{name}/{child}"), Is.True);
        Assert.That(disk.List("/data"), Has.Count.EqualTo(1));
    }
}
