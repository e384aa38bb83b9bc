using System.Runtime.CompilerServices;
using Tsdb.Model.Collections;
using Tsdb.Tables.Batches;

namespace Tsdb.Sql.Rows;

/// <summary>The buckets of a hash table, whose owner holds and compares the entries. These are numbered from 0; -1 ends a chain.</summary>
internal sealed class HashChains(BatchMemory memory)
{
    private const int PrefetchDistance = 8;
    private const int MinPrefetchedEntries = 1024;

    private int[] _heads = [];
    private (int Hash, int Next)[] _entries = [];
    private int _mask;

    public int Count { get; private set; }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static long Mix(long hash, long word)
    {
        const long Golden = unchecked((long)0x9E37_79B9_7F4A_7C15);
        hash = (hash ^ word ^ (word >>> 32)) * Golden;
        return hash ^ (hash >>> 32);
    }

    /// <summary>Returns the first entry with a hash.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int First(int hash) => Count == 0 ? -1 : Match(_heads[hash & _mask], hash);

    /// <summary>Prefetches for the lookups that follow one of some hashes, so that their cache misses overlap.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void PrefetchAfter(ReadOnlySpan<int> hashes, int index)
    {
        if (Count >= MinPrefetchedEntries && index + (2 * PrefetchDistance) < hashes.Length)
        {
            CpuCache.Prefetch(in _heads[hashes[index + (2 * PrefetchDistance)] & _mask]);
            CpuCache.Prefetch(in _entries[Math.Max(0, _heads[hashes[index + PrefetchDistance] & _mask])]);
        }
    }

    public int Next(int entry) => Match(_entries[entry].Next, _entries[entry].Hash);

    public int Add(int hash)
    {
        memory.Reserve(ref _entries, Count + 1L, Count)[Count].Hash = hash;
        if (Count >= _mask / 2)
        {
            Span<int> heads = memory.Reserve(ref _heads, Math.Max(64, 2 * (_mask + 1L)));
            heads.Fill(-1);
            _mask = heads.Length - 1;
            for (int entry = 0; entry < Count; entry++)
            {
                Link(entry);
            }
        }

        Link(Count);
        return Count++;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private int Match(int entry, int hash)
    {
        while (entry >= 0 && _entries[entry].Hash != hash)
        {
            entry = _entries[entry].Next;
        }

        return entry;
    }

    private void Link(int entry)
    {
        ref int head = ref _heads[_entries[entry].Hash & _mask];
        _entries[entry].Next = head;
        head = entry;
    }
}
