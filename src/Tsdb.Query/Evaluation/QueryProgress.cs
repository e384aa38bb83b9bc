namespace Tsdb.Query;

/// <summary>The progress of a running query. Updated by the evaluating thread after each series; readable from any thread.</summary>
internal sealed class QueryProgress
{
    private long _seriesRead;
    private long _samplesRead;
    private long _heldBytes;
    private long _readAheadBytes;

    /// <summary>Series read from storage so far.</summary>
    public long SeriesRead => Volatile.Read(ref _seriesRead);

    /// <summary>Samples read from storage so far.</summary>
    public long SamplesRead => Volatile.Read(ref _samplesRead);

    /// <summary>Bytes of memory the query holds.</summary>
    public long HeldBytes => Volatile.Read(ref _heldBytes) + Volatile.Read(ref _readAheadBytes);

    /// <summary>Counts buffers that no budget is charged for, because their size is only an upper bound. Any thread may call it.</summary>
    internal void AddReadAhead(long bytes) => Interlocked.Add(ref _readAheadBytes, bytes);

    /// <summary>Like <see cref="Report"/>, for a query whose workers read too. Any thread may call it.</summary>
    internal void Add(long series, long samples, long heldBytes)
    {
        Interlocked.Add(ref _seriesRead, series);
        Interlocked.Add(ref _samplesRead, samples);
        Volatile.Write(ref _heldBytes, heldBytes);
    }

    internal void Report(long seriesRead, long samplesRead, long heldBytes)
    {
        Volatile.Write(ref _seriesRead, seriesRead);
        Volatile.Write(ref _samplesRead, samplesRead);
        Volatile.Write(ref _heldBytes, heldBytes);
    }
}
