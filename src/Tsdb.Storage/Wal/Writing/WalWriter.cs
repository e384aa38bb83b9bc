using Microsoft.Extensions.Logging;
using Tsdb.Model.Files;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Writing;
using Tsdb.Storage.Records;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Wal.Format;
using Tsdb.Storage.Wal.Replay;

namespace Tsdb.Storage.Wal.Writing;

/// <summary>
/// The write-ahead log of one shard. Appends encode into memory, a flusher thread writes and fsyncs, and callers wait on a position for durability.
/// </summary>
/// <remarks>
/// <para>Appends, <see cref="StartGeneration"/> and <see cref="StartSegment"/> are called under the shard's lock;
/// everything else from any thread.</para>
/// <para>A full disk pauses the WAL: pending records are kept and retried at every tick, waiters get an
/// <see cref="Model.Errors.UnavailableException"/>, and appends are rejected until a retry succeeds. Any other failure is permanent.</para>
/// </remarks>
internal sealed class WalWriter : IAsyncDisposable
{
    private readonly WalQueue _queue;
    private readonly WalFlusher _flusher;
    private readonly ITimer _timer;
    private volatile bool _isClosed;

    private WalWriter(WalFiles files, WalReaders readers, WalReplayResult replayed, WalOptions options, TimeProvider timeProvider)
    {
        Readers = readers;
        var plan = new SegmentPlan(replayed.LastSegment + 1, replayed.HighestSequence.Value, options.SegmentBytes);
        var ticks = new WalTicks(options.SyncInterval, delay => _timer!.Change(delay, Timeout.InfiniteTimeSpan));
        _queue = new WalQueue(files.Directory, plan, options.MaxPendingBytes, ticks);
        _flusher = new WalFlusher(files, _queue, replayed.LastSegmentLengthBytes);
        _timer = timeProvider.CreateTimer(static queue => ((WalQueue)queue!).Tick(), _queue, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>The position after the last append; 0 before the first. Positions increase monotonically and are valid only for this writer.</summary>
    public long Position => _queue.Position;

    /// <summary>The position up to which the records are durable, and so visible to <see cref="Readers"/>.</summary>
    public long SyncedPosition => _queue.SyncedPosition;

    /// <summary>Coordinates the readers that tail the WAL.</summary>
    public WalReaders Readers { get; }

    /// <summary>The outage that needs an operator or, after closing, the one that kept the last writes from reaching the disk. Null if healthy.</summary>
    public WalOutage? Error => _isClosed ? _flusher.Unfinished : _queue.Outage is { NeedsOperator: true } outage ? outage : null;

    /// <summary>Why the WAL accepts no writes now, a full disk included; null if it does.</summary>
    public WalOutage? Outage => _queue.Outage;

    /// <summary>Opens the WAL after replay. The first record starts a new segment, but may use series that the replayed segments define.</summary>
    /// <param name="files">The file system.</param>
    /// <param name="directory">The shard's WAL directory; created if missing.</param>
    /// <param name="shard">The shard's index.</param>
    /// <param name="replayed">The result of <see cref="WalReplay.Run"/>, which must run first.</param>
    /// <param name="options">The writer settings.</param>
    /// <param name="timeProvider">The clock, for interval syncs and metrics.</param>
    /// <param name="logger">Logs disk errors.</param>
    /// <param name="metrics">WAL metrics, owned by the caller.</param>
    /// <param name="check">Receives the durable end of the records; ownership is transferred.</param>
    public static WalWriter Open(
        IFileSystem files,
        string directory,
        int shard,
        WalReplayResult replayed,
        WalOptions options,
        TimeProvider timeProvider,
        ILogger logger,
        WalMetrics metrics,
        CheckFile? check = null)
    {
        options.Validate();
        if (!files.DirectoryExists(directory))
        {
            CreateDurably(files, directory);
        }

        SpareSegments.DeleteLeftovers(files, directory);
        var readers = new WalReaders(replayed.End);
        var walFiles = new WalFiles(files, directory, (uint)shard, replayed.LastSegment + 1, options, readers, timeProvider, logger, metrics)
        {
            Check = check,
        };
        return new WalWriter(walFiles, readers, replayed, options, timeProvider);
    }

    /// <summary>Logs series definitions. Call before a series' first samples in each generation.</summary>
    /// <param name="sequence">The batch's sequence number.</param>
    /// <param name="tenant">The tenant.</param>
    /// <param name="series">The series; may be cleared afterwards.</param>
    public void AppendSeries(SequenceNumber sequence, TenantId tenant, WalSeriesBatch series)
    {
        for (int first = 0; first < series.Count;)
        {
            int count = WalSeriesPayload.Plan(series, first, out int maxBytes);
            _queue.Append(WalRecordType.Series, tenant.Value, sequence.Value, maxBytes, new SeriesPayload(series, first, count));
            first += count;
        }
    }

    /// <summary>Logs the samples of one write. A crash keeps all of them or none.</summary>
    /// <param name="sequence">The batch's sequence number.</param>
    /// <param name="tenant">The tenant.</param>
    /// <param name="slots">The slot of each float sample's series.</param>
    /// <param name="timestampsNs">Each float sample's timestamp in nanoseconds; any.</param>
    /// <param name="values">Each float sample's value; kept bit for bit.</param>
    /// <param name="opaque">The opaque samples, which may be cleared afterward; null for none.</param>
    public void AppendSamples(
        SequenceNumber sequence, TenantId tenant, ReadOnlySpan<uint> slots, ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values,
        HistogramColumns? opaque = null)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(timestampsNs.Length, slots.Length);
        ArgumentOutOfRangeException.ThrowIfNotEqual(values.Length, slots.Length);
        int recordCount = CountRecords(slots.Length, opaque);
        using WalQueue.Group group = recordCount > 1 ? _queue.BeginGroup(recordCount) : default;
        for (int first = 0; first < slots.Length; first += WalFormat.MaxSamplesPerRecord)
        {
            int count = Math.Min(slots.Length - first, WalFormat.MaxSamplesPerRecord);
            var payload = new SamplesPayload(slots.Slice(first, count), timestampsNs.Slice(first, count), values.Slice(first, count));
            _queue.Append(WalRecordType.Samples, tenant.Value, sequence.Value, WalSamplesPayload.MaxBytes(count), payload);
        }

        for (int first = 0; first < opaque?.Count;)
        {
            int count = WalOpaquePayload.Plan(opaque, first, out int maxBytes);
            _queue.Append(WalRecordType.Opaque, tenant.Value, sequence.Value, maxBytes, new OpaquePayload(opaque, first, count));
            first += count;
        }
    }

    /// <summary>Appends a marker for replication. Replay takes deletions from the tombstone file, not from their markers.</summary>
    /// <param name="sequence">The position of a deletion or a reopening in the order of writes; 0 for other markers.</param>
    /// <param name="payload">The kind of marker.</param>
    public void AppendMark(SequenceNumber sequence, MarkPayload payload)
    {
        _queue.Append(WalRecordType.Mark, TenantId.Default.Value, sequence.Value, payload.Length, payload);
        _queue.SyncSoon();
    }

    /// <summary>Appends a batch of state records. As a marker, it is skipped by replicas of release 0.3.0.</summary>
    public void AppendState(ReadOnlySpan<byte> batch) =>
        _queue.Append(WalRecordType.Mark, TenantId.Default.Value, 0, 1 + batch.Length, new MarkPayload((byte[])[MarkPayload.State, .. batch]));

    /// <summary>Completes when everything up to a position has the requested durability.</summary>
    /// <exception cref="Model.Errors.UnavailableException">The durability was not reached; the writes must not be acknowledged.</exception>
    public ValueTask WaitAsync(long position, Durability durability, CancellationToken cancellationToken) =>
        _queue.WaitAsync(position, durability, cancellationToken);

    /// <summary>Blocks to write and fsync the pending records on this thread, if the flusher is idle. <see cref="WaitAsync"/> reports the result.</summary>
    public void CommitHereIfIdle() => _flusher.CommitHereIfIdle();

    /// <summary>
    /// Call before logging and applying a batch: throws during an outage, and blocks while too much is pending. Once it returns, the batch's appends succeed.
    /// </summary>
    /// <exception cref="Model.Errors.UnavailableException">The disk is full or failed, or the WAL is closed.</exception>
    public void ThrowIfUnavailable() => _queue.ThrowIfUnavailable();

    /// <summary>Starts a generation and returns its first segment. Later records must define the series they use again.</summary>
    public long StartGeneration() => _queue.StartGeneration();

    /// <summary>Starts a new segment in the same generation and returns its number, so that a checkpoint can cover the earlier ones.</summary>
    public long StartSegment() => _queue.StartSegment();

    /// <summary>Releases the flushed segments before <paramref name="firstSegmentKept"/>. They are deleted or recycled asynchronously.</summary>
    public void Release(long firstSegmentKept)
    {
        Readers.FirstUnflushed = Math.Max(Readers.FirstUnflushed, firstSegmentKept);
        _queue.Release(firstSegmentKept);
    }

    /// <summary>Releases preallocated space and spare files. Completes when done, or when the WAL is not writable. Later appends preallocate again.</summary>
    public Task TrimAsync(CancellationToken cancellationToken) => _queue.TrimAsync(firstSegmentOpen: 0).WaitAsync(cancellationToken);

    /// <summary>
    /// Seals the segments before one started by <see cref="StartSegment"/>: they are truncated, fsynced and never written again, so a snapshot may hard-link
    /// them.
    /// </summary>
    /// <returns>True on completion; false if the WAL is not writable.</returns>
    public Task<bool> SealAsync(long firstSegmentOpen, CancellationToken cancellationToken) =>
        _queue.TrimAsync(firstSegmentOpen).WaitAsync(cancellationToken);

    /// <summary>
    /// Writes and fsyncs everything and stops the flusher. Never throws: unwritten records were never acknowledged, and the failure is logged.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        _queue.Close();
        await _flusher.StopAsync().ConfigureAwait(false);
        await _timer.DisposeAsync().ConfigureAwait(false);
        _isClosed = true;
    }

    private static int CountRecords(int floatCount, HistogramColumns? opaque)
    {
        int records = (floatCount + WalFormat.MaxSamplesPerRecord - 1) / WalFormat.MaxSamplesPerRecord;
        for (int first = 0; first < opaque?.Count; first += WalOpaquePayload.Plan(opaque, first, out _))
        {
            records++;
        }

        return records;
    }

    // Make the two directory entries below the data directory durable. The data directory's own entry is the operator's responsibility.
    private static void CreateDurably(IFileSystem files, string directory)
    {
        files.CreateDirectory(directory);
        string wal = Path.GetDirectoryName(directory)!;
        files.SyncDirectory(wal);
        if (Path.GetDirectoryName(wal) is { Length: > 0 } dataDirectory)
        {
            files.SyncDirectory(dataDirectory);
        }
    }
}
