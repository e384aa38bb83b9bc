using System.Net;
using Grpc.Core;
using Tsdb.Cluster.Security;
using Tsdb.Cluster.Transport;

namespace Tsdb.Cluster.Tests.Simulation.Network;

/// <summary>The network endpoint of one process. It neither sends nor receives after the process is killed.</summary>
/// <param name="network">The network.</param>
/// <param name="address">The process's address, HOST:PORT.</param>
#pragma warning disable CA1001 // the CancellationTokenSource has no timer or handle, and is used after the process is killed
internal sealed class Port(SimulatedNetwork network, string address) : INodeNetwork
#pragma warning restore CA1001
{
    private readonly Lock _gate = new(); // guards _calls
    private readonly HashSet<Connection> _calls = [];
    private readonly CancellationTokenSource _ended = new();
    private volatile bool _isDead;

    public SimulatedNetwork Network => network;

    /// <summary>The process's clock, to which the deadlines of its calls refer.</summary>
    public TimeProvider Time { get; set; } = network.Time;

    public string Address => address;

    /// <summary>True once the process is killed.</summary>
    public bool IsDead => _isDead;

    /// <summary>Canceled when the process is killed.</summary>
    public CancellationToken Ended => _ended.Token;

    /// <summary>True after a power loss: connections time out instead of being refused.</summary>
    public bool IsPoweredOff { get; private set; }

    /// <summary>The gRPC services; null until the process listens.</summary>
    public ServiceTable? Services { get; private set; }

    /// <summary>The identity with which the process listens.</summary>
    public NodeIdentity? Identity { get; private set; }

    /// <inheritdoc/>
    public CallInvoker Connect(NodeIdentity caller, Uri node) => new SimulatedCallInvoker(this, caller, node.Authority);

    /// <inheritdoc/>
    public Uri Listen(NodeIdentity node, IPEndPoint endpoint, IReadOnlyList<object> services)
    {
        Identity = node;
        Services = new ServiceTable(services);
        return new Uri($"https://{address}");
    }

    /// <summary>Stops listening and breaks all calls. The process keeps running.</summary>
    public void Close()
    {
        Services = null;
        foreach (Connection call in Calls())
        {
            call.Break("the server is stopping");
        }
    }

    /// <summary>Kills the process, as seen from the network.</summary>
    /// <param name="isPowerLoss">True to simulate a power loss, which peers detect only by timeout.</param>
    public void Kill(bool isPowerLoss)
    {
        IsPoweredOff = isPowerLoss;
        _isDead = true;
        _ = _ended.CancelAsync();
        foreach (Connection call in Calls())
        {
            // Outgoing calls fail immediately, so that the killed process's remaining tasks finish quickly.
            TimeSpan delay = isPowerLoss && call.Caller != this ? SimulatedNetwork.ConnectionTimeout : TimeSpan.FromMilliseconds(1);
            network.After(delay, () => call.Break("the remote process exited"));
        }
    }

    /// <summary>Registers or unregisters a call at this endpoint.</summary>
    public void Track(Connection call, bool isOpen)
    {
        lock (_gate)
        {
            _ = isOpen ? _calls.Add(call) : _calls.Remove(call);
        }
    }

    private Connection[] Calls()
    {
        lock (_gate)
        {
            return [.. _calls];
        }
    }
}
