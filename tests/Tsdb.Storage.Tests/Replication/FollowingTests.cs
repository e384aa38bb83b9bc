using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Storage.Wal.Format;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO also has a MatchType

namespace Tsdb.Storage.Tests.Replication;

/// <summary>A database that applies another's WAL ends with the same samples.</summary>
[TestFixture]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class FollowingTests
{
    private const int SeriesCount = 12;

    private readonly InMemoryFileSystem _disk = new();

    [FsCheck.NUnit.Property(MaxTest = 20)]
    public bool Follow_AnyWritesDeletionsAndRestarts_EndsWithTheSameSamples(int seed) => FollowAsync(new Random(seed)).GetAwaiter().GetResult();

    [Test]
    public async Task Follow_Histograms_AreKeptBitForBit()
    {
        await using EngineHarness source = await EngineHarness.OpenAsync(_disk);
        await using Follower follower = await Follower.CreateAsync(_disk, source, shards: 1);
        await source.WriteHistogramsAsync((LabelSet.OfMetric("latency"), 1, AnyHistogram.Of(1)), (LabelSet.OfMetric("latency"), 2, AnyHistogram.Of(2)));

        await follower.CatchUpAsync();

        Assert.That(follower.Bed.ReadHistograms(), Is.EqualTo(source.ReadHistograms()).And.Not.Empty);
    }

    [Test]
    public async Task Read_RetainedWal_SurvivesFlush()
    {
        await using EngineHarness source = await EngineHarness.OpenAsync(_disk, shards: 1);
        IReadOnlyList<IDisposable> holds = source.Engine.Log.Hold(from: null);
        await source.WriteAsync((LabelSet.OfMetric("a"), 1, 1));
        await source.Engine.CompactAsync(CancellationToken.None);
        await source.WriteAsync((LabelSet.OfMetric("a"), 2, 2));

        using WalFeed feed = source.Engine.Log.Read([new WalPosition(1, 0)]);

        Assert.That(feed.TryRead(), Is.Not.Null);
        Assert.That(holds, Has.Count.EqualTo(1));
    }

    [Test]
    public async Task Read_RetainedWal_KeepsOtherwiseObsoleteTombstone()
    {
        await using EngineHarness source = await EngineHarness.OpenAsync(_disk, shards: 1);
        await source.WriteAsync((LabelSet.OfMetric("a"), 1, 1));
        WalPosition[] positions = source.Engine.Log.Ends;
        IReadOnlyList<IDisposable> holds = source.Engine.Log.Hold(positions);
        await source.Engine.DeleteAsync([[]], TimeRange.All, CancellationToken.None);
        await source.Engine.SyncAsync(CancellationToken.None);
        await source.Engine.CompactAsync(CancellationToken.None);

        using (WalFeed feed = source.Engine.Log.Read(positions))
        {
            Assert.That(feed.TryRead()?.Records, Has.Count.EqualTo(1), "SERIES records come first");
            Assert.That(feed.TryRead()?.Deletion, Is.Not.Null);
        }

        Array.ForEach([.. holds], hold => hold.Dispose());
        await source.WriteAsync((LabelSet.OfMetric("a"), 2, 2));
        await source.Engine.CompactAsync(CancellationToken.None);
        Assert.That(source.Engine.Log.Deletions, Is.Empty);
    }

    [Test]
    public async Task Read_AfterCrashDuringShutdown_ResumesAtSamePosition()
    {
        int calls = 0;
        InMemoryFileSystem? crashed;
        do
        {
            calls++;
            crashed = null;
            var disk = new InMemoryFileSystem();
            EngineHarness source = await EngineHarness.OpenAsync(disk, shards: 1);
            await source.WriteAsync((LabelSet.OfMetric("a"), 1, 1));
            WalPosition[] positions = source.Engine.Log.Ends;
            int left = calls;
            disk.BeforeCall = (_, _) => crashed = --left == 0 ? disk.Crash(CrashSurvivors.Everything, seed: 0) : crashed;
            await source.DisposeAsync();
            if (crashed is not null)
            {
                await using EngineHarness again = await EngineHarness.OpenAsync(crashed, shards: 1);
                using WalFeed feed = again.Engine.Log.Read(positions);
                await again.WriteAsync((LabelSet.OfMetric("a"), 2, 2));
                Assert.That(feed.TryRead(), Is.Not.Null, $"stopped before call {calls}");
            }
        }
        while (crashed is not null);

        Assert.That(calls, Is.GreaterThan(5));
    }

    [Test]
    public async Task Read_CrashDuringDeletion_DoesNotStall()
    {
        int copied = 0;
        for (int calls = 1; ; calls++)
        {
            var disk = new InMemoryFileSystem();
            EngineHarness source = await EngineHarness.OpenAsync(disk);
            await WriteAsync(source, 1);
            InMemoryFileSystem? crashed = null;
            int left = calls;
            disk.BeforeCall = (_, _) => crashed = --left == 0 ? disk.Crash(CrashSurvivors.Everything, seed: 0) : crashed;
            await source.Engine.DeleteAsync([[]], TimeRange.All, CancellationToken.None);
            await source.Engine.SyncAsync(CancellationToken.None);
            disk.BeforeCall = null;
            await source.DisposeAsync();
            if (crashed is null)
            {
                Assert.That(copied, Is.Positive);
                return;
            }

            await using EngineHarness again = await EngineHarness.OpenAsync(crashed);
            await WriteAsync(again, 2);
            await using EngineHarness copy = await EngineHarness.OpenAsync(new InMemoryFileSystem());
            if (await TryCopyAsync(again, copy))
            {
                copied++;
                Assert.That(copy.ReadAll(), Is.EqualTo(again.ReadAll()).And.Not.Empty, $"stopped before call {calls}");
            }
        }

        static Task WriteAsync(EngineHarness harness, long timeNs) =>
            harness.WriteAsync([.. Enumerable.Range(0, SeriesCount).Select(i => (LabelSet.OfMetric("m", ("i", $"{i}")), timeNs, (double)i))]);
    }

    [Test]
    public async Task WaitAsync_NothingNew_CompletesWithTheNextWrite()
    {
        await using EngineHarness source = await EngineHarness.OpenAsync(_disk);
        using WalFeed feed = source.Engine.Log.Read(source.Engine.Log.Ends);
        Assert.That(feed.TryRead(), Is.Null);
        Task more = feed.WaitAsync();
        Assert.That(more.IsCompleted, Is.False);

        await source.WriteAsync((LabelSet.OfMetric("a"), 1, 1));

        await more.WaitAsync(Eventually.MaxWait);
        Assert.That(feed.TryRead(), Is.Not.Null);
    }

    [Test]
    public async Task TryRewriteAsync_SamplesDeletedOnlyOnReplica_AreRestored()
    {
        LabelSet cpu = LabelSet.OfMetric("cpu");
        await using EngineHarness source = await EngineHarness.OpenAsync(_disk, shards: 1);
        await source.WriteAsync((cpu, 1, 1), (cpu, 2, 2), (LabelSet.OfMetric("other"), 1, 1));
        await source.WriteHistogramsAsync((cpu, 3, AnyHistogram.Of(3)));
        await source.Engine.CompactAsync(CancellationToken.None);
        await using Follower follower = await Follower.CreateAsync(_disk, source, shards: 1);
        await follower.CatchUpAsync();
        LabelMatcher[] selector = [new LabelMatcher(MatchType.Equal, "__name__", "cpu")];
        await follower.Bed.Engine.DeleteAsync([selector], TimeRange.All, CancellationToken.None);
        Assert.That(follower.Bed.ReadAll(), Has.Count.EqualTo(1));

        Assert.That(await source.Engine.TryRewriteAsync(selector, TimeRange.All, CancellationToken.None), Is.True);
        await follower.CatchUpAsync();

        Assert.That(follower.Bed.ReadAll(), Is.EqualTo(source.ReadAll()).And.Count.EqualTo(2));
        Assert.That(follower.Bed.ReadHistograms(), Is.EqualTo(source.ReadHistograms()).And.Count.EqualTo(1));
    }

    [Test]
    public async Task DeleteAsync_WithReplicas_WaitsForAcknowledgment()
    {
        await using EngineHarness source = await EngineHarness.OpenAsync(_disk);
        await source.WriteAsync((LabelSet.OfMetric("a"), 1, 1));
        var copies = new SlowReplicas();
        source.Engine.Replicas = copies;

        Task deletion = source.Engine.DeleteAsync([[]], TimeRange.All, CancellationToken.None);

        await copies.WaitStarted.Task.WaitAsync(Eventually.MaxWait);
        Assert.That(deletion.IsCompleted, Is.False);
        copies.Reached.SetResult();
        await deletion.WaitAsync(Eventually.MaxWait);
        source.Engine.Replicas = new TooFewReplicas();
        Assert.That(() => source.Engine.DeleteAsync([[]], TimeRange.All, CancellationToken.None), Throws.TypeOf<UnavailableException>());
    }

    private static async Task<bool> FollowAsync(Random random)
    {
        var disk = new InMemoryFileSystem();
        EngineHarness source = await EngineHarness.OpenAsync(disk, shards: 2);
        await WriteAsync(random, source, 20);
        int shards = random.Next(1, 4);
        Follower follower = await Follower.CreateAsync(disk, source, shards);
        for (int round = 0; round < 25; round++)
        {
            await WriteAsync(random, source, random.Next(4));
            switch (random.Next(12))
            {
                case 0:
                    long fromNs = random.Next(100);
                    LabelMatcher matcher = new(MatchType.Matches, "i", $"[{random.Next(5)}-9]");
                    await source.Engine.DeleteAsync([[matcher], [matcher]], new TimeRange(fromNs, fromNs + random.Next(50)), CancellationToken.None);
                    break;
                case 1:
                    await source.Engine.CompactAsync(CancellationToken.None);
                    break;
                case 2:
                    await follower.Bed.Engine.CompactAsync(CancellationToken.None);
                    break;
                case 3:
                    follower.Disconnect();
                    await source.DisposeAsync();
                    source = await EngineHarness.OpenAsync(disk, shards: 2);
                    follower.Connect(source);
                    break;
                case 4:
                    await follower.RestartAsync(source);
                    break;
                case 5:
                    follower.Connect(source);
                    break;
                case 6:
                    await follower.SaveAsync();
                    break;
                default:
                    follower = await CatchUpAsync(disk, source, follower, shards, random.Next(5));
                    break;
            }
        }

        await source.Engine.SyncAsync(CancellationToken.None); // makes the marker of a final deletion durable
        follower = await CatchUpAsync(disk, source, follower, shards, int.MaxValue);
        Dictionary<LabelSet, Sample[]> expected = source.ReadAll();
        Dictionary<LabelSet, Sample[]> found = follower.Bed.ReadAll();
        bool isSame = expected.Count == found.Count
            && expected.All(series => found.TryGetValue(series.Key, out Sample[]? samples) && samples.SequenceEqual(series.Value));
        await follower.DisposeAsync();
        await source.DisposeAsync();
        return isSame;
    }

    // Returns false if a full resync is needed, because a marker's deletion was never recorded.
    private static async Task<bool> TryCopyAsync(EngineHarness source, EngineHarness copy)
    {
        try
        {
            await CopyAsync(source, copy);
            return true;
        }
        catch (WalGoneException)
        {
            return false;
        }
    }

    private static async Task CopyAsync(EngineHarness source, EngineHarness copy)
    {
        using WalFeed feed = source.Engine.Log.Read([new WalPosition(1, 0), new WalPosition(1, 0)]);
        var applier = new WalApplier(copy.Engine.Appender, feed.Positions.Length);
        while (feed.TryRead() is { } part)
        {
            if (part.Deletion is { } deletion)
            {
                await copy.Engine.DeleteAsync([deletion.Matchers], deletion.Range, CancellationToken.None);
            }

            applier.Apply(part.Records);
        }
    }

    // Runs a full resync if the WAL is no longer available.
    private static async Task<Follower> CatchUpAsync(InMemoryFileSystem disk, EngineHarness source, Follower follower, int shards, int maxParts)
    {
        try
        {
            await follower.CatchUpAsync(maxParts);
            return follower;
        }
        catch (WalGoneException)
        {
            await follower.DisposeAsync();
            disk.DeleteDirectory("/follower");
            follower = await Follower.CreateAsync(disk, source, shards);
            await follower.CatchUpAsync(maxParts);
            return follower;
        }
    }

    private static async Task WriteAsync(Random random, EngineHarness harness, int writes)
    {
        for (; writes > 0; writes--)
        {
            await harness.WriteAsync([.. Enumerable.Range(0, random.Next(1, 6)).Select(_ =>
                (LabelSet.OfMetric("m", ("i", $"{random.Next(SeriesCount)}")), (long)random.Next(100), (double)random.Next(1000)))]);
        }
    }

    private sealed class SlowReplicas : IWriteQuorum
    {
        public TaskCompletionSource WaitStarted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Reached { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void ThrowIfTooFew()
        {
        }

        public Task WaitAsync(CancellationToken cancellationToken)
        {
            WaitStarted.SetResult();
            return Reached.Task;
        }
    }
}
