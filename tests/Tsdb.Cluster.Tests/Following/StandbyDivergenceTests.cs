using Tsdb.Cluster.Following;
using Tsdb.Cluster.Joining;
using Tsdb.Cluster.Security;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Storage.Files;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Cluster.Tests.Following;

/// <summary>The two nodes converge after a promotion or data loss, or report that they cannot.</summary>
public sealed class StandbyDivergenceTests : StandbyFixture
{
    private Uri _firstAddress = null!;

    [Test]
    public async Task FormerPrimary_UnreplicatedDeletion_SparesOnlyLaterWrites()
    {
        await First.WriteAsync("cpu", 4, 1, ("host", "a"));
        TestServer second = await PromoteAfterAsync(async () =>
        {
            await First.WriteAsync("cpu", 10, 2);
            await First.DeleteAsync("cpu", 1, 100);
            await First.WriteAsync("cpu", 8, 1);
        });
        await second.WriteAsync("cpu", 3, 1);
        await second.WriteAsync("cpu", 6, 1, ("host", "a"));
        await second.WriteAsync("cpu", 20, 1);
        second = await RestartPromotedAsync(second);

        TestServer returned = await StartAsync("first", second.Address);

        await AssertConvergedAsync(second, returned, 0, 3, 6, 8, 20);
    }

    [Test]
    public async Task FormerPrimary_UnreplicatedFieldsAndPolicy_MergesThem()
    {
        await First.Database.WriteLinesAsync("m copied=\"a\" 1");
        TestServer second = await PromoteAfterAsync(async () =>
        {
            await First.Database.WriteLinesAsync("m tail=\"b\",both=\"old\" 2");
            await TypedData.SchemaOf(First.Database).ChangeAsync([new("db", Model.Schema.PolicyEntry.Undeclared("", "p"))], CancellationToken.None);
        });
        await second.Database.WriteLinesAsync("m both=\"c\" 2");

        TestServer returned = await StartAsync("first", second.Address);

        await AssertConvergedAsync(second, returned, 0, 1, 2, 3, 4, 5, 6, 7, 8, 9);
        foreach (TestServer server in (TestServer[])[second, returned])
        {
            Assert.That(server.Database.DescribeCatalog(), Is.EqualTo("m.both:Text m.copied:Text m.tail:Text p"));
            Assert.That(server.Database.DescribeValues(), Is.EqualTo("a b c"));
        }
    }

    [Test]
    public async Task FormerPrimary_OverwriteInItsTail_IsMerged()
    {
        TestServer second = await PromoteAfterAsync(async () =>
        {
            await First.Database.WriteLinesAsync("m s=\"old\" 1");
            await First.DeleteAsync("cpu", 9, 9); // so that the two writes are sent in different parts
            await First.Database.WriteLinesAsync("m s=\"new\" 1");
        });

        TestServer returned = await StartAsync("first", second.Address);

        await AssertConvergedAsync(second, returned, 0, 1, 2, 3, 4, 5, 6, 7, 8);
        Assert.That(new[] { second, returned }.Select(server => server.Database.DescribeValues()), Has.All.EqualTo("new"));
    }

    [Test]
    public async Task FormerPrimary_OverwriteOfReplicatedValues_YieldsOnlyToLaterWrites()
    {
        await First.Database.WriteLinesAsync("m a=\"a0\",b=\"b0\",c=\"c0\" 1");
        TestServer second = await PromoteAfterAsync(async () => await First.Database.WriteLinesAsync("m a=\"a1\",b=\"b1\",c=\"c1\" 1"));
        await second.Database.WriteLinesAsync("m b=\"b2\",c=\"c0\" 1");
        second = await RestartPromotedAsync(second);

        TestServer returned = await StartAsync("first", second.Address);

        await AssertConvergedAsync(second, returned, 0, 1, 2, 3, 4, 5, 6, 7, 8, 9);
        Assert.That(new[] { second, returned }.Select(server => server.Database.DescribeValues()), Has.All.EqualTo("a1 b2 c0"));
    }

