using System.Diagnostics;
using System.Numerics;
using System.Runtime.InteropServices;

namespace Tsdb.Model.Collections;

/// <summary>
/// Maps hashes to integer ids using extendible hashing (Fagin et al., TODS 1979) over small open-addressed segments, each at most 75% full. Ids are never
/// removed.
/// </summary>
/// <remarks>
/// The index stores the 32-bit hash with each id and yields every id with an equal hash; the caller compares the keys. It grows by splitting one segment of a
/// few KiB at a time, so insert latency does not depend on its size.
/// <para>
/// Supports one writer and any number of lock-free readers: an entry is one 64-bit store, and segments and the directory are published atomically. A reader of
/// a replaced segment misses only ids added since.
/// </para>
/// </remarks>
internal sealed class HashIndex
{
    private const int FirstLength = 64;      // entries of the first segment; lengths are powers of two
    private const int SegmentLength = 1024;  // entries at which a full segment splits instead of growing
    private const int MaxDepth = 18;         // maximum hash bits that index the directory; segments at this depth grow instead of splitting
    private const int DepthShift = 32;

    // Indexed by the upper hash bits; several slots may point to one segment. Replaced atomically when it doubles, otherwise updated slot by slot. A segment's
    // first word (depth and entry count) is used by the writer and shares a cache line with the array length, which all readers load. Each entry holds the hash
    // in the upper 32 bits and number + 1 in the lower; 0 means free.
    private ulong[][] _directory = [NewSegment(FirstLength, depth: 0)];

    /// <summary>Memory held, in bytes.</summary>
    public long SizeBytes { get; private set; } = FirstLength * sizeof(ulong);

    /// <summary>Enumerates the ids added with <paramref name="hash"/>.</summary>
    public Candidates Find(uint hash)
    {
        ulong[][] directory = Volatile.Read(ref _directory);
        return new Candidates(Volatile.Read(ref directory[SlotOf(hash, directory.Length)]), hash);
    }

    /// <summary>Prefetches the memory that a lookup of <paramref name="hash"/> touches, so that the cache misses of a batch of lookups overlap.</summary>
    public void Prefetch(uint hash)
    {
        // Nearly all segments are full size. For a smaller one the address may be out of bounds, which is harmless for a prefetch.
        ulong[][] directory = Volatile.Read(ref _directory);
        ref ulong segment = ref MemoryMarshal.GetArrayDataReference(directory[SlotOf(hash, directory.Length)]);
        CpuCache.Prefetch(in segment);
        CpuCache.Prefetch(in segment, (1 + (int)(hash & (SegmentLength - 1))) * sizeof(ulong));
    }

    /// <summary>Adds an id below <see cref="uint.MaxValue"/> that is not yet present. Its key must already be visible to readers. Writer only.</summary>
    public void Add(uint hash, uint number)
    {
        Debug.Assert(number != uint.MaxValue, "the index stores number + 1, which must not overflow");
        ulong[] segment = _directory[SlotOf(hash, _directory.Length)];
        while (CountOf(segment) >= LengthOf(segment) / 4 * 3)
        {
            Enlarge(segment, hash);
            segment = _directory[SlotOf(hash, _directory.Length)];
        }

        Put(segment, ((ulong)hash << 32) | (number + 1));
    }

    /// <summary>
    /// Builds an index of a renumbered subset of the ids. Much faster than adding them one by one, because access is sequential. Callable from any thread;
    /// concurrent additions may be missing.
    /// </summary>
    /// <param name="renumber">Maps an old id to its new id, or to <see cref="uint.MaxValue"/> to omit it.</param>
    public HashIndex Select(Func<uint, uint> renumber)
    {
        var selected = new HashIndex();
        ForEach((hash, former) =>
        {
            if (renumber(former) is var number and not uint.MaxValue)
            {
                selected.Add(hash, number);
            }
        });
        return selected;
    }

    /// <summary>
    /// Passes each hash and its id to <paramref name="visit"/> once, in storage order. Callable from any thread; concurrent additions may be missing.
    /// </summary>
    public void ForEach(Action<uint, uint> visit)
    {
        ulong[][] directory = Volatile.Read(ref _directory);
        for (int slot = 0; slot < directory.Length;)
        {
            // During a split, the upper half of the slots may still point to the old segment after its lower half was visited.
            ulong[] segment = Volatile.Read(ref directory[slot]);
            foreach (ref ulong item in segment.AsSpan(1))
            {
                ulong entry = Volatile.Read(ref item);
                if (entry != 0 && SlotOf((uint)(entry >> 32), directory.Length) >= slot)
                {
                    visit((uint)(entry >> 32), (uint)entry - 1);
                }
            }

            slot = (slot | ((directory.Length >> DepthOf(segment)) - 1)) + 1;
        }
    }

