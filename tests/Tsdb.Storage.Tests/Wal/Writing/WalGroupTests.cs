using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Writing;
using Tsdb.Storage.Wal.Format;
using Tsdb.Storage.Wal.Writing;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Wal.Writing;

/// <summary>The records of one write survive a crash together or not at all.</summary>
public sealed class WalGroupTests
{
    private const string Segment = $"{TestLog.Directory}/0000000001.log";

    [Test]
    public void Write_Example_IsAsDocumented()
    {
        byte[] written = new byte[GroupPayload.Length];

        new GroupPayload(recordCount: 2).Write(written);

        Assert.That(written, Is.EqualTo(FormatDocument.Bytes("hex a group")));
    }

    [Test]
    public async Task Replay_EndsAnywhereWithinAGroup_TruncatesAtItsMarker([Values] bool isZeroFilled)
    {
        var disk = new InMemoryFileSystem();
        await using var log = new TestLog(disk);
        await log.WriteAsync(1);
        int start = disk.ReadAllBytes(Segment).Length;
        await WriteGroupAsync(log, valueCount: 1, valueBytes: 20);
        byte[] whole = disk.ReadAllBytes(Segment);

        for (int end = start; end <= whole.Length; end++)
        {
            InMemoryFileSystem image = disk.Crash();
            image.WriteAllBytes(Segment, [.. whole[..end], .. new byte[isZeroFilled ? 1000 : 0]]);
            var (result, visitor, _) = TestLog.Look(image, repairs: true);

            bool isWhole = end == whole.Length;
            Assert.That((visitor.Samples.Count, visitor.Histograms.Count), Is.EqualTo(isWhole ? (2, 1) : (1, 0)), $"{end} bytes");
            Assert.That((image.ReadAllBytes(Segment).Length, result.Quarantined.Count), Is.EqualTo((isWhole ? end : start, 0)));
        }
    }

    [Test]
    public async Task Replay_CorruptRecordInADurableGroup_LosesOnlyThatRecordAndReportsIt()
    {
        var disk = new InMemoryFileSystem();
        await using var log = new TestLog(disk);
        await log.WriteAsync(1);
        await WriteGroupAsync(log, valueCount: 1, valueBytes: 20);
        int last = disk.ReadAllBytes(Segment).Length - 1;
        await log.WriteAsync(3);
        InMemoryFileSystem image = disk.Crash();
        byte[] bytes = image.ReadAllBytes(Segment);
        bytes[last] ^= 1;
        image.WriteAllBytes(Segment, bytes);

        var (result, visitor, _) = TestLog.Look(image);

        Assert.That((visitor.Samples.Count, visitor.Histograms.Count, result.Quarantined.Count), Is.EqualTo((3, 0, 1)));
    }

    [Test]
    public async Task AppendSamples_GroupLargerThanASegment_IsNeverDurableInPart()
    {
        const int ValueCount = 12;
        var disk = new InMemoryFileSystem();
        await using var log = new TestLog(disk, new WalOptions { SegmentBytes = 1 << 20, PreallocationBytes = 0 });
        await log.WriteAsync(1);
        var images = new List<InMemoryFileSystem>();
        disk.BeforeCall = (_, _) => images.Add(disk.Crash());

        await WriteGroupAsync(log, ValueCount, valueBytes: 900_000);
        await log.WriteAsync(3);
        disk.BeforeCall = null;

        var found = images.Select(image => TestLog.Look(image)).Select(look => (look.Visitor.Histograms.Count, look.Result.TornBytes));
        Assert.That(found.Distinct(), Is.EqualTo(new[] { (0, 0L), (ValueCount, 0L) }));
    }

    private static async Task WriteGroupAsync(TestLog log, int valueCount, int valueBytes)
    {
        var opaque = new HistogramColumns();
        byte[] value = new byte[valueBytes];
        for (int i = 0; i < valueCount; i++)
        {
            new Random(i).NextBytes(value);
            value[^1] = 1; // so that zeros cannot complete the record
            opaque.Add(new SeriesRef(1), i, value);
        }

        log.Writer.AppendSamples(new SequenceNumber(2), TenantId.Default, [1], [7], [1.5], opaque);
        await log.Writer.WaitAsync(log.Writer.Position, Durability.Always, CancellationToken.None);
    }
}
