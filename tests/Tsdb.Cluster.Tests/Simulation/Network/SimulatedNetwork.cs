namespace Tsdb.Cluster.Tests.Simulation.Network;

/// <summary>
/// An in-memory network between nodes, with latency, connection resets and one-way partitions. Random choices are seeded. Safe for concurrent use.
/// </summary>
internal sealed class SimulatedNetwork(TimeProvider time, int seed)
{
    /// <summary>How long a message can be undeliverable before the connection times out.</summary>
    public static readonly TimeSpan ConnectionTimeout = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan DefaultDelay = TimeSpan.FromMilliseconds(5);

    private readonly Lock _gate = new(); // guards all fields
    private readonly Random _random = new(seed);
    private readonly Dictionary<string, Port> _ports = []; // the newest process at each address
    private readonly HashSet<(string From, string To)> _cuts = [];

    public TimeProvider Time => time;

    /// <summary>The maximum message latency.</summary>
    public TimeSpan Delay { get; set; } = DefaultDelay;

    /// <summary>The probability that a message resets its connection.</summary>
    public double LossRate { get; set; }

    /// <summary>Creates the endpoint of a new process at <c>HOST:PORT</c>, replacing any previous one.</summary>
    public Port Open(string address)
    {
        var port = new Port(this, address);
        lock (_gate)
        {
            _ports[address] = port;
        }

        return port;
    }

    /// <summary>Returns the latest process at an address, or null.</summary>
    public Port? Find(string address)
    {
        lock (_gate)
        {
            return _ports.GetValueOrDefault(address);
        }
    }

    /// <summary>Blocks traffic from one address to another.</summary>
    public void Cut(string from, string to)
    {
        lock (_gate)
        {
            _cuts.Add((from, to));
        }
    }

    /// <summary>Unblocks traffic from one address to another.</summary>
    public void Reconnect(string from, string to)
    {
        lock (_gate)
        {
            _cuts.Remove((from, to));
        }
    }

    /// <summary>Clears all network faults.</summary>
    public void Heal()
    {
        lock (_gate)
        {
            _cuts.Clear();
        }

        Delay = DefaultDelay;
        LossRate = 0;
    }

    /// <summary>Returns true if traffic from one address to another is blocked.</summary>
    public bool IsCut(string from, string to)
    {
        lock (_gate)
        {
            return _cuts.Contains((from, to));
        }
    }

    /// <summary>Returns true if both processes are running and can reach each other.</summary>
    public bool IsConnected(string one, string other) =>
        Find(one) is { IsDead: false } && Find(other) is { IsDead: false } && !IsCut(one, other) && !IsCut(other, one);

    /// <summary>Runs an action after a random message latency.</summary>
    public void AfterLatency(Action action)
    {
        TimeSpan delay;
        lock (_gate)
        {
            delay = Delay * _random.NextDouble();
        }

        After(delay, action);
    }

    /// <summary>Runs an action after a delay. Disposing the returned timer cancels it.</summary>
    public ITimer After(TimeSpan delay, Action action)
    {
        ITimer timer = null!;
        timer = time.CreateTimer(_ => Fire(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        timer.Change(delay, Timeout.InfiniteTimeSpan);
        return timer;
        void Fire()
        {
            timer.Dispose();
            action();
        }
    }

    /// <summary>Decides randomly whether a message resets its connection.</summary>
    public bool IsLost()
    {
        lock (_gate)
        {
            return _random.NextDouble() < LossRate;
        }
    }
}
