using Tsdb.Cluster.Nodes;
using Tsdb.Testing.Processes;

namespace Tsdb.Cluster.Tests.Nodes;

public sealed class KnownNodesTests
{
    [Test]
    public async Task List_StandbyAndPrimary_TrackEachOthersStatus()
    {
        await using var fixture = new ClusterFixture();
        ClusterNode first = await fixture.StartAsync("first");
        Uri address = first.Listener.Address;
        ClusterNode second = await fixture.StartAsync("second", address, first.CreateToken());

        NodeStatus standby = await OtherAsync(first, _ => true);
        Assert.That(standby.Id, Is.EqualTo(second.Identity.Id.ToString()));
        Assert.That(standby.Follows, Is.EqualTo(address.ToString()));
        Assert.That(standby.ClusterAddress, Is.EqualTo(second.Listener.Address.ToString()));
        Assert.That(standby.Version, Is.EqualTo("1.2.3"));
        Assert.That(standby.ClientAddress, Is.EqualTo("http://127.0.0.1:9201/"));
        NodeStatus primary = await OtherAsync(second, node => node.Heard is not null);
        Assert.That(primary.Id, Is.EqualTo(first.Identity.Id.ToString()));
        Assert.That(primary.Follows, Is.Empty);

        await first.DisposeAsync();
        NodeStatus gone = await OtherAsync(second, node => node.Trouble is not null);
        Assert.That(gone.Id, Is.EqualTo(primary.Id));

        await fixture.StartAsync("first", port: address.Port);
        NodeStatus back = await OtherAsync(second, node => node.Trouble is null);
        Assert.That(back.Heard, Is.GreaterThan(gone.Heard!.Value));
    }

    [TestCase("http://0.0.0.0:9201", true)]
    [TestCase("http://[::]:9201", true)]
    [TestCase("http://127.0.0.1:9201", false)]
    [TestCase("http://localhost:9201", false)]
    public void Reachable_WildcardAddress_UsesMachineName(string listening, bool isWildcard) => Assert.That(
        LocalNode.Reachable(new Uri(listening)), Is.EqualTo(new Uri(isWildcard ? $"http://{Environment.MachineName}:9201" : listening)));

    // Waits until the only other known node meets a condition.
    private static async Task<NodeStatus> OtherAsync(ClusterNode node, Predicate<NodeStatus> condition)
    {
        NodeStatus? found = null;
        await Eventually.HoldsAsync(
            () => Task.FromResult((found = node.Known.List().Skip(1).SingleOrDefault()) is { } other && condition(other)),
            Eventually.MaxWait,
            () => $"Last known status: {found}.");
        return found!;
    }
}
