using Tsdb.Model.Placement;
using Tsdb.Query.Errors;

namespace Tsdb.Query;

/// <summary>The memory budget shared by all queries, optionally across several engines. Safe for concurrent use.</summary>
/// <remarks>This class only does accounting and allocates nothing: readers report what they allocate and release.</remarks>
public sealed class QueryMemory
{
    private long _heldBytes; // by Interlocked
    private QueryMemory? _forRules;

    /// <summary>Creates an empty budget.</summary>
    /// <param name="maxBytes">The limit in bytes. At least 1 MiB.</param>
    public QueryMemory(long maxBytes)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(maxBytes, 1L << 20);
        MaxBytes = maxBytes;
    }

    /// <summary>The maximum number of bytes held at a time.</summary>
    public long MaxBytes { get; }

    /// <summary>The bytes currently reserved by all readers, which may exceed what they use.</summary>
    public long HeldBytes => Interlocked.Read(ref _heldBytes);

    /// <summary>The setting that changes <see cref="MaxBytes"/>, for errors.</summary>
    internal string Setting { get; init; } = LimitNames.Memory;

    /// <summary>The parent budget; null for the root.</summary>
    internal QueryMemory? Parent { get; private init; }

    /// <summary>The memory beyond the limit for small readers, each of which holds at most an eighth of it. So large ones cannot starve them.</summary>
    internal long SpareBytes { get; init; }

    /// <summary>The child budget of rules. While they hold at most an eighth of the limit, they get it even if other queries have taken all.</summary>
    /// <remarks>That eighth is beyond the limit, so that a database without rules loses nothing.</remarks>
    internal QueryMemory ForRules => _forRules ?? CreateForRules();

    /// <summary>True if it has the limit of the root, and only adds the reserve of rules.</summary>
    internal bool IsRootForRules => HasReserve && Parent!.Parent is null;

    private bool IsFair { get; init; }

    private bool HasReserve { get; init; }

    private long ReserveBytes => MaxBytes / 8;

    /// <summary>Creates a child budget for a subset of queries. Their memory is charged to both budgets.</summary>
    /// <param name="maxBytes">The child's limit in bytes. At least 1 MiB.</param>
    /// <param name="setting">The setting name used in error messages.</param>
    internal QueryMemory Share(long maxBytes, string setting) => new(maxBytes) { Parent = this, Setting = setting };

    /// <summary>Opens the account of one reader.</summary>
    /// <param name="maxBytes">The reader's limit in bytes.</param>
    /// <returns>The account. Dispose it to release its memory.</returns>
    internal MemoryAccount Open(long maxBytes) => new(this, maxBytes);

    /// <summary>Like <see cref="Share"/>, and also limited to a <see cref="FairShare"/> unless its own limit grants more than that can ever be.</summary>
    internal QueryMemory ShareFairly(long maxBytes, string setting) =>
        new(maxBytes) { Parent = this, Setting = setting, IsFair = maxBytes <= FairShare.MaxOf(MaxBytes) };

    /// <summary>Charges this budget and its parent. On failure, returns false and the exhausted budget.</summary>
    internal bool TryCharge(long bytes, out QueryMemory full) => TryCharge(bytes, readerBytes: long.MaxValue, out full);

    /// <summary>Like the other overload, for a reader that would then hold <paramref name="readerBytes"/>.</summary>
    internal bool TryCharge(long bytes, long readerBytes, out QueryMemory full)
    {
        full = this;
        if (!TryChargeLocal(bytes, readerBytes <= SpareBytes / 8 ? MaxBytes + SpareBytes : MaxBytes))
        {
            return false;
        }

        full = Parent ?? this;
        if (Parent is null
            || ((!IsFair || FairShare.Allows(HeldBytes, Parent.HeldBytes + bytes, Parent.MaxBytes)) && Parent.TryCharge(bytes, readerBytes, out full)))
        {
            return true;
        }

        if (HasReserve && HeldBytes <= ReserveBytes && Parent.TryChargeReserve(bytes))
        {
            return true;
        }

        Interlocked.Add(ref _heldBytes, -bytes);
        return false;
    }

    internal void Release(long bytes)
    {
        Interlocked.Add(ref _heldBytes, -bytes);
        Parent?.Release(bytes);
    }

    private QueryMemory CreateForRules()
    {
        Interlocked.CompareExchange(ref _forRules, new QueryMemory(MaxBytes) { Parent = this, Setting = Setting, HasReserve = true }, null);
        return _forRules;
    }

    private bool TryChargeReserve(long bytes)
    {
        if (!TryChargeLocal(bytes, MaxBytes + SpareBytes + ReserveBytes))
        {
            return false;
        }

        if (Parent is null || Parent.TryChargeReserve(bytes))
        {
            return true;
        }

        Interlocked.Add(ref _heldBytes, -bytes);
        return false;
    }

    private bool TryChargeLocal(long bytes, long maxBytes)
    {
        long held = Interlocked.Read(ref _heldBytes);
        while (bytes <= maxBytes - held)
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