    [Test]
    public async Task FormerPrimary_SamplesThatThePromotedNodeDeleted_StayDeleted()
    {
        TestServer second = await PromoteAfterAsync(() => First.WriteAsync("cpu", 10, 10));
        await second.DeleteAsync("cpu", 2, 11);
        await second.DeleteAsync("cpu", 14, 18); // matches nothing on the promoted node
        await second.WriteAsync("cpu", 15, 1);
        second = await RestartPromotedAsync(second);

        TestServer returned = await StartAsync("first", second.Address);

        await AssertConvergedAsync(second, returned, 0, 1, 12, 13, 15, 19);
    }

    [TestCase(true)]
    [TestCase(false)]
    public async Task FormerPrimary_WalIsGone_KeepsItsDataAndLogsTheDeletion(bool isOwnWal)
    {
        await First.DeleteAsync("replicated", 0, 4);
        TestServer second = await PromoteAfterAsync(async () =>
        {
            await First.DeleteAsync("cpu", 0, 4);
            if (isOwnWal)
            {
                await RestartFirstAsync(); // releases the WAL retained for the standby
                await First.WriteAsync("other", 0, 1); // a WAL without samples is not flushed
                await First.Database.CompactAsync();
            }
        });
        await second.WriteAsync("cpu", 20, 1);
        if (!isOwnWal)
        {
            await StopAsync(second);
            await using (var unheld = await Embedded.TimeSeriesDatabase.OpenAsync(Root["second"]))
            {
                await unheld.CompactAsync();
            }

            second = await StartAsync("second");
        }

        TestServer returned = await ResyncAsync(await StartAsync("first", second.Address), "first", second);

        await returned.WaitForSamplesAsync("cpu", 11);
        Assert.That(Logged("Repeat it there"), Has.Length.EqualTo(1).And.All.Contain("{__name__=\"cpu\"} from 1970"));
        Assert.That(Root["first/cluster/former/MANIFEST"], Does.Exist);
    }

    [Test]
    public async Task FormerPrimary_OverwriteThatThePrimaryCannotDate_KeepsItsDataAndReportsIt()
    {
        await First.Database.WriteLinesAsync("m s=\"old\" 1");
        TestServer second = await PromoteAfterAsync(async () => await First.Database.WriteLinesAsync("m s=\"new\" 1"));
        await second.WriteAsync("cpu", 20, 1);
        await StopAsync(second);
        await using (var unheld = await Embedded.TimeSeriesDatabase.OpenAsync(Root["second"]))
        {
            await unheld.CompactAsync();
        }

        second = await StartAsync("second");
        TestServer returned = await ResyncAsync(await StartAsync("first", second.Address), "first", second);

        await returned.WaitForSamplesAsync("cpu", 11);
        Assert.That(Logged("cannot tell whether 1 samples are newer"), Is.Not.Empty);
        Assert.That(Root["first/cluster/former/MANIFEST"], Does.Exist);
    }

    [Test]
    public async Task FormerPrimary_WholeTailWasFlushed_KeepsItsDataAndReportsIt()
    {
        TestServer second = await PromoteAfterAsync(() => First.WriteAsync("cpu", 10, 10));
        await using (var unheld = await Embedded.TimeSeriesDatabase.OpenAsync(Root["first"]))
        {
            await unheld.CompactAsync(); // releases the WAL, as a flush does once the standby has been away for an hour
        }

        TestServer returned = await StartAsync("first", second.Address);
        await UntilAsync(() => returned.Standby.StaleReason is null || returned.Standby.WhenRestartNeeded.IsCompleted);

        Assert.That(Logged("cannot be merged, and are kept in cluster/former"), Has.Length.EqualTo(1));
        returned = await ResyncAsync(returned, "first", second);
        await returned.WaitForSamplesAsync("cpu", 10);
        Assert.That(Root["first/cluster/former/MANIFEST"], Does.Exist);
    }

