using Tsdb.Cluster.Joining;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Testing.Files;

namespace Tsdb.Cluster.Tests.Following;

/// <summary>A primary that has lost data gets it back from its standby, or both report that it cannot.</summary>
public sealed class PrimaryDataLossTests : StandbyFixture
{
    [Test]
    public async Task Primary_Restarted_StandbyContinuesWithoutMerge()
    {
        TestServer second = await StartCaughtUpAsync();
        await StopAsync(second);
        await First.DeleteAsync("cpu", 2, 9);
        await RestartFirstAsync();
        await First.WriteAsync("cpu", 10, 1);
        await RestartFirstAsync();

        second = await StartAsync("second", First.Address);

        await AssertConvergedAsync(First, second, 0, 1, 10);
        Assert.That(Logged("Merged"), Is.Empty);
    }

    [Test]
    public async Task Primary_Reverted_RecoversWritesAndDeletionsFromStandby([Values] bool isJustAfterResync)
    {
        First.Database.Storage.Log.Hold(from: null); // keeps the segments that the resync flushes
        TestServer second = isJustAfterResync ? await StartCaughtUpAsync() : await StartSecondAsync();
        if (!isJustAfterResync)
        {
            await First.WriteAsync("cpu", 0, 10);
            await second.WaitForSamplesAsync("cpu", 10);
            await UntilAsync(() => second.Standby.StaleReason is null);
        }

        await StopAsync(second);
        await RestartFirstAsync(() => TemporaryDirectory.Copy(Root["first"], Root["snapshot"]));
        second = await StartAsync("second", First.Address);
        await First.DeleteAsync("cpu", 1, 8);
        await First.WriteAsync("cpu", 10, 2);
        await second.WaitForSamplesAsync("cpu", 4);
        await StopAsync(second);
        await RestartFirstAsync(RevertFirst);
        await First.WriteAsync("cpu", 5, 1);

        second = await StartAsync("second", First.Address);

        await AssertConvergedAsync(First, second, 0, 5, 9, 10, 11);
    }

    [TestCase(true)]
    [TestCase(false)]
    public async Task Primary_CorruptWal_IsRepairedOrReported(bool isLastRecord)
    {
        await StopAsync(await StartCaughtUpAsync());
        await First.WriteAsync("cpu", 10, 1);
        await First.WriteAsync("cpu", 11, 1);
        TestServer second = await StartAsync("second", First.Address);
        await UntilAsync(() => second.Standby.StaleReason is null);
        await StopAsync(second);
        TemporaryDirectory.Copy(Root["first"], Root["snapshot"]); // a crash image, without a checkpoint
        (string path, byte[] wal) = Directory.GetDirectories(Root["snapshot/wal"])
            .SelectMany(shard => Directory.GetFiles(shard, "*.log").Order(StringComparer.Ordinal).TakeLast(1)) // a flushed segment may remain before it
            .Select(file => (Path: file, Bytes: File.ReadAllBytes(file))).MaxBy(file => file.Bytes.AsSpan().LastIndexOfAnyExcept((byte)0));
        wal[wal.AsSpan().LastIndexOfAnyExcept((byte)0) / (isLastRecord ? 1 : 2)] ^= 1;
        await File.WriteAllBytesAsync(path, wal);
        await RestartFirstAsync(RevertFirst);

        second = await StartAsync("second", First.Address);

        await (isLastRecord ? UntilAsync(() => second.Standby.StaleReason is null) : AssertLossIsReportedAsync(second, samples: 12));
        Assert.That(Logged("Merged acknowledged writes"), Has.Length.EqualTo(isLastRecord ? 1 : 0));

        // The standby may have lagged, so the primary cannot know that all its lost records have returned.
        await Assert.ThatAsync(() => First.ReadAsync("cpu"), Throws.TypeOf<CorruptionException>());
        if (isLastRecord)
        {
            await StopAsync(First);
            await using TimeSeriesDatabase merged = await TimeSeriesDatabase.OpenAsync(Root["first"], new() { Query = new() { AllowPartialResults = true } });
            Assert.That(await TestServer.ReadAsync(merged, "cpu"), Is.EquivalentTo(Enumerable.Range(0, 12)));
        }
    }

    [Test]
    public async Task Primary_RevertedToBeforeTheStandby_RejectsWritesUntilTheLossIsAccepted()
    {
        await RestartFirstAsync(() => TemporaryDirectory.Copy(Root["first"], Root["snapshot"]));
        First.Settings.Tenants = ["shop"];
        await StopAsync(await StartCaughtUpAsync());
        await RestartFirstAsync(RevertFirst);

        TestServer second = await StartAsync("second", First.Address);

        await AssertLossIsReportedAsync(second);
        Assert.That(second.Settings.Tenants, Is.EqualTo(["shop"]));
        await First.Standby.PromoteAsync(CancellationToken.None);
        Assert.That(First.Standby.Rejection, Is.Null);
        second = await ResyncAsync(second, "second", First);
        Assert.That(await second.ReadAsync("cpu"), Is.Empty);
        Assert.That(Root["second/cluster/former/MANIFEST"], Does.Exist);
    }

    [Test]
    public async Task Primary_Wiped_IsRepairedFromThePromotedStandby()
    {
        First.Settings.Tenants = ["shop"];
        await StopAsync(await StartCaughtUpAsync());
        await RestartFirstAsync(() =>
        {
            Directory.Move(Root["first"], Root["wiped"]);
            TemporaryDirectory.Copy(Root["wiped/cluster"], Root["first/cluster"]);
        });
        Assert.That(First.Standby.Rejection, Is.Not.Null, "The primary must detect the loss without its standby.");

        TestServer second = await StartAsync("second", First.Address);

        await AssertLossIsReportedAsync(second);
        Assert.That(() => second.Node.Settings.PullFromAsync(First.Address, CancellationToken.None), Throws.TypeOf<Grpc.Core.RpcException>());
        Assert.That(second.Settings.Tenants, Is.EqualTo(["shop"]));
        await second.Standby.PromoteAsync(CancellationToken.None);
        await StopAsync(First);
        TestServer returned = await ResyncAsync(await StartAsync("first", second.Address), "first", second);
        await returned.WaitForSamplesAsync("cpu", 10);
        Assert.That(() => second.Standby.PromoteAsync(CancellationToken.None), Throws.TypeOf<ClusterException>());
    }

    private void RevertFirst()
    {
        Directory.Delete(Root["first"], recursive: true);
        Directory.Move(Root["snapshot"], Root["first"]);
    }

    private async Task AssertLossIsReportedAsync(TestServer standby, int samples = 10)
    {
        await UntilAsync(() => standby.Standby.StaleReason?.Contains("has lost data", StringComparison.Ordinal) == true);
        Assert.That(First.Standby.StaleReason, Does.Contain("has lost data"));
        Assert.That(First.Standby.Rejection?.Message, Does.Contain("has lost data"));
        Assert.That(await standby.ReadAsync("cpu"), Has.Length.EqualTo(samples));
        Assert.That(standby.Standby.WhenRestartNeeded.IsCompleted, Is.False);
    }
}
