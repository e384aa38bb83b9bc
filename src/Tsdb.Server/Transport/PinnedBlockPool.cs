using System.Buffers;
using System.Collections.Concurrent;

namespace Tsdb.Server.Transport;

/// <summary>A pool of pinned 256 KiB blocks, so that the socket receives a body in few large reads. Safe for concurrent use.</summary>
/// <remarks>
/// With Kestrel's own 4 KiB blocks, receiving a body costs several times the CPU time of parsing it. A connection holds a block only while it contains data.
/// Free blocks beyond <see cref="MaxFreeBlocks"/> are left to the garbage collector, but reused until it takes them: allocating them again for each burst
/// would cause several full collections.
/// </remarks>
internal sealed class PinnedBlockPool : MemoryPool<byte>
{
    /// <summary>Size of a block in bytes.</summary>
    public const int BlockBytes = 256 << 10;

    /// <summary>The maximum number of free blocks kept: 16 MiB.</summary>
    public const int MaxFreeBlocks = 64;

    /// <summary>
    /// The maximum number of blocks in use: 64 MiB. Beyond it small buffers are rented, because a connection needs one even to detect a disconnect, and 10,000
    /// watchers may disconnect together.
    /// </summary>
    public const int MaxRentedBlocks = 256;

    private const int SmallBlockBytes = 8 << 10;

    private readonly ConcurrentQueue<PinnedBlock> _free = new();
    private readonly ConcurrentQueue<WeakReference<byte[]>> _surplus = new();
    private int _freeCount;
    private int _rentedCount;

    /// <inheritdoc/>
    public override int MaxBufferSize => BlockBytes;

    /// <summary>The number of free blocks in the pool.</summary>
    internal int FreeCount => Volatile.Read(ref _freeCount);

    /// <inheritdoc/>
    public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(minBufferSize, BlockBytes);
        if (Volatile.Read(ref _rentedCount) >= MaxRentedBlocks)
        {
            return Shared.Rent(Math.Max(minBufferSize, SmallBlockBytes));
        }

        Interlocked.Increment(ref _rentedCount);
        if (!_free.TryDequeue(out PinnedBlock? block))
        {
            return new PinnedBlock(this, TakeSurplus() ?? GC.AllocateUninitializedArray<byte>(BlockBytes, pinned: true));
        }

        Interlocked.Decrement(ref _freeCount);
        block.Reopen();
        return block;
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing) => _free.Clear();

    private byte[]? TakeSurplus()
    {
        while (_surplus.TryDequeue(out WeakReference<byte[]>? weak))
        {
            if (weak.TryGetTarget(out byte[]? bytes))
            {
                return bytes;
            }
        }

        return null;
    }

    private void Return(PinnedBlock block, byte[] bytes)
    {
        Interlocked.Decrement(ref _rentedCount);
        if (Interlocked.Increment(ref _freeCount) <= MaxFreeBlocks)
        {
            _free.Enqueue(block);
        }
        else
        {
            Interlocked.Decrement(ref _freeCount);
            _surplus.Enqueue(new WeakReference<byte[]>(bytes));
        }
    }

    private sealed class PinnedBlock(PinnedBlockPool pool, byte[] bytes) : IMemoryOwner<byte>
    {
        private int _isReturned;

        public Memory<byte> Memory => bytes;

        public void Reopen() => Volatile.Write(ref _isReturned, 0);

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _isReturned, 1) == 0)
            {
                pool.Return(this, bytes);
            }
        }
    }
}
