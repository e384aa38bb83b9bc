using System.Numerics;
using System.Runtime.CompilerServices;

namespace Tsdb.Storage.Wal.Format;

/// <summary>A paged bitset of slots, which may have any 32-bit value but are clustered. Not thread-safe.</summary>
internal sealed class SlotSet
{
    private const int PageBits = 15;
    private const int WordBits = 6;

    private ulong[]?[] _pages = []; // at most 1 MiB of references

    public int Count { get; private set; }

    /// <summary>Adds a slot; returns false if it was in the set.</summary>
    public bool Add(uint slot)
    {
        ref ulong word = ref (PageOf(slot) ?? AddPage(slot))[WordOf(slot)];
        ulong bit = 1UL << (int)slot;
        bool isNew = (word & bit) == 0;
        Count += isNew ? 1 : 0;
        word |= bit;
        return isNew;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool Contains(uint slot) => PageOf(slot) is { } page && (page[WordOf(slot)] & (1UL << (int)slot)) != 0;

    public bool ContainsAll(ReadOnlySpan<uint> slots)
    {
        foreach (uint slot in slots)
        {
            if (!Contains(slot))
            {
                return false;
            }
        }

        return true;
    }

    private static int WordOf(uint slot) => (int)(slot & ((1u << PageBits) - 1)) >> WordBits;

    private ulong[]? PageOf(uint slot) => slot >> PageBits < (uint)_pages.Length ? _pages[slot >> PageBits] : null;

    private ulong[] AddPage(uint slot)
    {
        int page = (int)(slot >> PageBits);
        if (page >= _pages.Length)
        {
            Array.Resize(ref _pages, (int)BitOperations.RoundUpToPowerOf2((uint)page + 1));
        }

        return _pages[page] = new ulong[1 << (PageBits - WordBits)];
    }
}
