using System.Numerics;
using System.Runtime.CompilerServices;
using Tsdb.Model.Collections;

namespace Tsdb.Storage.Head.Memtable;

/// <summary>
/// The chunks and leaves of a shard in order of series, start and kind: a skip list (Pugh, CACM 1990) with p = 1/4, in native memory.
/// </summary>
/// <remarks>
/// Single writer, lock-free readers. A node is linked from the bottom level up with release stores, so readers never see a partial node. Nodes are never
/// removed. Insertion starts from a <see cref="Finger"/> at the previous insertion point: writers sweep the series in a stable order, so the next position is
/// nearly always close. Readers start at the cached first node of their series, because most series have fewer nodes than a search would touch.
/// </remarks>
internal sealed unsafe class SkipList
{
    /// <summary>The maximum number of levels; enough for 16 million nodes.</summary>
    public const int MaxHeight = 12;

    private const int Alignment = 8;
    private const int MaxLinearSteps = 16; // linear steps from a series' first node before switching to a search
    private const int NodesPrefetched = 2; // per series: a memtable rarely spans more time windows
    private const int SampleBytesPrefetched = 3 * CpuCache.LineBytes; // per node; the hardware prefetcher takes over after that

    private readonly NativeArena _arena;
    private readonly SlotPages<uint> _first; // each series' first node; 0 = none yet
    private readonly uint _head; // sentinel before every key; its own key is never read
    private NativeArena.Cursor _cursor;
    private uint _random = 0x9E37_79B9; // fixed seed: heights only need to be well distributed
    private int _height = 1; // links in use; readers may see an older value and merely walk more

    public SkipList(NativeArena arena)
    {
        _arena = arena;
        _first = new SlotPages<uint>(arena);
        _head = Allocate(MaxHeight);
        for (int level = 0; level < MaxHeight; level++)
        {
            ChunkNode.SetNext(At(_head), level, 0);
        }
    }

    /// <summary>The number of series that have nodes.</summary>
    public int SeriesCount { get; private set; }

    /// <summary>The node at an offset, which must not be 0.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ChunkNode* At(uint node) => (ChunkNode*)_arena.At(node);

    /// <summary>The node after <paramref name="node"/>, or the first of the list after 0; 0 at the end.</summary>
    public uint After(uint node) => ChunkNode.Next(At(node == 0 ? _head : node), 0);

    /// <summary>The first node of a series; 0 when it has none.</summary>
    public uint First(uint series)
    {
        uint* entry = _first.Find(series);
        return entry is null ? 0 : Volatile.Read(ref *entry);
    }

    /// <summary>
    /// Prefetches the first nodes of some series, and their samples. Each level of indirection is prefetched for all series before the next, so that the cache
    /// misses overlap.
    /// </summary>
    public void Prefetch(ReadOnlySpan<uint> series)
    {
        foreach (uint slot in series)
        {
            CpuCache.Prefetch(_first.Find(slot));
        }

        Span<uint> nodes = stackalloc uint[series.Length];
        for (int i = 0; i < series.Length; i++)
        {
            nodes[i] = First(series[i]);
            PrefetchNode(nodes[i]);
        }

        for (int step = 0; step < NodesPrefetched; step++)
        {
            for (int i = 0; i < series.Length; i++)
            {
                if (nodes[i] != 0 && At(nodes[i])->Series == series[i])
                {
                    PrefetchSamples(At(nodes[i])->State);
                    nodes[i] = After(nodes[i]);
                    PrefetchNode(nodes[i]);
                }
            }
        }
    }

    /// <summary>Prefetches a node up to its first link, which may be in another cache line than its start. Does nothing for 0.</summary>
    public void PrefetchNode(uint node)
    {
        if (node != 0)
        {
            CpuCache.Prefetch(At(node));
            CpuCache.Prefetch((byte*)At(node) + ChunkNode.BytesOf(height: 1) - 1);
        }
    }

    /// <summary>The node where a read starts: the series' last node that starts at or before a time, else its first; 0 if it has none.</summary>
    public uint Seek(uint series, long timeNs)
    {
        uint node = First(series);
        for (int step = 0; node != 0; step++)
        {
            uint next = ChunkNode.Next(At(node), 0);
            if (next == 0 || IsAfter(At(next), series, timeNs, NodeKind.Leaf))
            {
                return node;
            }

            node = step < MaxLinearSteps ? next : Floor(series, timeNs, NodeKind.Leaf);
        }

        return 0;
    }

    /// <summary>Returns a series' last node that starts at or before a time, if that is <paramref name="near"/> or its successor; otherwise 0.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public uint FloorNear(uint near, uint series, long timeNs)
    {
        if (near == 0 || At(near)->StartNs > timeNs)
        {
            return 0;
        }

        for (int step = 0; step < 2; step++)
        {
            uint next = ChunkNode.Next(At(near), 0);
            if (next == 0 || IsAfter(At(next), series, timeNs, NodeKind.Leaf))
            {
                return near;
            }

            near = next;
        }

        return 0;
    }

    /// <summary>Allocates all memory for a new node of random height. The caller initializes and then links it. Writer only.</summary>
    public uint AllocateNode(uint series, out int height)
    {
        SeriesCount += *_first.GetOrAdd(series, ref _cursor) == 0 ? 1 : 0;
        _random ^= _random << 13;
        _random ^= _random >> 17;
        _random ^= _random << 5;
        height = Math.Min(1 + (BitOperations.TrailingZeroCount(_random) / 2), MaxHeight);
        return Allocate(height);
    }

