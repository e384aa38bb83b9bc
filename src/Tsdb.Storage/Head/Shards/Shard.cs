using System.Diagnostics;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Storage.Head.Memtable;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Wal.Format;
using Tsdb.Storage.Wal.Writing;

namespace Tsdb.Storage.Head.Shards;

/// <summary>One write partition of the engine: its series, WAL and memtables. Each series belongs to one shard, so shards never wait for each other.</summary>
/// <remarks>
/// Writers hold <see cref="_gate"/> for one batch or one new series. It is acquired before the WAL's locks. Readers are lock-free: they take a snapshot of
/// <see cref="Memtables"/>, then of <see cref="Series"/>.
/// </remarks>
internal sealed class Shard : IAsyncDisposable
{
    /// <summary>
    /// The maximum number of memtables waiting for a flush. More would mean that the disk cannot keep up, and memory would grow without bound.
    /// </summary>
    public const int MaxFrozenMemtables = 2;

    private static readonly TimeSpan RetryWhileFlushing = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly WalWriter _wal;
    private readonly SequenceCounter _sequence;
    private readonly ShardServices _services;
    private readonly SlotMarks _marks;
    private readonly SeriesEviction _eviction;
    private readonly SeriesLog _seriesLog; // guarded by _gate
    private readonly WalGeneration _generation;

    private volatile SeriesTable _series; // replaced atomically under _gate when idle series are evicted
    private volatile MemtableSet _memtables;
    private SequenceNumber _activeMin; // guarded by _gate; 0 while the active memtable is empty
    private SequenceNumber _activeMax;
    private SequenceNumber _oldestLogged; // guarded by _gate; 0 while the WAL has nothing to replay
    private long _activeSince; // TimeProvider timestamp, guarded by _gate
    private long _firstSegment; // of the oldest memtable, guarded by _gate

    /// <summary>Creates a shard from its recovered state.</summary>
    public Shard(int index, RecoveredShard recovered, WalWriter wal, SequenceCounter sequence, ShardServices services)
    {
        Index = index;
        _wal = wal;
        _sequence = sequence;
        _services = services;
        _series = recovered.Series;
        _marks = recovered.Logged;
        _eviction = new SeriesEviction(_gate, _marks, recovered.Series.Count, services.Time);
        _seriesLog = new SeriesLog(wal, _marks, onEvicted: () => _eviction.AdvanceEpoch(2));
        _memtables = new MemtableSet(recovered.Memtable, recovered.Frozen);
        _activeMin = recovered.MinSequence;
        _activeMax = recovered.MaxSequence;
        _oldestLogged = recovered.OldestLogged;
        _activeSince = services.Time.GetTimestamp();
        _firstSegment = recovered.FirstSegment;
        _generation = new WalGeneration(recovered, services);
    }

    /// <summary>The shard's number, 0-based.</summary>
    public int Index { get; }

    /// <summary>The float and the other samples that were appended since opening. Written under the lock.</summary>
    public (long Floats, long Others) Appended { get; private set; }

    /// <summary>The shard's current head series.</summary>
    public SeriesTable Series => _series;

    /// <summary>Increases on each eviction and the rotation after it; see <see cref="IAppender.Forgettings"/>.</summary>
    public long EvictionEpoch => _eviction.Epoch;

    /// <summary>The current memtables. Call <see cref="ShardMemtable.TryAcquire"/> before reading one.</summary>
    public MemtableSet Memtables => _memtables;

    /// <summary>The first WAL segment of the samples in memory.</summary>
    public long FirstSegment => Volatile.Read(ref _firstSegment);

    /// <summary>The first write with samples in a memtable; null when all are flushed.</summary>
    public SequenceNumber? OldestUnflushed
    {
        get
        {
            lock (_gate)
            {
                return OldestInMemory is { Value: > 0 } oldest ? oldest : null;
            }
        }
    }

    /// <summary>The first write that a restart would replay, flushed or not; null if none.</summary>
    public SequenceNumber? OldestLogged
    {
        get
        {
            lock (_gate)
            {
                return _oldestLogged.Value > 0 ? _oldestLogged : null;
            }
        }
    }

    /// <summary>Runs an action while writes to this shard are blocked. Lock several shards in ascending index order.</summary>
    public void Exclusively(Action action)
    {
        lock (_gate)
        {
            action();
        }
    }

