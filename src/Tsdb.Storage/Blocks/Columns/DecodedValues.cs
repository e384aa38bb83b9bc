using Tsdb.Codecs.Columns;

namespace Tsdb.Storage.Blocks.Columns;

/// <summary>
/// Caches the values of a block's frequently read sealed chunks, so that dashboards do not decode them on each refresh. Safe for concurrent use; readers take
/// no lock.
/// </summary>
/// <remarks>
/// A chunk is cached once as many of its values have been decoded as it contains. Reading thus costs at most twice as much as without the cache, and a single
/// full scan caches no values. While the budget is exhausted, no further chunks are cached.
/// </remarks>
/// <param name="chunkCount">The number of chunks in the block.</param>
/// <param name="budget">The shared memory budget.</param>
internal sealed class DecodedValues(int chunkCount, DecodeCacheBudget budget)
{
    private const int BytesPerChunk = 64; // excluding the values
    private const int Portion = 1024;     // granularity of the decode counters

    private readonly Lock _gate = new();
    private volatile Table? _table; // null while idle or over budget
    private long _usedBytes;
    private volatile bool _isUsed;

    public long MemoryBytes => Volatile.Read(ref _usedBytes);

    /// <summary>Returns the cached values of a chunk, or null.</summary>
    /// <param name="chunk">The chunk's number.</param>
    public PackedValues? Find(int chunk)
    {
        PackedValues? values = _table is { } table ? Volatile.Read(ref table.Kept[chunk]) : null;
        if (values is not null && !_isUsed)
        {
            _isUsed = true;
        }

        return values;
    }

    /// <summary>Counts values about to be decoded, and returns true if the whole chunk should be cached. Concurrent updates may be lost.</summary>
    /// <param name="chunk">The chunk's number.</param>
    /// <param name="count">The number of values to decode.</param>
    /// <param name="length">The number of values in the chunk.</param>
    public bool CountDecoded(int chunk, int count, int length)
    {
        if ((_table ?? EnsureTable()) is not { } table)
        {
            return false;
        }

        ref byte portions = ref table.Portions[chunk];
        bool isWorthIt = portions * Portion >= length && budget.HasRoomFor(BytesPerChunk + length);
        portions = isWorthIt ? (byte)0 : (byte)Math.Min(byte.MaxValue, portions + ((count + Portion - 1) / Portion));
        return isWorthIt;
    }

    /// <summary>Caches the values of a chunk, if the budget allows.</summary>
    /// <param name="chunk">The chunk's number.</param>
    /// <param name="values">All of its values.</param>
    public void Keep(int chunk, ReadOnlySpan<double> values)
    {
        var packed = PackedValues.Of(values);
        lock (_gate)
        {
            if (_table is { } table && table.Kept[chunk] is null && TryTake(BytesPerChunk + packed.LengthBytes))
            {
                Volatile.Write(ref table.Kept[chunk], packed);
            }
        }
    }

    /// <summary>Clears the cache if it was not read since the last call.</summary>
    public void ReleaseIdle()
    {
        if (!_isUsed)
        {
            Release();
        }

        _isUsed = false;
    }

    /// <summary>Clears the cache.</summary>
    public void Release()
    {
        lock (_gate)
        {
            _table = null;
            budget.Release(_usedBytes);
            _usedBytes = 0;
        }
    }

    private Table? EnsureTable()
    {
        lock (_gate)
        {
            if (_table is null && TryTake((long)chunkCount * (IntPtr.Size + sizeof(byte))))
            {
                _table = new Table(new PackedValues?[chunkCount], new byte[chunkCount]);
                _isUsed = true;
            }

            return _table;
        }
    }

    private bool TryTake(long bytes)
    {
        bool isReserved = budget.TryReserve(bytes);
        _usedBytes += isReserved ? bytes : 0;
        return isReserved;
    }

    /// <param name="Kept">The cached values of each chunk, or null.</param>
    /// <param name="Portions">The decode counter of each uncached chunk.</param>
    private sealed record Table(PackedValues?[] Kept, byte[] Portions);
}
