using Tsdb.Cluster.Following;
using Tsdb.Cluster.Joining;
using Tsdb.Model.Metadata;
using Tsdb.Testing.Processes;

namespace Tsdb.Cluster.Tests.Following;

/// <summary>A standby replicates its primary's data, and can be promoted.</summary>
public sealed class StandbyTests : StandbyFixture
{
    [Test]
    public async Task Standby_ReplicatesExistingAndNewData()
    {
        await First.WriteAsync("old", 0, 100);
        await First.Database.CompactAsync();
        await First.WriteAsync("cpu", 0, 10);
        TestServer second = await StartSecondAsync();
        await First.WriteAsync("cpu", 10, 10);
        First.Database.Metadata.Set("cpu"u8, MetricType.Gauge, "Load."u8, ""u8);
        await First.Database.Databases.AddAsync("telegraf");
        await First.DeleteAsync("old", 0, 49);

        await second.WaitForSamplesAsync("cpu", 20);
        await second.WaitForSamplesAsync("old", 50);
        await Eventually.HoldsAsync(
            () => Task.FromResult(second.Database.Metadata.List().Count == 1 && second.Database.Databases.All.Contains("telegraf")),
            Eventually.MaxWait,
            () => "The metadata or the database name was not replicated.");
        await UntilAsync(() => second.Standby.Rejection!.Message.Contains("its primary http://first:9201", StringComparison.Ordinal));
        Assert.That(First.Standby.Rejection, Is.Null);
    }

    [Test]
    public async Task Standby_FullResync_DoesNotCopyTheTokenFile()
    {
        await File.WriteAllTextAsync(Root["first/TOKENS"], "the primary's");
        await First.WriteAsync("cpu", 0, 10);

        TestServer second = await StartSecondAsync();

        await second.WaitForSamplesAsync("cpu", 10);
        Assert.That(Directory.GetFiles(Root["second"]).Select(Path.GetFileName), Has.Member("MANIFEST").And.No.Member("TOKENS"));
    }

    [Test]
    public async Task Standby_Restarted_CatchesUp()
    {
        TestServer second = await StartSecondAsync();
        await First.WriteAsync("cpu", 0, 10);
        await second.WaitForSamplesAsync("cpu", 10);
        await StopAsync(second);
        await First.WriteAsync("cpu", 10, 10);

        second = await StartAsync("second", First.Address);

        await second.WaitForSamplesAsync("cpu", 20);
    }

    [Test]
    public async Task Standby_WalNoLongerRetained_RunsFullResync()
    {
        TestServer second = await StartSecondAsync();
        await First.WriteAsync("cpu", 0, 10);
        await second.WaitForSamplesAsync("cpu", 10);
        await StopAsync(second);
        int port = First.Address.Port;
        await StopAsync(First);
        First = await StartAsync("first", port: port); // a restarted primary retains no WAL for a standby that has not reconnected
        await First.WriteAsync("cpu", 10, 10);
        await First.Database.CompactAsync();
        await First.WriteAsync("cpu", 20, 10);

        second = await StartAsync("second", First.Address);
        await second.Standby.WhenRestartNeeded.WaitAsync(Eventually.MaxWait);
        await StopAsync(second);
        second = await StartAsync("second", First.Address);

        await second.WaitForSamplesAsync("cpu", 30);
    }

    [Test]
    public async Task Promote_PrimaryIsReachable_IsRejected()
    {
        TestServer second = await StartSecondAsync();

        Assert.That(() => second.Standby.PromoteAsync(CancellationToken.None), Throws.TypeOf<ClusterException>().With.Message.Contain("Stop it first"));
        Assert.That(() => First.Standby.PromoteAsync(CancellationToken.None), Throws.TypeOf<ClusterException>().With.Message.Contain("primary already"));
        await First.WriteAsync("cpu", 0, 10);
        await second.WaitForSamplesAsync("cpu", 10);
    }

    [Test]
    public async Task Promote_PrimaryIsDown_SucceedsAndFormerPrimaryFollows()
    {
        TestServer second = await StartSecondAsync();
        await First.WriteAsync("cpu", 0, 10);
        await second.WaitForSamplesAsync("cpu", 10);
        int port = First.Address.Port;
        await StopAsync(First);

        Promotion promotion = await second.Standby.PromoteAsync(CancellationToken.None);
        Assert.That(promotion.CompleteThrough, Is.Not.Null.And.LessThanOrEqualTo(promotion.At));
        Assert.That(second.Standby.Rejection, Is.Null);
        await second.WriteAsync("cpu", 10, 10);

        TestServer returned = await StartAsync("first", port: port);
        Assert.That(returned.Standby.Rejection?.Message, Does.Contain("its standby was promoted"));
        Assert.That(returned.Node.Known.List().Select(node => node.Task), Is.EqualTo(["takes no writes", "takes writes"]));
        await StopAsync(returned);

        returned = await StartAsync("first", second.Address);
        await second.WriteAsync("cpu", 20, 10);
        await returned.WaitForSamplesAsync("cpu", 30);
    }

