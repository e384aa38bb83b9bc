using System.Runtime.CompilerServices;
using Tsdb.Codecs.Gorilla;
using Tsdb.Model.Time;
using Tsdb.Storage.Chunks;

namespace Tsdb.Storage.Head.Memtable;

/// <summary>Appends in-order samples to the open chunk of their series, closing and opening chunks as needed.</summary>
/// <remarks>
/// Writer only. Readers rely on this ordering: a chunk's bytes are stored before the count that includes them is published in the series' hot line; a
/// replacement piece is stored in the node before a count that needs it is published; a chunk is closed (count and last timestamp in its node) before the hot
/// line points to the next one, which in turn precedes linking that one. So a reachable open node is the one the hot line points to, and a reader that finds a
/// node sees its predecessor closed. The end of the window is raised before a sample beyond it is published, and lowered only after the chunk is closed.
/// </remarks>
internal sealed unsafe class ChunkAppender(NativeArena arena, SkipList list, PieceAllocator pieces)
{
    /// <summary>The maximum number of samples in a chunk, which is the smallest unit a query decodes.</summary>
    public const int MaxSamples = 240;

    // A series with longer gaps on average is sparse: a chunk per window would cost more memory and time than its samples.
    private const long SparseGapNs = TimeWindow.LengthNs / 16;

    private readonly SkipList.Finger _finger = list.NewFinger();

    /// <summary>Opens the first chunk of a series in this memtable.</summary>
    public void Begin(SeriesHot* hot, uint slot, long timestampNs, double value) =>
        Open(hot, slot, 0, GorillaEncoder.CoarsestUnit(timestampNs), timestampNs, value);

    /// <summary>Fast path: appends an in-order sample to an existing series if it fits the open chunk without growing it.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryContinue(SeriesHot* hot, long timestampNs, double value)
    {
        var published = new PublishedCount(hot->Published);
        if (timestampNs > hot->WindowEndNs || published.Count == MaxSamples
            || GorillaEncoder.TryAppend(ref hot->Encoder, WordsOf(hot), timestampNs, value) != GorillaStatus.Appended)
        {
            return false;
        }

        hot->IsNewestReplaced = false;
        Volatile.Write(ref hot->Published, new PublishedCount(published.Node, published.Count + 1, hot->Encoder.LengthBytes).Bits);
        return true;
    }

    /// <summary>Appends an in-order sample to an existing series.</summary>
    public void Append(SeriesHot* hot, uint slot, long timestampNs, double value)
    {
        if (!TryContinue(hot, timestampNs, value))
        {
            AppendSlow(hot, slot, timestampNs, value);
        }
    }

    // The sample does not fit the open chunk: grow the chunk, or open the next.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private void AppendSlow(SeriesHot* hot, uint slot, long timestampNs, double value)
    {
        var published = new PublishedCount(hot->Published);
        if (published.Count < MaxSamples && (timestampNs <= hot->WindowEndNs || IsSparse(list.At(published.Node), published.Count, timestampNs)))
        {
            GorillaStatus status;
            while ((status = GorillaEncoder.TryAppend(ref hot->Encoder, WordsOf(hot), timestampNs, value)) == GorillaStatus.NoSpace
                && hot->SizeClass < PieceAllocator.LargestClass)
            {
                Grow(hot, list.At(published.Node));
            }

            if (status == GorillaStatus.Appended)
            {
                hot->IsNewestReplaced = false;
                hot->WindowEndNs = TimeWindow.EndOf(timestampNs);
                Volatile.Write(ref hot->Published, new PublishedCount(published.Node, published.Count + 1, hot->Encoder.LengthBytes).Bits);
                return;
            }
        }

        // A series that needed a fine unit will likely need it again, so never revert to a coarser one.
        TimeUnit unit = GorillaEncoder.CoarsestUnit(timestampNs, hot->Encoder.Unit);
        Open(hot, slot, NextSizeClass(published, hot->SizeClass), unit, timestampNs, value);
    }

    private static bool IsSparse(ChunkNode* chunk, int count, long timestampNs) =>
        chunk->State.IsOpen && unchecked((ulong)(timestampNs - chunk->StartNs)) >= (ulong)(count * SparseGapNs);

    // Size the next chunk like the last full one. A chunk closed early by its window or time unit is a poor predictor.
    private static int NextSizeClass(PublishedCount last, int sizeClass)
    {
        while (last.Count == MaxSamples && sizeClass > 0 && last.LengthBytes <= PieceAllocator.BytesOf(sizeClass - 1))
        {
            sizeClass--;
        }

        return sizeClass;
    }

