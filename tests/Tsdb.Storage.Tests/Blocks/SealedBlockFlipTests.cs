using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Samples;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;

namespace Tsdb.Storage.Tests.Blocks;

/// <summary>Flips single bits in the files of a compacted block that uses every codec. Reads must never crash or return wrong values.</summary>
public sealed class SealedBlockFlipTests
{
    private static readonly int Flips = TestSize.Of(quick: 500, full: 20_000, "TSDB_BIT_FLIPS");

    [Test]
    public void Read_AnyBitFlipped_IsReportedOrHarmless()
    {
        var random = new Random(TestSize.Seed);
        InMemoryFileSystem files = TestBlock.NewDisk();
        TestBlock.WriteSealed(files, Series(random), samplesPerChunk: 1500);
        string intact = DescribeOrNull(files)!;
        string[] paths = [.. new[] { BlockNames.Chunks, BlockNames.Index, BlockNames.Meta }.Select(name => Path.Combine(TestBlock.DirectoryPath, name))];
        byte[][] contents = [.. paths.Select(files.ReadAllBytes)];
        int reported = 0;
        for (int flip = 0; flip < Flips; flip++)
        {
            int file = flip % paths.Length;
            byte[] bytes = [.. contents[file]];
            int at = random.Next(bytes.Length);
            bytes[at] ^= (byte)(1 << random.Next(8));
            files.WriteAllBytes(paths[file], bytes);
            string? found = DescribeOrNull(files);
            Assert.That(found, Is.Null.Or.EqualTo(intact), $"byte {at} of {paths[file]}");
            reported += found is null ? 1 : 0;
            files.WriteAllBytes(paths[file], contents[file]);
        }

        Assert.That(reported, Is.GreaterThan(Flips * 3 / 4), "most flips must be detected");
    }

    // Constant, sparse, small and wide integers, decimals with odd values between, full precision; timestamps with and without jitter.
    private static TestSeries[] Series(Random random)
    {
        Func<int, double>[] shapes =
        [
            _ => 7,
            i => i / 400,
            i => (i * i % 11) - 4,
            i => (long)i * i * 1_000_003,
            i => i % 97 == 0 ? A.Stale : (i % 50) / 10.0,
            _ => random.NextDouble(),
        ];
        return [.. shapes.SelectMany((shape, kind) => Enumerable.Range(0, 2).Select(jitters => new TestSeries(
            LabelSet.OfMetric("m", ("kind", $"{kind}"), ("jitters", $"{jitters}")),
            [.. Enumerable.Range(0, 2000).Select(i => new Sample((i * 10_000_000_000L) + (jitters * random.Next(5) * 1_000_000L), shape(i)))])))];
    }

    private static string? DescribeOrNull(InMemoryFileSystem files)
    {
        try
        {
            Block block = Block.Open(files, TestBlock.DirectoryPath);
            string content = TestBlock.Describe(block);
            block.Release();
            return content;
        }
        catch (CorruptionException)
        {
            return null;
        }
    }
}