    [Test]
    public async Task FormerPrimary_FlushesAfterItsRestart_StillMergesItsTail([Values] bool follows)
    {
        TestServer second = await PromoteAfterAsync(() => First.WriteAsync("cpu", 10, 2));
        Uri unreachable = second.Address;
        await StopAsync(second);

        // The role that it has stored when its merge is interrupted, or when it has found its successor.
        var directory = new ClusterDirectory(PhysicalFileSystem.Instance, Root["first"]);
        NodeRole role = NodeRole.TryRead(directory)!;
        role = follows
            ? role with { Term = role.Term + 1, Follows = $"{unreachable}", Source = role.Log, KeepsFormer = true }
            : role with { Successor = new Successor($"{unreachable}", role.Term + 1) };
        role.Write(directory);
        TestServer returned = await StartAsync("first", follows ? unreachable : null);
        await returned.Database.CompactAsync();
        await StopAsync(returned);
        Assert.That(Directory.GetFiles(Root["first/wal"], "*.log", SearchOption.AllDirectories), Is.Not.Empty);

        second = await StartAsync("second");
        returned = await StartAsync("first", second.Address);

        await AssertConvergedAsync(second, returned, 0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11);
    }

    [Test]
    public async Task FormerPrimary_FlushedWithoutTail_NeedsNoResync()
    {
        TestServer second = await PromoteAfterAsync(async () => await First.Database.CompactAsync());

        TestServer returned = await StartAsync("first", second.Address);

        await AssertConvergedAsync(second, returned, 0, 1, 2, 3, 4, 5, 6, 7, 8, 9);
    }

    [Test]
    public async Task FormerPrimary_DeletionJournalIsCorrupt_ReturnsNoSamples()
    {
        TestServer second = await PromoteAfterAsync(() => First.WriteAsync("cpu", 10, 10));
        await second.DeleteAsync("cpu", 10, 19);
        await File.AppendAllTextAsync(Root["second/cluster/deletions"], "x");
        second = await RestartPromotedAsync(second);

        await ResyncAsync(await StartAsync("first", second.Address), "first", second);

        Assert.That(await second.ReadAsync("cpu"), Has.Length.EqualTo(10));
        Assert.That(Root["first/cluster/former/MANIFEST"], Does.Exist);
    }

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

    private async Task<TestServer> StartCaughtUpAsync()
    {
        await First.WriteAsync("cpu", 0, 10);
        TestServer second = await StartSecondAsync();
        await UntilAsync(() => second.Standby.StaleReason is null);
        return second;
    }

    // Both nodes get seconds 0 to 9 of "cpu". The primary then runs the tail alone and stops, and the standby is promoted.
    private async Task<TestServer> PromoteAfterAsync(Func<Task> tail)
    {
        await StopAsync(await StartCaughtUpAsync());
        await tail();
        _firstAddress = First.Address;
        await StopAsync(First);
        TestServer second = await StartAsync("second", _firstAddress);
        await second.Standby.PromoteAsync(CancellationToken.None);
        return second;
    }

    private async Task<TestServer> RestartPromotedAsync(TestServer second)
    {
        await StopAsync(second);
        return await StartAsync("second", _firstAddress);
    }

    private async Task RestartFirstAsync(Action? whileStopped = null)
    {
        await StopAsync(First);
        whileStopped?.Invoke();
        First = await StartAsync("first");
    }

    private async Task<TestServer> ResyncAsync(TestServer server, string name, TestServer primary)
    {
        await server.Standby.WhenRestartNeeded.WaitAsync(Eventually.MaxWait);
        await StopAsync(server);
        return await StartAsync(name, primary.Address);
    }

    private async Task AssertConvergedAsync(TestServer primary, TestServer standby, params double[] expected)
    {
        await UntilAsync(() => standby.Standby.StaleReason is null);
        Assert.That(await primary.ReadAsync("cpu"), Is.EquivalentTo(expected));
        Assert.That(await standby.ReadAsync("cpu"), Is.EquivalentTo(expected));
        Assert.That(Logged("Full resync: copying"), Has.Length.EqualTo(1));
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
