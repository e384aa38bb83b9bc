using System.Diagnostics;
using Tsdb.Model.Writing;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Wal.Writing;

/// <summary>The state shared by a WAL's appenders, waiters and flusher: pending records, written and synced positions, and waiters. Thread-safe.</summary>
/// <remarks>
/// One lock guards everything. It is held only to encode into memory or swap buffers, never during I/O. Lock order: shard lock, then this lock. Positions count
/// the bytes appended since the WAL was opened, so 0 means none. One thread at a time has the turn to use the files: the flusher, or a lone writer.
/// </remarks>
internal sealed class WalQueue(string directory, SegmentPlan plan, int maxPendingBytes, WalTicks ticks)
{
    private const int WriteAheadBytes = 1 << 20; // written even without waiters, to keep group commits small
    private const int MaxWriterBytes = 256 << 10; // less than one write call, so that the flusher can repeat a writer's failed attempt whole

    private readonly object _gate = new(); // a monitor: the flusher and blocked appenders wait on it
    private readonly WalWaiters _writeWaiters = new();
    private readonly WalWaiters _syncWaiters = new();
    private readonly WalTrims _trims = new();
    private readonly List<TaskCompletionSource> _reached = []; // of the turn: filled under the lock, completed outside it
    private PendingRecords _pending = new();
    private PendingRecords _spare = new();
    private long _position;
    private long _writeWanted;        // the highest position that a waiter needs written
    private long _intervalSyncWanted; // this position is to be synced at the next tick
    private long _written;
    private long _synced;
    private long _firstSegmentKept;
    private long _firstSegmentTaken; // its value in the last work
    private Turn _turn = Turn.Flusher;
    private WalWork? _interrupted; // a writer's failed work
    private bool _isTickDue;
    private bool _isClosing;
    private volatile WalOutage? _outage;
    private volatile bool _isOverfull;

    private enum Turn
    {
        Free,
        Flusher,
        Writer,
    }

    /// <summary>The position after the last append.</summary>
    public long Position => Volatile.Read(ref _position);

    /// <summary>The position up to which the records are durable.</summary>
    public long SyncedPosition => Volatile.Read(ref _synced);

    /// <summary>The reason why writes are rejected; null while they are accepted.</summary>
    public WalOutage? Outage => _outage;

    private bool NeedsTick => _pending.LengthBytes > 0 || _intervalSyncWanted > _synced;

    /// <summary>Encodes a record with <paramref name="encode"/>'s payload, which takes at most <paramref name="maxPayloadBytes"/>.</summary>
    public void Append<TPayload>(WalRecordType type, uint tenant, ulong sequence, int maxPayloadBytes, scoped in TPayload encode)
        where TPayload : struct, IWalPayload, allows ref struct
    {
        lock (_gate)
        {
            int length = encode.Write(_pending.BeginRecord(maxPayloadBytes));
            Debug.Assert(length is > 0 and <= WalFormat.MaxPayloadBytes, "The caller splits batches.");
            var header = new WalRecordHeader
            {
                LengthBytes = length,
                Type = type,
                Tenant = tenant,
                Sequence = sequence,
                RawLengthBytes = length,
            };
            plan.Assign(_pending, header.TotalBytes, sequence);
            _pending.EndRecord(header);
            Volatile.Write(ref _position, _position + header.TotalBytes);
            ticks.Schedule();
            if (_pending.LengthBytes >= maxPendingBytes)
            {
                _isOverfull = true;
            }

            if (_pending.LengthBytes >= WriteAheadBytes)
            {
                Monitor.PulseAll(_gate);
            }
        }
    }

    /// <summary>Begins a group of records, which stay in one segment. The flusher takes none of them before the result is disposed.</summary>
    /// <param name="recordCount">The number of records that the caller appends meanwhile.</param>
    public Group BeginGroup(int recordCount)
    {
        lock (_gate)
        {
            Append(WalRecordType.Mark, tenant: 0, sequence: 0, GroupPayload.Length, new GroupPayload(recordCount));
            plan.KeepTogether(recordCount);
            return new Group(_gate);
        }
    }