    /// <summary>Takes the lock for an append that depends on what the shard has, once it can take that. <see cref="EndAppend"/> must follow.</summary>
    /// <exception cref="UnavailableException">As for <see cref="Append"/>. The lock is not held.</exception>
    public void BeginAppend()
    {
        _gate.Enter();
        try
        {
            ThrowIfNoRoom();
        }
        catch
        {
            _gate.Exit();
            throw;
        }
    }

    public void EndAppend() => _gate.Exit();

    /// <summary>Returns what tells later whether samples were appended since, and where.</summary>
    public (ShardMemtable Active, (long, long) Appended) Observe()
    {
        lock (_gate)
        {
            return (_memtables.Active, Appended);
        }
    }

    /// <inheritdoc cref="SeriesLog.RejectEvicted"/>
    public UnavailableException RejectEvicted()
    {
        lock (_gate)
        {
            return _seriesLog.RejectEvicted();
        }
    }

    /// <summary>Deletes the in-memory samples of the given series in a range. Call only within <see cref="Exclusively"/>.</summary>
    public void Delete(ReadOnlySpan<uint> slots, TimeRange range)
    {
        Debug.Assert(_gate.IsHeldByCurrentThread, "Deletions must hold the shard lock.");
        foreach (ShardMemtable memtable in _memtables.OldestFirst)
        {
            memtable.Delete(slots, range);
            memtable.Watches.OnDeleted(slots, _series);
        }
    }

    /// <summary>Appends a marker to the WAL, see <see cref="WalWriter.AppendMark"/>. Only within <see cref="Exclusively"/>.</summary>
    public void Mark(SequenceNumber sequence, MarkPayload payload)
    {
        Debug.Assert(_gate.IsHeldByCurrentThread, "Deletions must hold the shard lock.");
        _wal.AppendMark(sequence, payload);
    }

    /// <summary>Coordinates the readers that tail the WAL.</summary>
    public WalReaders LogReaders => _wal.Readers;

    /// <summary>Finds or creates a series.</summary>
    public SeriesRef Resolve(ReadOnlySpan<byte> canonicalLabels)
    {
        lock (_gate)
        {
            uint slot = _series.GetOrAdd(canonicalLabels);
            _marks.Touch(slot);
            return new SeriesRef(slot);
        }
    }

    /// <summary>Blocks while the disk is behind. Call before <see cref="Append"/>, which never waits for the disk, because readers may wait for it.</summary>
    /// <exception cref="UnavailableException">The WAL is not writable, or a flush takes too long.</exception>
    public void WaitForRoom()
    {
        _generation.WaitForFlush();
        _wal.ThrowIfUnavailable();
    }

    /// <summary>Logs and applies the samples, and stores the WAL position to wait for in the columns.</summary>
    /// <exception cref="UnavailableException">
    /// Nothing was applied: too many memtables await a flush, the WAL is not writable, or a handle refers to an evicted series.
    /// </exception>
    /// <exception cref="ArgumentException">Nothing was applied: a handle does not belong to this shard.</exception>
    public void Append(TenantId tenant, long epoch, ShardColumns columns, Action<Shard, ShardColumns> filterSynthetic)
    {
        lock (_gate)
        {
            ThrowIfNoRoom();
            RotateIfDue();
            if (columns.Synthetic.Count > 0)
            {
                filterSynthetic(this, columns);
            }

            SequenceNumber sequence = _sequence.Next();
            long seriesStart = _wal.Position;
            int loggedSeries = _seriesLog.Write(tenant, sequence, _series, columns.Series);
            HistogramColumns? opaque = columns.Histograms;
            if (opaque is not null)
            {
                loggedSeries += _seriesLog.Write(tenant, sequence, _series, opaque.Series);
            }

            _generation.AddSeries(_wal.Position - seriesStart);
            _wal.AppendSamples(sequence, tenant, columns.Series, columns.TimestampsNs, columns.Values, opaque);
            _activeMin = _activeMin.Value == 0 ? sequence : _activeMin;
            _activeMax = sequence;
            _oldestLogged = _oldestLogged.Value == 0 ? sequence : _oldestLogged;
            _memtables.Active.Append(epoch, columns, _series);
            Appended = (Appended.Floats + columns.Count, Appended.Others + (opaque?.Count ?? 0));
            _eviction.Churn.Observe(loggedSeries, _memtables.Active.SampleCount);
            columns.LogPosition = EndWrite();
        }
    }

