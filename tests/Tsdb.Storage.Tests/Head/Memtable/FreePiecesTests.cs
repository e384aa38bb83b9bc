using Tsdb.Storage.Head.Memtable;

namespace Tsdb.Storage.Tests.Head.Memtable;

public sealed class FreePiecesTests
{
    private const int SuperblockCount = 8;
    private const int LargestBytes = PieceAllocator.SmallestBytes << PieceAllocator.LargestClass;

    [FsCheck.NUnit.Property(MaxTest = 500)]
    public bool TakeAndPut_AnySequence_NeverOverlapsAndFullyCoalesces(byte[] steps)
    {
        var arena = new NativeArena();
        var free = new FreePieces(arena);
        AddLargestPieces(arena, free);
        var taken = new List<(uint Piece, int SizeClass)>();
        bool isSound = true;
        foreach (byte step in steps)
        {
            int sizeClass = step % (PieceAllocator.LargestClass + 1);
            if (step >= 160 && taken.Count > 0)
            {
                (uint piece, int takenClass) = taken[step % taken.Count];
                taken.RemoveAt(step % taken.Count);
                free.Put(piece, takenClass);
            }
            else if (free.TryTake(sizeClass, out uint piece))
            {
                isSound &= taken.TrueForAll(other => AreApart((piece, sizeClass), other));
                taken.Add((piece, sizeClass));
            }
        }

        taken.ForEach(piece => free.Put(piece.Piece, piece.SizeClass));
        int whole = 0;
        while (free.TryTake(PieceAllocator.LargestClass, out _))
        {
            whole++;
        }

        isSound &= whole == SuperblockCount && !free.TryTake(0, out _);
        arena.Free();
        return isSound;
    }

    private static void AddLargestPieces(NativeArena arena, FreePieces free)
    {
        var cursor = default(NativeArena.Cursor);
        for (int i = 0; i < SuperblockCount; i++)
        {
            free.Put(arena.Allocate(ref cursor, LargestBytes, LargestBytes), PieceAllocator.LargestClass);
        }
    }

    private static bool AreApart((uint Piece, int SizeClass) one, (uint Piece, int SizeClass) other) =>
        EndOf(one) <= other.Piece || EndOf(other) <= one.Piece;

    private static uint EndOf((uint Piece, int SizeClass) piece) =>
        piece.Piece + (uint)(PieceAllocator.BytesOf(piece.SizeClass) / NativeArena.UnitBytes);
}
