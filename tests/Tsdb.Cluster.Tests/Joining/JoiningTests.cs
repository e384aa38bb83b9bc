using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.Cluster.Joining;
using Tsdb.Cluster.Security;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Cluster.Tests.Joining;

public sealed class JoiningTests
{
    private ClusterFixture _fixture = null!;
    private ClusterNode _first = null!;

    [SetUp]
    public async Task StartFirst()
    {
        _fixture = new ClusterFixture();
        _first = await _fixture.StartAsync("first");
    }

    [TearDown]
    public async Task Stop() => await _fixture.DisposeAsync();

    [Test]
    public async Task Token_AdmitsOneNode()
    {
        string token = _first.CreateToken();
        ClusterNode second = await _fixture.StartAsync("second", _first.Listener.Address, token);

        Assert.That(_first.Identity.Authenticate(second.Identity.Certificate), Is.EqualTo(second.Identity.Id));
        Assert.That(await RejectionAsync(_first.Listener.Address, token), Does.Contain("rejected the join token: The token was already used"));
    }

    [Test]
    public async Task Token_NodeCrashesBeforeItStoresItsCertificate_AdmitsOnlyThatNodeAgain([Values("node.pem", "authority.pem")] string file)
    {
        var options = new ClusterOptions
        {
            DataDirectory = "/data",
            Listen = new IPEndPoint(IPAddress.Loopback, 0),
            Join = _first.Listener.Address,
            Token = _first.CreateToken(),
            Version = "1.2.3",
        };
        var disk = new InMemoryFileSystem { BeforeCall = (call, path) => _ = path.Contains(file, StringComparison.Ordinal) ? throw new IOException() : 0 };
        await Assert.ThrowsAsync<IOException>(() => ClusterNode.OpenAsync(options, disk, TimeProvider.System, NullLoggerFactory.Instance));

        await using ClusterNode again = await ClusterNode.OpenAsync(options, disk.Crash(), TimeProvider.System, NullLoggerFactory.Instance);

        Assert.That(_first.Identity.Authenticate(again.Identity.Certificate), Is.EqualTo(again.Identity.Id));
        Assert.That(await RejectionAsync(_first.Listener.Address, options.Token), Does.Contain("already used"));
    }

    [Test]
    public async Task Secret_AdmitsNodes_ThroughAnyNodeThatHasIt()
    {
        ClusterNode second = await _fixture.StartAsync("second", _first.Listener.Address, _first.CreateToken(), secret: "shared");
        ClusterNode third = await _fixture.StartAsync("third", second.Listener.Address, secret: "shared");
        ClusterNode fourth = await _fixture.StartAsync("fourth", third.Listener.Address, secret: "shared");

        Assert.That(_first.Identity.Authenticate(fourth.Identity.Certificate), Is.EqualTo(fourth.Identity.Id));
        Assert.That(await RejectionAsync(second.Listener.Address, token: null, "other"), Does.Contain("has a different join secret"));
        Assert.That(await RejectionAsync(_first.Listener.Address, token: null, "shared"), Does.Contain("has no join secret"));
    }

    [Test]
    public async Task Secret_JoinerStartsFirst_WaitsForTheNode()
    {
        var address = new Uri($"https://127.0.0.1:{PeerProcess.FreePort()}");
        var waiting = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        var joiner = new Joiner(address, token: null, new JoinSecret("shared"), TimeProvider.System) { OnWaiting = waiting.SetResult };
        Task<(ClusterAuthority Authority, X509Certificate2 Certificate)> joining = joiner.JoinAsync(CancellationToken.None);
        Assert.That(await waiting.Task.WaitAsync(Eventually.MaxWait), Does.Contain(address.Authority));

        ClusterNode late = await _fixture.StartAsync("late", port: address.Port, secret: "shared");

        Assert.That(late.Identity.Authenticate((await joining).Certificate), Is.Not.Null);
    }

    [Test]
    public async Task Secret_ProofOfAnotherSideClusterOrSecret_IsRejected()
    {
        ClusterNode node = await _fixture.StartAsync("other", secret: "shared");
        X509Certificate2 authority = node.Identity.Authority.Certificate;
        var secret = new JoinSecret("shared");
        byte[][] proofs =
            [[], secret.ProveCluster(authority), secret.ProveNode(_first.Identity.Authority.Certificate), new JoinSecret("x").ProveNode(authority)];

        foreach (byte[] proof in proofs)
        {
            var joiner = new Joiner(node.Listener.Address, new JoinToken(JoinToken.FingerprintOf(authority), proof), secret: null, TimeProvider.System);
            Assert.That((await Assert.ThrowsAsync<ClusterException>(() => joiner.JoinAsync(CancellationToken.None)))!.Message, Does.Contain("rejected"));
        }
    }

    [Test]
    public async Task JoinedNode_RestartsWithoutToken_KeepsItsId()
    {
        ClusterNode second = await _fixture.StartAsync("second", _first.Listener.Address, _first.CreateToken());
        await second.DisposeAsync();

        ClusterNode again = await _fixture.StartAsync("second", _first.Listener.Address, "an ignored token");

        Assert.That(again.Identity.Id, Is.EqualTo(second.Identity.Id));
    }

