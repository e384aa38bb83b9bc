namespace Tsdb.Tool.Backups;

/// <summary>The progress of a backup or restore. Safe for concurrent use.</summary>
internal sealed class TransferTally
{
    private long _totalBytes;
    private long _doneBytes;
    private long _movedBytes;

    /// <summary>Bytes of all files; 0 until it is known.</summary>
    public long TotalBytes => Volatile.Read(ref _totalBytes);

    /// <summary>Bytes completed.</summary>
    public long DoneBytes => Volatile.Read(ref _doneBytes);

    /// <summary>Of these, the bytes transferred; the rest already existed.</summary>
    public long MovedBytes => Volatile.Read(ref _movedBytes);

    /// <summary>Adds to the total.</summary>
    public void Expect(long bytes) => Interlocked.Add(ref _totalBytes, bytes);

    /// <summary>Counts bytes that are done.</summary>
    public void Add(long bytes, bool isMoved)
    {
        Interlocked.Add(ref _doneBytes, bytes);
        Interlocked.Add(ref _movedBytes, isMoved ? bytes : 0);
    }
}