    /// <summary>Blocks while too much is pending, and throws during an outage.</summary>
    /// <exception cref="Model.Errors.UnavailableException">The disk is full or failed, or the WAL is closed.</exception>
    public void ThrowIfUnavailable()
    {
        if (_isOverfull)
        {
            lock (_gate)
            {
                while (_isOverfull && _outage is null)
                {
                    Monitor.Wait(_gate);
                }
            }
        }

        if (_outage is { } outage)
        {
            throw outage.ToException();
        }
    }

    /// <summary>Completes when the WAL has the requested durability up to a position.</summary>
    public ValueTask WaitAsync(long position, Durability durability, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            bool isAlways = durability == Durability.Always;
            if (durability == Durability.Interval)
            {
                _intervalSyncWanted = Math.Max(_intervalSyncWanted, position);
                ticks.Require();
            }

            if (position <= (isAlways ? _synced : _written))
            {
                return default;
            }

            if (_outage is { } outage)
            {
                return ValueTask.FromException(outage.ToException());
            }

            _writeWanted = Math.Max(_writeWanted, position);
            Task done = (isAlways ? _syncWaiters : _writeWaiters).Add(position);
            Monitor.PulseAll(_gate);
            return new ValueTask(cancellationToken.CanBeCanceled ? done.WaitAsync(cancellationToken) : done);
        }
    }

    /// <summary>Schedules a write of all pending records, and an fsync at the next tick, without waiting.</summary>
    public void SyncSoon()
    {
        lock (_gate)
        {
            _intervalSyncWanted = _position;
            _writeWanted = _position;
            ticks.Require();
            Monitor.PulseAll(_gate);
        }
    }

    /// <summary>Starts a generation and returns the number of its first segment.</summary>
    public long StartGeneration()
    {
        lock (_gate)
        {
            return plan.StartGeneration();
        }
    }

    /// <summary>Directs later records to a new segment and returns its number.</summary>
    public long StartSegment()
    {
        lock (_gate)
        {
            return plan.StartSegment();
        }
    }

    /// <summary>Lets the flusher delete the segments before <paramref name="firstSegmentKept"/>.</summary>
    public void Release(long firstSegmentKept)
    {
        lock (_gate)
        {
            _firstSegmentKept = Math.Max(_firstSegmentKept, firstSegmentKept);
            Monitor.PulseAll(_gate);
        }
    }

    /// <summary>
    /// Requests that the flusher release preallocated space and spare files, and never again modify the segments before <paramref name="firstSegmentOpen"/>. No
    /// further record may go to those segments.
    /// </summary>
    /// <returns>True on completion; false if the WAL is not writable.</returns>
    public Task<bool> TrimAsync(long firstSegmentOpen)
    {
        lock (_gate)
        {
            if (_outage is not null)
            {
                return Task.FromResult(false);
            }

            Monitor.PulseAll(_gate);
            return _trims.Request(firstSegmentOpen);
        }
    }

    /// <summary>The first segment that is still needed; 0 when nothing was released yet.</summary>
    public long FirstSegmentKept
    {
        get
        {
            lock (_gate)
            {
                return _firstSegmentKept;
            }
        }
    }

    /// <summary>Signals that a sync interval has passed.</summary>
    public void Tick()
    {
        lock (_gate)
        {
            ticks.OnTick(wasNeeded: NeedsTick && _writeWanted < _position);
            if (NeedsTick || _outage is not null)
            {
                _isTickDue = true;
                Monitor.PulseAll(_gate);
            }
        }
    }

    /// <summary>Requests that the flusher write and fsync everything and stop. Later appends are rejected.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _isClosing = true;
            _outage ??= WalOutage.Closed(directory);
            Monitor.PulseAll(_gate);
        }
    }

    /// <summary>Flusher only: frees the turn until there is work, and takes both. It owns the records until <see cref="CompleteWrite"/>.</summary>
    public WalWork TakeWork()
    {
        lock (_gate)
        {
            _turn = Turn.Free;
            while (_turn == Turn.Writer || !HasWork())
            {
                _isTickDue &= NeedsTick;
                Monitor.Wait(_gate);
            }

            _turn = Turn.Flusher;
            WalWork work = _interrupted ?? TakePending();
            _interrupted = null;
            Monitor.PulseAll(_gate);
            return work;
        }
    }

    /// <summary>Gives a writer the turn and the pending records, if they only need a small append and the flusher is idle.</summary>
    public bool TryTakeTurn(out WalWork work)
    {
        lock (_gate)
        {
            bool isSmallAppend = _pending.LengthBytes <= MaxWriterBytes && _pending.SegmentStarts.Count == 0;
            if (_turn != Turn.Free || HasWork() || !isSmallAppend)
            {
                work = default;
                return false;
            }

            _turn = Turn.Writer;
            _writeWanted = _position;
            work = TakePending();
            return true;
        }
    }

    /// <summary>Ends a writer's turn, and wakes the flusher only if work has arrived meanwhile, or if the writer's work was interrupted.</summary>
    public void EndTurn(WalWork? interrupted)
    {
        lock (_gate)
        {
            _turn = Turn.Free;
            _interrupted = interrupted;
            if (HasWork())
            {
                Monitor.PulseAll(_gate);
            }
        }
    }

    /// <summary>With the turn: marks the work as written. Returns true if an fsync is needed now.</summary>
    public bool CompleteWrite(in WalWork work)
    {
        bool needsSync;
        lock (_gate)
        {
            work.Records.Clear();
            _written = work.Position;
            _writeWaiters.TakeUpTo(_written, _reached);
            needsSync = _syncWaiters.HasAnyUpTo(_written) || (work.IsTick && _intervalSyncWanted > _synced) || work.IsClosing;
        }

        Complete();
        return needsSync;
    }

    /// <summary>With the turn: marks everything written as synced.</summary>
    public void CompleteSync()
    {
        lock (_gate)
        {
            _synced = _written;
            _syncWaiters.TakeUpTo(_synced, _reached);
        }

        Complete();
    }

    /// <summary>Flusher only: completes the trim in progress.</summary>
    public void CompleteTrim()
    {
        lock (_gate)
        {
            _trims.Complete();
        }
    }

    /// <summary>Flusher only: starts an outage and fails all waiters.</summary>
    public void Fail(WalOutage outage)
    {
        lock (_gate)
        {
            _outage = outage;
            _trims.Fail();
            _writeWaiters.TakeUpTo(long.MaxValue, _reached);
            _syncWaiters.TakeUpTo(long.MaxValue, _reached);
            Monitor.PulseAll(_gate);
        }

        foreach (TaskCompletionSource waiter in _reached)
        {
            waiter.SetException(outage.ToException());
        }

        _reached.Clear();
    }

    /// <summary>Flusher only: ends the outage.</summary>
    public void Recover()
    {
        lock (_gate)
        {
            _outage = _isClosing ? WalOutage.Closed(directory) : null;
        }
    }

    /// <summary>Flusher only: waits for the next tick during an outage. Returns false if the WAL is closing.</summary>
    public bool WaitForTick()
    {
        lock (_gate)
        {
            _isTickDue = false;
            ticks.Require();
            while (!_isTickDue && !_isClosing)
            {
                Monitor.Wait(_gate);
            }

            return !_isClosing;
        }
    }

    private WalWork TakePending()
    {
        (_pending, _spare) = (_spare, _pending);
        bool isTrimming = _trims.TryTake();
        var work = new WalWork(_spare, _position, _isTickDue, _firstSegmentKept, isTrimming, _trims.FirstSegmentOpen, _isClosing);
        _firstSegmentTaken = _firstSegmentKept;
        _isTickDue = false;
        _isOverfull = false;
        return work;
    }

    private void Complete()
    {
        foreach (TaskCompletionSource waiter in _reached)
        {
            waiter.SetResult();
        }

        _reached.Clear();
    }

    // Small appends do not wake the flusher: records without waiters are written with the next group or at the next tick.
    private bool HasWork() =>
        _writeWanted > _written
        || _interrupted is not null
        || _isOverfull
        || _pending.LengthBytes >= WriteAheadBytes
        || (_isTickDue && NeedsTick)
        || _syncWaiters.HasAnyUpTo(_written)
        || _firstSegmentKept > _firstSegmentTaken
        || _trims.IsRequested
        || _isClosing;

    /// <summary>Holds the queue's lock while the records of a group are appended.</summary>
    internal readonly ref struct Group
    {
        private readonly object? _held; // null in the default value, which stands for a single record

        public Group(object gate) => Monitor.Enter(_held = gate);

        public void Dispose()
        {
            if (_held is not null)
            {
                Monitor.Exit(_held);
            }
        }
    }
}