    [Test]
    public async Task ExistingNode_TokenOfAnotherCluster_DoesNotStart()
    {
        ClusterNode other = await _fixture.StartAsync("other");
        await other.DisposeAsync();

        ClusterException rejection = (await Assert.ThrowsAsync<ClusterException>(
            () => _fixture.StartAsync("other", _first.Listener.Address, _first.CreateToken())))!;

        Assert.That(rejection.Message, Does.Contain("delete the directory").And.Contain(_fixture.DirectoryOf("other")));
    }

    [Test]
    public async Task Standby_WithoutPrimary_AdmitsNewNodes()
    {
        ClusterNode second = await _fixture.StartAsync("second", _first.Listener.Address, _first.CreateToken());
        await _first.DisposeAsync();

        ClusterNode third = await _fixture.StartAsync("third", second.Listener.Address, second.CreateToken());

        Assert.That(second.Identity.Authenticate(third.Identity.Certificate), Is.EqualTo(third.Identity.Id));
    }

    [Test]
    public async Task Token_MissingOrInvalid_IsRejected()
    {
        string token = _first.CreateToken();
        Uri address = _first.Listener.Address;
        Assert.Multiple(async () =>
        {
            Assert.That(await RejectionAsync(address, null), Does.Contain("A join token (--cluster-token) is required"));
            Assert.That(await RejectionAsync(address, token[1..]), Does.Contain("is not a valid join token: expected 64 hexadecimal digits"));
            Assert.That(await RejectionAsync(address, token[..32] + new string('0', 32)), Does.Contain("this node did not issue it"));
            Assert.That(Directory.Exists(Path.Combine(_fixture.DirectoryOf("refused"), "cluster")), Is.False, "a rejected node must leave no files");
        });
    }

    [Test]
    public async Task Token_OfAnotherCluster_IsNotSent()
    {
        ClusterNode other = await _fixture.StartAsync("other");
        string token = other.CreateToken();

        Assert.That(await RejectionAsync(_first.Listener.Address, token), Does.Contain("is for a different cluster"));

        await _fixture.StartAsync("joined", other.Listener.Address, token); // the token is still unused
    }

    [Test]
    public async Task Join_AddressWithoutNode_ReportsCause()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        using var plaintext = new TcpListener(IPAddress.Loopback, 0);
        plaintext.Start();
        Task served = RespondWithoutTlsAsync(plaintext);
        string token = _first.CreateToken();
        Assert.Multiple(async () =>
        {
            Assert.That(await RejectionAsync(AddressOf(silent), token), Does.EndWith("does not answer in time."));
            Assert.That(await RejectionAsync(AddressOf(plaintext), token), Does.Contain("is not a cluster port"));
            Assert.That(await RejectionAsync(new Uri("https://no-such.invalid:9202"), token), Is.EqualTo("Cannot resolve the host name no-such.invalid."));
        });
        silent.Stop();
        Assert.That(await RejectionAsync(AddressOf(silent), token), Does.StartWith("Cannot connect to 127.0.0.1:"));
        await served;

        static async Task RespondWithoutTlsAsync(TcpListener listener)
        {
            using TcpClient client = await listener.AcceptTcpClientAsync();
            _ = await client.GetStream().ReadAsync(new byte[1]);
            await client.GetStream().WriteAsync("HTTP/1.1 400 Bad Request\r\n\r\n"u8.ToArray());
        }
    }

    [Test]
    public async Task Join_FirstHandshakeTimesOut_ConnectsAgain()
    {
        using var proxy = new TcpListener(IPAddress.Loopback, 0);
        proxy.Start();
        Task<ClusterNode> joining = _fixture.StartAsync("second", AddressOf(proxy), _first.CreateToken());
        using TcpClient stalled = await proxy.AcceptTcpClientAsync();

        while (proxy.AcceptTcpClientAsync() is var accepting && await Task.WhenAny(joining, accepting) == accepting)
        {
            _ = RelayAsync(await accepting);
        }

        ClusterNode second = await joining;
        Assert.That(_first.Identity.Authenticate(second.Identity.Certificate), Is.EqualTo(second.Identity.Id));

        async Task RelayAsync(TcpClient client)
        {
            using (client)
            {
                using var node = new TcpClient();
                await node.ConnectAsync(IPAddress.Loopback, _first.Listener.Address.Port);
                await Task.WhenAny(client.GetStream().CopyToAsync(node.GetStream()), node.GetStream().CopyToAsync(client.GetStream()));
            }
        }
    }

    private static Uri AddressOf(TcpListener listener) => new($"https://{listener.LocalEndpoint}");

    private async Task<string> RejectionAsync(Uri follow, string? token, string? secret = null) =>
        (await Assert.ThrowsAsync<ClusterException>(() => _fixture.StartAsync("refused", follow, token, secret: secret)))!.Message;
}
