namespace Tsdb.Storage.Blocks.Columns;

/// <summary>The memory budget for cached decoded values, shared by the blocks of a data directory. Safe for concurrent use.</summary>
/// <param name="limitBytes">The size of the budget.</param>
internal sealed class DecodeCacheBudget(long limitBytes)
{
    private long _usedBytes;

    /// <summary>Returns true if a reservation would succeed now.</summary>
    public bool HasRoomFor(long bytes) => Volatile.Read(ref _usedBytes) + bytes <= limitBytes;

    /// <summary>Reserves memory; returns false if that would exceed the budget.</summary>
    public bool TryReserve(long bytes)
    {
        if (Interlocked.Add(ref _usedBytes, bytes) <= limitBytes)
        {
            return true;
        }

        Release(bytes);
        return false;
    }

    public void Release(long bytes) => Interlocked.Add(ref _usedBytes, -bytes);
}
