namespace Tsdb.Tool.Verifying;

/// <summary>The progress of a verification. Safe for concurrent use.</summary>
internal sealed class VerifyStats
{
    private readonly int[] _counts = new int[Enum.GetValues<FileKind>().Length];
    private long _expectedBytes;
    private long _readBytes;

    /// <summary>Bytes there are to read, as far as it is known.</summary>
    public long ExpectedBytes => Math.Max(Volatile.Read(ref _expectedBytes), ReadBytes);

    /// <summary>Bytes read so far.</summary>
    public long ReadBytes => Volatile.Read(ref _readBytes);

    /// <summary>How many of a kind were checked.</summary>
    public int CountOf(FileKind kind) => Volatile.Read(ref _counts[(int)kind]);

    /// <summary>Adds to the total.</summary>
    public void AddExpected(long bytes) => Interlocked.Add(ref _expectedBytes, bytes);

    /// <summary>Counts bytes that were read.</summary>
    public void Read(long bytes) => Interlocked.Add(ref _readBytes, bytes);

    /// <summary>Counts a file.</summary>
    public void Finish(FileKind kind) => Interlocked.Increment(ref _counts[(int)kind]);
}
