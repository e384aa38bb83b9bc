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

/// <summary>
/// One writer of the engine: the series placed on it, their log and their memtables. A series lives in one shard, so shards never wait for each other.
/// </summary>
/// <remarks>
/// Writers hold <see cref="_gate"/> for one batch or one new series; it is taken after no other lock, and the log's own locks are taken inside it.
/// Readers take one snapshot of <see cref="Memtables"/>, then of <see cref="Series"/>, and never the gate.
/// </remarks>
internal sealed class Shard : IAsyncDisposable
{
    /// <summary>
    /// Frozen memtables that may wait: a third would mean that the disk is slower than the writers for good, and memory would grow without bound.
    /// </summary>
    public const int MaxFrozenMemtables = 2;

    private static readonly TimeSpan RetryWhileFlushing = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly WalWriter _wal;
    private readonly SequenceCounter _sequence;
    private readonly ShardServices _services;
    private readonly SlotMarks _marks;
    private readonly IdleSeries _idle;
    private readonly RotationQueue _rotations; // guarded by _gate
    private readonly ChurnMeter _churn; // of the active memtable, guarded by _gate
    private readonly SeriesLog _seriesLog; // guarded by _gate

    private volatile SeriesTable _series; // replaced whole, under _gate, by one without the idle series
    private volatile MemtableSet _memtables;
    private SequenceNumber _activeMin; // guarded by _gate; 0 while the active memtable is empty
    private SequenceNumber _activeMax;
    private SequenceNumber _oldestLogged; // guarded by _gate; 0 while the log has nothing that is needed
    private long _activeSince; // TimeProvider timestamp, guarded by _gate
    private uint _activeGeneration = 1; // of the marks, in which the active memtable began; guarded by _gate
    private long _forgettings; // written under _gate
    private long _firstSegment; // of the oldest memtable, guarded by _gate
    private long _generationStart; // log position, guarded by _gate; negative when the active memtable is older than this process
    private long _checkpointDue; // log position, guarded by _gate
    private volatile bool _isCheckpointDue;

    /// <summary>Takes over what recovery found.</summary>
    public Shard(int index, RecoveredShard recovered, WalWriter wal, SequenceCounter sequence, ShardServices services)
    {
        Index = index;
        _wal = wal;
        _sequence = sequence;
        _services = services;
        _series = recovered.Series;
        _marks = recovered.Logged;
        _idle = new IdleSeries(_gate, _marks);
        _rotations = new RotationQueue(services.Time);
        _seriesLog = new SeriesLog(wal, _marks, onForgotten: () => CountForgettings(2));
        _churn = new ChurnMeter(recovered.Series.Count);
        _memtables = new MemtableSet(recovered.Memtable, recovered.Frozen);
        _activeMin = recovered.MinSequence;
        _activeMax = recovered.MaxSequence;
        _oldestLogged = recovered.OldestLogged;
        _activeSince = services.Time.GetTimestamp();
        _firstSegment = recovered.FirstSegment;
        _generationStart = -recovered.LogBytes;
        _checkpointDue = services.CheckpointBytes - recovered.TailBytes;
    }

    /// <summary>The shard's number, 0-based.</summary>
    public int Index { get; }

    /// <summary>The series of this shard that are in memory now.</summary>
    public SeriesTable Series => _series;

    /// <summary>Grows with each rotation and when idle series have left memory, see <see cref="IAppender.Forgettings"/>.</summary>
    public long Forgettings => Volatile.Read(ref _forgettings);

    /// <summary>The memtables now. Hold one with <see cref="ShardMemtable.TryAcquire"/> before reading it.</summary>
    public MemtableSet Memtables => _memtables;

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

    /// <summary>The first write that a start would replay, flushed or not; null when there is none.</summary>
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

    /// <summary>Runs something while nobody writes to this shard. Whoever holds up several begins with the lowest index.</summary>
    public void Exclusively(Action action)
    {
        lock (_gate)
        {
            action();
        }
    }

    /// <summary>Deletes the samples that some series have in memory in a range. Only within <see cref="Exclusively"/>.</summary>
    public void Delete(ReadOnlySpan<uint> slots, TimeRange range)
    {
        Debug.Assert(_gate.IsHeldByCurrentThread, "Deletions take turns with writes.");
        foreach (ShardMemtable memtable in _memtables.OldestFirst)
        {
            memtable.Delete(slots, range);
        }
    }

