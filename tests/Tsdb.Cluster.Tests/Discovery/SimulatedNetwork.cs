using Microsoft.Extensions.Time.Testing;
using Tsdb.Cluster.Discovery;
using Tsdb.Cluster.Placement;

namespace Tsdb.Cluster.Tests.Discovery;

/// <summary>A deterministic, single-threaded network on a fake clock. Messages take 1 to 20 ms, and some are lost.</summary>
internal sealed class SimulatedNetwork(int seed, double lossRate = 0)
{
    /// <summary>The maximum overhead of gRPC, HTTP/2, TLS, TCP and IP for a call on an open connection (see MemberLinkTests).</summary>
    public const int FrameBytes = 450;

    private readonly Random _random = new(seed);
    private readonly Dictionary<MemberNumber, Action<MemberNumber, MessageKind, ReadOnlyMemory<byte>>> _receivers = [];

    public FakeTimeProvider Time { get; } = new();

    /// <summary>The total bytes sent by all members.</summary>
    public long SentBytes { get; private set; }

    /// <summary>Connects a member, whose incoming messages go to the receiver.</summary>
    public IMemberLink Connect(MemberNumber member, Action<MemberNumber, MessageKind, ReadOnlyMemory<byte>> receiver)
    {
        _receivers[member] = receiver;
        return new Link(this, member);
    }

    /// <summary>Advances the clock in steps of 1 ms.</summary>
    public void Run(TimeSpan duration) => RunUntil(() => false, duration);

    /// <summary>Advances the clock until a condition holds or the limit is reached, and returns the elapsed time.</summary>
    public TimeSpan RunUntil(Func<bool> condition, TimeSpan limit)
    {
        TimeSpan passed = TimeSpan.Zero;
        for (; passed < limit && !condition(); passed += TimeSpan.FromMilliseconds(1))
        {
            Time.Advance(TimeSpan.FromMilliseconds(1));
        }

        return passed;
    }

    private void Send(MemberNumber from, MemberNumber to, MessageKind kind, ReadOnlyMemory<byte> body)
    {
        SentBytes += body.Length + FrameBytes;
        if (_random.NextDouble() >= lossRate)
        {
            ITimer? timer = null;
            TimeSpan delay = TimeSpan.FromMilliseconds(_random.Next(1, 21));
            timer = Time.CreateTimer(_ => Deliver(), null, delay, Timeout.InfiniteTimeSpan);
            void Deliver()
            {
                timer?.Dispose();
                _receivers.GetValueOrDefault(to)?.Invoke(from, kind, body);
            }
        }
    }

    private sealed class Link(SimulatedNetwork network, MemberNumber from) : IMemberLink
    {
        public void Send(MemberNumber to, MessageKind kind, ReadOnlyMemory<byte> body) => network.Send(from, to, kind, body);
    }
}
