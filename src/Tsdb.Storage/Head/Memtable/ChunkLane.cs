using System.Runtime.CompilerServices;
using Tsdb.Codecs.Gorilla;
using Tsdb.Model.Collections;
using Tsdb.Model.Time;
using Tsdb.Storage.Chunks;

namespace Tsdb.Storage.Head.Memtable;

/// <summary>A set of in-order chunks: each sample is newer than the previous sample of its series in this lane.</summary>
/// <remarks>Single writer, lock-free readers; see <see cref="ChunkAppender"/> and <see cref="SkipList"/>.</remarks>
internal sealed unsafe class ChunkLane
{
    private readonly NativeArena _arena;
    private readonly SlotPages<SeriesHot> _slots;
    private readonly ChunkAppender _chunks;
    private NativeArena.Cursor _cursor;
    private DeletedTimes? _deleted; // created by the first deletion

    public ChunkLane(NativeArena arena, PieceAllocator pieces)
    {
        _arena = arena;
        List = new SkipList(arena);
        _slots = new SlotPages<SeriesHot>(arena);
        _chunks = new ChunkAppender(arena, List, pieces);
    }

    /// <summary>The lane's chunks; in a memtable's first lane the leaves, too.</summary>
    public SkipList List { get; }

    /// <summary>Returns true if a timestamp is newer than all samples of the hot line's series. Writer only.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool IsNewest(SeriesHot* hot, long timestampNs) =>
        hot->Published == 0 || timestampNs > hot->Encoder.LastTimestampNs;

    /// <summary>Returns true if a sample is the newest of the hot line's series, and is still visible. Writer only.</summary>
    public static bool IsLastOf(SeriesHot* hot, long timestampNs, double value) =>
        timestampNs == hot->Encoder.LastTimestampNs
        && !hot->IsNewestReplaced
        && BitConverter.DoubleToInt64Bits(value) == BitConverter.DoubleToInt64Bits(hot->Encoder.LastValue);

    /// <summary>Returns the hot line of a series, creating it if needed. Writer only.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public SeriesHot* GetOrAdd(uint slot) => _slots.GetOrAdd(slot, ref _cursor);

    /// <summary>The hot line of a series; null when it has none.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public SeriesHot* Find(uint slot) => _slots.Find(slot);

    /// <summary>Gets or creates the hot lines of the given series, and prefetches them and then the ends of their chunks. Writer only.</summary>
    /// <remarks>A sample in a later time window, as most of a sparse series are, needs the chunk's node too.</remarks>
    public void Fetch(ReadOnlySpan<uint> slots, ReadOnlySpan<long> timestampsNs, SeriesHot** hot)
    {
        for (int i = 0; i < slots.Length; i++)
        {
            hot[i] = GetOrAdd(slots[i]);
            CpuCache.Prefetch(hot[i]);
        }

        for (int i = 0; i < slots.Length; i++)
        {
            if (hot[i]->Published == 0)
            {
                continue;
            }

            var published = new PublishedCount(hot[i]->Published);
            CpuCache.Prefetch(_arena.At(hot[i]->Piece) + published.LengthBytes);
            if (timestampsNs[i] > hot[i]->WindowEndNs)
            {
                List.PrefetchNode(published.Node);
            }
        }
    }

    /// <summary>Prefetches the memory needed to read the given series. Safe to call concurrently with the writer.</summary>
    public void PrefetchChunks(ReadOnlySpan<uint> slots)
    {
        foreach (uint slot in slots)
        {
            CpuCache.Prefetch(Find(slot));
        }

        List.Prefetch(slots);
    }

    /// <summary>The deleted time ranges of a series' chunks; null if none. Call after collecting the chunks.</summary>
    public HiddenTimes? DeletedOf(uint slot) => Volatile.Read(ref _deleted)?.Of(slot);

    /// <summary>Returns false if a series has no sample at or after a time.</summary>
    public bool MayReach(uint slot, long timeNs)
    {
        SeriesHot* hot = Find(slot);
        return hot is not null && Volatile.Read(ref hot->Published) != 0
            && Volatile.Read(ref hot->WindowEndNs) is var endNs && (endNs >= timeNs || endNs == long.MinValue); // unknown after a deletion
    }

    /// <summary>Deletes the existing samples of a series in a range. Writer only.</summary>
    /// <remarks>The range is clamped to the newest sample, so it never hides samples appended later.</remarks>
    public void Delete(uint slot, TimeRange range)
    {
        SeriesHot* hot = Find(slot);
        if (hot is null || hot->Published == 0 || hot->Encoder.LastTimestampNs < range.MinTimeNs)
        {
            return;
        }

        if (_deleted is null)
        {
            Volatile.Write(ref _deleted, new DeletedTimes());
        }

        long newestNs = hot->Encoder.LastTimestampNs;
        _deleted.Add(slot, range with { MaxTimeNs = Math.Min(range.MaxTimeNs, newestNs) });
        if (range.Contains(newestNs))
        {
            hot->IsNewestReplaced = true;
            _chunks.CloseEarly(hot); // readers do not know where an open chunk ends, and so whether any of it remains
        }
    }

    /// <summary>Restores a chunk collected from this lane. Each series' chunks must be restored oldest first. Writer only.</summary>
    /// <param name="slot">The series.</param>
    /// <param name="chunk">The chunk; its bytes are copied.</param>
    /// <param name="isLast">True for the series' last chunk in this lane, which stays open.</param>
    /// <param name="lastTimeNs">The timestamp of the chunk's last sample.</param>
    /// <returns>False, with nothing changed, if the chunk is invalid.</returns>
    public bool TryRestore(uint slot, in ChunkSlice chunk, bool isLast, out long lastTimeNs)
    {
        lastTimeNs = chunk.MaxTimeNs;
        if (chunk.Count > ChunkAppender.MaxSamples || chunk.LengthBytes > PieceAllocator.LargestBytes || GetOrAdd(slot)->Published != 0)
        {
            return false;
        }

        if (!isLast)
        {
            _chunks.RestoreClosed(slot, chunk);
            return true;
        }

        if (!GorillaResumer.TryResume(chunk.Bytes, chunk.Unit, chunk.Count, out GorillaState state))
        {
            return false;
        }

        lastTimeNs = state.LastTimestampNs;
        _chunks.RestoreOpen(GetOrAdd(slot), slot, chunk, state);
        return true;
    }

    /// <summary>Fast path: appends a sample if it is in order and fits the open chunk. Writer only.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryContinue(SeriesHot* hot, long timestampNs, double value) =>
        hot->Published != 0 && timestampNs > hot->Encoder.LastTimestampNs && _chunks.TryContinue(hot, timestampNs, value);

    /// <summary>Appends a sample that is the newest of its series. Writer only.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Append(SeriesHot* hot, uint slot, long timestampNs, double value)
    {
        if (hot->Published == 0)
        {
            _chunks.Begin(hot, slot, timestampNs, value);
        }
        else
        {
            _chunks.Append(hot, slot, timestampNs, value);
        }
    }
}