    /// <summary>Appends a marker to the WAL, see <see cref="WalWriter.AppendMark"/>. Only within <see cref="Exclusively"/>.</summary>
    public void Mark(SequenceNumber sequence, MarkPayload payload)
    {
        Debug.Assert(_gate.IsHeldByCurrentThread, "Deletions take turns with writes.");
        _wal.AppendMark(sequence, payload);
    }

    /// <summary>For those who read the log while it is written.</summary>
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

    /// <summary>Logs and applies the samples, and leaves in the columns the log position to wait for.</summary>
    /// <exception cref="UnavailableException">
    /// Nothing was applied: too much waits to be flushed, the log cannot be written, or a handle was kept too long and names no series any more.
    /// </exception>
    /// <exception cref="ArgumentException">Nothing was applied: a handle is none of this shard's.</exception>
    public void Append(TenantId tenant, ShardColumns columns)
    {
        lock (_gate)
        {
            _wal.ThrowIfUnavailable();
            bool canFreeze = _memtables.Frozen.Length < MaxFrozenMemtables;
            if (_memtables.Active.IsFull && !canFreeze)
            {
                throw new UnavailableException(
                    $"Writes come faster than the disk takes them: {MaxFrozenMemtables} memtables of this shard wait to be flushed.", RetryWhileFlushing);
            }

            if (_memtables.Active.IsFull || (HasMuchLog && canFreeze && _activeMin.Value > 0)
                || (_churn.IsDue && _rotations.Count == 0 && _memtables.Frozen.IsEmpty))
            {
                Rotate();
            }

            SequenceNumber sequence = _sequence.Next();
            int named = _seriesLog.Write(tenant, sequence, _series, columns.Series);
            if (columns.Histograms is { } histograms)
            {
                named += _seriesLog.Write(tenant, sequence, _series, histograms.Series);
            }

            _wal.AppendSamples(sequence, tenant, columns.Series, columns.TimestampsNs, columns.Values);
            _activeMin = _activeMin.Value == 0 ? sequence : _activeMin;
            _activeMax = sequence;
            _oldestLogged = _oldestLogged.Value == 0 ? sequence : _oldestLogged;
            _memtables.Active.Append(columns.Series, columns.TimestampsNs, columns.Values);
            AppendHistograms(tenant, sequence, columns.Histograms);
            _churn.Observe(named, _memtables.Active.SampleCount);
            columns.LogPosition = _wal.Position;
            if (columns.LogPosition >= _checkpointDue)
            {
                _checkpointDue = long.MaxValue;
                _isCheckpointDue = true;
                _services.OnWork();
            }
        }
    }

    /// <summary>The end of the log now, for <see cref="WaitAsync"/>.</summary>
    public long LogPosition => _wal.Position;

    /// <summary>As <see cref="WalWriter.Trouble"/>.</summary>
    public WalOutage? LogTrouble => _wal.Trouble;

    /// <summary>As <see cref="WalWriter.Outage"/>.</summary>
    public WalOutage? LogOutage => _wal.Outage;

    /// <summary>Completes when the log is as durable as asked up to a position.</summary>
    public ValueTask WaitAsync(long position, Durability durability, CancellationToken cancellationToken) =>
        _wal.WaitAsync(position, durability, cancellationToken);

