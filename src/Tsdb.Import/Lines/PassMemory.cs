namespace Tsdb.Import.Lines;

/// <summary>Charges a budget, which takes nothing back, only for the most that the passes over a table hold at once. Not thread-safe.</summary>
internal sealed class PassMemory(Action<long>? reserve)
{
    private long _heldBytes;
    private long _reservedBytes;

    public void Reserve(long bytes)
    {
        _heldBytes += bytes;
        if (_heldBytes > _reservedBytes)
        {
            reserve?.Invoke(_heldBytes - _reservedBytes);
            _reservedBytes = _heldBytes;
        }
    }

    /// <summary>Charges bytes that are needed only for a moment.</summary>
    public void Borrow(long bytes)
    {
        Reserve(bytes);
        _heldBytes -= bytes;
    }

    /// <summary>Begins a pass. What it reserves is free again once the result is disposed.</summary>
    public Pass Begin() => new(this, _heldBytes);

    internal readonly struct Pass(PassMemory memory, long heldBytes) : IDisposable
    {
        public void Dispose() => memory._heldBytes = heldBytes;
    }
}
