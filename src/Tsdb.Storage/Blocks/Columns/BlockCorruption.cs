using Tsdb.Model.Errors;
using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Storage.Blocks.Columns;

/// <summary>Tracks the corrupt chunks of an open block, counting each once. Safe for concurrent use.</summary>
/// <param name="block">The block.</param>
/// <param name="chunkCount">The number of chunks in the block.</param>
/// <param name="onFirst">Called for the first corrupt chunk.</param>
internal sealed class BlockCorruption(BlockId block, int chunkCount, Action<CorruptionException>? onFirst)
{
    private readonly Lock _gate = new();
    private int[]? _found; // guarded by _gate: a bit per chunk, allocated lazily
    private long _sampleCount; // written under _gate

    public BlockId Block => block;

    public int ChunkCount => chunkCount;

    /// <summary>True once a corrupt chunk has been found.</summary>
    public bool IsFound => SampleCount > 0;

    /// <summary>The number of samples in the corrupt chunks.</summary>
    public long SampleCount => Volatile.Read(ref _sampleCount);

    /// <summary>Returns true if a chunk was found to be corrupt.</summary>
    public bool Contains(in ChunkEntry chunk)
    {
        lock (_gate)
        {
            return _found is not null && (_found[chunk.Ordinal / 32] & (1 << (chunk.Ordinal % 32))) != 0;
        }
    }

    /// <summary>Records a corrupt chunk.</summary>
    /// <param name="chunk">The chunk.</param>
    /// <param name="corruption">The error.</param>
    public void Add(in ChunkEntry chunk, CorruptionException corruption)
    {
        bool isFirst;
        lock (_gate)
        {
            isFirst = _found is null;
            _found ??= new int[(chunkCount + 31) / 32];
            int bit = 1 << (chunk.Ordinal % 32);
            if ((_found[chunk.Ordinal / 32] & bit) != 0)
            {
                return;
            }

            _found[chunk.Ordinal / 32] |= bit;
            Volatile.Write(ref _sampleCount, _sampleCount + chunk.FrameSampleCount);
        }

        if (isFirst)
        {
            onFirst?.Invoke(corruption);
        }
    }
}
