using System.Collections.Concurrent;
using Microsoft.Extensions.Time.Testing;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Labels;
using Tsdb.Model.Writing;
using Tsdb.Query.Results;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Embedded.Tests;

/// <summary>A lone durable write syncs on its own thread where that may block, and on the flusher otherwise.</summary>
public sealed class LoneWriteTests
{
    private const string Flusher = "WAL flusher 0";
    private const string PoolThread = "pool";

    private static readonly DateTimeOffset Start = DateTimeOffset.FromUnixTimeSeconds(1_700_000_000);

    public enum Caller
    {
        Context,
        Scheduler,
        OwnThread,
        Cancelable,
    }

    [Test]
    public Task WriteAsync_Lone_SyncsOnceOnItsOwnThread([Values] bool callsSync) => RunAsync(async db =>
    {
        for (int i = 0; i < 10; i++)
        {
            Task write = callsSync ? db.WriteThenSyncAsync() : db.WriteAsync();
            Assert.That(write.IsCompletedSuccessfully);
        }

        Assert.That(db.SyncThreads, Is.EqualTo(Enumerable.Repeat(PoolThread, 10)));
        Assert.That(await db.CountAfterCrashAsync(), Is.EqualTo(db.Written));
    });

    [Test]
    public Task WriteAsync_CallerMustNotBlock_ReturnsWhileTheDiskStalls([Values] Caller caller) => RunAsync(async db =>
    {
        using var stop = new CancellationTokenSource();
        db.Stall();
        Task<Task> call = caller switch
        {
            Caller.Context => StartOn(TaskScheduler.Default, () => WithContext(() => db.WriteAsync())),
            Caller.Scheduler => StartOn(new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler, () => db.WriteAsync()),
            Caller.OwnThread => StartOn(TaskScheduler.Default, () => db.WriteAsync(), TaskCreationOptions.LongRunning),
            _ => StartOn(TaskScheduler.Default, () => db.WriteAsync(stop.Token)),
        };
        await db.Stalled;
        Assert.That(db.SyncThreads, Is.EqualTo([Flusher]));
        Task write = await call;
        await stop.CancelAsync();
        Assert.That(await write.EndsWithinAsync(caller == Caller.Cancelable ? Eventually.MaxWait : TimeSpan.Zero), Is.EqualTo(caller == Caller.Cancelable));
    });

    [Test]
    public Task WriteAsync_ManyDuringALoneSync_DoNotBlockAndShareTheNextSync() => RunAsync(async db =>
    {
        db.Stall();
        var lone = Task.Run(() => db.WriteAsync());
        await db.Stalled;
        Task[] rest = [.. Enumerable.Range(0, 100).Select(_ => db.WriteAsync())];
        Assert.That(rest.Where(write => write.IsCompleted), Is.Empty);
        db.Resume();
        await Task.WhenAll([lone, .. rest]);
        Assert.That(db.SyncThreads, Is.EqualTo([PoolThread, Flusher]));
        Assert.That(await db.CountAfterCrashAsync(), Is.EqualTo(db.Written));
    });

    [Test]
    public Task WriteAsync_OneThreadStartsMany_BlocksFor20MsAndThenSharesSyncs() => RunAsync(async db =>
    {
        db.SyncTime = TimeSpan.FromMilliseconds(5);
        db.Stall(only: Flusher);
        Task[] writes = [.. Enumerable.Range(0, 100).Select(_ => db.WriteAsync())];
        db.Resume();
        await Task.WhenAll(writes);
        Assert.That(db.SyncThreads.Count(thread => thread == PoolThread), Is.EqualTo(4));
        Assert.That(db.SyncThreads.Count(thread => thread == Flusher), Is.InRange(1, 2));
    });

    [Test]
    public Task WriteAsync_DiskBecomesSlow_BlocksOnlyOnce() => RunAsync(async db =>
    {
        db.SyncTime = TimeSpan.FromMilliseconds(21);
        for (int i = 0; i < 4; i++)
        {
            await db.WriteAsync();
        }

        Assert.That(db.SyncThreads, Is.EqualTo([PoolThread, Flusher, Flusher, Flusher]));
    });

