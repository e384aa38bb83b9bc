using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Tsdb.Storage.Files;
using Tsdb.Storage.Threads;

namespace Tsdb.Storage.Head.Memtable;

/// <summary>Native memory in slabs of 2 MiB, addressed by 32-bit offsets in units of 8 bytes (32 GiB in all). Freed only as a whole.</summary>
/// <remarks>
/// <para>
/// A slab is a huge page where available. Different kinds of allocation share it in extents of 256 KiB, so a small memtable needs only one slab.
/// Larger allocations take adjacent extents.
/// </para>
/// <para>
/// One writer allocates. Slabs never move, so any thread may resolve an offset. A thread that uses an address must keep the arena alive: see
/// <see cref="ReferenceCount"/>. The finalizer frees a leaked arena.
/// </para>
/// </remarks>
internal sealed unsafe class NativeArena
{
    public const int SlabBytes = 1 << (UnitBits + SlabOffsetBits);

    /// <summary>The unit of offsets.</summary>
    public const int UnitBytes = 1 << UnitBits;

    private const int UnitBits = 3;
    private const int SlabOffsetBits = 18;
    private const uint SlabOffsetMask = (1u << SlabOffsetBits) - 1;
    private const int ExtentBytes = 256 << 10;
    private const int LineBytes = 64;
    private const int MaxSlabs = 1 << (32 - SlabOffsetBits);

    private byte** _slabs = (byte**)NativeMemory.AllocZeroed(MaxSlabs, (nuint)sizeof(byte*)); // untouched pages use no physical memory
    private int _slabCount;
    private long _nextExtent; // in bytes from the arena's start, as are cursors
    private long _usedBytes;

    /// <summary>Frees a leaked arena.</summary>
    ~NativeArena() => Free();

    /// <summary>Bytes allocated, including alignment padding. Thread-safe.</summary>
    public long UsedBytes => Volatile.Read(ref _usedBytes);

    public bool IsFreed => _slabs is null;

    /// <summary>The address of an allocated offset.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public byte* At(uint offset) => _slabs[offset >> SlabOffsetBits] + ((nuint)(offset & SlabOffsetMask) << UnitBits);

    /// <summary>The index of the slab that contains an offset.</summary>
    public static int SlabOf(uint offset) => (int)(offset >> SlabOffsetBits);

    /// <summary>
    /// Allocates uninitialized memory from the extent of <paramref name="cursor"/>; a default cursor starts a new extent. Never returns offset 0. Writer only.
    /// </summary>
    /// <param name="cursor">One cursor per kind of allocation keeps data that is read together adjacent.</param>
    /// <param name="sizeBytes">1 to 1.5 MiB.</param>
    /// <param name="alignmentBytes">A power of two, at least 8 and at most 64 KiB.</param>
    /// <exception cref="OutOfMemoryException">System memory or the arena's address space is exhausted.</exception>
    public uint Allocate(ref Cursor cursor, int sizeBytes, int alignmentBytes)
    {
        Debug.Assert(sizeBytes is > 0 and <= SlabBytes * 3 / 4, "An allocation must fit in one slab.");
        long start = (cursor.Next + alignmentBytes - 1) & -alignmentBytes;
        if (start + sizeBytes > cursor.End)
        {
            cursor = TakeExtent(sizeBytes + Math.Max(alignmentBytes, LineBytes));
            start = (cursor.Next + alignmentBytes - 1) & -alignmentBytes;
        }

        long end = (start + sizeBytes + UnitBytes - 1) & -UnitBytes;
        Volatile.Write(ref _usedBytes, _usedBytes + end - cursor.Next);
        cursor.Next = end;
        return (uint)(start >> UnitBits);
    }

    /// <summary>Frees the memory and invalidates all addresses into it.</summary>
    public void Free()
    {
        if (_slabs is null)
        {
            return;
        }

        for (int i = 0; i < _slabCount; i++)
        {
            NativeMemory.AlignedFree(_slabs[i]);
        }

        NativeMemory.Free(_slabs);
        _slabs = null;
    }

    private Cursor TakeExtent(int minBytes)
    {
        int bytes = (minBytes + ExtentBytes - 1) & -ExtentBytes;
        long slabsEnd = (long)_slabCount * SlabBytes;
        if (_nextExtent + bytes > slabsEnd)
        {
            AddSlab();
            _nextExtent = slabsEnd;
        }

        long start = _nextExtent;
        _nextExtent += bytes;

        // Skip the first cache line of the first slab, so that offset 0 can mean null.
        return new Cursor { Next = start == 0 ? LineBytes : start, End = _nextExtent };
    }

    private void AddSlab()
    {
        if (_slabCount == MaxSlabs)
        {
            throw new InsufficientMemoryException($"A memtable shard holds at most {(long)MaxSlabs * SlabBytes} bytes.");
        }

        byte* slab = (byte*)NativeMemory.AlignedAlloc(SlabBytes, SlabBytes);
        MemoryAdvice.UseHugePages(slab, SlabBytes);
        _slabs[_slabCount] = slab;
        _slabCount++;
    }

    /// <summary>The free part of an extent, in bytes from the arena's start.</summary>
    public struct Cursor
    {
        internal long Next;
        internal long End;
    }
}