    private void Grow(SeriesHot* hot, ChunkNode* node)
    {
        int sizeClass = hot->SizeClass + 1;
        uint piece = pieces.Allocate(sizeClass);
        int usedBytes = PieceAllocator.BytesOf(hot->SizeClass);
        Buffer.MemoryCopy(arena.At(hot->Piece), arena.At(piece), usedBytes, usedBytes);
        node->State = new ChunkState(NodeKind.Chunk, hot->Encoder.Unit, piece, sizeClass, 0, 0);
        pieces.Retire(hot->Piece, hot->SizeClass);
        hot->Piece = piece;
        hot->SizeClass = (byte)sizeClass;
    }

    private void Open(SeriesHot* hot, uint slot, int sizeClass, TimeUnit unit, long timestampNs, double value)
    {
        // All fallible operations precede the first mutation.
        uint piece = pieces.Allocate(sizeClass);
        uint node = list.AllocateNode(slot, out int height);
        uint before = new PublishedCount(hot->Published).Node;
        if (before != 0)
        {
            Close(hot, list.At(before));
        }

        hot->Piece = piece;
        hot->SizeClass = (byte)sizeClass;
        hot->WindowEndNs = TimeWindow.EndOf(timestampNs);
        hot->IsNewestReplaced = false;
        GorillaEncoder.Start(ref hot->Encoder, WordsOf(hot), unit, timestampNs, value);

        ChunkNode* opened = list.At(node);
        opened->Series = slot;
        opened->StartNs = timestampNs;
        opened->State = new ChunkState(NodeKind.Chunk, unit, piece, sizeClass, 0, 0);
        Volatile.Write(ref hot->Published, new PublishedCount(node, 1, hot->Encoder.LengthBytes).Bits);
        if (before != 0)
        {
            list.LinkNear(_finger, before, node, height);
        }
        else
        {
            list.MoveTo(_finger, slot, timestampNs, NodeKind.Chunk);
            list.Link(_finger, node, height);
        }
    }

    /// <summary>Closes the open chunk of a series; the next sample starts a new one.</summary>
    public void CloseEarly(SeriesHot* hot)
    {
        Close(hot, list.At(new PublishedCount(hot->Published).Node));
        Volatile.Write(ref hot->WindowEndNs, long.MinValue);
    }

    /// <summary>Restores a chunk that is not the last of its series in this lane. Chunks must be restored oldest first.</summary>
    public void RestoreClosed(uint slot, in ChunkSlice chunk)
    {
        uint piece = CopyToPiece(chunk, out int sizeClass);
        uint node = list.AllocateNode(slot, out int height);
        list.At(node)->LastTimeNs = chunk.MaxTimeNs;
        Link(node, height, slot, chunk.MinTimeNs, new ChunkState(NodeKind.Chunk, chunk.Unit, piece, sizeClass, chunk.Count, chunk.LengthBytes));
    }

    /// <summary>Restores the last chunk of a series in this lane; appends resume from <paramref name="state"/>.</summary>
    public void RestoreOpen(SeriesHot* hot, uint slot, in ChunkSlice chunk, in GorillaState state)
    {
        hot->Piece = CopyToPiece(chunk, out int sizeClass);
        hot->SizeClass = (byte)sizeClass;
        hot->WindowEndNs = TimeWindow.EndOf(chunk.MinTimeNs);
        hot->IsNewestReplaced = false;
        hot->Encoder = state;
        uint node = list.AllocateNode(slot, out int height);
        Volatile.Write(ref hot->Published, new PublishedCount(node, chunk.Count, state.LengthBytes).Bits);
        Link(node, height, slot, chunk.MinTimeNs, new ChunkState(NodeKind.Chunk, chunk.Unit, hot->Piece, sizeClass, 0, 0));
    }

    private void Link(uint node, int height, uint slot, long startNs, ChunkState state)
    {
        ChunkNode* linked = list.At(node);
        linked->Series = slot;
        linked->StartNs = startNs;
        linked->State = state;
        list.MoveTo(_finger, slot, startNs, NodeKind.Chunk);
        list.Link(_finger, node, height);
    }

    private uint CopyToPiece(in ChunkSlice chunk, out int sizeClass)
    {
        sizeClass = 0;
        while (PieceAllocator.BytesOf(sizeClass) < chunk.LengthBytes)
        {
            sizeClass++;
        }

        uint piece = pieces.Allocate(sizeClass);
        chunk.Bytes.CopyTo(new Span<byte>(arena.At(piece), chunk.LengthBytes));
        return piece;
    }

    private static void Close(SeriesHot* hot, ChunkNode* closed)
    {
        var published = new PublishedCount(hot->Published);
        closed->LastTimeNs = hot->Encoder.LastTimestampNs;
        closed->State = new ChunkState(
            NodeKind.Chunk, hot->Encoder.Unit, hot->Piece, hot->SizeClass, published.Count, published.LengthBytes);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private Span<ulong> WordsOf(SeriesHot* hot) => new(arena.At(hot->Piece), PieceAllocator.BytesOf(hot->SizeClass) / sizeof(ulong));
}
