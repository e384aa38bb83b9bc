using System.Net;
using Grpc.Core;
using Tsdb.Cluster.Security;
using Tsdb.Cluster.Transport;

namespace Tsdb.Cluster.Tests.Simulation.Network;

/// <summary>The end of the network that one process has. When the process dies nothing more goes out, and nothing comes in.</summary>
/// <param name="network">The network.</param>
/// <param name="address">Where others find it, HOST:PORT.</param>
#pragma warning disable CA1001 // its source of cancellation has neither timer nor handle, and is asked after the process is gone
internal sealed class Port(SimulatedNetwork network, string address) : INodeNetwork
#pragma warning restore CA1001
{
    private readonly Lock _gate = new(); // guards the calls
    private readonly HashSet<Connection> _calls = [];
    private readonly CancellationTokenSource _ended = new();
    private volatile bool _isDead;

    /// <summary>The network.</summary>
    public SimulatedNetwork Network => network;

    /// <summary>Where others find it.</summary>
    public string Address => address;

    /// <summary>True once the process is gone.</summary>
    public bool IsDead => _isDead;

    /// <summary>Cancelled when the process is gone.</summary>
    public CancellationToken Ended => _ended.Token;

    /// <summary>True when the machine lost its power: nobody refuses connections there.</summary>
    public bool IsSilent { get; private set; }

    /// <summary>What answers others; null until the process listens.</summary>
    public ServiceTable? Services { get; private set; }

    /// <inheritdoc/>
    public CallInvoker Connect(NodeIdentity caller, Uri node) => new SimulatedCalls(this, caller, node.Authority);

    /// <inheritdoc/>
    public Uri Listen(NodeIdentity node, IPEndPoint endpoint, IReadOnlyList<object> services)
    {
        Services = new ServiceTable(services);
        return new Uri($"https://{address}");
    }

    /// <summary>Stops listening, and ends all calls; the process goes on.</summary>
    public void Close()
    {
        Services = null;
        foreach (Connection call in Calls())
        {
            call.Break("the server is stopping");
        }
    }

    /// <summary>Ends the process, as seen from outside.</summary>
    /// <param name="isSilent">True when the machine lost its power, so that nobody is told.</param>
    public void Kill(bool isSilent)
    {
        IsSilent = isSilent;
        _isDead = true;
        _ = _ended.CancelAsync();
        foreach (Connection call in Calls())
        {
            // Its own calls end at once: what is left of the process in memory is to end soon.
            TimeSpan delay = isSilent && call.Caller != this ? SimulatedNetwork.Silence : TimeSpan.FromMilliseconds(1);
            network.After(delay, () => call.Break("the remote process exited"));
        }
    }

    /// <summary>Notes a call that begins or ends here.</summary>
    public void Note(Connection call, bool isOpen)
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
