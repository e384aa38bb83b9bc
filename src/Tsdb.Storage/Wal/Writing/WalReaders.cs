using Tsdb.Model.Samples;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Wal.Writing;

/// <summary>
/// For those who read a log behind its writer: tells how far it is durable, and keeps the segments that they need. Safe for concurrent use.
/// </summary>
/// <param name="durable">How far the log is durable when it is opened.</param>
internal sealed class WalReaders(WalPosition durable)
{
    private readonly Lock _gate = new();
    private readonly List<WalHold> _holds = [];
    private readonly Dictionary<long, SequenceNumber> _begun = []; // the last write before each segment; those of earlier runs are not known
    private WalPosition _durable = durable;
    private TaskCompletionSource? _advanced; // only while somebody waits

    /// <summary>Everything before this place is on disk.</summary>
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

    /// <summary>The last write before all that somebody needs, 0 when it is not known; null when nobody needs anything.</summary>
    public SequenceNumber? LastBeforeHolds
    {
        get
        {
            lock (_gate)
            {
                return _holds.Count == 0 ? null : _begun.GetValueOrDefault(_holds.Min(hold => hold.Segment));
            }
        }
    }

    /// <summary>
    /// Says whether nobody needs the segments before one that begins a generation. Whoever reads an earlier one needs all of them: the names of its series may
    /// be in any.
    /// </summary>
    public bool CanRelease(long firstSegmentKept)
    {
        lock (_gate)
        {
            return _holds.TrueForAll(hold => hold.Segment >= firstSegmentKept);
        }
    }

    /// <summary>Told by the writer of each segment, before it has records.</summary>
    public void Begin(long segment, SequenceNumber lastBefore)
    {
        lock (_gate)
        {
            _begun[segment] = lastBefore;
        }
    }

    /// <summary>Told by the writer after each sync.</summary>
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

    /// <summary>Completes when the log is durable beyond a place.</summary>
    public Task WaitBeyondAsync(WalPosition place)
    {
        lock (_gate)
        {
            if (_durable > place)
            {
                return Task.CompletedTask;
            }

            _advanced ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _advanced.Task;
        }
    }

    /// <summary>Keeps what somebody needs who reads a segment, until the hold is disposed. What is gone already stays gone.</summary>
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
