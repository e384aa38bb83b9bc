namespace Tsdb.Tool.Backups;

/// <summary>The progress of a backup or restore. Safe for concurrent use.</summary>
internal sealed class TransferStats
{
    private long _totalBytes;
    private long _doneBytes;
    private long _transferredBytes;

    /// <summary>Bytes of all files; 0 until it is known.</summary>
    public long TotalBytes => Volatile.Read(ref _totalBytes);

    /// <summary>Bytes completed.</summary>
    public long DoneBytes => Volatile.Read(ref _doneBytes);

    /// <summary>Of these, the bytes transferred; the rest already existed.</summary>
    public long TransferredBytes => Volatile.Read(ref _transferredBytes);

    /// <summary>Adds to the total.</summary>
    public void AddExpected(long bytes) => Interlocked.Add(ref _totalBytes, bytes);

    /// <summary>Counts bytes that are done.</summary>
    public void Add(long bytes, bool isTransferred)
    {
        Interlocked.Add(ref _doneBytes, bytes);
        Interlocked.Add(ref _transferredBytes, isTransferred ? bytes : 0);
    }
}
