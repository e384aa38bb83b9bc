using Tsdb.Cluster.Nodes;
using Tsdb.Testing.Processes;

namespace Tsdb.Cluster.Tests.Nodes;

public sealed class KnownNodesTests
{
    [Test]
    public async Task FollowerAndFollowed_KnowEachOther_AndWhoIsGone()
    {
        await using var bed = new ClusterBed();
        ClusterNode first = await bed.StartAsync("first");
        Uri address = first.Listener.Address;
        ClusterNode second = await bed.StartAsync("second", address, first.CreateToken());

        NodeStatus follower = await OtherAsync(first, _ => true);
        Assert.That(follower.Id, Is.EqualTo(second.Identity.Id.ToString()));
        Assert.That(follower.Follows, Is.EqualTo(address.ToString()));
        Assert.That(follower.ClusterAddress, Is.EqualTo(second.Listener.Address.ToString()));
        Assert.That(follower.Version, Is.EqualTo("1.2.3"));
        Assert.That(follower.ClientAddress, Is.EqualTo("http://127.0.0.1:9201/"));
        NodeStatus followed = await OtherAsync(second, node => node.Heard is not null);
        Assert.That(followed.Id, Is.EqualTo(first.Identity.Id.ToString()));
        Assert.That(followed.Follows, Is.Empty);

        await first.DisposeAsync();
        NodeStatus gone = await OtherAsync(second, node => node.Trouble is not null);
        Assert.That(gone.Id, Is.EqualTo(followed.Id));

        await bed.StartAsync("first", port: address.Port);
        NodeStatus back = await OtherAsync(second, node => node.Trouble is null);
        Assert.That(back.Heard, Is.GreaterThan(gone.Heard!.Value));
    }

    [TestCase("http://0.0.0.0:9201", true)]
    [TestCase("http://[::]:9201", true)]
    [TestCase("http://127.0.0.1:9201", false)]
    [TestCase("http://localhost:9201", false)]
    public void Reachable_ListenerOnEveryAddress_IsTheMachine(string listening, bool isEvery) => Assert.That(
        LocalNode.Reachable(new Uri(listening)), Is.EqualTo(new Uri(isEvery ? $"http://{Environment.MachineName}:9201" : listening)));

    // Waits until the only other known node meets a condition.
    private static async Task<NodeStatus> OtherAsync(ClusterNode node, Predicate<NodeStatus> condition)
    {
        NodeStatus? found = null;
        await Eventually.HoldsAsync(
            () => Task.FromResult((found = node.Known.List().Skip(1).SingleOrDefault()) is { } other && condition(other)),
            Eventually.Patience,
            () => $"Last known status: {found}.");
        return found!;
    }
}
