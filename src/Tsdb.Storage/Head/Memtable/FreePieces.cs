using System.Runtime.InteropServices;

namespace Tsdb.Storage.Head.Memtable;

/// <summary>Buddy allocator for the free pieces of a memtable: splits larger pieces on demand and coalesces free neighbors (Knowlton, CACM 1965).</summary>
/// <remarks>
/// The chunks of many series grow at about the same time, so coalesced outgrown pieces serve the growth of others. A free piece stores its free-list links in
/// its first bytes. One marker byte per smallest piece records whether a free piece starts there. Writer only.
/// </remarks>
internal sealed unsafe class FreePieces(NativeArena arena)
{
    private const int UnitsPerSmallest = PieceAllocator.SmallestBytes / NativeArena.UnitBytes;
    private const int SmallestPerSlab = NativeArena.SlabBytes / PieceAllocator.SmallestBytes;

    private readonly uint[] _first = new uint[PieceAllocator.LargestClass + 1]; // by class; 0 = none
    private nint[] _marks = new nint[64]; // by slab: one byte per smallest piece, size class + 1 where a free piece starts; 0 = not allocated yet
    private NativeArena.Cursor _cursor;

    /// <summary>Takes a piece of a size class, splitting a larger one if needed. Returns false if none is free.</summary>
    public bool TryTake(int sizeClass, out uint piece)
    {
        int from = sizeClass;
        while (from < _first.Length && _first[from] == 0)
        {
            from++;
        }

        if (from == _first.Length)
        {
            piece = 0;
            return false;
        }

        piece = _first[from];
        Remove(piece, from);
        while (from > sizeClass)
        {
            from--;
            Add(piece + UnitsOf(from), from);
        }

        return true;
    }

    /// <summary>Frees a piece, coalescing it with free buddies.</summary>
    public void Put(uint piece, int sizeClass)
    {
        for (; sizeClass < PieceAllocator.LargestClass; sizeClass++)
        {
            uint buddy = piece ^ UnitsOf(sizeClass);
            if (*MarkOf(buddy) != sizeClass + 1)
            {
                break;
            }

            Remove(buddy, sizeClass);
            piece = Math.Min(piece, buddy);
        }

        Add(piece, sizeClass);
    }

    private void Add(uint piece, int sizeClass)
    {
        var links = (Links*)arena.At(piece);
        uint next = _first[sizeClass];
        *links = new Links { Next = next, Previous = 0 };
        if (next != 0)
        {
            ((Links*)arena.At(next))->Previous = piece;
        }

        _first[sizeClass] = piece;
        *MarkOf(piece) = (byte)(sizeClass + 1);
    }

    private void Remove(uint piece, int sizeClass)
    {
        var links = (Links*)arena.At(piece);
        if (links->Previous == 0)
        {
            _first[sizeClass] = links->Next;
        }
        else
        {
            ((Links*)arena.At(links->Previous))->Next = links->Next;
        }

        if (links->Next != 0)
        {
            ((Links*)arena.At(links->Next))->Previous = links->Previous;
        }

        *MarkOf(piece) = 0;
    }

    private byte* MarkOf(uint piece)
    {
        int slab = NativeArena.SlabOf(piece);
        if (slab >= _marks.Length)
        {
            Array.Resize(ref _marks, Math.Max(slab + 1, _marks.Length * 2));
        }

        if (_marks[slab] == 0)
        {
            byte* marks = arena.At(arena.Allocate(ref _cursor, SmallestPerSlab, NativeArena.UnitBytes));
            NativeMemory.Clear(marks, SmallestPerSlab);
            _marks[slab] = (nint)marks;
        }

        return (byte*)_marks[slab] + (piece / UnitsPerSmallest % SmallestPerSlab);
    }

    private static uint UnitsOf(int sizeClass) => (uint)UnitsPerSmallest << sizeClass;

    private struct Links
    {
        public uint Next;
        public uint Previous;
    }
}
