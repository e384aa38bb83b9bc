using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.Cluster.Discovery;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Tests.Placement;

namespace Tsdb.Cluster.Tests.Discovery;

public sealed class MapGossipTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Test]
    public void NewMap_16Members_ReachesAllWithinOneSecond()
    {
        var times = new List<TimeSpan>();
        for (int seed = 0; seed < 200; seed++)
        {
            var network = new SimulatedNetwork(seed);
            using Members members = new(network, count: 16, seed);
            network.Run(Second * (1 + (seed / 200.0)));

            members.Learn(seed % 16);
            times.Add(network.RunUntil(members.KnowTheNewest, Second * 10));
        }

        double average = times.Average(time => time.TotalMilliseconds);
        TestContext.Out.WriteLine($"Propagated to all 16 members after {average:f0} ms, at most {times.Max().TotalMilliseconds:f0} ms.");
        Assert.That(times.Max(), Is.LessThan(Second));
    }

    [Test]
    public void NewMap_HalfOfMessagesLost_EventuallyReachesAll()
    {
        for (int seed = 0; seed < 50; seed++)
        {
            var network = new SimulatedNetwork(seed, lossRate: 0.5);
            using Members members = new(network, count: 16, seed);

            members.Learn(0);

            Assert.That(network.RunUntil(members.KnowTheNewest, Second * 30), Is.LessThan(Second * 30));
        }
    }

    [TestCase(3)]
    [TestCase(16)]
    public void Idle_Member_SendsAtMostOneKilobytePerSecond(int count)
    {
        var network = new SimulatedNetwork(seed: 1);
        using Members members = new(network, count, seed: 1);

        network.Run(Second * 60);

        double bytes = network.SentBytes / 60.0 / count;
        TestContext.Out.WriteLine($"{bytes:f0} bytes/s from each of {count} members.");
        Assert.That(bytes, Is.InRange(100, 1024));
    }

    [Test]
    public void Member_RestartedWithOldMap_ReceivesNewOne()
    {
        var network = new SimulatedNetwork(seed: 1);
        using Members members = new(network, count: 3, seed: 1);
        members.Learn(0);
        network.RunUntil(members.KnowTheNewest, Second * 10);
        network.Run(Second * 5);

        members.Restart(2);
        Assert.That(members.KnowTheNewest(), Is.False);

        Assert.That(network.RunUntil(members.KnowTheNewest, Second * 3), Is.LessThan(Second * 3));
    }

    [Test]
    public void Announcement_Fails_IsRepeated()
    {
        var network = new SimulatedNetwork(seed: 1);
        var link = new FailingLink();
        using var gossip = new MapGossip(A.Number(1), new LatestMap(A.Map(members: 3)), link, network.Time, new Random(1), NullLogger.Instance);

        network.Run(Second);

        Assert.That(link.Calls, Is.GreaterThan(1));
    }

    private sealed class FailingLink : IMemberLink
    {
        public int Calls { get; private set; }

        public void Send(MemberNumber to, MessageKind kind, ReadOnlyMemory<byte> body) => throw new InvalidOperationException($"Call {++Calls} fails.");
    }

    /// <summary>Gossiping members that start with the same map.</summary>
    private sealed class Members : IDisposable
    {
        private readonly SimulatedNetwork _network;
        private readonly ShardMap _first;
        private readonly LatestMap[] _maps;
        private readonly MapGossip[] _gossips;
        private readonly Random _random;

        public Members(SimulatedNetwork network, int count, int seed)
        {
            (_network, _random) = (network, new Random(seed));
            _first = Enumerable.Range(4, count - 3)
                .Aggregate(A.Map(members: 3), (map, i) => map.Join(A.Member($"node-{i}", MemberRole.Gateway)));
            (_maps, _gossips, Links) = (new LatestMap[count], new MapGossip[count], new IMemberLink[count]);
            for (int i = 0; i < count; i++)
            {
                Start(i);
            }
        }

        public IMemberLink[] Links { get; }

        public void Learn(int member) => _maps[member].TryUpdate(_first with { Version = 1 });

        public bool KnowTheNewest() => Array.TrueForAll(_maps, map => map.Value.Version == 1);

        public void Restart(int member)
        {
            _gossips[member].Dispose();
            Start(member);
        }

        public void Dispose() => Array.ForEach(_gossips, gossip => gossip.Dispose());

        private void Start(int member)
        {
            _maps[member] = new LatestMap(_first);
            Links[member] = _network.Connect(A.Number(member + 1), (from, kind, body) => _gossips[member].Receive(from, kind, body.Span));
            _gossips[member] = new MapGossip(
                A.Number(member + 1), _maps[member], Links[member], _network.Time, new Random(_random.Next()), NullLogger.Instance);
        }
    }
}
