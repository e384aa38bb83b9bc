using System.IO.Hashing;
using Tsdb.Model.Samples;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Storage.Chunks;

namespace Tsdb.Storage.Head.Memtable;

/// <summary>
/// The opaque samples of a memtable: sorted leaves in a separate skip list, whose values are addresses of <see cref="StoredOpaqueValue"/>. The last write wins
/// for a series and timestamp, but keeps <see cref="ShadowedIntegers"/>.
/// </summary>
/// <remarks>
/// Single writer; readers follow the rules of <see cref="LeafAppender"/>. A value's bytes are written before its address is published, and neither change
/// nor move while the memtable is held. The bytes of a replaced opaque value are freed only with the memtable.
/// </remarks>
internal sealed unsafe class OpaqueLeaves
{
    private const int Alignment = 8;
    private const int RecentTexts = 1 << 13;

    private readonly NativeArena _arena;
    private readonly SkipList _list;
    private readonly LeafAppender _leaves;
    private NativeArena.Cursor _cursor;
    private bool _hasIntegers;
    private (ulong Hash, double Address)[]? _recentTexts; // by hash; address 0 for none

    public OpaqueLeaves(NativeArena arena, PieceAllocator pieces, AdditionLog additions)
    {
        _arena = arena;
        _list = new SkipList(arena);
        _leaves = new LeafAppender(arena, _list, pieces, additions, AdditionLog.OpaqueLeaves);
    }

    public int SeriesCount => _list.SeriesCount;

    /// <summary>Adds a sample in any order. Writer only.</summary>
    /// <param name="slot">The series.</param>
    /// <param name="timestampNs">The timestamp.</param>
    /// <param name="encoded">At most <see cref="OpaqueValue.MaxLengthBytes"/> bytes; copied.</param>
    /// <returns>True if the timestamp is new, false if a sample was replaced.</returns>
    /// <exception cref="OutOfMemoryException">Allocation failed; nothing changed.</exception>
    public bool Add(uint slot, long timestampNs, ReadOnlySpan<byte> encoded)
    {
        _hasIntegers |= OpaqueValue.IsInteger(encoded);
        double address = encoded[0] == OpaqueValue.TextTag ? StoreString(slot, timestampNs, encoded) : Store(encoded);
        return _leaves.Add(slot, timestampNs, address) == AppendStatus.Late;
    }

    /// <summary>Prepares to add samples of some series. Writer only.</summary>
    public void PrefetchEnds(ReadOnlySpan<uint> slots) => _leaves.Prefetch(slots);

    /// <summary>Prepares to collect the leaves of some series.</summary>
    public void PrefetchLeaves(ReadOnlySpan<uint> slots) => _list.Prefetch(slots);

    public bool Contains(uint slot) => _list.First(slot) != 0;

    /// <summary>Returns true if a series has a sample at a time. Writer only.</summary>
    public bool Has(uint slot, long timestampNs) => _leaves.Find(slot, timestampNs) is not null;

    /// <summary>Deletes the existing samples of a series in a range. Writer only.</summary>
    public void Delete(uint slot, TimeRange range) => _leaves.Delete(slot, range);

    /// <summary>Adds the leaves of a series that may have samples in a range, oldest first; they do not overlap.</summary>
    /// <param name="slot">The series.</param>
    /// <param name="range">Samples outside it may be omitted.</param>
    /// <param name="rank">The rank that the slices get.</param>
    /// <param name="newestTimeNs">An upper bound on all timestamps.</param>
    /// <param name="into">Receives raw slices of kind <see cref="SampleKind.Histogram"/>.</param>
    public void Collect(uint slot, TimeRange range, long rank, ref long newestTimeNs, List<ChunkSlice> into) =>
        new ChunkCollector(_arena, _list, null, slot, range, rank, rank, ref newestTimeNs, into) { LeafKind = SampleKind.Histogram }.Collect();

    /// <inheritdoc cref="ChunkCuts.UpToCut(SkipList, uint, TimeRange, bool)"/>
    public TimeRange UpToCut(uint slot, TimeRange range, bool fromEnd) => _list.UpToCut(slot, range, fromEnd);

    /// <summary>Appends the slots that have samples and are missing from the sorted part of the list that starts at <paramref name="first"/>.</summary>
    public void CopyOtherSlots(List<uint> slots, int first)
    {
        int known = slots.Count - first;
        foreach (uint slot in new SlotWalk(_list))
        {
            if (slots.BinarySearch(first, known, slot, null) < 0)
            {
                slots.Add(slot);
            }
        }
    }

    private double StoreString(uint slot, long timestampNs, ReadOnlySpan<byte> text)
    {
        ReadOnlySpan<byte> older = _hasIntegers && _leaves.Find(slot, timestampNs) is { } address ? StoredOpaqueValue.At(address) : [];
        return ShadowedIntegers.Join(older, text) is { } pair ? Store(pair) : Share(text);
    }

    // Most strings repeat, within a series and across series, so their samples share one copy. The hash spares a unique string a cache miss.
    private double Share(ReadOnlySpan<byte> text)
    {
        ulong hash = XxHash3.HashToUInt64(text);
        ref (ulong Hash, double Address) recent = ref (_recentTexts ??= new (ulong, double)[RecentTexts])[hash % RecentTexts];
        if (recent.Hash != hash || BitConverter.DoubleToUInt64Bits(recent.Address) == 0 || !StoredOpaqueValue.At(recent.Address).SequenceEqual(text))
        {
            recent = (hash, Store(text));
        }

        return recent.Address;
    }

    private double Store(ReadOnlySpan<byte> encoded) =>
        StoredOpaqueValue.Write(_arena.At(_arena.Allocate(ref _cursor, StoredOpaqueValue.SizeOf(encoded), Alignment)), encoded);
}
