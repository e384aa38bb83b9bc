using Microsoft.Extensions.Logging;
using Tsdb.Storage.Wal.Format;
using Tsdb.Storage.Wal.Replay;
using Tsdb.Testing.Logging;
using Tsdb.Testing.Samples;

namespace Tsdb.Storage.Tests.Wal.Replay;

/// <summary>A last segment in a recycled file: stale records are never replayed and do not hide corruption.</summary>
[TestFixture(0)]
[TestFixture(7)]
[TestFixture(61)]
internal sealed class WalFormerUseTests(int shiftBytes)
{
    private static readonly ulong[] AllBatches = [.. Enumerable.Range(1, 15).Select(batch => (ulong)batch)];

    [Test]
    public async Task Replay_TornAtEachByteOfTheLastTwoRecords_KeepsEveryWholeRecord()
    {
        CorruptWal healthy = await CorruptWal.CreateAsync(isClosed: false);
        List<int> offsets = healthy.RecordOffsets(3);
        byte[] former = healthy.UseFileAgain(shiftBytes);
        byte[] bytes = healthy.Read(3);
        for (int end = offsets[^3]; end < offsets[^1]; end++)
        {
            CorruptWal log = healthy.Copy();
            log.Replace(3, [.. bytes.AsSpan(0, end), .. former.AsSpan(end)]);
            int whole = end < offsets[^2] ? 13 : 14;
            int wholeEnd = end < offsets[^2] ? offsets[^3] : offsets[^2];
            (WalReplayResult result, RecordingVisitor visitor, _) = TestLog.Look(log.Files, repairs: true);
            Assert.That(visitor.Sequences, Is.EqualTo(AllBatches[..whole]));
            Assert.That((result.LastSegment, result.TornBytes, result.Quarantined.Count), Is.EqualTo((3L, 0L, 0)));
            Assert.That(result.FormerBytes, Is.EqualTo(bytes.Length - wholeEnd));
            Assert.That(log.Read(3), Has.Length.EqualTo(wholeEnd));
        }
    }

    [Test]
    public async Task Replay_StaleRecordsAfterTheLast_AreTruncatedAndLogged()
    {
        CorruptWal log = await CorruptWal.CreateAsync(isClosed: false);
        int end = log.RecordOffsets(3)[^1];
        log.UseFileAgain(shiftBytes);
        int formerBytes = log.Read(3).Length - end;
        (WalReplayResult result, RecordingVisitor visitor, ListLogger logger) = TestLog.Look(log.Files, repairs: true);
        Assert.That(visitor.Sequences, Is.EqualTo(AllBatches));
        Assert.That((result.FormerBytes, result.TornBytes, result.Quarantined.Count), Is.EqualTo(((long)formerBytes, 0L, 0)));
        Assert.That(log.Files.Crash().ReadAllBytes(CorruptWal.PathOf(3)), Has.Length.EqualTo(end));
        Assert.That(logger.Messages, Has.Member((
            LogLevel.Information,
            $"{CorruptWal.PathOf(3)} was not closed cleanly: its records end at byte {end}; truncating {formerBytes} bytes left by its former use "
            + "as segment 2 or by an incomplete write.")));
    }

    [Test]
    public async Task Replay_FlippedBitInAnyDurableRecord_LosesThatRecordOnly()
    {
        CorruptWal healthy = await CorruptWal.CreateAsync(isClosed: false);
        List<int> offsets = healthy.RecordOffsets(3);
        healthy.UseFileAgain(shiftBytes);
        for (int record = 1; record < offsets.Count - 2; record++)
        {
            for (int offset = offsets[record]; offset < offsets[record + 1]; offset += TestSize.Of(quick: 3, full: 1))
            {
                CorruptWal log = healthy.Copy();
                log.FlipBit(3, offset, offset % 8);
                (WalReplayResult result, RecordingVisitor visitor, _) = TestLog.Look(log.Files);
                Assert.That(visitor.Sequences, Is.EqualTo(AllBatches.Where(batch => batch != (ulong)(10 + record))));
                Assert.That(
                    result.Quarantined.Select(range => (range.OffsetBytes, range.EndBytes)),
                    Is.EqualTo(new[] { ((long)offsets[record], (long)offsets[record + 1]) }));
            }
        }
    }

    [Test]
    public async Task Replay_ZerosBehindTheFormerRecords_AreCutWithThem([Values(1, 4096)] int zeros)
    {
        CorruptWal log = await CorruptWal.CreateAsync(isClosed: false);
        int end = log.RecordOffsets(3)[^1];
        log.UseFileAgain(shiftBytes);
        log.Append(3, new byte[zeros]);
        Assert.That(TestLog.Look(log.Files, repairs: true).Visitor.Sequences, Is.EqualTo(AllBatches));
        Assert.That(log.Read(3), Has.Length.EqualTo(end));
    }

    [Test]
    public async Task Replay_CorruptHeaderOfARecycledFile_KeepsDurableRecords()
    {
        CorruptWal log = await CorruptWal.CreateAsync(isClosed: false);
        log.UseFileAgain(shiftBytes);
        log.FlipBit(3, 20);
        (WalReplayResult result, RecordingVisitor visitor, _) = TestLog.Look(log.Files);
        Assert.That(visitor.Sequences, Is.EqualTo(AllBatches));
        Assert.That(result.Quarantined.Select(range => (range.OffsetBytes, range.EndBytes)), Is.EqualTo(new[] { (0L, 64L) }));
    }

    [FsCheck.NUnit.Property(MaxTest = 100)]
    public bool Replay_AnyBytesInPlaceOfAny_NeverFailsNorInvents((ushort Offset, byte Value)[] edits)
    {
        CorruptWal log = Task.Run(() => CorruptWal.CreateAsync(isClosed: false)).GetAwaiter().GetResult();
        log.UseFileAgain(shiftBytes);
        byte[] bytes = log.Read(3);
        foreach ((ushort offset, byte value) in edits)
        {
            bytes[offset % bytes.Length] = value;
        }

        log.Replace(3, bytes);
        RecordingVisitor visitor = TestLog.Look(log.Files, repairs: true).Visitor;
        return visitor.Samples.TrueForAll(sample => sample.Sample == TestLog.SampleOf(sample.Sequence))
            && visitor.Sequences.Distinct().Count() == visitor.Sequences.Count;
    }

    // The checksum is seeded with the segment number, and CRC steps are injective, so the same bytes never verify under two numbers.
    [FsCheck.NUnit.Property(MaxTest = 500)]
    public bool IsIntact_UnderAnotherNumber_IsFalse(byte[] payload, uint number, uint otherNumber)
    {
        byte[] record = [.. new byte[WalFormat.RecordHeaderBytes], .. payload];
        WalRecordHeader.Seal(record, number);
        return WalRecordHeader.IsIntact(record, number) && WalRecordHeader.IsIntact(record, otherNumber) == (number == otherNumber);
    }
}
