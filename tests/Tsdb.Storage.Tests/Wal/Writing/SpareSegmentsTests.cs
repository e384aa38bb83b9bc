using Tsdb.Model.Errors;
using Tsdb.Storage.Tests.Wal.Replay;
using Tsdb.Storage.Wal.Format;
using Tsdb.Storage.Wal.Replay;
using Tsdb.Storage.Wal.Writing;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Wal.Writing;

/// <summary>Recycling of released segments.</summary>
[TestFixture]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class SpareSegmentsTests
{
    private readonly InMemoryFileSystem _disk = new();

    [Test]
    public async Task Create_WithASpareFile_WritesOverItAndNamesTheSegmentItWas()
    {
        await using TestLog log = await SpareLog.OpenAsync(_disk);
        int lengthBytes = _disk.ReadAllBytes(TestLog.Directory + "/0000000001.spare").Length;
        await log.WriteAsync(1);

        Assert.That(_disk.List(TestLog.Directory), Is.EqualTo(new[] { "0000000002.log" }));
        Assert.That(_disk.ReadAllBytes(CorruptWal.PathOf(2)), Has.Length.EqualTo(lengthBytes));
        using var segment = new WalSegmentReader(_disk, TestLog.Directory, 2);
        Assert.That(segment.FormerNumber, Is.EqualTo(1));
        Assert.That(TestLog.Look(_disk.Crash(), firstSegment: 2).Visitor.Sequences, Is.EqualTo(new ulong[] { 1 }));
    }

    [Test]
    public async Task Append_InARecycledFile_DoesNotPreallocateBeforeItsEnd()
    {
        var files = new FaultyFileSystem(_disk);
        await using TestLog log = await SpareLog.OpenAsync(files);
        int before = files.Count(FileCall.SetLength);
        for (ulong batch = 1; batch <= 10; batch++)
        {
            await log.WriteAsync(batch, slot: 1);
        }

        Assert.That(files.Count(FileCall.SetLength), Is.EqualTo(before));
    }

    [Test]
    public async Task StartGeneration_RecycledFile_IsTruncatedBeforeTheNextStarts()
    {
        await using TestLog log = await SpareLog.OpenAsync(_disk);
        await log.WriteAsync(1);
        log.StartGeneration();
        await log.WriteAsync(2);

        (WalReplayResult result, RecordingVisitor visitor, _) = TestLog.Look(_disk.Crash(), firstSegment: 2);
        Assert.That((result.LastSegment, result.Quarantined.Count), Is.EqualTo((3L, 0)));
        Assert.That(visitor.Sequences, Is.EqualTo(new ulong[] { 1, 2 }));
        using var segment = new WalSegmentReader(_disk, TestLog.Directory, 2);
        Assert.That(segment.FindNext(WalFormat.SegmentHeaderBytes - 1), Is.EqualTo(WalFormat.SegmentHeaderBytes));
        Assert.That(segment.LengthBytes, Is.LessThan(SpareLog.Options.PreallocationBytes));
    }

    [Test]
    public async Task TrimAsync_SpareFileAndPreallocation_LeavesOnlyRecords()
    {
        await using TestLog log = await SpareLog.OpenAsync(_disk);
        await log.WriteAsync(1);
        long next = log.StartGeneration();
        await log.WriteAsync(2);
        log.Writer.Release(next);
        await log.Writer.TrimAsync(CancellationToken.None);

        Assert.That(_disk.List(TestLog.Directory), Is.EqualTo(new[] { "0000000003.log" }));
        byte[] bytes = _disk.Crash().ReadAllBytes(CorruptWal.PathOf(3));
        (WalReplayResult result, _, _) = TestLog.Look(_disk, firstSegment: 3);
        Assert.That((result.LastSegmentLengthBytes, result.FormerBytes), Is.EqualTo(((long)bytes.Length, 0L)));

        // The WAL is still writable.
        await log.WriteAsync(3);
        Assert.That(TestLog.Look(_disk.Crash(), firstSegment: 3).Visitor.Sequences, Is.EqualTo(new ulong[] { 2, 3 }));
    }

    [Test]
    public async Task TrimAsync_NothingWritten_Completes()
    {
        await using var log = new TestLog(_disk, SpareLog.Options);
        await log.Writer.TrimAsync(CancellationToken.None);
        Assert.That(_disk.List(TestLog.Directory), Is.Empty);
    }

    [Test]
    public async Task DisposeAsync_SpareFile_IsDeleted()
    {
        await using (TestLog log = await SpareLog.OpenAsync(_disk))
        {
            Assert.That(_disk.List(TestLog.Directory), Is.EqualTo(new[] { "0000000001.spare" }));
        }

        Assert.That(_disk.List(TestLog.Directory), Is.Empty);
    }

    [Test]
    public async Task Open_SpareFileOfAKilledProcess_IsDeletedAndItsSegmentsAreNotUsedAgain()
    {
        await using TestLog killed = await SpareLog.OpenAsync(_disk);
        await killed.WriteAsync(1);
        long next = killed.StartGeneration();
        await killed.WriteAsync(2);
        InMemoryFileSystem disk = _disk.Crash();
        disk.WriteAllBytes(TestLog.Directory + "/0000000001.spare", "any"u8);

        await using (var log = new TestLog(disk, SpareLog.Options, firstSegment: 2))
        {
            Assert.That(disk.List(TestLog.Directory), Has.None.EndsWith(".spare"));
            await log.WriteAsync(3);
            log.Writer.Release(next);
            await log.Writer.TrimAsync(CancellationToken.None);
        }

        Assert.That(disk.List(TestLog.Directory), Is.EqualTo(new[] { "0000000003.log", "0000000004.log" }));
    }

    [Test]
    public async Task SealAsync_HardLinkedSegment_IsNotRecycled()
    {
        await using var log = new TestLog(_disk, SpareLog.Options);
        for (ulong batch = 1; batch <= 60; batch++)
        {
            await log.WriteAsync(batch);
        }

        Assert.That(await log.Writer.SealAsync(log.Writer.StartSegment(), CancellationToken.None));
        _disk.TryLink(CorruptWal.PathOf(1), "/data/shared");
        byte[] before = _disk.ReadAllBytes("/data/shared");
        log.Writer.Release(log.StartGeneration());
        while (_disk.FileExists(CorruptWal.PathOf(1)))
        {
            await Task.Yield();
        }

        await log.WriteAsync(61);
        Assert.That(_disk.ReadAllBytes("/data/shared"), Is.EqualTo(before));
        Assert.That(_disk.List(TestLog.Directory), Is.EqualTo(new[] { "0000000002.log" }));
    }

    [TestCase(FileCall.Open)]
    [TestCase(FileCall.Write)]
    [TestCase(FileCall.Sync)]
    [TestCase(FileCall.Rename)]
    [TestCase(FileCall.SyncDirectory)]
    public async Task Create_CallOnTheSpareFileFails_PoisonsAndLeavesNoFile(FileCall call)
    {
        var files = new FaultyFileSystem(_disk);
        await using (TestLog log = await SpareLog.OpenAsync(files))
        {
            files.Fail(call);
            await Assert.ThrowsAsync<UnavailableException>(() => log.WriteAsync(1));
        }

        Assert.That(_disk.List(TestLog.Directory), Is.Empty);
    }

    [Test]
    public void TryKeep_MoreThanTwoOrShortOrOlderThanTheProcess_IsRejected()
    {
        foreach (long number in new long[] { 1, 2, 3, 4, 5 })
        {
            _disk.CreateDirectory(TestLog.Directory);
            _disk.WriteAllBytes(CorruptWal.PathOf(number), new byte[number == 2 ? 99 : 100]);
        }

        var spares = new SpareSegments(_disk, TestLog.Directory, firstOwnNumber: 2, minBytes: 100);
        Assert.That(new long[] { 1, 2, 3, 4, 5 }.Select(spares.TryKeep), Is.EqualTo(new[] { false, false, true, true, false }));
        Assert.That(new[] { spares.Take(6), spares.Take(7), spares.Take(8) }, Is.EqualTo(new long[] { 3, 4, 0 }));
        spares.Clear();
        Assert.That(_disk.List(TestLog.Directory), Has.Member("0000000003.spare"), "A spare that was taken belongs to the caller.");
    }

    [Test]
    public void Take_NumberThatSeedsTheChecksumAlike_DeletesTheFileInstead()
    {
        _disk.CreateDirectory(TestLog.Directory);
        _disk.WriteAllBytes(CorruptWal.PathOf(5), new byte[100]);
        var spares = new SpareSegments(_disk, TestLog.Directory, firstOwnNumber: 1, minBytes: 100);
        Assert.That(spares.TryKeep(5));
        Assert.That(spares.Take(5 + (1L << 32)), Is.Zero);
        Assert.That(_disk.List(TestLog.Directory), Is.Empty);
    }
}
