using Tsdb.Model.Placement;

namespace Tsdb.Rules.Evaluation;

/// <summary>Accounts for the memory that alerts hold between evaluations, as a tree: the process, its tenants, their rules. Thread-safe.</summary>
/// <remarks>Each gets a <see cref="FairShare"/> of its parent. There is no lock, because a throttled thread could hold it while other tenants wait.</remarks>
internal sealed class AlertMemory
{
    private readonly AlertMemory? _parent;
    private readonly Func<long?>? _maxBytes;
    private long _heldBytes; // by Interlocked; includes its shares

    /// <summary>Creates a root.</summary>
    public AlertMemory(long maxBytes, string setting) => (_maxBytes, Setting) = (() => maxBytes, setting);

    private AlertMemory(AlertMemory parent, Func<long?>? maxBytes, string setting) => (_parent, _maxBytes, Setting) = (parent, maxBytes, setting);

    /// <summary>Names what changes the limit, for errors.</summary>
    public string Setting { get; }

    private long HeldBytes => Interlocked.Read(ref _heldBytes);

    private long AvailableBytes => Math.Min(
        (_maxBytes?.Invoke() ?? long.MaxValue) - HeldBytes,
        _parent?.HeldBytes is { } total ? FairShare.RoomFor(HeldBytes, total, total + Math.Min(_parent.AvailableBytes, long.MaxValue - total)) : long.MaxValue);

    /// <summary>Creates a share, optionally with a limit of its own that may change.</summary>
    public AlertMemory Share(Func<long?>? maxBytes = null, string? setting = null) => new(this, maxBytes, setting ?? Setting);

    /// <summary>Adds to what it holds; returns false instead if that exceeds its share.</summary>
    public bool TryTake(long bytes)
    {
        bool fits = bytes <= 0 || bytes <= AvailableBytes; // concurrent callers can exceed a limit by one request each
        Add(fits ? bytes : 0);
        return fits;
    }

    /// <summary>Sets what a rule's share holds, regardless of the limits. One thread at a time may use such a share.</summary>
    public void Reset(long bytes) => Add(bytes - HeldBytes);

    private void Add(long bytes)
    {
        Interlocked.Add(ref _heldBytes, bytes);
        _parent?.Add(bytes);
    }
}