    /// <summary>Logs a batch of state records, and returns the WAL position to wait for. It counts as a write, so that a flush releases its WAL.</summary>
    /// <exception cref="UnavailableException">As for <see cref="Append"/>.</exception>
    public long AppendState(ReadOnlySpan<byte> batch, bool needsRoom)
    {
        if (needsRoom)
        {
            _wal.ThrowIfUnavailable();
        }

        lock (_gate)
        {
            if (needsRoom)
            {
                ThrowIfNoRoom();
                RotateIfDue();
            }

            _wal.AppendState(batch);
            if (_activeMin.Value == 0)
            {
                _activeMin = _activeMax = _sequence.Next();
            }

            return EndWrite();
        }
    }

    /// <summary>The current end of the WAL, for <see cref="WaitAsync"/>.</summary>
    public long LogPosition => _wal.Position;

    /// <summary>The <see cref="LogPosition"/> up to which the WAL is durable.</summary>
    public long SyncedPosition => _wal.SyncedPosition;

    /// <summary>As <see cref="WalWriter.Error"/>.</summary>
    public WalOutage? WalError => _wal.Error;

    /// <summary>As <see cref="WalWriter.Outage"/>.</summary>
    public WalOutage? WalOutage => _wal.Outage;

    /// <summary>Completes when the WAL has the requested durability up to a position.</summary>
    public ValueTask WaitAsync(long position, Durability durability, CancellationToken cancellationToken) =>
        _wal.WaitAsync(position, durability, cancellationToken);

    /// <inheritdoc cref="WalWriter.CommitHereIfIdle"/>
    public void CommitHereIfIdle() => _wal.CommitHereIfIdle();

    /// <summary>Freezes the active memtable when it holds samples and is at least as old as <paramref name="minAge"/>, or a WAL backlog.</summary>
    /// <returns>True if nothing remains to be frozen; false if too many memtables are already waiting to be flushed.</returns>
    public bool TryRotate(TimeSpan minAge)
    {
        lock (_gate)
        {
            if (_activeMin.Value == 0 || (_services.Time.GetElapsedTime(_activeSince) < minAge && !HasWalBacklog))
            {
                return true;
            }

            if (_memtables.Frozen.Length >= MaxFrozenMemtables)
            {
                return false;
            }

            Rotate();
            return true;
        }
    }

    /// <summary>Ends the generation early, even without samples, so that the series that were idle throughout it are evicted.</summary>
    public void EndGeneration(TimeSpan minAge)
    {
        lock (_gate)
        {
            if (_memtables.Frozen.IsEmpty && _services.Time.GetElapsedTime(_activeSince) >= minAge)
            {
                BeginGeneration(_activeMin.Value > 0 ? Freeze() : null);
            }
        }
    }

    /// <inheritdoc cref="WalGeneration.IsCheckpointDue"/>
    public bool IsCheckpointDue => _generation.IsCheckpointDue;

    /// <inheritdoc cref="WalGeneration.IsBacklog"/>
    public bool HasWalBacklog => _generation.IsBacklog;

    /// <summary>Starts a checkpoint. Null if the active memtable is empty, or others wait for a flush, which will release their WAL.</summary>
    /// <returns>The input of the checkpoint; the caller must release its memtable.</returns>
    public CheckpointSource? TryBeginCheckpoint()
    {
        lock (_gate)
        {
            if (_activeMin.Value == 0 || !_memtables.Frozen.IsEmpty)
            {
                return null;
            }

            _generation.BeginCheckpoint(_wal.Position);
            var logged = new SlotSet();
            _marks.CopyLogged(logged);
            ShardMemtable active = _memtables.Active;
            bool isHeld = active.TryAcquire();
            Debug.Assert(isHeld, "The shard holds its active memtable.");
            return new CheckpointSource(active, _series, logged, _firstSegment, _wal.StartSegment(), _activeMin, _activeMax, _wal.Position);
        }
    }

    /// <summary>Releases a flushed memtable and its WAL segments. Its blocks must already be published.</summary>
    public void CompleteFlush(FrozenMemtable flushed)
    {
        // Release the WAL first, so that a caller that waits for the flush and then trims the WAL finds it released.
        _wal.Release(flushed.FirstSegmentKept);
        lock (_gate)
        {
            _memtables = _memtables.Without(flushed);
            _firstSegment = Math.Max(_firstSegment, flushed.FirstSegmentKept);
            _oldestLogged = flushed.FirstSegmentKept > 0 ? OldestInMemory : _oldestLogged; // 0: replayed; its WAL is still needed
            _generation.OnFlushed();
        }

        flushed.Memtable.Release();
    }