    [Test]
    public async Task FormerPrimary_UnreplicatedWrites_AreMerged()
    {
        TestServer second = await StartSecondAsync();
        await First.WriteAsync("cpu", 0, 10);
        await second.WaitForSamplesAsync("cpu", 10);
        Uri first = First.Address;
        await StopAsync(second);
        await First.WriteAsync("cpu", 10, 10);
        await StopAsync(First);
        second = await StartAsync("second", first);
        await second.Standby.PromoteAsync(CancellationToken.None);
        await second.WriteAsync("cpu", 20, 10);

        TestServer returned = await StartAsync("first", second.Address);

        await second.WaitForSamplesAsync("cpu", 30);
        await returned.WaitForSamplesAsync("cpu", 30);
        Assert.That(Logged("Full resync: copying"), Has.Length.EqualTo(1), "The former primary must resume from the new primary's WAL.");
    }

    [Test]
    public async Task Promoted_RestartedWithSameOptions_RemainsPrimary()
    {
        TestServer second = await StartSecondAsync();
        Uri first = First.Address;
        await StopAsync(First);
        await second.Standby.PromoteAsync(CancellationToken.None);
        await second.WriteAsync("cpu", 0, 10);
        await StopAsync(second);

        second = await StartAsync("second", first);

        Assert.That(second.Standby.Rejection, Is.Null);
        Assert.That(await second.ReadAsync("cpu"), Has.Length.EqualTo(10));
    }

    [Test]
    public async Task Promoted_ReplacedByItsFormerPrimary_FollowsItAgain()
    {
        Uri first = First.Address;
        TestServer second = await FailOverAsync();
        TestServer returned = await StartAsync("first", second.Address, port: first.Port);
        await second.WriteAsync("cpu", 10, 10);
        await returned.WaitForSamplesAsync("cpu", 20);
        await UntilAsync(() => returned.Standby.StaleReason is null);
        await StopAsync(second);
        await returned.Standby.PromoteAsync(CancellationToken.None);
        await returned.WriteAsync("cpu", 20, 10);
        returned.Settings.Tenants = ["shop"];

        second = await StartAsync("second", first);

        Assert.That(second.Standby.Rejection?.Message, Does.Contain("is a standby"));
        await second.WaitForSamplesAsync("cpu", 30);
        await UntilAsync(() => second.Settings.Tenants is ["shop"]);
    }

    [Test]
    public async Task FormerPrimary_RestartedWhileItsSuccessorIsDown_RejectsWritesUntilPromoted()
    {
        Uri first = First.Address;
        TestServer second = await FailOverAsync();
        await second.WriteAsync("cpu", 10, 5);
        TestServer returned = await StartAsync("first", port: first.Port);
        Assert.That(() => returned.Standby.PromoteAsync(CancellationToken.None), Throws.TypeOf<ClusterException>());
        await StopAsync(returned);
        await StopAsync(second);

        returned = await StartAsync("first", port: first.Port);

        Assert.That(returned.Standby.Rejection?.Message, Does.Contain("its standby was promoted"));
        Assert.That(returned.Standby.NotReadyReason, Is.Not.Null);
        await returned.Standby.PromoteAsync(CancellationToken.None);
        Assert.That(returned.Standby.Rejection, Is.Null);
        await returned.WriteAsync("cpu", 20, 10);
        second = await StartAsync("second", first);
        await second.Standby.WhenRestartNeeded.WaitAsync(Eventually.MaxWait);
        await StopAsync(second);
        second = await StartAsync("second", first);
        await second.WaitForSamplesAsync("cpu", 20);
        Assert.That(Root["second/cluster/former/MANIFEST"], Does.Exist);
    }

    [Test]
    public async Task Follow_DirectoryWithExistingData_IsRejected()
    {
        await using (var other = await Embedded.TimeSeriesDatabase.OpenAsync(Root["second"]))
        {
            other.Write(Model.Labels.LabelSet.OfMetric("precious"), 1, 1);
        }

        Assert.That(() => StartSecondAsync(), Throws.TypeOf<ClusterException>().With.Message.Contain("data of its own"));
    }

    // Both nodes get 10 samples of "cpu". The primary then stops, and the standby is promoted.
    private async Task<TestServer> FailOverAsync()
    {
        TestServer second = await StartSecondAsync();
        await First.WriteAsync("cpu", 0, 10);
        await second.WaitForSamplesAsync("cpu", 10);
        await StopAsync(First);
        await second.Standby.PromoteAsync(CancellationToken.None);
        return second;
    }
}
