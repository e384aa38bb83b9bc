using System.Buffers;
using Tsdb.Server.Transport;

namespace Tsdb.Server.Tests.Transport;

public sealed class PinnedBlockPoolTests
{
    [Test]
    public void Rent_ReturnedBlock_IsReused()
    {
        using var pool = new PinnedBlockPool();
        IMemoryOwner<byte> first = pool.Rent(4096);
        Assert.That(first.Memory.Length, Is.EqualTo(PinnedBlockPool.BlockBytes));
        first.Dispose();
        Assert.That(pool.Rent(), Is.SameAs(first));
    }

    [Test]
    public void Dispose_Twice_ReturnsOnce()
    {
        using var pool = new PinnedBlockPool();
        IMemoryOwner<byte> block = pool.Rent();
        block.Dispose();
        block.Dispose();
        Assert.That(pool.FreeCount, Is.EqualTo(1));
    }

    [Test]
    public void Dispose_ManyBlocks_KeepsALimitedNumber()
    {
        using var pool = new PinnedBlockPool();
        IMemoryOwner<byte>[] blocks = [.. Enumerable.Range(0, PinnedBlockPool.MaxFreeBlocks + 3).Select(_ => pool.Rent())];
        foreach (IMemoryOwner<byte> block in blocks)
        {
            block.Dispose();
        }

        Assert.That(pool.FreeCount, Is.EqualTo(PinnedBlockPool.MaxFreeBlocks));
    }

    [Test]
    public void Rent_SecondBurst_ReusesTheBlocksBeyondThoseKept()
    {
        using var pool = new PinnedBlockPool();
        IMemoryOwner<byte>[] first = [.. Enumerable.Range(0, PinnedBlockPool.MaxFreeBlocks + 3).Select(_ => pool.Rent())];
        Memory<byte>[] held = Array.ConvertAll(first, block => block.Memory); // so that no collection takes them
        Array.ForEach(first, block => block.Dispose());

        Assert.That(first.Count(_ => Array.IndexOf(held, pool.Rent().Memory) >= 0), Is.EqualTo(held.Length));
    }

    [Test]
    public void Rent_MaxBlocksRented_ReturnsSmallBuffersUntilOneIsReturned()
    {
        using var pool = new PinnedBlockPool();
        IMemoryOwner<byte>[] blocks = [.. Enumerable.Range(0, PinnedBlockPool.MaxRentedBlocks).Select(_ => pool.Rent())];
        Assert.That(pool.Rent(4096).Memory.Length, Is.InRange(4096, 16 << 10));
        Assert.That(pool.Rent(100_000).Memory.Length, Is.AtLeast(100_000));
        blocks[0].Dispose();
        Assert.That(pool.Rent(4096), Is.SameAs(blocks[0]));
    }

    [Test]
    public void Rent_LargerThanBlock_Throws()
    {
        using var pool = new PinnedBlockPool();
        Assert.That(() => pool.Rent(PinnedBlockPool.BlockBytes + 1), Throws.TypeOf<ArgumentOutOfRangeException>());
    }
}