    [Test]
    public Task WriteAsync_DiskFullInALoneSync_FailsAndTheFlusherStoresItLater([Values] bool isAtSync) => RunAsync(async db =>
    {
        db.FullAt = isAtSync ? FileCall.Sync : FileCall.Write;
        await Assert.ThatAsync(() => db.WriteOnPoolAsync(), Throws.InstanceOf<UnavailableException>().With.Message.Contains("is full: writes are rejected"));
        Assert.That(db.FullThreads.First(), Is.EqualTo(PoolThread));

        db.FullAt = null;
        await Eventually.HoldsAsync(db.TickAndTrySyncAsync, Eventually.MaxWait, () => "The outage does not end.");
        Assert.That(db.FullThreads.Skip(1), Has.All.EqualTo(Flusher));
        await db.WriteAsync();
        Assert.That(await db.CountAfterCrashAsync(), Is.EqualTo(db.Written));
    });

    [Test]
    public Task WriteAsync_LoneSyncFails_StopsTheWalWithoutAnotherSync() => RunAsync(async db =>
    {
        db.Files.Fail(FileCall.Sync);
        await Assert.ThatAsync(() => db.WriteOnPoolAsync(), Throws.InstanceOf<UnavailableException>().With.Message.Contains("could not be written or synced"));
        await Assert.ThatAsync(() => db.WriteOnPoolAsync(), Throws.InstanceOf<UnavailableException>().With.Property("NeedsRestart").True);
        Assert.That(db.SyncThreads, Is.EqualTo([PoolThread]));
    });

    [Test]
    public Task DisposeAsync_DuringALoneSync_WaitsForItAndKeepsEveryWrite() => RunAsync(async db =>
    {
        db.Stall();
        var lone = Task.Run(() => db.WriteAsync());
        await db.Stalled;
        db.Write();
        Task closed = db.Database.DisposeAsync().AsTask();
        Assert.That(await closed.EndsWithinAsync(TimeSpan.FromMilliseconds(200)), Is.False);
        Assert.That(db.SyncThreads, Is.EqualTo([PoolThread]));
        db.Resume();
        await Task.WhenAll(lone, closed);
        Assert.That(await db.CountAfterCrashAsync(), Is.EqualTo(db.Written));
    });

    [Test]
    public Task WriteAsync_TwoShards_BothSyncAtOnce() => RunAsync(shards: 2, test: async db =>
    {
        var batch = new SampleBatch();
        for (int i = 0; i < 50; i++)
        {
            batch.Add(LabelSet.OfMetric("wide", ("n", $"{i}")), Start, i);
        }

        db.Stall();
        Task write = Task.Run(() => db.Database.WriteAsync(batch, Durability.Always).AsTask());
        await Eventually.HoldsAsync(() => Task.FromResult(db.SyncThreads.Count == 2), Eventually.MaxWait, () => "One fsync waits for the other.");
        Assert.That(db.SyncThreads, Is.EquivalentTo([Flusher, "WAL flusher 1"]));
        db.Resume();
        await write;
    });

    // Runs a test on the pool, once lone writes sync on their own thread. The clock stands still, so that lasts.
    private static Task RunAsync(Func<WatchedDatabase, Task> test, int shards = 1) => Task.Run(async () =>
    {
        await using var db = new WatchedDatabase();
        await db.OpenAsync(shards);
        for (int i = 0; i < 10_000 && db.SyncThreads.LastOrDefault() != PoolThread; i++)
        {
            await db.WriteAsync();
        }

        Assert.That(db.SyncThreads.Last(), Is.EqualTo(PoolThread));
        db.SyncThreads.Clear();
        await test(db);
    }).WaitAsync(Eventually.MaxWait);

    private static Task<Task> StartOn(TaskScheduler scheduler, Func<Task> call, TaskCreationOptions options = TaskCreationOptions.None) =>
        Task.Factory.StartNew(call, CancellationToken.None, options, scheduler);

