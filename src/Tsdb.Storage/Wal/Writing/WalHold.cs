namespace Tsdb.Storage.Wal.Writing;

/// <summary>Pins the WAL segments that a reader needs. Thread-safe.</summary>
/// <param name="readers">The owner of the hold.</param>
/// <param name="segment">The segment that is read.</param>
internal sealed class WalHold(WalReaders readers, long segment) : IDisposable
{
    private long _segment = segment;

    /// <summary>The segment that is read.</summary>
    public long Segment
    {
        get => Volatile.Read(ref _segment);
        set => Volatile.Write(ref _segment, value);
    }

    /// <summary>Releases the hold.</summary>
    public void Dispose() => readers.Release(this);
}
