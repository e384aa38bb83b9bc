using Tsdb.Cluster.Following;
using Tsdb.Cluster.Security;
using Tsdb.Storage.Files;

namespace Tsdb.Cluster.Tests.Following;

/// <summary>The two nodes converge after a promotion, or report that they cannot.</summary>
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
}
