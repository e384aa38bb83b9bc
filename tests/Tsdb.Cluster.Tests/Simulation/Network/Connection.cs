namespace Tsdb.Cluster.Tests.Simulation.Network;

/// <summary>What one call goes through: both ways keep their order and lose nothing, until the connection breaks. Safe for concurrent use.</summary>
internal sealed class Connection
{
    private readonly SimulatedNetwork _network;
    private readonly Lock _gate = new(); // guards the ends' callbacks
    private readonly List<Action<string>> _onBroken = [];
    private string? _reason;

    /// <summary>Opens it; the other process may be dead, or not there.</summary>
    public Connection(Port caller, string to)
    {
        _network = caller.Network;
        Caller = caller;
        There = new OneWay(this, caller.Address, to);
        Back = new OneWay(this, to, caller.Address);
        caller.Note(this, isOpen: true);
        if (caller.IsDead)
        {
            Break("the local process exited");
        }
    }

    /// <summary>Who calls.</summary>
    public Port Caller { get; }

    /// <summary>Who is called, once the first message is there.</summary>
    public Port? Called { get; private set; }

    /// <summary>The way to the called process.</summary>
    public OneWay There { get; }

    /// <summary>The way back.</summary>
    public OneWay Back { get; }

    /// <summary>The call has reached a process.</summary>
    public void Reach(Port called)
    {
        Called = called;
        called.Note(this, isOpen: true);
    }

    /// <summary>Calls somebody when the connection breaks, or at once.</summary>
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

    /// <summary>Breaks the connection, for both ends.</summary>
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

    /// <summary>The call is over.</summary>
    public void Close()
    {
        Caller.Note(this, isOpen: false);
        Called?.Note(this, isOpen: false);
    }

    /// <summary>One of its two ways.</summary>
    internal sealed class OneWay(Connection connection, string from, string to)
    {
        private static readonly TimeSpan Repetition = TimeSpan.FromMilliseconds(200);

        private readonly Queue<Action> _sent = new(); // guarded by itself

        /// <summary>Sends a message: some time later its receiver does something with it, unless the connection has broken by then.</summary>
        public void Send(Action arrive)
        {
            // A process that is dead says nothing, even if its threads do not know of it yet.
            if ((from == connection.Caller.Address ? connection.Caller : connection.Called) is { IsDead: true })
            {
                return;
            }

            lock (_sent)
            {
                _sent.Enqueue(arrive);
            }

            long sentAt = connection._network.Time.GetTimestamp();
            connection._network.Later(() => Deliver(sentAt));
        }

        private void Deliver(long sentAt)
        {
            SimulatedNetwork network = connection._network;
            if (network.IsCut(from, to))
            {
                if (network.Time.GetElapsedTime(sentAt) > SimulatedNetwork.Silence)
                {
                    connection.Break("the connection timed out");
                }
                else
                {
                    network.After(Repetition, () => Deliver(sentAt));
                }
            }
            else if (network.IsLost())
            {
                connection.Break("the connection was reset");
            }
            else
            {
                // One that overtook an earlier one hands over that one first.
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