    /// <summary>Freezes the active memtable when it holds samples and is at least as old as <paramref name="minAge"/>.</summary>
    /// <returns>True when nothing remains to be frozen; false when too many memtables wait for their flush already.</returns>
    public bool TryRotate(TimeSpan minAge)
    {
        lock (_gate)
        {
            if (_activeMin.Value == 0 || _services.Time.GetElapsedTime(_activeSince) < minAge)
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

    /// <summary>True when so much was logged since the last checkpoint that it is time for the next.</summary>
    public bool IsCheckpointDue => _isCheckpointDue;

    /// <summary>Starts a checkpoint. Null if the active memtable is empty, or others wait for a flush, which will release their WAL.</summary>
    /// <returns>What the checkpoint is to hold; the caller releases its memtable.</returns>
    public CheckpointSource? TryBeginCheckpoint()
    {
        lock (_gate)
        {
            if (_activeMin.Value == 0 || !_memtables.Frozen.IsEmpty)
            {
                return null;
            }

            _isCheckpointDue = false;
            _checkpointDue = _wal.Position + _services.CheckpointBytes;
            var logged = new List<uint>();
            _marks.CopyLogged(logged);
            ShardMemtable active = _memtables.Active;
            bool isHeld = active.TryAcquire();
            Debug.Assert(isHeld, "The shard holds its active memtable.");
            return new CheckpointSource(active, _series, logged, _firstSegment, _wal.StartSegment(), _activeMin, _activeMax, _wal.Position);
        }
    }

    /// <summary>Lets go of a memtable whose samples are in a block that readers see, and of the log behind it.</summary>
    public void CompleteFlush(FrozenMemtable flushed)
    {
        // Before the memtable goes: who waits for that and then trims the log finds it released.
        _wal.Release(flushed.FirstSegmentKept);
        lock (_gate)
        {
            _memtables = _memtables.Without(flushed);
            _firstSegment = Math.Max(_firstSegment, flushed.FirstSegmentKept);
            _oldestLogged = flushed.FirstSegmentKept > 0 ? OldestInMemory : _oldestLogged; // 0: replayed, and the log still needed
        }

        flushed.Memtable.Release();
    }

    /// <summary>Completes when the log takes no more of the disk than its records need, see <see cref="WalWriter.TrimAsync"/>.</summary>
    public Task TrimLogAsync(CancellationToken cancellationToken) => _wal.TrimAsync(cancellationToken);

    /// <summary>
    /// Completes the segments that the log has now, so that a snapshot may share their files. Everything appended before is in them, and on disk.
    /// </summary>
    /// <returns>The number of the next segment: what is appended later goes there.</returns>
    /// <exception cref="UnavailableException">The log cannot be written now.</exception>
    public async Task<long> SealLogAsync(CancellationToken cancellationToken)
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
            _wal.ThrowIfUnavailable(); // or it could be written again meanwhile
        }

        return nextSegment;
    }

    /// <summary>
    /// Lets idle series leave memory, as <see cref="IdleSeries"/> says, when their samples are flushed and at least <paramref name="grace"/> has passed
    /// since the last rotation that counts, so that what is under way with handles of theirs arrives before; after a rotation by churn also not before
    /// the series that are written on have been written again. Called by the flush loop only.
    /// </summary>
    /// <returns>How many left.</returns>
    public int ForgetIdleSeries(TimeSpan grace)
    {
        uint? idleBefore;
        lock (_gate)
        {
            idleBefore = _rotations.TakeOver(grace, _memtables, _churn.HaveReturned(_memtables.Active.SampleCount));
        }

        return idleBefore is { } generation ? _idle.Forget(_series, generation, ChangeOver) : 0;
    }

    /// <summary>True while idle series wait to leave memory after a rotation.</summary>
    public bool HasIdleWaiting
    {
        get
        {
            lock (_gate)
            {
                return _rotations.Count > 0;
            }
        }
    }

    /// <summary>Writes and syncs the rest of the log and frees the memtables. Later appends are refused: the log is closed.</summary>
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

    private void AppendHistograms(TenantId tenant, SequenceNumber sequence, HistogramColumns? histograms)
    {
        if (histograms is { Count: > 0 })
        {
            _wal.AppendHistograms(sequence, tenant, histograms);
            _memtables.Active.Append(histograms);
        }
    }

    private SequenceNumber OldestInMemory => _memtables.Frozen.IsEmpty ? _activeMin : _memtables.Frozen[0].MinSequence;

    private bool HasMuchLog => _wal.Position - _generationStart >= _services.MaxGenerationBytes;

    private void ChangeOver(SeriesTable renewed)
    {
        _series = renewed;
        CountForgettings(1); // handles that are used on are checked now
    }

    private void CountForgettings(int steps) => Volatile.Write(ref _forgettings, _forgettings + steps);

    private void Rotate() => BeginGeneration(Freeze());

    private FrozenMemtable Freeze()
    {
        // The log's next segment begins before the new memtable takes its first sample: the segments before it belong to the frozen one.
        var frozen = new FrozenMemtable(_memtables.Active, _activeMin, _activeMax, _wal.StartGeneration());
        _memtables = _memtables.Rotate(frozen, _services.NewMemtable());
        (_activeMin, _activeMax) = (default, default);
        _generationStart = _wal.Position;
        _checkpointDue = _generationStart + _services.CheckpointBytes;
        _isCheckpointDue = false;
        return frozen;
    }

    private void BeginGeneration(FrozenMemtable? frozen)
    {
        _marks.BeginGeneration();
        _activeSince = _services.Time.GetTimestamp();
        _rotations.Add(new Rotation(frozen, _churn.IsDue ? _marks.Generation : _activeGeneration, _activeSince, _churn.IsDue));
        _churn.Begin();
        _activeGeneration = _marks.Generation;
        CountForgettings(1);
        _services.OnWork();
    }
}
