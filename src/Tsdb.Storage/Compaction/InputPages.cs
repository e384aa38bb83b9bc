using System.Runtime.InteropServices;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Chunks;

namespace Tsdb.Storage.Compaction;

/// <summary>Releases the mapped pages of a compaction's inputs after every 512 KiB read, since each page is read once per pass. Not thread-safe.</summary>
/// <param name="inputs">The blocks, held by the caller.</param>
internal sealed class InputPages(IReadOnlyList<Block> inputs)
{
    private const long MaxBytes = 512 << 10;
    private const int IndexBytes = 64; // approximate index size of a series
    private const int PieceBytes = 32 << 10; // approximate size of a row group

    private long _readBytes;

    /// <summary>Accounts for the index bytes of one series, and releases the pages at the threshold. They remain readable.</summary>
    public void CountSeries()
    {
        _readBytes += IndexBytes;
        if (_readBytes < MaxBytes)
        {
            return;
        }

        _readBytes = 0;
        foreach (Block input in inputs)
        {
            input.ReleasePages();
        }
    }

    /// <summary>Like <see cref="CountSeries"/>, for a piece of a pack.</summary>
    public void CountPiece()
    {
        _readBytes += PieceBytes;
        CountSeries();
    }

    /// <summary>Counts chunks that are read.</summary>
    public void Count(List<ChunkSlice> chunks)
    {
        foreach (ref readonly ChunkSlice chunk in CollectionsMarshal.AsSpan(chunks))
        {
            _readBytes += chunk.LengthBytes;
        }
    }
}
