namespace Tsdb.Rules.Evaluation;

/// <summary>Accounts for the memory that alerts hold between evaluations, as a tree: the process, its tenants, their rules. Thread-safe.</summary>
/// <remarks>A share never grows beyond what its parent has left, so no rule or tenant can take everything from the others.</remarks>
internal sealed class AlertMemory
{
    private readonly Lock _gate; // of the whole tree
    private readonly AlertMemory? _parent;
    private readonly Func<long?>? _maxBytes;
    private long _heldBytes; // guarded by _gate; includes its shares

    /// <summary>Creates a root.</summary>
    public AlertMemory(long maxBytes, string setting) => (_gate, _maxBytes, Setting) = (new(), () => maxBytes, setting);

    private AlertMemory(AlertMemory parent, Func<long?>? maxBytes, string setting) =>
        (_gate, _parent, _maxBytes, Setting) = (parent._gate, parent, maxBytes, setting);

    /// <summary>Names what changes the limit, for errors.</summary>
    public string Setting { get; }

    private long AvailableBytes =>
        Math.Min((_maxBytes?.Invoke() ?? long.MaxValue) - _heldBytes, _parent is null ? long.MaxValue : (_parent.AvailableBytes - _heldBytes) / 2);

    /// <summary>Creates a share, optionally with a limit of its own that may change.</summary>
    public AlertMemory Share(Func<long?>? maxBytes = null, string? setting = null) => new(this, maxBytes, setting ?? Setting);

    /// <summary>Adds to what it holds; returns false instead if that exceeds its share.</summary>
    public bool TryTake(long bytes)
    {
        lock (_gate)
        {
            bool fits = bytes <= 0 || bytes <= AvailableBytes;
            Add(fits ? bytes : 0);
            return fits;
        }
    }

    /// <summary>Sets what a share without shares holds, regardless of the limits.</summary>
    public void Reset(long bytes)
    {
        lock (_gate)
        {
            Add(bytes - _heldBytes);
        }
    }

    private void Add(long bytes)
    {
        _heldBytes += bytes;
        _parent?.Add(bytes);
    }
}
