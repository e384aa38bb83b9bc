namespace Tsdb.Tool.Sending;

/// <summary>Counts sent data and rejections. Safe for concurrent use.</summary>
internal sealed class SendStats
{
    public const int MaxErrors = 20;

    private readonly Lock _gate = new();
    private readonly List<string> _errors = []; // guarded by _gate
    private long _lines;
    private long _samples;
    private long _bytes;
    private long _retries;
    private long _partialRequests;

    /// <summary>Lines that arrived, without comments and blank lines.</summary>
    public long Lines => Interlocked.Read(ref _lines);

    /// <summary>Samples that arrived, as far as they were counted.</summary>
    public long Samples => Interlocked.Read(ref _samples);

    /// <summary>Bytes that arrived.</summary>
    public long Bytes => Interlocked.Read(ref _bytes);

    /// <summary>Requests sent again because the server was busy.</summary>
    public long Retries => Interlocked.Read(ref _retries);

    /// <summary>Requests with rejected lines.</summary>
    public long PartialRequests => Interlocked.Read(ref _partialRequests);

    /// <summary>The first rejection reasons.</summary>
    public IReadOnlyList<string> Errors
    {
        get
        {
            lock (_gate)
            {
                return [.. _errors];
            }
        }
    }

    /// <summary>Counts an acknowledged chunk and invokes its callback.</summary>
    public void AddSent(TextChunk chunk)
    {
        chunk.OnAcknowledged?.Invoke();
        Interlocked.Add(ref _lines, DataLines.In(chunk));
        AddSent(chunk.SampleCount, chunk.Text.Length);
        if (chunk.Errors.Count > 0)
        {
            AddPartial(chunk.Errors);
        }
    }

    /// <summary>Counts samples that arrived otherwise than as lines.</summary>
    public void AddSent(long samples, long bytes)
    {
        Interlocked.Add(ref _samples, samples);
        Interlocked.Add(ref _bytes, bytes);
    }

    /// <summary>Counts a request that was sent again.</summary>
    public void AddRetry() => Interlocked.Increment(ref _retries);

    /// <summary>Counts a request with rejected lines.</summary>
    public void AddPartial(IEnumerable<string> reasons)
    {
        Interlocked.Increment(ref _partialRequests);
        lock (_gate)
        {
            _errors.AddRange(reasons.Take(MaxErrors - _errors.Count));
        }
    }
}
