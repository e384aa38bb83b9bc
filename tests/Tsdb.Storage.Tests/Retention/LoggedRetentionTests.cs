using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Retention;
using Tsdb.Storage.State;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;
using static Tsdb.Storage.Tests.Tiering.TieredEngine;

namespace Tsdb.Storage.Tests.Retention;

/// <summary>On day 100, a primary and its replica have two series with a sample at noon of each of the days 90 to 99.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class LoggedRetentionTests
{
    private static readonly StorageOptions Forever = new() { RetentionGrace = TimeSpan.Zero };
    private static readonly StorageOptions FiveDays = Forever with { Retention = TimeSpan.FromDays(5) };

    private readonly Node _primary = new(isReplica: false);
    private readonly Node _replica = new(isReplica: true);

    [TearDown]
    public Task StopAsync() => Task.WhenAll(_primary.StopAsync(), _replica.StopAsync());

    [Test]
    public async Task Replica_AnyClockAndSettings_RemovesWhatThePrimaryDoes([Values(-500, 23, 500)] int skewHours, [Values(1, 1000)] int ownDays)
    {
        _replica.Time.Skip(skewHours);
        await FillAsync(
            FiveDays with { RetentionRules = [new([Host(0)], TimeSpan.FromDays(2))] }, new StorageOptions { Retention = TimeSpan.FromDays(ownDays) });

        Assert.That(await CompactBothAsync(), Is.EqualTo((7, 7)));
    }

    [Test]
    public async Task Replica_WithoutADecision_RemovesNothing()
    {
        await FillAsync(Forever, FiveDays);
        _replica.Engine.Tenant(TenantId.Default).Retention = TimeSpan.FromHours(1);

        Assert.That(await CompactBothAsync(), Is.EqualTo((20, 20)));
        Assert.That(_primary.Engine.Stored.State.List(StateKind.Retention), Is.Empty);
    }

    [Test]
    public async Task Replica_FollowsTheGracePeriodOfThePrimary()
    {
        await FillAsync(new StorageOptions(), Forever);
        _primary.Engine.Tenant(TenantId.Default).Retention = TimeSpan.FromHours(1);
        _replica.Time.Skip(48);
        Assert.That(await CompactBothAsync(), Is.EqualTo((20, 20)));

        _primary.Time.Skip(24);
        Assert.That(await CompactBothAsync(), Is.EqualTo((0, 0)));
    }

    [Test]
    public async Task Backfill_AfterADecision_IsNotRemovedByIt([Values] bool overtakesIt, [Values] bool restarts)
    {
        await FillAsync(FiveDays, FiveDays);
        await CompactBothAsync();
        await _primary.CompactAsync();
        if (!overtakesIt)
        {
            Replicate();
        }

        await _replica.Harness!.WriteAsync((Cpu(2), 50 * DayNs, 1));
        _replica.Heartbeats(1);
        Replicate();
        await (restarts ? _replica.StartAsync(FiveDays) : Task.CompletedTask);
        _replica.Heartbeats(2);

        Assert.That(await _replica.CompactAsync(), Is.EqualTo(11));
    }

    [TestCase(2, 10)]
    [TestCase(8, 16)]
    [TestCase(null, 20)]
    public async Task Primary_NotRestartedSinceTheClusterSettingChanged_AppliesTheLongerOne(int? committedDays, int kept)
    {
        RetentionSettings committed = new StorageOptions { Retention = committedDays * TimeSpan.FromDays(1) }.RetentionSettings;
        await FillAsync(FiveDays with { ReadCommittedRetention = _ => Task.FromResult<RetentionSettings?>(committed) }, FiveDays);

        Assert.That(await CompactBothAsync(), Is.EqualTo((kept, kept)));
    }

    [Test]
    public async Task SizeLimit_OnlyThatOfThePrimaryRemovesBlocks([Values] bool isOnPrimary)
    {
        StorageOptions limited = Forever with { RetentionBytes = 1 << 20 };
        await FillAsync(isOnPrimary ? limited : Forever, isOnPrimary ? Forever : limited);
        foreach (Node node in (Node[])[_primary, _replica])
        {
            var random = new Random(1);
            await node.Harness!.WriteAsync([.. Enumerable.Range(0, 200_000).Select(i => (Cpu(0), (99 * DayNs) + i, random.NextDouble()))]);
        }

        (long onPrimary, long onReplica) = await CompactBothAsync();

        Assert.That((onReplica, onPrimary < 200_020), Is.EqualTo((onPrimary, isOnPrimary)));
    }

    [Test]
    public async Task IdlePrimary_LogsOneRecordAnHour()
    {
        await FillAsync(Forever with { RetentionRules = [new([Host(0)], TimeSpan.FromDays(2))] }, Forever);
        await _primary.CompactAsync();
        int records = 0;
        _primary.Engine.Stored.State.Observe(StateKind.Retention, changes => records += changes.Count());
        records = 0;

        for (int round = 0; round < 20; round++)
        {
            _primary.Time.Skip(0.125);
            await _primary.Engine.Compaction.Decider.DecideAsync(isOrdered: false, CancellationToken.None);
        }

        Assert.That(records, Is.EqualTo(2));
    }

    [Test]
    public async Task FullDisk_IsFreedWithoutARecord_OnAReplicaOnlyByOrder([Values] bool isReplica, [Values] bool isOrdered)
    {
        await FillAsync(FiveDays, FiveDays);
        Node node = isReplica ? _replica : _primary;
        node.Files.IsFull = true;
        Assert.That(() => node.Harness!.WriteAsync((Cpu(0), 100 * DayNs, 1)), Throws.TypeOf<UnavailableException>());

        await node.DecideAsync(isOrdered);
        node.Files.IsFull = false;

        Assert.That(node.Engine.Compaction.Decider.Logged.Last.HasLimits, Is.EqualTo(isOrdered || !isReplica));
    }

    private async Task FillAsync(StorageOptions primary, StorageOptions replica)
    {
        foreach ((Node node, StorageOptions options) in new[] { (_primary, primary), (_replica, replica) })
        {
            await node.StartAsync(options);
            await node.Harness!.WriteAsync([.. Enumerable.Range(0, 20).Select(i => (Cpu(i % 2), ((90 + (i / 2)) * DayNs) + (DayNs / 2), 1.0))]);
        }
    }

    private void Replicate() => _replica.Engine.Stored.State.Apply(_primary.Engine.Stored.State.List());

    private async Task<(long, long)> CompactBothAsync()
    {
        _replica.Heartbeats(2);
        long onPrimary = await _primary.CompactAsync();
        Replicate();
        return (onPrimary, await _replica.CompactAsync());
    }

    private sealed class Node(bool isReplica) : IWriteQuorum
    {
        private int _starts;

        public FaultyFileSystem Files { get; } = new(new InMemoryFileSystem());

        public JumpingClock Time { get; } = new();

        public EngineHarness? Harness { get; private set; }

        public StorageEngine Engine => Harness!.Engine;

        public async Task StartAsync(StorageOptions options)
        {
            await StopAsync();
            Harness = await EngineHarness.OpenAsync(Files, options: options, time: Time, seed: ++_starts);
        }

        public async Task StopAsync() => await (Harness?.DisposeAsync() ?? ValueTask.CompletedTask);

        public void Heartbeats(int count) => Enumerable.Range(0, count).ToList().ForEach(_ => Engine.Compaction.Decider.Logged.MarkCaughtUp());

        public Task DecideAsync(bool isOrdered) => InRoleAsync(() => Engine.Compaction.Decider.DecideAsync(isOrdered, CancellationToken.None));

        // Returns the number of samples that are still stored.
        public async Task<long> CompactAsync()
        {
            await InRoleAsync(() => Engine.CompactAsync(CancellationToken.None));
            return Engine.Statistics.BlockSamples;
        }

        public void ThrowIfTooFew() => throw new UnavailableException("This node is a replica.", TimeSpan.Zero);

        public Task WaitAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        // At other times a replica accepts the test's writes, which stand for replicated ones.
        private async Task InRoleAsync(Func<Task> work)
        {
            Engine.Replicas = isReplica ? this : null;
            await work();
            Engine.Replicas = null;
        }
    }
}
