using Tsdb.Query.Errors;

namespace Tsdb.Query;

/// <summary>The memory that all queries together may hold. One may serve several engines. Safe for concurrent use.</summary>
/// <remarks>It is an account, not an allocator: readers say what they take and give back.</remarks>
public sealed class QueryMemory
{
    private long _heldBytes; // by Interlocked

    /// <summary>Creates an account nobody holds anything of.</summary>
    /// <param name="maxBytes">Most bytes held at one time. At least 1 MiB.</param>
    public QueryMemory(long maxBytes)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(maxBytes, 1L << 20);
        MaxBytes = maxBytes;
    }

    /// <summary>Most bytes that may be held at one time.</summary>
    public long MaxBytes { get; }

    /// <summary>Bytes held now, each reader's rounded up to what it has been granted.</summary>
    public long HeldBytes => Interlocked.Read(ref _heldBytes);

    /// <summary>The setting that changes <see cref="MaxBytes"/>, for errors.</summary>
    internal string Setting { get; private init; } = LimitNames.Memory;

    /// <summary>What this is a share of; null for the memory of all queries.</summary>
    internal QueryMemory? Whole { get; private init; }

    /// <summary>Makes a share for some of the queries: what they hold counts there and here.</summary>
    /// <param name="maxBytes">Most bytes that they may hold at one time; at least 1 MiB.</param>
    /// <param name="setting">What errors call this limit.</param>
    public QueryMemory Share(long maxBytes, string setting) => new(maxBytes) { Whole = this, Setting = setting };

    /// <summary>Opens the account of one reader.</summary>
    /// <param name="maxBytes">Most bytes this reader may hold.</param>
    /// <returns>The account; dispose it to give back all that it holds.</returns>
    public MemoryAccount Open(long maxBytes) => new(this, maxBytes);

    /// <summary>Takes bytes here and of the whole; false, with the one that is full, when either lacks them.</summary>
    internal bool TryTake(long bytes, out QueryMemory full)
    {
        full = this;
        if (!TryTakeHere(bytes))
        {
            return false;
        }

        if (Whole is null || Whole.TryTake(bytes, out full))
        {
            return true;
        }

        Interlocked.Add(ref _heldBytes, -bytes);
        return false;
    }

    internal void Give(long bytes)
    {
        Interlocked.Add(ref _heldBytes, -bytes);
        Whole?.Give(bytes);
    }

    private bool TryTakeHere(long bytes)
    {
        long held = Interlocked.Read(ref _heldBytes);
        while (bytes <= MaxBytes - held)
        {
            long before = Interlocked.CompareExchange(ref _heldBytes, held + bytes, held);
            if (before == held)
            {
                return true;
            }

            held = before;
        }

        return false;
    }
}
