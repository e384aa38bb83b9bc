using Tsdb.Model.Errors;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Blocks.Repair;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;

namespace Tsdb.Storage.Tests.Blocks.Repair;

public sealed class BlockVerifierTests
{
    private static readonly TestSeries[] Series =
    [
        A.Series("a", ("host", "x")).Values(1, 2.5, 3, 0.1, A.Stale, 7),
        A.Series("b").Values(1e300, -0.0, double.NaN, 5),
    ];

    [Test]
    public void Verify_WholeBlock_FindsNothing([Values] bool isSealed) => Assert.That(Verify(Write(isSealed)), Is.Empty);

    [Test]
    public void Verify_DamagedChunk_IsToldAndHidesNothingElse([Values] bool isSealed)
    {
        InMemoryFileSystem files = Write(isSealed);
        string path = Path.Combine(TestBlock.DirectoryPath, BlockNames.Chunks);
        Block block = Block.Open(files, TestBlock.DirectoryPath);
        ChunkEntry entry = TestBlock.EntriesOf(block, 1)[0];
        block.Release();
        byte[] bytes = files.ReadAllBytes(path);
        bytes[entry.OffsetBytes + 1] ^= 1;
        files.WriteAllBytes(path, bytes);

        List<string> found = Verify(files);

        Assert.That(found, Has.Count.EqualTo(3), "detected by the chunk checksum, the file hash and decoding");
        Assert.That(found[0], Does.Contain($"byte {entry.OffsetBytes}: the checksum of a chunk does not match: 3 samples of b from "));
        Assert.That(found[1], Does.Contain("Merkle root"));
        Assert.That(found[2], Does.EndWith($"byte {entry.OffsetBytes}: the checksum of a chunk does not match"));
    }

    private static InMemoryFileSystem Write(bool isSealed)
    {
        InMemoryFileSystem files = TestBlock.NewDisk();
        _ = isSealed ? TestBlock.WriteSealed(files, Series) : TestBlock.Write(files, Series);
        return files;
    }

    private static List<string> Verify(InMemoryFileSystem files)
    {
        List<string> found = [];
        Block block = Block.Open(files, TestBlock.DirectoryPath);
        new BlockScrubber(block, (CorruptionException damage) => found.Add(damage.Message)).Run();
        new BlockVerifier(block, (CorruptionException damage) => found.Add(damage.Message)).Verify();
        block.Release();
        return found;
    }
}
