using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>When a real disk is full or flushes fail, writes are rejected with Retry-After, queries continue, and no acknowledged write is lost.</summary>
public sealed class FullDiskTests
{
    private TemporaryDirectory _folder = null!;

    [SetUp]
    public void CreateFolder() => _folder = new TemporaryDirectory();

    [TearDown]
    public void DeleteFolder() => _folder.Dispose();

    [Test]
    public async Task Write_DiskFull_Answers503UntilThereIsSpaceAndLosesNothing()
    {
        using SmallDisk? disk = SmallDisk.TryMount(_folder["disk"], mebibytes: 48);
        if (disk is null)
        {
            throw new IgnoreException("No permission to mount a file system.");
        }

        string data = Path.Combine(_folder["disk"], "data");
        var writer = new BallastWriter();
        await using (ServerProcess server = await ServerProcess.StartAsync(data, "--storage-shard-count", "1", "--storage-wal-segment-bytes", "1MiB"))
        {
            await writer.WriteAsync(server, requests: 20);
            disk.Fill();
            await writer.WriteUntilRefusedAsync(server, "is full: writes are rejected until space is freed");
            await writer.CheckAsync(server);

            disk.Free();
            await writer.WriteAsync(server, requests: 20);
            await writer.CheckAsync(server);
            await server.KillAsync();
        }

        await using (ServerProcess again = await ServerProcess.StartAsync(data, "--storage-shard-count", "1"))
        {
            await writer.CheckAsync(again);
        }
    }

    [TestCase(false)]
    [TestCase(true)]
    public async Task Delete_DiskFull_MakesRoomForWrites(bool isBtrfs)
    {
        using SmallDisk? disk = isBtrfs ? SmallDisk.TryMountBtrfs(_folder["disk"]) : SmallDisk.TryMount(_folder["disk"], mebibytes: 48);
        if (disk is null)
        {
            throw new IgnoreException("Cannot mount a file system of this type.");
        }

        string data = Path.Combine(_folder["disk"], "data");
        await using (ServerProcess server = await ServerProcess.StartAsync(data, "--storage-shard-count", "1", "--storage-wal-segment-bytes", "1MiB"))
        {
            var writer = new BallastWriter();
            await writer.WriteAsync(server, requests: 20);
            await PostAsync(server, "compact");
            disk.Fill();
            await writer.WriteUntilRefusedAsync(server, "is full: writes are rejected until space is freed");

            await PostAsync(server, "delete_series?match[]={__name__=~\".%2B\"}");
            Assert.That(await server.Client.GetStringAsync("/api/v1/labels"), Does.Contain("\"data\":[]"));
            await PostAsync(server, "clean_tombstones");
            Assert.That(Directory.GetDirectories(Path.Combine(data, "blocks")), Is.Empty);
            await server.KillAsync();
        }

        await using ServerProcess again = await ServerProcess.StartAsync(data, "--storage-shard-count", "1");
        Assert.That(await again.Client.GetStringAsync("/api/v1/labels"), Does.Contain("\"data\":[]"));
    }

    private static async Task PostAsync(ServerProcess server, string action)
    {
        using HttpResponseMessage answer = await server.Client.PostAsync($"/api/v1/admin/tsdb/{action}", null);
        Assert.That((int)answer.StatusCode, Is.EqualTo(204), await answer.Content.ReadAsStringAsync());
    }

    [Test]
    public async Task Write_DiskTakesLogButNoBlocks_Answers503OnceMemoryIsFullAndGoesOnWhenItTakesThem()
    {
        string data = _folder["data"];
        string blocks = Path.Combine(data, "blocks");
        var writer = new BallastWriter();
        await using (ServerProcess server = await ServerProcess.StartAsync(data, "--storage-shard-count", "1", "--storage-memtable-bytes", "1MiB"))
        {
            // Replace the blocks directory with a file, so that every flush fails and is retried.
            Directory.Delete(blocks);
            await File.WriteAllTextAsync(blocks, "");
            await writer.WriteUntilRefusedAsync(server, "The write rate exceeds the disk's throughput: 2 memtables of this shard are waiting to be flushed");
            await writer.CheckAsync(server);

            File.Delete(blocks);
            Directory.CreateDirectory(blocks);
            await writer.WriteAsync(server, requests: 20);
            await writer.CheckAsync(server);
            await server.KillAsync();
        }

        await using (ServerProcess again = await ServerProcess.StartAsync(data, "--storage-shard-count", "1"))
        {
            await writer.CheckAsync(again);
        }
    }
}