    /// <summary>Sizes an empty index for <paramref name="count"/> ids, so that adding them splits few segments. Call before there are readers.</summary>
    public void Reserve(int count)
    {
        Debug.Assert(_directory is [var only] && CountOf(only) == 0, "the index must be empty");
        uint segmentCount = Math.Min(BitOperations.RoundUpToPowerOf2((uint)(count / (SegmentLength / 4 * 3)) + 1), 1u << MaxDepth);
        if (segmentCount > 1)
        {
            _directory = [.. Enumerable.Range(0, (int)segmentCount).Select(_ => NewSegment(SegmentLength, BitOperations.Log2(segmentCount)))];
            SizeBytes = segmentCount * (((long)SegmentLength * sizeof(ulong)) + IntPtr.Size);
        }
    }

    private void Enlarge(ulong[] segment, uint hash)
    {
        int depth = DepthOf(segment);
        if (LengthOf(segment) < SegmentLength || depth == MaxDepth)
        {
            ulong[] larger = NewSegment(LengthOf(segment) * 2, depth);
            foreach (ulong entry in segment.AsSpan(1))
            {
                PutIfUsed(larger, entry);
            }

            SizeBytes += LengthOf(segment) * sizeof(ulong);
            Publish(hash, depth, larger, larger);
            return;
        }

        ulong[] lower = NewSegment(SegmentLength, depth + 1);
        ulong[] upper = NewSegment(SegmentLength, depth + 1);
        foreach (ulong entry in segment.AsSpan(1))
        {
            bool isUpper = ((entry >> (63 - depth)) & 1) != 0;
            PutIfUsed(isUpper ? upper : lower, entry);
        }

        SizeBytes += SegmentLength * sizeof(ulong);
        Publish(hash, depth, lower, upper);
    }

    // Stores two segments (possibly the same) in the lower and upper half of the directory slots that share this hash's prefix.
    private void Publish(uint hash, int depth, ulong[] lower, ulong[] upper)
    {
        if (lower != upper && _directory.Length == 1 << depth)
        {
            ulong[][] doubled = new ulong[_directory.Length * 2][];
            for (int i = 0; i < doubled.Length; i++)
            {
                doubled[i] = _directory[i / 2];
            }

            SizeBytes += (long)_directory.Length * IntPtr.Size;
            Volatile.Write(ref _directory, doubled);
        }

        int count = _directory.Length >> depth;
        int first = SlotOf(hash, 1 << depth) * count;
        for (int i = 0; i < count; i++)
        {
            Volatile.Write(ref _directory[first + i], i < count / 2 ? lower : upper);
        }
    }

    private static ulong[] NewSegment(int length, int depth)
    {
        ulong[] segment = new ulong[length + 1];
        segment[0] = (ulong)depth << DepthShift;
        return segment;
    }

    private static int LengthOf(ulong[] segment) => segment.Length - 1;

    private static int DepthOf(ulong[] segment) => (int)(segment[0] >> DepthShift);

    private static int CountOf(ulong[] segment) => (int)segment[0];

    // The directory slot for the upper bits of the hash. The slot count is a power of two.
    private static int SlotOf(uint hash, int slotCount) => (int)(((ulong)hash * (uint)slotCount) >> 32);

    private static void PutIfUsed(ulong[] segment, ulong entry)
    {
        if (entry != 0)
        {
            Put(segment, entry);
        }
    }

    private static void Put(ulong[] segment, ulong entry)
    {
        uint mask = (uint)LengthOf(segment) - 1;
        uint slot = (uint)(entry >> 32) & mask;
        while (segment[slot + 1] != 0)
        {
            slot = (slot + 1) & mask;
        }

        Volatile.Write(ref segment[slot + 1], entry);
        segment[0]++;
    }

    /// <summary>Enumerates the ids with one hash.</summary>
    public ref struct Candidates
    {
        private readonly ulong[] _segment;
        private readonly uint _hash;
        private uint _slot;

        internal Candidates(ulong[] segment, uint hash)
        {
            _segment = segment;
            _hash = hash;
            _slot = hash;
        }

        /// <summary>Advances to the next id; returns false at the end.</summary>
        public bool TryNext(out uint number)
        {
            uint mask = (uint)LengthOf(_segment) - 1;
            while (true)
            {
                ulong entry = Volatile.Read(ref _segment[(_slot++ & mask) + 1]);
                if (entry == 0)
                {
                    number = 0;
                    return false;
                }

                if ((uint)(entry >> 32) == _hash)
                {
                    number = (uint)entry - 1;
                    return true;
                }
            }
        }
    }
}
