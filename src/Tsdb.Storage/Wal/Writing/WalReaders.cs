using Tsdb.Model.Samples;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Wal.Writing;

/// <summary>Coordinates the readers that tail a WAL: publishes the durable position and pins the segments they need. Thread-safe.</summary>
/// <param name="durable">The durable position when the WAL is opened.</param>
internal sealed class WalReaders(WalPosition durable)
{
    private readonly Lock _gate = new();
    private readonly List<WalHold> _holds = [];
    private readonly Dictionary<long, SequenceNumber> _baseSequences = []; // the last write before each segment created in this run
    private WalPosition _durable = durable;
    private long _firstRetained;
    private TaskCompletionSource? _advanced; // null without waiters

    /// <summary>Everything before this position is durable.</summary>
    public WalPosition Durable
    {
        get
        {
            lock (_gate)
            {
                return _durable;
            }
        }
    }

    /// <summary>The first segment that has not been released. No record from there on refers to a SERIES record before it.</summary>
    public long FirstUnflushed
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>The start of a generation. Earlier segments may still exist, but can vanish at any time.</summary>
    public long FirstRetained
    {
        get
        {
            lock (_gate)
            {
                return _firstRetained;
            }
        }
    }

    /// <summary>The last write before the oldest held segment; 0 if unknown, null if there are no holds.</summary>
    public SequenceNumber? LastBeforeHolds
    {
        get
        {
            lock (_gate)
            {
                return _holds.Count == 0 ? null : LastBefore(_holds.Min(hold => hold.Segment));
            }
        }
    }

    /// <summary>Returns the last write before a segment; 0 if unknown.</summary>
    public SequenceNumber LastBefore(long segment)
    {
        lock (_gate)
        {
            return _baseSequences.GetValueOrDefault(segment);
        }
    }

    /// <summary>
    /// Allows the deletion of the segments before the start of a generation, unless a reader needs them. A reader of an earlier segment needs all of them,
    /// because any may hold its SERIES records.
    /// </summary>
    public bool TryRelease(long firstSegmentKept)
    {
        lock (_gate)
        {
            if (_holds.Exists(hold => hold.Segment < firstSegmentKept))
            {
                return false;
            }

            _firstRetained = Math.Max(_firstRetained, firstSegmentKept);
            return true;
        }
    }

    /// <summary>Called by the writer for each new segment, before it has records.</summary>
    public void OnSegmentCreated(long segment, SequenceNumber lastBefore)
    {
        lock (_gate)
        {
            _baseSequences[segment] = lastBefore;
        }
    }

    /// <summary>Called by the writer after each fsync.</summary>
    public void Advance(WalPosition durable)
    {
        TaskCompletionSource? advanced;
        lock (_gate)
        {
            _durable = durable;
            (advanced, _advanced) = (_advanced, null);
        }

        advanced?.SetResult();
    }

    /// <summary>Completes when the WAL is durable beyond a position.</summary>
    public Task WaitBeyondAsync(WalPosition position)
    {
        lock (_gate)
        {
            if (_durable > position)
            {
                return Task.CompletedTask;
            }

            _advanced ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _advanced.Task;
        }
    }

    /// <summary>Pins the segments needed to read from a segment, until the hold is disposed. Segments may already have been deleted.</summary>
    public WalHold Hold(long segment)
    {
        var hold = new WalHold(this, segment);
        lock (_gate)
        {
            _holds.Add(hold);
        }

        return hold;
    }

    /// <summary>Ends a hold.</summary>
    public void Release(WalHold hold)
    {
        lock (_gate)
        {
            _holds.Remove(hold);
        }
    }
}
