using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Chunks.Reading;
using Tsdb.Storage.Head.Checkpoints;
using Tsdb.Storage.Head.Memtable;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Recovery;
using Tsdb.Storage.Tests.Head.Memtable;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Head.Checkpoints;

/// <summary>The worked example in docs/formats/wal.md#checkpoint: these bytes must be written, and must always stay readable.</summary>
public sealed class CheckpointFormatTests
{
    private const string Directory = "/wal/0000";
    private static readonly string Path = CheckpointName.PathOf(Directory, 2);
    private static readonly LabelSet Labels = LabelSet.OfMetric("cpu", ("host", "a"));

    [Test]
    public void Document_Example_IsWhatIsWritten()
    {
        var files = new InMemoryFileSystem();
        files.CreateDirectory(Directory);
        var memtable = new ShardMemtable();
        memtable.Append(7, 1_700_000_000_000_000_000, 1.5);
        memtable.Append(7, 1_700_000_010_000_000_000, -2);
        var chunks = new List<ChunkSlice>();
        memtable.CollectChunks(7, TimeRange.All, 0, chunks);
        var header = new CheckpointHeader(0, 1, 2, new SequenceNumber(2), new SequenceNumber(2), 8);
        using (var writer = new CheckpointWriter(files.CreateFile(Path), header))
        {
            var series = new SeriesTable();
            series.Restore(3, LabelSet.OfMetric("idle").Canonical); // leaves no trace in the file
            series.Restore(7, Labels.Canonical);
            writer.WriteSeries(series, [7]);
            writer.AddChunks(7, chunks);
            writer.AddOpaque(7, 1_700_000_000_000_000_000, [0xAA, 0xBB]);
            writer.AddOpaque(7, 1_700_000_010_000_000_000, [1, 2, 3]);
            writer.Complete();
        }

        memtable.Release();
        Assert.That(files.ReadAllBytes(Path), Is.EqualTo(Example()), () => Convert.ToHexStringLower(files.ReadAllBytes(Path)));
    }

    [TestCase(3)]
    [TestCase(2)]
    [TestCase(1)]
    public void Document_Example_IsRead(int version)
    {
        var files = new InMemoryFileSystem();
        files.CreateDirectory(Directory);
        files.WriteAllBytes(Path, version switch { 3 => Example(), 2 => ExampleOfVersion2(), _ => ExampleOfVersion1() });
        var replayer = new ShardReplayer(() => new ShardMemtable(), (_, _) => { });

        CheckpointReader.Read(files, Directory, shard: 0, firstSegment: 1, tailSegment: 2, replayer, CancellationToken.None);

        RecoveredShard recovered = replayer.Finish(0, default);
        Assert.That(recovered.Series.TryFind(Labels.Canonical, out uint slot), Is.True);
        Assert.That(slot, Is.EqualTo(7));
        Assert.That(MemtableContent.Read(recovered.Memtable, 7, TimeRange.All), Is.EqualTo(new SortedDictionary<long, long>
        {
            [1_700_000_000_000_000_000] = BitConverter.DoubleToInt64Bits(1.5),
            [1_700_000_010_000_000_000] = BitConverter.DoubleToInt64Bits(-2),
        }));
        Assert.That(HistogramsOf(recovered.Memtable), Is.EqualTo(version >= 2 ? new[] { "AABB", "010203" } : []));
        recovered.Memtable.Release();
    }

    // The offsets are those of the example: PAIRS at 64, LABEL SETS at 100, HASHES at 120, CHUNKS at 144.
    [TestCase(64, 12, 0x41, TestName = "{m}(pair without a value)")]
    [TestCase(100, 3, 2, TestName = "{m}(undefined pair)")]
    [TestCase(100, 3, 0, TestName = "{m}(repeated pair)")]
    [TestCase(120, 0, 6, TestName = "{m}(hash of an undefined slot)")]
    [TestCase(120, 4, 0, TestName = "{m}(wrong hash)")]
    [TestCase(144, 0, 6, TestName = "{m}(chunk of an undefined slot)")]
    public void Verify_InvalidContentWithValidChecksum_Throws(int sectionOffset, int payloadOffset, byte value)
    {
        byte[] bytes = Example();
        Assert.That(CheckpointSection.TryRead(bytes.AsSpan(sectionOffset), out CheckpointSection section), Is.True);
        bytes[sectionOffset + CheckpointFormat.SectionHeaderBytes + payloadOffset] = value;
        section.Seal(bytes.AsSpan(sectionOffset), sectionOffset);

        Assert.DoesNotThrow(() => Verify(Example()));
        Assert.Throws<CorruptionException>(() => Verify(bytes));
    }

    private static void Verify(byte[] bytes)
    {
        var files = new InMemoryFileSystem();
        files.CreateDirectory(Directory);
        files.WriteAllBytes(Path, bytes);
        CheckpointReader.Read(files, Directory, shard: 0, firstSegment: 1, tailSegment: 2, new CheckpointCheck(rebuildsLabels: true), CancellationToken.None);
    }

    private static string[] HistogramsOf(ShardMemtable memtable)
    {
        var leaves = new List<ChunkSlice>();
        memtable.CollectOpaque(7, TimeRange.All, 0, leaves);
        var reader = new MergedOpaqueReader();
        reader.Reset(leaves, TimeRange.All);
        var found = new List<string>();
        while (reader.MoveNext())
        {
            found.Add(Convert.ToHexString(reader.Encoded));
        }

        return [.. found];
    }

    // Version 1 has no histograms: the header and end section differ, while series and chunks are identical.
    private static byte[] ExampleOfVersion1() =>
    [
        .. Convert.FromHexString(
            "54534442434b5054" + "01000000" + "00000000" + "0100000000000000" + "0200000000000000" + "0200000000000000" + "0200000000000000"),
        .. Convert.FromHexString("08000000" + "0000000000000000" + "8885d66d"),
        .. ExampleOfVersion2().AsSpan(CheckpointFormat.HeaderBytes, 162 - CheckpointFormat.HeaderBytes),
        .. Convert.FromHexString("03000000" + "e732018e" + "03000000" + "03000000" + "010102"),
    ];

    private static byte[] ExampleOfVersion2() =>
        Parse(File.ReadAllText(System.IO.Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Storage.Tests", "Head", "Checkpoints", "checkpoint-2.txt")));

    // The first hex block in the section.
    private static byte[] Example()
    {
        string document = FormatDocument.Text;
        string section = document[document.IndexOf("\n## Checkpoint\n", StringComparison.Ordinal)..];
        int start = section.IndexOf("```\n", StringComparison.Ordinal) + 4;
        return Parse(section[start..section.IndexOf("\n```", start, StringComparison.Ordinal)]);
    }

    // Each line may end in a comment.
    private static byte[] Parse(string block) =>
        [.. block.TrimEnd().Split('\n').SelectMany(line => line.Split("  ")[0].Split(' ')).Select(text => Convert.ToByte(text, 16))];
}
