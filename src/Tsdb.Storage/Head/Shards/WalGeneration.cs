using Tsdb.Model.Errors;

namespace Tsdb.Storage.Head.Shards;

/// <summary>Measures the WAL of a shard's active memtable, and decides when it needs a checkpoint or a flush, and when its writers must wait.</summary>
/// <remarks>The shard's lock guards it, except for the members that say otherwise.</remarks>
/// <param name="recovered">The state that the first generation continues.</param>
/// <param name="services">The limits.</param>
internal sealed class WalGeneration(RecoveredShard recovered, ShardServices services)
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    private readonly object _flushed = new(); // pulsed when the writers may continue; taken after the shard's lock
    private long _start = -recovered.LogBytes; // a WAL position; negative if the memtable was recovered
    private long _tailStart = -recovered.TailBytes; // the WAL position from which a restart replays
    private long _seriesBytes;
    private long _tailSeriesBytes;
    private long _blockedAt;
    private volatile bool _isBlocked;
    private volatile bool _isCheckpointDue;
    private volatile bool _isBacklog = recovered.MinSequence.Value > 0 && recovered.LogBytes > services.Share.Bytes;

    /// <summary>True when enough WAL has been written since the last checkpoint to start the next. Needs no lock.</summary>
    public bool IsCheckpointDue => _isCheckpointDue;

    /// <summary>True if an earlier run has left more WAL than the size limit allows. Needs no lock.</summary>
    public bool IsBacklog => _isBacklog;

    /// <summary>Starts the next generation at a WAL position.</summary>
    public void Begin(long position)
    {
        (_start, _seriesBytes, _isBacklog) = (position, 0, false);
        BeginCheckpoint(position);
    }

    /// <summary>Records that a checkpoint covers the WAL up to a position.</summary>
    public void BeginCheckpoint(long position) => (_tailStart, _tailSeriesBytes, _isCheckpointDue) = (position, 0, false);

    /// <summary>Counts records that define series.</summary>
    public void AddSeries(long lengthBytes)
    {
        _seriesBytes += lengthBytes;
        _tailSeriesBytes += lengthBytes;
    }

    /// <summary>Returns true if the memtable should be frozen, so that its WAL can be released.</summary>
    public bool IsFull(long position, MemtableSet memtables) =>
        position - _start >= services.MaxGenerationBytes.For(memtables.Active.SeriesCount) || HasSpentShare(position, memtables);

    /// <summary>Call after each write.</summary>
    public void OnWritten(long position, MemtableSet memtables)
    {
        long countedBytes = position - _tailStart - Math.Min(_tailSeriesBytes, services.UncountedSeriesBytes);
        if (!_isCheckpointDue && countedBytes >= services.CheckpointBytes.For(memtables.Active.SeriesCount))
        {
            _isCheckpointDue = true;
            services.OnWork();
        }

        if (!_isBlocked && memtables.Frozen.Length >= Shard.MaxFrozenMemtables && HasSpentShare(position, memtables))
        {
            _blockedAt = services.Time.GetTimestamp();
            _isBlocked = true;
        }
    }

    /// <summary>Call after each flush.</summary>
    public void OnFlushed()
    {
        lock (_flushed)
        {
            _isBlocked = false;
            Monitor.PulseAll(_flushed);
        }
    }

    /// <summary>Blocks while the WAL has spent its share and cannot start a generation. Call without the shard's lock, which a flush needs.</summary>
    /// <remarks>Under a small limit, one large request can outrun the flushes, and its retry would do the same.</remarks>
    /// <exception cref="UnavailableException">No flush has completed for several seconds.</exception>
    public void WaitForFlush()
    {
        if (!_isBlocked)
        {
            return;
        }

        lock (_flushed)
        {
            TimeSpan left = MaxWait - services.Time.GetElapsedTime(_blockedAt);
            if (_isBlocked && (left <= TimeSpan.Zero || !Monitor.Wait(_flushed, left)))
            {
                throw new UnavailableException(
                    $"The WAL has reached its share of RetentionBytes ({services.Share.LimitBytes}), and waits for a flush.", RetryAfter);
            }
        }
    }

    private bool HasSpentShare(long position, MemtableSet memtables) => services.Share.IsSpent(position - _start, _seriesBytes, memtables.Active.SeriesCount);
}
