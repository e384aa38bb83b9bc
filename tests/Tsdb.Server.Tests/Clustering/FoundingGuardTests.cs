using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Microsoft.Extensions.Time.Testing;
using Tsdb.Cluster.Joining;
using Tsdb.Storage.Files;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Clustering;

public sealed class FoundingGuardTests
{
    [TestCase("member", true)]
    [TestCase("health-check", false)]
    public async Task Check_ConnectionToRaftPort_ThrowsOnlyForRaftPeer(string serverName, bool isRejected)
    {
        using var directory = new TemporaryDirectory();
        var time = new FakeTimeProvider();
        int port = PeerProcess.FreePortPair();
        Task checking = FoundingGuard.CheckAsync(PhysicalFileSystem.Instance, directory["data"], new IPEndPoint(IPAddress.Loopback, port), time);

        using var idle = new TcpClient();
        await idle.ConnectAsync(IPAddress.Loopback, port + 1);
        using var caller = new TcpClient();
        await caller.ConnectAsync(IPAddress.Loopback, port + 1);
        await using var tls = new SslStream(caller.GetStream());
        await tls.AuthenticateAsClientAsync(serverName).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        time.Advance(TimeSpan.FromSeconds(2));

        Assert.That(() => checking, isRejected ? Throws.TypeOf<ClusterException>().With.Message.Contains("tsdb cluster remove") : Throws.Nothing);
        Assert.That(Directory.Exists(directory["data"]), Is.False);
    }
}
