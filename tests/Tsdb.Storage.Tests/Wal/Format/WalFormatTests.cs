using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Writing;
using Tsdb.Storage.Tests.Wal.Replay;
using Tsdb.Storage.Wal.Format;
using Tsdb.Storage.Wal.Replay;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Wal.Format;

/// <summary>The worked example in docs/formats/wal.md#wal: these bytes must be written, and must always stay readable.</summary>
[TestFixture]
internal sealed class WalFormatTests
{
    // Of the same segment; the records are the same in both versions.
    private static readonly byte[] HeaderOfVersion1 = Convert.FromHexString(
        "5453444257414c0a" + "01000000" + "00000000" + "0100000000000000" + "0000000000000000" + "0100000000000000" + "0000000000000000"
        + "000000000000000000000000" + "084e45f6");

    private static readonly LabelSet Labels = LabelSet.OfMetric("cpu", ("host", "a"));

    [Test]
    public async Task Document_Example_IsWhatIsWritten()
    {
        var files = new InMemoryFileSystem();
        await using (var log = new TestLog(files))
        {
            var series = new WalSeriesBatch();
            series.Add(7, Labels.Canonical);
            log.Writer.AppendSeries(new SequenceNumber(1), TenantId.Default, series);
            await log.Writer.WaitAsync(log.Writer.Position, Durability.Always, CancellationToken.None);
            log.Writer.AppendSamples(
                new SequenceNumber(2), TenantId.Default, [7, 7], [1_700_000_000_000_000_000, 1_700_000_010_000_000_000], [1.5, -2]);
        }

        Assert.That(files.ReadAllBytes(CorruptWal.PathOf(1)), Is.EqualTo(Example()), () => Convert.ToHexStringLower(files.ReadAllBytes(CorruptWal.PathOf(1))));
    }

    [TestCase(2)]
    [TestCase(1)]
    public void Document_Example_IsRead(int version)
    {
        var files = new InMemoryFileSystem();
        files.CreateDirectory(TestLog.Directory);
        files.WriteAllBytes(CorruptWal.PathOf(1), version == 2 ? Example() : [.. HeaderOfVersion1, .. Example().AsSpan(WalFormat.SegmentHeaderBytes)]);
        (WalReplayResult result, RecordingVisitor visitor, _) = TestLog.Look(files);
        Assert.That(visitor.Series[7], Is.EqualTo(Labels));
        Assert.That(visitor.Samples, Is.EqualTo(new[]
        {
            new LoggedSample(0, 2, 7, new Sample(1_700_000_000_000_000_000, 1.5)),
            new LoggedSample(0, 2, 7, new Sample(1_700_000_010_000_000_000, -2)),
        }));
        Assert.That((result.TornBytes, result.Quarantined.Count), Is.EqualTo((0L, 0)));
    }

    // The first hex block in the section; each line may end in a comment.
    private static byte[] Example()
    {
        string document = FormatDocument.Text;
        string section = document[document.IndexOf("\n## WAL\n", StringComparison.Ordinal)..];
        int start = section.IndexOf("```\n", section.IndexOf("\n### Example\n", StringComparison.Ordinal), StringComparison.Ordinal) + 4;
        string block = section[start..section.IndexOf("\n```", start, StringComparison.Ordinal)];
        return [.. block.Split('\n').SelectMany(line => line.Split("  ")[0].Split(' ')).Select(text => Convert.ToByte(text, 16))];
    }
}
