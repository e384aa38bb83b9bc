using System.Net;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Security;
using Tsdb.Cluster.Transport;
using Tsdb.Model.Errors;
using Tsdb.Testing.Files;

namespace Tsdb.Cluster.Tests.Transport;

public sealed class ClusterChannelsTests
{
    private NodeIdentity _identity = null!;
    private ClusterListener _listener = null!;
    private ClusterChannels _channels = null!;
    private DateTime _deadline; // of the last call, as the service saw it
    private Exception? _failure; // the exception for the service to throw

    [SetUp]
    public async Task Start()
    {
        _failure = null;
        _identity = NewCluster();
        _channels = new ClusterChannels(_identity, TimeProvider.System);
        _listener = await ListenAsync(port: 0);
    }

    [TearDown]
    public async Task Stop()
    {
        _channels.Dispose();
        await _listener.DisposeAsync();
        _identity.Dispose();
    }

    [Test]
    public async Task Call_LargeMessage_ArrivesIntact()
    {
        string large = new('x', 16 << 20);

        Node response = await ClientOf(_channels).GreetAsync(new Node { Version = large });

        Assert.That(response.Version, Is.EqualTo(large));
    }

    [Test]
    public void Call_OversizedMessage_Fails() => Assert.That(
        async () => await ClientOf(_channels).GreetAsync(new Node { Version = new string('x', MessageLimits.MaxMessageBytes) }),
        Throws.TypeOf<RpcException>().With.Property(nameof(RpcException.StatusCode)).EqualTo(StatusCode.ResourceExhausted));

    [Test]
    public async Task Call_AfterServerRestart_Succeeds()
    {
        Uri address = _listener.Address;
        await ClientOf(_channels).GreetAsync(new Node());
        await _listener.DisposeAsync();
        RpcException? gone = await Assert.ThrowsAsync<RpcException>(async () => await ClientOf(_channels, address).GreetAsync(new Node()));
        Assert.That(CallFailure.Describe(address, gone!), Does.Contain(address.Authority));

        _listener = await ListenAsync(address.Port);

        await ClientOf(_channels, address).GreetAsync(new Node(), new CallOptions().WithWaitForReady());
    }

    [Test]
    public async Task Call_WithoutDeadline_GetsOne()
    {
        DateTime before = DateTime.UtcNow;

        await ClientOf(_channels).GreetAsync(new Node());

        Assert.That(_deadline, Is.InRange(before.AddSeconds(9), before.AddSeconds(60)));
    }

    [Test]
    public async Task Call_ServiceUnavailable_ReturnsReason()
    {
        _failure = new UnavailableException("The database is being opened.", TimeSpan.FromSeconds(1));

        RpcException failure = (await Assert.ThrowsAsync<RpcException>(async () => await ClientOf(_channels).GreetAsync(new Node())))!;

        Assert.That(failure.Status, Is.EqualTo(new Status(StatusCode.Unavailable, "The database is being opened.")));
    }

    [Test]
    public void Caller_WithoutCertificate_IsRejected()
    {
        using GrpcChannel anonymous = ClusterChannels.Open(_listener.Address, _ => true);

        Assert.That(
            async () => await new Protocol.Nodes.NodesClient(anonymous).GreetAsync(new Node()),
            Throws.TypeOf<RpcException>().With.Property(nameof(RpcException.StatusCode)).EqualTo(StatusCode.PermissionDenied));
    }

    [Test]
    public async Task Caller_OfAnotherCluster_IsRejectedByBothSides()
    {
        using NodeIdentity other = NewCluster();
        using GrpcChannel trusting = ClusterChannels.Open(_listener.Address, _ => true, () => other.Certificate);
        Assert.That(async () => await new Protocol.Nodes.NodesClient(trusting).GreetAsync(new Node()), Throws.TypeOf<RpcException>());

        using var verifying = new ClusterChannels(other, TimeProvider.System);
        RpcException? rejection = await Assert.ThrowsAsync<RpcException>(async () => await ClientOf(verifying).GreetAsync(new Node()));
        Assert.That(CallFailure.Describe(_listener.Address, rejection!), Does.EndWith("belongs to a different cluster."));
    }

    private static NodeIdentity NewCluster() =>
        NodeIdentity.Found(new ClusterDirectory(new InMemoryFileSystem(), "data"), TimeProvider.System, NullLogger.Instance);

    private Protocol.Nodes.NodesClient ClientOf(ClusterChannels channels, Uri? address = null) => new(channels.To(address ?? _listener.Address));

    private async Task<ClusterListener> ListenAsync(int port)
    {
        var listener = new ClusterListener(_identity, NullLoggerFactory.Instance);
        listener.Add(new Echo(this));
        await listener.StartAsync(new IPEndPoint(IPAddress.Loopback, port));
        return listener;
    }

    private sealed class Echo(ClusterChannelsTests test) : Protocol.Nodes.NodesBase
    {
        public override Task<Node> Greet(Node request, ServerCallContext context)
        {
            test._deadline = context.Deadline;
            return test._failure is null ? Task.FromResult(request) : throw test._failure;
        }
    }
}
