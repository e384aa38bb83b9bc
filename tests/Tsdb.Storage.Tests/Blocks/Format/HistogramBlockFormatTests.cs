using Tsdb.Codecs;
using Tsdb.Codecs.Entropy;
using Tsdb.Codecs.Histograms;
using Tsdb.Codecs.Opaque;
using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Blocks.Writing;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Chunks.Reading;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Blocks.Format;

/// <summary>Golden tests for the histogram block in docs/formats/blocks.md: the writer must produce these bytes, and they must remain readable.</summary>
public sealed class HistogramBlockFormatTests
{
    private static readonly string[] FileNames = [BlockNames.Chunks, BlockNames.Index, BlockNames.Meta];

    [Test]
    public void File_Example_IsInTheDocument([ValueSource(nameof(FileNames))] string name)
    {
        InMemoryFileSystem files = TestBlock.NewDisk();
        Write(files, Samples());

        Assert.That(FormatDocument.Fenced(OpeningOf(name)), Is.EqualTo(HexDump.Write(files.ReadAllBytes(Path.Combine(TestBlock.DirectoryPath, name)))));
    }

    [Test]
    public void Open_DocumentedBytes_ReturnsHistograms() => AssertOpens(version: 5, name => FormatDocument.Fenced(OpeningOf(name)));

    [Test]
    public void Open_Version4Bytes_ReturnsHistograms() => AssertOpens(version: 4, name =>
        File.ReadAllText(Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Storage.Tests", "Blocks", "Format", "histograms-4", $"{name}.hex")));

    private static void AssertOpens(int version, Func<string, string> dumpOf)
    {
        InMemoryFileSystem files = TestBlock.NewDisk();
        files.CreateDirectory(TestBlock.DirectoryPath);
        foreach (string name in FileNames)
        {
            files.WriteAllBytes(Path.Combine(TestBlock.DirectoryPath, name), HexDump.Read(dumpOf(name)));
        }

        Block block = Block.Open(files, TestBlock.DirectoryPath);
        var chunks = new List<ChunkSlice>();
        block.CollectOpaque(0, TimeRange.All, rank: 0, chunks, missing: null);
        var reader = new MergedOpaqueReader();
        reader.Reset(chunks, TimeRange.All);

        TestBlock.Scrub(block);
        Assert.That(block.Meta.FormatVersion, Is.EqualTo(version));
        OpaqueSamples samples = Samples();
        for (int i = 0; i < samples.Count; i++)
        {
            Assert.That(reader.MoveNext(), Is.True);
            Assert.That(reader.TimestampNs, Is.EqualTo(samples.TimestampsNs[i]));
            Assert.That(reader.Encoded.ToArray(), Is.EqualTo(samples.ValueAt(i).ToArray()));
        }

        Assert.That(reader.MoveNext(), Is.False);
        block.Release();
    }

    private static unsafe void Write(InMemoryFileSystem files, OpaqueSamples samples)
    {
        using var writer = BlockWriter.Create(
            files, TestBlock.BlocksDirectory, TestBlock.Id, TenantId.Default, level: 0, new SequenceNumber(3), new SequenceNumber(9), CodebookSet.Empty);
        writer.BeginSeries(LabelSet.OfMetric("latency").Canonical);
        ReadOnlySpan<byte> payload = new HistogramChunkEncoder().Encode(samples, TimeUnit.Seconds);
        fixed (byte* data = payload)
        {
            writer.AddChunk(new ChunkSlice
            {
                Data = data,
                LengthBytes = payload.Length,
                Count = samples.Count,
                Codec = ChunkCodec.HistogramColumns,
                Unit = TimeUnit.Seconds,
                Kind = SampleKind.Histogram,
                MinTimeNs = samples.TimestampsNs[0],
                MaxTimeNs = samples.TimestampsNs[^1],
                Rank = 0,
            });
        }

        writer.Publish();
    }

    private static OpaqueSamples Samples()
    {
        var samples = new OpaqueSamples();
        foreach ((int second, double sum, ulong first, ulong next) in new[] { (0, 12.5, 1ul, 4ul), (10, 13.0, 1ul, 5ul), (20, 15.5, 3ul, 5ul) })
        {
            samples.Add(Timestamps.FromMilliseconds((1_700_000_000 + second) * 1000L), HistogramCodec.Encode(new IntegerHistogram
            {
                Schema = 3,
                Sum = sum,
                Count = 1 + first + next,
                ZeroCount = 1,
                PositiveSpans = new HistogramSpan[] { new(0, 2) },
                PositiveCounts = new[] { first, next },
            }));
        }

        return samples;
    }

    private static string OpeningOf(string name) => $"```text histograms {name}\n";
}
