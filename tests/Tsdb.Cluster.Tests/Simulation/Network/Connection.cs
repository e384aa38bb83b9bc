namespace Tsdb.Cluster.Tests.Simulation.Network;

/// <summary>The connection of one call. Both directions are ordered and lossless until it breaks. Safe for concurrent use.</summary>
internal sealed class Connection
{
    private readonly SimulatedNetwork _network;
    private readonly Lock _gate = new(); // guards _onBroken and _reason
    private readonly List<Action<string>> _onBroken = [];
    private string? _reason;

    /// <summary>Opens a connection. The remote process may be dead or absent.</summary>
    public Connection(Port caller, string to)
    {
        _network = caller.Network;
        Caller = caller;
        Outbound = new OneWay(this, caller.Address, to);
        Inbound = new OneWay(this, to, caller.Address);
        caller.Track(this, isOpen: true);
        if (caller.IsDead)
        {
            Break("the local process exited");
        }
    }

    /// <summary>The client process.</summary>
    public Port Caller { get; }

    /// <summary>The server process; null until the first message arrives.</summary>
    public Port? Callee { get; private set; }

    /// <summary>The direction from client to server.</summary>
    public OneWay Outbound { get; }

    /// <summary>The direction from server to client.</summary>
    public OneWay Inbound { get; }

    /// <summary>Attaches the server process.</summary>
    public void Attach(Port callee)
    {
        Callee = callee;
        callee.Track(this, isOpen: true);
    }

    /// <summary>Registers a callback for when the connection breaks. Runs it immediately if the connection is already broken.</summary>
    public void OnBroken(Action<string> action)
    {
        lock (_gate)
        {
            if (_reason is null)
            {
                _onBroken.Add(action);
                return;
            }
        }

        action(_reason);
    }

    /// <summary>Breaks the connection at both ends.</summary>
    public void Break(string reason)
    {
        Action<string>[] actions;
        lock (_gate)
        {
            if (_reason is not null)
            {
                return;
            }

            _reason = reason;
            actions = [.. _onBroken];
        }

        Close();
        Array.ForEach(actions, action => action(reason));
    }

    /// <summary>Unregisters the connection from both processes.</summary>
    public void Close()
    {
        Caller.Track(this, isOpen: false);
        Callee?.Track(this, isOpen: false);
    }

    /// <summary>One direction of a connection.</summary>
    internal sealed class OneWay(Connection connection, string from, string to)
    {
        private static readonly TimeSpan RetransmitDelay = TimeSpan.FromMilliseconds(200);

        private readonly Queue<Action> _sent = new(); // also serves as its lock

        /// <summary>Runs <paramref name="arrive"/> after the network delay, unless the connection breaks first.</summary>
        public void Send(Action arrive)
        {
            // A killed process sends nothing, even if its threads are still running.
            if ((from == connection.Caller.Address ? connection.Caller : connection.Callee) is { IsDead: true })
            {
                return;
            }

            lock (_sent)
            {
                _sent.Enqueue(arrive);
            }

            long sentAt = connection._network.Time.GetTimestamp();
            connection._network.AfterLatency(() => Deliver(sentAt));
        }

        private void Deliver(long sentAt)
        {
            SimulatedNetwork network = connection._network;
            if (network.IsCut(from, to))
            {
                if (network.Time.GetElapsedTime(sentAt) > SimulatedNetwork.ConnectionTimeout)
                {
                    connection.Break("the connection timed out");
                }
                else
                {
                    network.After(RetransmitDelay, () => Deliver(sentAt));
                }
            }
            else if (network.IsLost())
            {
                connection.Break("the connection was reset");
            }
            else
            {
                // Timers can fire out of order, so always deliver the oldest message.
                lock (_sent)
                {
                    if (connection._reason is null)
                    {
                        _sent.Dequeue()();
                    }
                }
            }
        }
    }
}
