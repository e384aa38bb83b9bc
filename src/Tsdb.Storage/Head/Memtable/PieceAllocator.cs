using Tsdb.Storage.Threads;

namespace Tsdb.Storage.Head.Memtable;

/// <summary>Allocates the memory of chunks and leaves in size classes of 32 B to 1 KiB, and recycles outgrown pieces.</summary>
/// <remarks>
/// Writer only. A retired piece may still be read, so it is freed only once the owner has been observed as the memtable's sole holder. Pieces are aligned to
/// their size.
/// </remarks>
internal sealed class PieceAllocator(NativeArena arena, ReferenceCount holders)
{
    /// <summary>The size of class 0: about 3 samples, which is all that many short-lived series have.</summary>
    public const int SmallestBytes = 32;

    /// <summary>The size class of 1 KiB.</summary>
    public const int LargestClass = 5;

    public const int LargestBytes = SmallestBytes << LargestClass;

    private readonly FreePieces _free = new(arena);
    private (uint Piece, int SizeClass)[] _waiting = new (uint, int)[256];
    private int _waitingCount;
    private NativeArena.Cursor _cursor;

    public static int BytesOf(int sizeClass) => SmallestBytes << sizeClass;

    /// <summary>Allocates an uninitialized piece.</summary>
    /// <exception cref="OutOfMemoryException">Allocation failed.</exception>
    public uint Allocate(int sizeClass)
    {
        if (_waitingCount > 0 && holders.IsExclusive)
        {
            // Late samples repeatedly copy leaves of similar size, so the last retired piece often fits.
            if (_waiting[_waitingCount - 1].SizeClass == sizeClass)
            {
                return _waiting[--_waitingCount].Piece;
            }

            FreeWaiting();
        }

        uint piece;
        while (!_free.TryTake(sizeClass, out piece))
        {
            _free.Put(arena.Allocate(ref _cursor, LargestBytes, LargestBytes), LargestClass);
        }

        return piece;
    }

    /// <summary>Retires a piece that no node references anymore.</summary>
    public void Retire(uint piece, int sizeClass)
    {
        if (_waitingCount == _waiting.Length)
        {
            Array.Resize(ref _waiting, _waitingCount * 2);
        }

        _waiting[_waitingCount++] = (piece, sizeClass);
    }

    private void FreeWaiting()
    {
        foreach ((uint piece, int sizeClass) in _waiting.AsSpan(0, _waitingCount))
        {
            _free.Put(piece, sizeClass);
        }

        _waitingCount = 0;
    }
}