    /// <summary>Completes when the WAL uses no more disk space than its records need; see <see cref="WalWriter.TrimAsync"/>.</summary>
    public Task TrimWalAsync(CancellationToken cancellationToken) => _wal.TrimAsync(cancellationToken);

    /// <summary>Also frees the flushed segments that an earlier run has left, which otherwise wait for the next flush.</summary>
    public Task ShedWalAsync(CancellationToken cancellationToken)
    {
        _wal.Release(FirstSegment);
        return _wal.TrimAsync(cancellationToken);
    }

    /// <summary>Seals the current WAL segments so that a snapshot can hard-link them. They durably contain everything appended before the call.</summary>
    /// <returns>The number of the segment that receives later appends.</returns>
    /// <exception cref="UnavailableException">The WAL is not writable.</exception>
    public async Task<long> SealWalAsync(CancellationToken cancellationToken)
    {
        long nextSegment;
        long position;
        lock (_gate)
        {
            nextSegment = _wal.StartSegment();
            position = _wal.Position;
        }

        await _wal.WaitAsync(position, Durability.Always, cancellationToken).ConfigureAwait(false);
        while (!await _wal.SealAsync(nextSegment, cancellationToken).ConfigureAwait(false))
        {
            _wal.ThrowIfUnavailable(); // retry if the WAL has recovered meanwhile
        }

        return nextSegment;
    }

    /// <inheritdoc cref="SeriesEviction.Evict"/>
    public int EvictIdleSeries(TimeSpan grace) => _eviction.Evict(grace, () => _memtables, _series, rebuilt => _series = rebuilt);

    /// <inheritdoc cref="SeriesEviction.IsPending"/>
    public bool HasPendingEviction => _eviction.IsPending;

    /// <summary>Writes and fsyncs the rest of the WAL and frees the memtables. Later appends are rejected.</summary>
    public async ValueTask DisposeAsync()
    {
        await _wal.DisposeAsync().ConfigureAwait(false);
        lock (_gate)
        {
            foreach (ShardMemtable memtable in _memtables.OldestFirst)
            {
                memtable.Release();
            }
        }
    }

    private void ThrowIfNoRoom()
    {
        if (_wal.Outage is { } outage)
        {
            throw outage.ToException();
        }

        if (_memtables.Active.IsFull && _memtables.Frozen.Length >= MaxFrozenMemtables)
        {
            throw new UnavailableException(
                $"The write rate exceeds disk throughput: {MaxFrozenMemtables} memtables of this shard are waiting to be flushed.", RetryWhileFlushing);
        }
    }

    private void RotateIfDue()
    {
        if (_memtables.Frozen.Length >= MaxFrozenMemtables)
        {
            return;
        }

        bool hasLongLog = _generation.IsFull(_wal.Position, _memtables) || _memtables.Active.HasLongAdditionLog;
        if (_memtables.Active.IsFull || (hasLongLog && _activeMin.Value > 0) || (_eviction.IsRotationDue && _memtables.Frozen.IsEmpty))
        {
            Rotate();
        }
    }

    private long EndWrite()
    {
        _generation.OnWritten(_wal.Position, _memtables);
        return _wal.Position;
    }

    private SequenceNumber OldestInMemory => _memtables.Frozen.IsEmpty ? _activeMin : _memtables.Frozen[0].MinSequence;

    private void Rotate() => BeginGeneration(Freeze());

    private FrozenMemtable Freeze()
    {
        // Start the next WAL segment before the new memtable gets its first sample, so that all earlier segments belong to the frozen one.
        var frozen = new FrozenMemtable(_memtables.Active, _activeMin, _activeMax, _wal.StartGeneration());
        _memtables = _memtables.Rotate(frozen, _services.NewMemtable());
        (_activeMin, _activeMax) = (default, default);
        _generation.Begin(_wal.Position);
        return frozen;
    }

    private void BeginGeneration(FrozenMemtable? frozen)
    {
        _activeSince = _services.Time.GetTimestamp();
        _eviction.BeginGeneration(frozen, _activeSince);
        _services.OnWork();
    }
}
