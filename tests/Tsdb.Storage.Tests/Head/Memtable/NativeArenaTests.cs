using Tsdb.Storage.Head.Memtable;

namespace Tsdb.Storage.Tests.Head.Memtable;

/// <summary>Arena allocations are aligned, writable and disjoint for any mix of sizes and cursors.</summary>
internal sealed unsafe class NativeArenaTests
{
    private const int LargestBytes = 3 << 19; // 1.5 MiB

    private static readonly int[] SizesBytes = [1, 8, 28, 64, 1000, 16 << 10, 64 << 10, (256 << 10) - 64, 256 << 10, 1 << 20, LargestBytes];

    [Test]
    public void Allocate_SizesAndKindsMixed_NothingOverlaps()
    {
        NativeArena arena = new();
        var random = new Random(1);
        NativeArena.Cursor[] kinds = new NativeArena.Cursor[4];
        List<(uint Offset, int SizeBytes)> pieces = [];

        for (int i = 0; i < 500; i++)
        {
            int sizeBytes = SizesBytes[random.Next(SizesBytes.Length)];
            int alignmentBytes = 8 << random.Next(8);
            uint offset = arena.Allocate(ref kinds[random.Next(kinds.Length)], sizeBytes, alignmentBytes);
            Assert.That((long)arena.At(offset) % alignmentBytes, Is.Zero);
            Fill(arena, offset, sizeBytes, (byte)i);
            pieces.Add((offset, sizeBytes));
        }

        Assert.Multiple(() =>
        {
            Assert.That(pieces.TrueForAll(piece => piece.Offset != 0), "offset 0 means none");
            for (int i = 0; i < pieces.Count; i++)
            {
                var bytes = new ReadOnlySpan<byte>(arena.At(pieces[i].Offset), pieces[i].SizeBytes);
                Assert.That(bytes.ContainsAnyExcept((byte)i), Is.False, $"piece {i}");
            }
        });
        arena.Free();
    }

    [Test]
    public void Allocate_FirstPieceOfAWholeExtent_StaysInsideIt()
    {
        NativeArena arena = new();
        var one = default(NativeArena.Cursor);
        var other = default(NativeArena.Cursor);

        uint first = arena.Allocate(ref one, 256 << 10, 8);
        uint second = arena.Allocate(ref other, 8, 8);

        Assert.That(((long)second - first) * NativeArena.UnitBytes, Is.GreaterThanOrEqualTo(256 << 10));
        arena.Free();
    }

    private static void Fill(NativeArena arena, uint offset, int sizeBytes, byte value) => new Span<byte>(arena.At(offset), sizeBytes).Fill(value);
}
