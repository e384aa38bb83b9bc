namespace Tsdb.Storage.Threads;

/// <summary>A reference count that starts at 1, for the owner. Safe for concurrent use.</summary>
internal sealed class ReferenceCount
{
    private int _count = 1;

    /// <summary>
    /// True if only the owner holds a reference. Anything that the owner unlinked earlier is then unreachable: later readers acquire their reference first, and
    /// so observe the unlink.
    /// </summary>
    public bool IsExclusive
    {
        get
        {
            Interlocked.MemoryBarrier(); // publish the unlink before reading the count
            return Volatile.Read(ref _count) == 1;
        }
    }

    /// <summary>Acquires a reference; returns false if the last one was already released.</summary>
    public bool TryAcquire()
    {
        int count = Volatile.Read(ref _count);
        while (count > 0)
        {
            int seen = Interlocked.CompareExchange(ref _count, count + 1, count);
            if (seen == count)
            {
                return true;
            }

            count = seen;
        }

        return false;
    }

    /// <summary>Releases a reference; returns true if it was the last.</summary>
    /// <exception cref="InvalidOperationException">The count was already 0.</exception>
    public bool Release()
    {
        int left = Interlocked.Decrement(ref _count);
        return left >= 0 ? left == 0 : throw new InvalidOperationException("BUG: released more often than acquired.");
    }
}
