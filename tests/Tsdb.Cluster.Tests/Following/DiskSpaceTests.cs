using Microsoft.Extensions.Time.Testing;
using Tsdb.Cluster.Following;
using Tsdb.Embedded;
using Tsdb.Model.Labels;
using Tsdb.Storage.Files;
using Tsdb.Testing.Files;

namespace Tsdb.Cluster.Tests.Following;

/// <summary>Nodes on small, full and separate volumes.</summary>
public sealed class DiskSpaceTests : StandbyFixture
{
    [Test]
    public async Task Resync_BlocksVolumeIsFull_WaitsWithoutCopyingAndResumes()
    {
        using SmallDisk root = Mount("second", 1), wal = Mount("second/wal", 512), blocks = Mount("second/blocks", 8);
        const int Count = 300_000; // more than the root volume holds
        (var batch, var random) = (new SampleBatch(), new Random(1));
        LabelSet noise = LabelSet.OfMetric("noise");
        for (int i = 0; i < Count; i++)
        {
            batch.Add(noise, i, random.NextDouble());
        }

        await First.Database.WriteAsync(batch);
        await First.Database.CompactAsync();
        blocks.Fill();

        Task<TestServer> starting = StartSecondAsync();
        await UntilAsync(() => Logged("does not fit").Length > 0 || starting.IsCompleted);
        blocks.Free();
        TestServer second = await starting;
        int count = (await second.ReadAsync("noise")).Length;
        await StopAsync(second);

        Assert.That(count, Is.EqualTo(Count));
        Assert.That(Logged("does not fit").Single(), Does.Contain($"needs 3 MiB of free disk space in {Root["second/blocks"]}"));
        Assert.That(Logged("Full resync: copying"), Has.Length.EqualTo(1));
    }

    [Test]
    public void FindObstacle_CopyFilledTheDisk_PausesUntilSomethingChanges()
    {
        const long Bytes = 100 << 20;
        (var disk, var time) = (new InMemoryFileSystem { Space = (2 * Bytes, 10 * Bytes) }, new FakeTimeProvider());
        var space = new ResyncSpace(disk, new DataDirectory("/data"), time);
        space.RecordFailure(Bytes, Bytes / 2, "quota exceeded");
        time.Advance(TimeSpan.FromMinutes(1));

        Assert.That(space.FindObstacle(Bytes), Does.Contain("more than 100 MiB").And.Contain("quota exceeded"));
        Assert.That(space.FindObstacle(Bytes / 4), Is.Null);
        disk.Space = (3 * Bytes, 10 * Bytes);
        Assert.That(space.FindObstacle(Bytes), Is.Null);
        disk.Space = (2 * Bytes, 10 * Bytes);
        time.Advance(TimeSpan.FromHours(1));
        Assert.That(space.FindObstacle(Bytes), Is.Null);
    }

    [Test]
    public async Task Start_PairOnAFullDisk_ServesReads([Values] bool isStandby)
    {
        using SmallDisk disk = Mount("second", 64);
        TestServer server = await (isStandby ? StartSecondAsync() : StartAsync("second"));
        await (isStandby ? First : server).WriteAsync("kept", 0, 10);
        await server.WaitForSamplesAsync("kept", 10);
        await StopAsync(server);
        disk.Fill();

        server = await StartAsync("second", isStandby ? First.Address : null);
        double[] values = await server.ReadAsync("kept");
        await StopAsync(server);

        Assert.That(values, Has.Length.EqualTo(10));
    }

    [Test]
    public async Task Reserve_SeparateVolumeFills_CountsAsFullAndFreesSpaceThere([Values("wal", "blocks")] string name)
    {
        using SmallDisk disk = Mount($"member/{name}", 16);
        Directory.CreateDirectory(Root["member/cluster"]);
        await using var reserve = new DiskReserve(Root["member"], isMember: true, PhysicalFileSystem.Instance, TimeProvider.System, Log);
        Assert.That(reserve.IsFull, Is.False);

        disk.Fill();
        await UntilAsync(() => reserve.IsFull && new DriveInfo(Root[$"member/{name}"]).AvailableFreeSpace > 0);
        disk.Free();
        await UntilAsync(() => !reserve.IsFull);
    }

    private SmallDisk Mount(string name, int mebibytes) =>
        SmallDisk.TryMount(Root[name], mebibytes) ?? throw new IgnoreException("Mounting a tmpfs is not permitted.");
}