    /// <summary>Moves a finger to a key and returns the node with that key, else its predecessor; 0 if there is none. Writer only.</summary>
    public uint MoveTo(Finger finger, uint series, long startNs, NodeKind kind)
    {
        Span<uint> before = finger.Before;

        // Climb to the first level where the key falls between the finger and its successor, or to the top.
        int level = 0;
        while (level < _height && !IsBetween(before[level], level, series, startNs, kind))
        {
            level++;
        }

        uint node = _head;
        if (level < _height)
        {
            node = before[level];
        }

        for (level = Math.Min(level, _height - 1); level >= 0; level--)
        {
            node = WalkTo(node, level, series, startNs, kind);
            before[level] = node;
        }

        uint next = ChunkNode.Next(At(node), 0);
        if (next != 0 && !IsAfter(At(next), series, startNs, kind))
        {
            return next;
        }

        return node == _head ? 0 : node;
    }

    /// <summary>
    /// Links a node with a unique key at the finger, which must have been moved to that key. The finger then points to the node. Writer only.
    /// </summary>
    public void Link(Finger finger, uint node, int height)
    {
        ChunkNode* linked = At(node);
        (uint series, long startNs, NodeKind kind) = (linked->Series, linked->StartNs, linked->State.Kind);
        if (height > _height)
        {
            Volatile.Write(ref _height, height); // on unused levels a finger points to the head
        }

        for (int level = 0; level < height; level++)
        {
            // Levels above the one the search began on may have gained nodes through another finger.
            uint before = WalkTo(finger.Before[level], level, series, startNs, kind);
            ChunkNode.SetNext(linked, level, ChunkNode.Next(At(before), level));
            ChunkNode.SetNext(At(before), level, node);
            finger.Before[level] = node;
            if (level == 0 && (before == _head || At(before)->Series != series))
            {
                Volatile.Write(ref *_first.Find(series), node);
            }
        }
    }

    /// <summary>Links a node with a unique key, given a nearby predecessor. Most nodes have one level and need no search. Writer only.</summary>
    public void LinkNear(Finger finger, uint before, uint node, int height)
    {
        ChunkNode* linked = At(node);
        (uint series, long startNs, NodeKind kind) = (linked->Series, linked->StartNs, linked->State.Kind);
        if (height > 1)
        {
            MoveTo(finger, series, startNs, kind);
            Link(finger, node, height);
            return;
        }

        ChunkNode* predecessor = At(WalkTo(before, 0, series, startNs, kind));
        ChunkNode.SetNext(linked, 0, ChunkNode.Next(predecessor, 0));
        ChunkNode.SetNext(predecessor, 0, node);
    }

    /// <summary>Creates a finger before the first node, for use by the writer.</summary>
    public Finger NewFinger() => new(_head);

    // The last node whose key is not after the given one; 0 when there is none.
    private uint Floor(uint series, long startNs, NodeKind kind)
    {
        ChunkNode* node = At(_head);
        uint offset = 0;
        for (int level = Volatile.Read(ref _height) - 1; level >= 0; level--)
        {
            uint next = ChunkNode.Next(node, level);
            while (next != 0 && !IsAfter(At(next), series, startNs, kind))
            {
                offset = next;
                node = At(next);
                next = ChunkNode.Next(node, level);
            }
        }

        return offset;
    }

    private void PrefetchSamples(ChunkState state)
    {
        int lengthBytes = Math.Min(PieceAllocator.BytesOf(state.SizeClass), SampleBytesPrefetched);
        for (int offset = 0; offset < lengthBytes; offset += CpuCache.LineBytes)
        {
            CpuCache.Prefetch(_arena.At(state.Piece) + offset);
        }
    }

    private bool IsBetween(uint node, int level, uint series, long startNs, NodeKind kind)
    {
        if (node != _head && !ChunkNode.IsBefore(At(node), series, startNs, kind))
        {
            return false;
        }

        uint next = ChunkNode.Next(At(node), level);
        return next == 0 || !ChunkNode.IsBefore(At(next), series, startNs, kind);
    }

    private uint WalkTo(uint node, int level, uint series, long startNs, NodeKind kind)
    {
        uint next = ChunkNode.Next(At(node), level);
        while (next != 0 && ChunkNode.IsBefore(At(next), series, startNs, kind))
        {
            node = next;
            next = ChunkNode.Next(At(node), level);
        }

        return node;
    }

    private static bool IsAfter(ChunkNode* node, uint series, long startNs, NodeKind kind)
    {
        if (node->Series != series)
        {
            return node->Series > series;
        }

        return node->StartNs != startNs ? node->StartNs > startNs : node->State.Kind > kind;
    }

    private uint Allocate(int height) => _arena.Allocate(ref _cursor, ChunkNode.BytesOf(height), Alignment);

    /// <summary>The writer's last position: its predecessor on each level.</summary>
    public sealed class Finger
    {
        private readonly uint[] _before = new uint[MaxHeight];

        internal Finger(uint head) => Array.Fill(_before, head);

        internal Span<uint> Before => _before;
    }
}
