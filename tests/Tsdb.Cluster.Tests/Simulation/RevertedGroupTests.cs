using Tsdb.Cluster.Tests.Placement;
using Tsdb.Embedded;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Writing;
using Tsdb.Query.Results;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Replication;
using Tsdb.Storage.State;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Storage.Wal.Format;
using Tsdb.Storage.Wal.Replay;
using Tsdb.Testing.Files;

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>Group 1 has three nodes, and group 2 one, whose disk is reverted.</summary>
[NonParallelizable]
public sealed class RevertedGroupTests
{
    private const string Half = "512-1023";

    private static readonly LabelSet[] Series = [.. Enumerable.Range(0, 40).Select(i => LabelSet.OfMetric("m", ("i", $"{i}")))];
    private static readonly int InHalf = Series.Count(IsInHalf);

    private SimulatedCluster _cluster;
    private DateTimeOffset _time;

    private SimulatedServer Single => _cluster.Servers[3];

    private RunningServer First => _cluster.Servers[0].Running!;

    [SetUp]
    public void Start()
    {
        _cluster = new SimulatedCluster(4, seed: 1, isSharded: true);
        _time = _cluster.Time.GetUtcNow();
        Write();
        _cluster.Run(TimeSpan.FromSeconds(1));
    }

    [TearDown]
    public void Stop() => _cluster.Dispose();

    [Test]
    public void Revert_ToBeforeShardsLeft_SkipsThemAndKeepsThemUntilTheLossIsAccepted()
    {
        Move("2");
        InMemoryFileSystem image = Single.Disk.Crash(CrashSurvivors.Everything);
        Assert.That(ShardsFile.TryRead(image, SimulatedServer.DataPath)?.Shards, Is.EqualTo(A.Shards(Half).In(RowPlacement.ByRow)));
        Move("1", "768-1023");

        Revert(image);

        Assert.That(Sum(), Is.EqualTo($"{Series.Length}"));
        Assert.That(_cluster.RunUntil(SumAsync(Single.Running!.Database!), "a query hangs"), Is.EqualTo($"{InHalf}"));
        Assert.That(Problems(), Does.Contain("768-1023, which it does not own"));
        AcceptLoss();
        Assert.That(Sum(), Is.EqualTo($"{Series.Length}"));
    }

    [Test]
    public void Revert_ToBeforeShardsArrived_FailsQueriesAndWritesUntilTheLossIsAccepted()
    {
        InMemoryFileSystem image = Single.Disk.Crash(CrashSurvivors.Everything);
        Move("2");

        Revert(image);

        Assert.That(Sum(), Is.Null);
        Assert.That(TryWrite(Series), Is.False);
        Assert.That(TryWrite(Series.Where(series => !IsInHalf(series))));
        Assert.That(TryRoute(database => database.DeleteAsync("other")), Is.False);
        Assert.That(Problems(), Does.Contain($"lacks the virtual shards {Half}"));
        Assert.That(ShardsFile.TryRead(Single.Disk, SimulatedServer.DataPath)?.Shards.Count, Is.Zero);
        AcceptLoss();
        Assert.That(Sum(), Is.EqualTo($"{Series.Length - InHalf}"));
        Write();
    }

    [Test]
    public void Move_Copies_AreMarkedInTheWalOfEachMemberUnlikeLaterWrites()
    {
        Move("2");
        WalSource[] logs = [.. _cluster.Servers.Take(3).Select(server => server.Running!.Database!.Storage.Log)];
        WalFeed[] feeds = [.. logs.Select(log => log.Read(_cluster.RunUntil(log.CutAsync(CancellationToken.None), "a sync hangs")))];

        Move("1");
        Write();

        foreach (WalFeed feed in feeds)
        {
            var counter = new Counter();
            var decoder = new WalDecoder(feed.Positions.Select(_ => counter));
            while (feed.TryRead() is { } part)
            {
                part.Records.ToList().ForEach(records => decoder.Read(records.Shard, records.Bytes.Span));
            }

            feed.Dispose();
            Assert.That(counter.Samples, Is.EquivalentTo(new Dictionary<uint, int> { [WalFormat.MovedTenant] = InHalf, [0] = Series.Length }));
        }
    }

    private static bool IsInHalf(LabelSet series) => A.Shards(Half).Contains(SeriesPlacement.VirtualShardOf(series.Canonical));

    private void Write() => Assert.That(TryWrite(Series));

    private bool TryWrite(IEnumerable<LabelSet> written)
    {
        var samples = new SampleBatch();
        written.ToList().ForEach(series => samples.Add(series, _time, 1));
        return TryRoute(async database => await database.WriteAsync(samples));
    }

    private bool TryRoute(Func<TimeSeriesDatabase, Task> change) =>
        _cluster.RunUntil(First.TryRouteAsync<string>(async database => { await change(database); return ""; }), "a change hangs") is not null;

    private void Move(string group, string shards = Half) => Settle(First.Member.Commands.MoveAsync(A.Shards(shards), group, CancellationToken.None));

    private void AcceptLoss()
    {
        Settle(First.Member.Commands.RebalanceAsync(false, acceptsLoss: true, CancellationToken.None));
        Assert.That(Problems(), Does.Not.Contain("does not match"));
    }

    private void Settle<T>(Task<T> command)
    {
        _cluster.RunUntil(command, "there is no quorum");
        _cluster.RunUntil(() => _cluster.Map.IsSettled, "the moves do not end");
        _cluster.Heal();
    }

    private void Revert(InMemoryFileSystem image)
    {
        Single.Crash(CrashSurvivors.Everything, seed: 1);
        Single.Disk = image;
        _cluster.Heal();
        _cluster.Run(TimeSpan.FromSeconds(2));
    }

    private string Problems() => string.Join('\n', _cluster.RunUntil(First.Member.ReadStatusAsync(CancellationToken.None), "the status hangs").Missing);

    private string? Sum() => _cluster.RunUntil(First.TryRouteAsync(SumAsync), "a query hangs");

    private async Task<string?> SumAsync(TimeSeriesDatabase database)
    {
        using QueryResult result = await database.QueryAsync("sum(m)", _time.AddSeconds(1));
        return $"{result.Series.Single().Single().Value}";
    }

    private sealed class Counter : IWalVisitor
    {
        public Dictionary<uint, int> Samples { get; } = [];

        public void OnState(IReadOnlyList<StateRecord> records)
        {
        }

        public void OnSeries(TenantId tenant, SequenceNumber sequence, uint slot, ReadOnlySpan<byte> canonicalLabels)
        {
        }

        public void OnSamples(
            TenantId tenant, SequenceNumber sequence, ReadOnlySpan<uint> slots, ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values) =>
            Samples[tenant.Value] = Samples.GetValueOrDefault(tenant.Value) + slots.Length;

        public void OnOpaque(TenantId tenant, SequenceNumber sequence, HistogramColumns opaque) => Assert.Fail("No histogram was written.");
    }
}
