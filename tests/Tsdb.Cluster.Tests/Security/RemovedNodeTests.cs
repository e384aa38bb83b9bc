using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Grpc.Core;
using Tsdb.Cluster.Joining;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Security;

namespace Tsdb.Cluster.Tests.Security;

/// <summary>A removed node is rejected although it still has its certificate and the CA key.</summary>
public sealed class RemovedNodeTests
{
    [Test]
    public async Task Call_FromRemovedNodeOnOpenConnection_IsRejectedWithReason()
    {
        await using var fixture = new ClusterFixture();
        ClusterNode first = await fixture.StartAsync("first");
        ClusterNode removed = await fixture.StartAsync("second", first.Listener.Address, first.CreateToken());
        var calls = new Protocol.Nodes.NodesClient(removed.Channels.To(first.Listener.Address));
        await calls.GreetAsync(new Node { Id = removed.Identity.Id.ToString() });

        first.Identity.IsRemoved = id => id == removed.Identity.Id;

        RpcException rejection = (await Assert.ThrowsAsync<RpcException>(async () => await calls.GreetAsync(new Node())))!;
        Assert.That(rejection.StatusCode, Is.EqualTo(StatusCode.FailedPrecondition));
        Assert.That(rejection.Status.Detail, Is.EqualTo(MemberChanges.RemovedMessage));
    }

    [Test]
    public async Task Authenticate_RemovedNodeWithNewCertificate_ReturnsNull()
    {
        await using var fixture = new ClusterFixture();
        ClusterNode first = await fixture.StartAsync("first");
        ClusterNode removed = await fixture.StartAsync("second", first.Listener.Address, first.CreateToken());
        Assert.That(first.Identity.Authenticate(removed.Identity.Certificate), Is.EqualTo(removed.Identity.Id));

        first.Identity.IsRemoved = id => id == removed.Identity.Id;

        using ECDsa key = Certificates.CreateKey();
        using X509Certificate2 renewed = removed.Identity.Authority.Sign(Certificates.Request(removed.Identity.Id.ToString(), key), DateTimeOffset.UtcNow);
        Assert.That(first.Identity.Authenticate(removed.Identity.Certificate), Is.Null);
        Assert.That(first.Identity.Authenticate(renewed), Is.Null);
    }

    [Test]
    public async Task Open_DirectoryInUse_Throws()
    {
        await using var fixture = new ClusterFixture();
        await fixture.StartAsync("first");

        Assert.That(() => fixture.StartAsync("first"), Throws.TypeOf<ClusterException>().With.Message.Contains("Another server is using the data directory"));
    }
}
