using Tsdb.Model.Errors;
using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Storage.Blocks.Columns;

/// <summary>The chunks of an open block that were found to be damaged, each counted once. Safe for concurrent use.</summary>
/// <param name="block">The block.</param>
/// <param name="chunkCount">How many chunks it has.</param>
/// <param name="tell">Told of the first one; null for nobody.</param>
internal sealed class BlockDamage(BlockId block, int chunkCount, Action<CorruptionException>? tell)
{
    private readonly Lock _gate = new();
    private int[]? _found; // guarded by _gate: a bit per chunk, once there is one
    private long _sampleCount; // written under _gate

    /// <summary>The block.</summary>
    public BlockId Block => block;

    /// <summary>True once a chunk was found.</summary>
    public bool IsFound => SampleCount > 0;

    /// <summary>Samples of the chunks found.</summary>
    public long SampleCount => Volatile.Read(ref _sampleCount);

    /// <summary>Returns true if a chunk was found to be corrupt.</summary>
    public bool Contains(in ChunkEntry chunk)
    {
        lock (_gate)
        {
            return _found is not null && (_found[chunk.Ordinal / 32] & (1 << (chunk.Ordinal % 32))) != 0;
        }
    }

    /// <summary>Counts a chunk.</summary>
    /// <param name="chunk">The chunk.</param>
    /// <param name="damage">What is wrong with it.</param>
    public void Add(in ChunkEntry chunk, CorruptionException damage)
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
            Volatile.Write(ref _sampleCount, _sampleCount + chunk.Column.Count);
        }

        if (isFirst)
        {
            tell?.Invoke(damage);
        }
    }
}
