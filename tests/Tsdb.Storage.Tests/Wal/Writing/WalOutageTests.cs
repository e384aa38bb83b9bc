using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Tests.Wal.Replay;
using Tsdb.Storage.Wal.Replay;
using Tsdb.Storage.Wal.Writing;
using Tsdb.Testing.Files;
using Tsdb.Testing.Logging;
using Tsdb.Testing.Processes;

namespace Tsdb.Storage.Tests.Wal.Writing;

[TestFixture(false)]
[TestFixture(true)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class WalOutageTests
{
    private readonly InMemoryFileSystem _disk = new();
    private readonly FaultyFileSystem _files;
    private readonly bool _isUsedAgain;

    public WalOutageTests(bool isUsedAgain)
    {
        _files = new FaultyFileSystem(_disk);
        _isUsedAgain = isUsedAgain;
    }

    [Test]
    public async Task WaitAsync_NthSyncFails_PoisonsPermanentlyAndLosesNothingAcknowledged([Range(1, 5)] int nth)
    {
        ulong acknowledged = 0;
        await using (TestLog log = await OpenAsync())
        {
            _files.Fail(FileCall.Sync, nth);
            UnavailableException? error = null;
            for (ulong batch = 1; error is null; batch++)
            {
                try
                {
                    await log.WriteAsync(batch);
                    acknowledged = batch;
                }
                catch (UnavailableException failure)
                {
                    error = failure;
                }
            }

            int syncsOfHeader = _isUsedAgain ? 1 : 0;
            Assert.That(acknowledged, Is.EqualTo((ulong)Math.Max(0, nth - 1 - syncsOfHeader)));
            Assert.That(error.Message, Does.StartWith(
                "The WAL /data/wal/0000 could not be written or synced (").And.EndsWith("check the disk, then restart."));
            Assert.That(log.Writer.ThrowIfUnavailable, Throws.InstanceOf<UnavailableException>());
        }

        Assert.That(Look(_disk.Crash()).Visitor.Sequences, Is.EqualTo(Batches(acknowledged)));
    }

    [Test]
    public async Task WaitAsync_WriteStopsHalfWay_PoisonsAndTheTornRecordIsCut()
    {
        await using (TestLog log = await OpenAsync())
        {
            await log.WriteAsync(1);
            _files.FailHalfWritten();
            await Assert.ThrowsAsync<UnavailableException>(() => log.WriteAsync(2));
        }

        (WalReplayResult result, RecordingVisitor visitor, _) = Look(_disk);
        Assert.That(visitor.Sequences, Is.EqualTo(Batches(1)));
        Assert.That(_isUsedAgain ? result.FormerBytes : result.TornBytes, Is.GreaterThan(0));
        Assert.That(result.Quarantined, Is.Empty);
    }

    [Test]
    public async Task WaitAsync_DiskFull_RejectsWritesUntilThereIsSpaceAndKeepsPendingRecords()
    {
        await using (TestLog log = await OpenAsync())
        {
            await log.WriteAsync(1);
            _files.IsFull = true;
            UnavailableException error = (await Assert.ThrowsAsync<UnavailableException>(() => log.WriteAsync(2)))!;
            Assert.That(error.Message, Does.Contain("is full: writes are rejected until space is freed"));
            Assert.That(error.RetryAfter, Is.GreaterThan(TimeSpan.Zero));
            Assert.That(log.Writer.ThrowIfUnavailable, Throws.InstanceOf<UnavailableException>());

            await TickUntilRetried(log, FileCall.Write);
            Assert.That(log.Writer.ThrowIfUnavailable, Throws.InstanceOf<UnavailableException>());
            _files.IsFull = false;
            await TickUntilAvailable(log);
            await log.WriteAsync(3);
        }

        Assert.That(Look(_disk.Crash()).Visitor.Sequences, Is.EqualTo(Batches(3)));
    }

    // NFS caches writes and reports a full disk only at fsync, after dropping them. The next fsync succeeds.
    [Test]
    public async Task WaitAsync_SyncReportsAFullDisk_RewritesUnsyncedBytes()
    {
        string? segment = null;
        await using (TestLog log = await OpenAsync())
        {
            await log.WriteAsync(1);
            long syncedBytes = 0;
            bool isFull = true;
            _files.BeforeCall = (call, path) =>
            {
                if (call == FileCall.Sync && Volatile.Read(ref isFull))
                {
                    segment ??= path;
                    using IWritableFile file = _disk.OpenForWriting(path);
                    file.Write(syncedBytes, new byte[file.LengthBytes - syncedBytes]);
                    throw new DiskFullException(path);
                }
            };
            syncedBytes = _disk.ReadAllBytes(TestLog.SegmentsIn(_disk).Last(path => path.EndsWith(".log", StringComparison.Ordinal))).Length;
            log.Append(2); // nobody waits for this one
            UnavailableException error = (await Assert.ThrowsAsync<UnavailableException>(() => log.WriteAsync(3)))!;
            Assert.That(error.Message, Does.Contain("is full: writes are rejected until space is freed"));
            Assert.That(error.NeedsRestart, Is.False);

            Volatile.Write(ref isFull, false);
            await TickUntilAvailable(log);
            await log.WriteAsync(4);
            _files.BeforeCall = null;
        }

        Assert.That(Look(_disk.Crash()).Visitor.Sequences, Is.EqualTo(Batches(4)));
    }

    [Test]
    public async Task WaitAsync_DiskFullAtTheFirstSegment_ResumesToo()
    {
        await using (TestLog log = await OpenAsync())
        {
            _files.IsFull = true;
            await Assert.ThrowsAsync<UnavailableException>(() => log.WriteAsync(1));
            _files.IsFull = false;
            await TickUntilAvailable(log);
            await log.WriteAsync(2);
        }

        Assert.That(Look(_disk.Crash()).Visitor.Sequences, Is.EqualTo(Batches(2)));
    }

    [Test]
    public async Task DisposeAsync_DiskFull_EndsAndKeepsWhatWasAcknowledged()
    {
        await using (TestLog log = await OpenAsync())
        {
            await log.WriteAsync(1);
            _files.IsFull = true;
            await Assert.ThrowsAsync<UnavailableException>(() => log.WriteAsync(2));
        }

        Assert.That(Look(_disk.Crash()).Visitor.Sequences, Is.EqualTo(Batches(1)));
    }

    [Test]
    public async Task ThrowIfUnavailable_TooMuchPending_WaitsForTheFlusher()
    {
        using var isSyncing = new ManualResetEventSlim();
        using var mayContinue = new ManualResetEventSlim();
        await using var log = new TestLog(_files, new WalOptions { MaxPendingBytes = 64 << 10, PreallocationBytes = 0 });
        _files.BeforeCall = (call, _) =>
        {
            if (call == FileCall.Sync)
            {
                isSyncing.Set();
                mayContinue.Wait();
            }
        };
        Task first = log.WriteAsync(1);
        isSyncing.Wait();
        long position = log.Writer.Position;
        ulong batch = 1;
        while (log.Writer.Position < position + (64 << 10))
        {
            log.Append(++batch);
        }

        Task held = Task.Run(log.Writer.ThrowIfUnavailable);
        Assert.That(held.IsCompleted, Is.False);
        mayContinue.Set();
        await Task.WhenAll(first, held).WaitAsync(Eventually.MaxWait);
    }

    // Either a new WAL, or one whose next segment recycles a file.
    private Task<TestLog> OpenAsync() => _isUsedAgain ? SpareLog.OpenAsync(_files) : Task.FromResult(new TestLog(_files));

    private (WalReplayResult Result, RecordingVisitor Visitor, ListLogger Logger) Look(InMemoryFileSystem disk) =>
        TestLog.Look(disk, firstSegment: _isUsedAgain ? SpareLog.FirstSegment : 1);

    private static ulong[] Batches(ulong last) => [.. Enumerable.Range(1, (int)last).Select(batch => (ulong)batch)];

    private async Task TickUntilRetried(TestLog log, FileCall call)
    {
        var isRetried = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _files.BeforeCall = (actual, _) =>
        {
            if (actual == call)
            {
                isRetried.TrySetResult();
            }
        };
        while (!isRetried.Task.IsCompleted)
        {
            log.Time.Advance(TimeSpan.FromMilliseconds(100));
            await Task.Yield();
        }

        _files.BeforeCall = null;
    }

    private static async Task TickUntilAvailable(TestLog log)
    {
        while (true)
        {
            log.Time.Advance(TimeSpan.FromMilliseconds(100));
            try
            {
                log.Writer.ThrowIfUnavailable();
                return;
            }
            catch (UnavailableException)
            {
                await Task.Yield();
            }
        }
    }
}
