using Grpc.Core;
using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.Cluster.Joining;
using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Tests.Following;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Cluster.Tests.Membership;

public sealed class PeerReleaseTests
{
    private static readonly NullLoggerFactory Log = NullLoggerFactory.Instance;

    [Test]
    public void FindRejection_AcceptsThePreviousReleaseAndNoEarlierOne()
    {
        Version own = typeof(PeerRelease).Assembly.GetName().Version!;

        Assert.That(PeerRelease.FindRejection("a:1", $"{own.Major}.{own.Minor - 1}.0"), Is.Null);
        Assert.That(PeerRelease.FindRejection("a:1", $"{own.Major}.{own.Minor + 10}.0"), Is.Null);
        Assert.That(PeerRelease.FindRejection("a:1", $"{own.Major}.{own.Minor - 2}.7-rc.1"), Is.Not.Null);
    }

    [Test]
    public async Task Join_OldNode_IsRejectedByName()
    {
        using var directory = new TemporaryDirectory();
        await using TestMember first = await TestMember.StartAsync(directory["first"], PeerProcess.FreePortPair(), Log);
        int port = PeerProcess.FreePortPair();

        await Assert.ThatAsync(
            () => TestMember.StartAsync(directory["old"], port, Log, first.Node.Listener.Address, first.Node.CreateToken(), version: "0.3.0"),
            Throws.TypeOf<ClusterException>().With.Message.Contains($"127.0.0.1:{port} runs release 0.3.0"));
        Assert.That(first.Member.Map.Members, Has.Length.EqualTo(1));
    }

    [Test]
    public async Task Start_BesideAnOldNode_FailsByName([Values] bool isMember)
    {
        using var directory = new TemporaryDirectory();
        await using TestServer old = await TestServer.StartAsync(directory["old"], Log, version: "0.3.0");

        await Assert.ThatAsync(StartAsync, Throws.TypeOf<ClusterException>().With.Message.Contains($"{old.Address.Authority} runs release 0.3.0"));

        Task StartAsync() => isMember
            ? TestMember.StartAsync(directory["new"], PeerProcess.FreePortPair(), Log, old.Address, old.Node.CreateToken())
            : TestServer.StartAsync(directory["new"], Log, old.Address, old.Node.CreateToken());
    }

    [Test]
    public async Task Copy_ForAStandbyWhoseProbeNamesAnOldRelease_IsRejectedUntilItIsUpgraded()
    {
        using var directory = new TemporaryDirectory();
        await using TestServer primary = await TestServer.StartAsync(directory["primary"], Log);
        CallInvoker calls = primary.Node.Channels.To(primary.Address);

        await Assert.ThatAsync(() => ProbeAsync("0.4.0"), Throws.TypeOf<RpcException>());
        await Assert.ThatAsync(CopyAsync, Throws.TypeOf<RpcException>().With.Message.Contains("runs release 0.4.0"));
        await ProbeAsync("1.2.3");
        Assert.That(await CopyAsync());

        Task ProbeAsync(string version) =>
            new Protocol.Nodes.NodesClient(calls).GreetAsync(new Node { Id = $"{primary.Node.Identity.Id}", Version = version }).ResponseAsync;

        async Task<bool> CopyAsync()
        {
            using AsyncServerStreamingCall<CopyPart> copy = new Protocol.Following.FollowingClient(calls).Copy(new CopyRequest { NewestManifest = 4 });
            return await copy.ResponseStream.MoveNext();
        }
    }

    [Test]
    public async Task Copy_ForANodeThatCannotReadTheManifest_IsRefusedByName()
    {
        using var directory = new TemporaryDirectory();
        await using TestServer primary = await TestServer.StartAsync(directory["primary"], Log);
        var client = new Protocol.Following.FollowingClient(primary.Node.Channels.To(primary.Address));
        primary.Database.Storage.Tenant(TenantId.Default).TypedAppender.Resolve(LabelSet.OfMetric("m_state", ("__field__", "state")).Canonical);

        await Assert.ThatAsync(
            () => CopyAsync(new CopyRequest { NewestManifest = 3 }),
            Throws.TypeOf<RpcException>().With.Message.Contains($"{primary.Node.Identity.Id} needs a full resync").And.Message.Contains("Upgrade that node"));
        Assert.That(await CopyAsync(new CopyRequest { NewestManifest = 4 }));

        async Task<bool> CopyAsync(CopyRequest request)
        {
            using AsyncServerStreamingCall<CopyPart> copy = client.Copy(request);
            return await copy.ResponseStream.MoveNext();
        }
    }
}
