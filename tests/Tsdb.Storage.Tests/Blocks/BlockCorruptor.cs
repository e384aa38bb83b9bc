using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Blocks;

/// <summary>Corrupts blocks on an in-memory file system.</summary>
internal static class BlockCorruptor
{
    /// <summary>Flips a bit in a chunk of a series.</summary>
    public static void FlipChunk(InMemoryFileSystem files, string directory, uint row, int chunk = 0)
    {
        Block block = Block.Open(files, directory);
        ChunkEntry entry = TestBlock.EntriesOf(block, row)[chunk];
        block.Release();
        Flip(files, Path.Combine(directory, BlockNames.Chunks), entry.OffsetBytes + 1);
    }

    /// <summary>Flips a bit of a file.</summary>
    public static void Flip(InMemoryFileSystem files, string path, long offsetBytes)
    {
        byte[] bytes = files.ReadAllBytes(path);
        bytes[offsetBytes] ^= 0x10;
        files.WriteAllBytes(path, bytes);
    }
}
