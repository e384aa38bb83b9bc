using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>When a real disk is full or flushes fail, writes are rejected with Retry-After, queries continue, and no acknowledged write is lost.</summary>
public sealed class FullDiskTests
{
    private TemporaryDirectory _directory = null!;

    [SetUp]
    public void CreateDirectory() => _directory = new TemporaryDirectory();

    [TearDown]
    public void DeleteDirectory() => _directory.Dispose();

    [Test]
    public async Task Write_DiskFull_Returns503UntilSpaceIsFreedAndLosesNothing()
    {
        using SmallDisk? disk = SmallDisk.TryMount(_directory["disk"], mebibytes: 48);
        if (disk is null)
        {
            throw new IgnoreException("No permission to mount a file system.");
        }

        string data = Path.Combine(_directory["disk"], "data");
        var writer = new BallastWriter();
        await using (ServerProcess server = await ServerProcess.StartAsync(data, "--storage-shard-count", "1", "--storage-wal-segment-bytes", "1MiB"))
        {
            await writer.WriteAsync(server, requests: 20);
            disk.Fill();
            await writer.WriteUntilRejectedAsync(server, "is full: writes are rejected until space is freed");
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
    public async Task Delete_DiskFull_SucceedsAndRemovesBlocks(bool isBtrfs)
    {
        using SmallDisk? disk = isBtrfs ? SmallDisk.TryMountBtrfs(_directory["disk"]) : SmallDisk.TryMount(_directory["disk"], mebibytes: 48);
        if (disk is null)
        {
            throw new IgnoreException("Cannot mount a file system of this type.");
        }

        string data = Path.Combine(_directory["disk"], "data");
        await using (ServerProcess server = await ServerProcess.StartAsync(data, "--storage-shard-count", "1", "--storage-wal-segment-bytes", "1MiB"))
        {
            var writer = new BallastWriter();
            await writer.WriteAsync(server, requests: 20);
            await PostAsync(server, "compact");
            disk.Fill();
            await writer.WriteUntilRejectedAsync(server, "is full: writes are rejected until space is freed");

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
        using HttpResponseMessage response = await server.Client.PostAsync($"/api/v1/admin/tsdb/{action}", null);
        Assert.That((int)response.StatusCode, Is.EqualTo(204), await response.Content.ReadAsStringAsync());
    }

    [Test]
    [Category(DrawnMachines.Off)] // it replaces blocks/, which must not be a mount point
    public async Task Write_FlushesFail_Returns503WhenMemoryIsFullAndThenRecovers()
    {
        string data = _directory["data"];
        string blocks = Path.Combine(data, "blocks");
        var writer = new BallastWriter();
        await using (ServerProcess server = await ServerProcess.StartAsync(data, "--storage-shard-count", "1", "--storage-memtable-bytes", "1MiB"))
        {
            // Replace the blocks directory with a file, so that every flush fails and is retried.
            Directory.Delete(blocks);
            await File.WriteAllTextAsync(blocks, "");
            await writer.WriteUntilRejectedAsync(server, "The write rate exceeds disk throughput: 2 memtables of this shard are waiting to be flushed");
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