    private static Task WithContext(Func<Task> call)
    {
        SynchronizationContext.SetSynchronizationContext(new SynchronizationContext());
        Task started = call();
        SynchronizationContext.SetSynchronizationContext(null);
        return started;
    }

    /// <summary>A database on a disk that records which threads sync the WAL, and that can stall, be slow or be full.</summary>
    private sealed class WatchedDatabase : IAsyncDisposable
    {
        private readonly InMemoryFileSystem _disk = new();
        private readonly FakeTimeProvider _clock = new(Start);
        private readonly ManualResetEventSlim _mayContinue = new(initialState: true);
        private readonly TaskCompletionSource _stalled = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private string? _stalledThread;
        private int _written;

        public WatchedDatabase() => Files = new FaultyFileSystem(_disk) { BeforeCall = OnCall };

        public FaultyFileSystem Files { get; }

        public TimeSeriesDatabase Database { get; private set; } = null!;

        public ConcurrentQueue<string> SyncThreads { get; } = [];

        public ConcurrentQueue<string> FullThreads { get; } = [];

        public TimeSpan SyncTime { get; set; }

        public FileCall? FullAt { get; set; }

        public Task Stalled => _stalled.Task;

        public int Written => _written;

        public async Task OpenAsync(int shards) => Database = await OpenAsync(Files, shards);

        public void Stall(string? only = null)
        {
            _stalledThread = only;
            _mayContinue.Reset();
        }

        public void Resume() => _mayContinue.Set();

        public void Write() => Database.Write(NextBatch());

        public Task WriteAsync(CancellationToken stop = default) => Database.WriteAsync(NextBatch(), Durability.Always, stop).AsTask();

        public Task WriteOnPoolAsync() => Task.Run(() => WriteAsync());

        public Task WriteThenSyncAsync()
        {
            Write();
            return Database.SyncAsync().AsTask();
        }

        public async Task<bool> TickAndTrySyncAsync()
        {
            _clock.Advance(TimeSpan.FromMilliseconds(100));
            Task synced = Database.SyncAsync().AsTask();
            await synced.EndsWithinAsync(Eventually.MaxWait);
            return synced.IsCompletedSuccessfully;
        }

        public async Task<double> CountAfterCrashAsync()
        {
            await using TimeSeriesDatabase again = await OpenAsync(_disk.Crash(), shards: 1);
            using QueryResult result = await again.QueryAsync("count_over_time(lone[1h])", Start.AddMinutes(10));
            foreach (ResultPoint point in result.Series[0])
            {
                return point.Value;
            }

            return 0;
        }

        public async ValueTask DisposeAsync()
        {
            Resume();
            await Database.DisposeAsync();
            _mayContinue.Dispose();
        }

        private Task<TimeSeriesDatabase> OpenAsync(IFileSystem files, int shards) => TimeSeriesDatabase.OpenAsync(
            "/data", new TimeSeriesDatabaseOptions { FileSystem = files, TimeProvider = _clock, Storage = new() { ShardCount = shards } });

        private SampleBatch NextBatch()
        {
            var batch = new SampleBatch();
            batch.Add(LabelSet.OfMetric("lone"), Start.AddMilliseconds(Interlocked.Increment(ref _written)), 1);
            return batch;
        }

        private void OnCall(FileCall call, string path)
        {
            if (!path.StartsWith("/data/wal/", StringComparison.Ordinal))
            {
                return;
            }

            string thread = Thread.CurrentThread.IsThreadPoolThread ? PoolThread : Thread.CurrentThread.Name ?? "";
            if (call == FullAt)
            {
                FullThreads.Enqueue(thread);
                throw new DiskFullException(path);
            }

            if (call == FileCall.Sync)
            {
                SyncThreads.Enqueue(thread);
                _clock.Advance(SyncTime);
                if (!_mayContinue.IsSet && (_stalledThread ?? thread) == thread)
                {
                    _stalled.TrySetResult();
                    _mayContinue.Wait();
                }
            }
        }
    }
}
