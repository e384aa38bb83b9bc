using Microsoft.Extensions.Logging;
using Tsdb.Model.Files;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Writing;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Wal.Format;
using Tsdb.Storage.Wal.Replay;

namespace Tsdb.Storage.Wal.Writing;

/// <summary>
/// The write-ahead log of one shard. Appending encodes into memory; a flusher thread writes and syncs; whoever needs durability waits for a position.
/// </summary>
/// <remarks>
/// <para>Appends, <see cref="StartGeneration"/>, <see cref="StartSegment"/> and <see cref="ThrowIfUnavailable"/> are called under the shard's lock;
/// everything else from any thread.</para>
/// <para>A full disk pauses the log: what is pending is kept and tried again at every tick, those who wait get an
/// <see cref="Model.Errors.UnavailableException"/>, and appends are refused until it succeeds. Any other failure is final.</para>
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
        _queue = new WalQueue(files.Directory, plan, options.MaxPendingBytes);
        _flusher = new WalFlusher(files, _queue, replayed.LastSegmentLengthBytes);
        _timer = timeProvider.CreateTimer(static queue => ((WalQueue)queue!).Tick(), _queue, options.SyncInterval, options.SyncInterval);
    }

    /// <summary>The position after the last append; 0 before the first. Positions only grow and mean nothing to another writer.</summary>
    public long Position => _queue.Position;

    /// <summary>For those who read the log while it is written.</summary>
    public WalReaders Readers { get; }

    /// <summary>What keeps writes from the disk until somebody acts; once the log is closed, what kept the last ones. Null when all is well.</summary>
    public WalOutage? Trouble => _isClosed ? _flusher.Unfinished : _queue.Outage is { NeedsHelp: true } outage ? outage : null;

    /// <summary>Why the WAL accepts no writes now, a full disk included; null if it does.</summary>
    public WalOutage? Outage => _queue.Outage;

    /// <summary>Opens the log behind what was replayed; the first record begins a new segment, and a new generation.</summary>
    /// <param name="files">The disk.</param>
    /// <param name="directory">The shard's directory of segments; created when there is none.</param>
    /// <param name="shard">The shard's index.</param>
    /// <param name="replayed">What <see cref="WalReplay.Run"/>, which always goes first, found there.</param>
    /// <param name="options">How to write.</param>
    /// <param name="timeProvider">Drives the interval syncs and measures.</param>
    /// <param name="logger">Told of a disk that is full or fails.</param>
    /// <param name="metrics">Counts; the caller disposes it.</param>
    public static WalWriter Open(
        IFileSystem files,
        string directory,
        int shard,
        WalReplayResult replayed,
        WalOptions options,
        TimeProvider timeProvider,
        ILogger logger,
        WalMetrics metrics)
    {
        options.Validate();
        if (!files.DirectoryExists(directory))
        {
            CreateDurably(files, directory);
        }

        SpareSegments.DeleteLeftovers(files, directory);
        var readers = new WalReaders(replayed.End);
        var walFiles = new WalFiles(files, directory, (uint)shard, replayed.LastSegment + 1, options.RoomBytes, readers, timeProvider, logger, metrics);
        return new WalWriter(walFiles, readers, replayed, options, timeProvider);
    }

    /// <summary>Logs what series slots stand for. To be called before a generation's first samples of each.</summary>
    /// <param name="sequence">The batch's place in the order of writes.</param>
    /// <param name="tenant">Whose series they are.</param>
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

    /// <summary>Logs samples, given as columns of equal length.</summary>
    /// <param name="sequence">The batch's place in the order of writes.</param>
    /// <param name="tenant">Whose samples they are.</param>
    /// <param name="slots">The slot of each sample's series.</param>
    /// <param name="timestampsNs">Each sample's timestamp in nanoseconds; any.</param>
    /// <param name="values">Each sample's value; kept bit for bit.</param>
    public void AppendSamples(
        SequenceNumber sequence, TenantId tenant, ReadOnlySpan<uint> slots, ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(timestampsNs.Length, slots.Length);
        ArgumentOutOfRangeException.ThrowIfNotEqual(values.Length, slots.Length);
        for (int first = 0; first < slots.Length; first += WalFormat.MaxSamplesPerRecord)
        {
            int count = Math.Min(slots.Length - first, WalFormat.MaxSamplesPerRecord);
            var payload = new SamplesPayload(slots.Slice(first, count), timestampsNs.Slice(first, count), values.Slice(first, count));
            _queue.Append(WalRecordType.Samples, tenant.Value, sequence.Value, WalSamplesPayload.MaxBytes(count), payload);
        }
    }

    /// <summary>Logs histogram samples.</summary>
    /// <param name="sequence">The batch's place in the order of writes.</param>
    /// <param name="tenant">Whose samples they are.</param>
    /// <param name="histograms">The samples; may be cleared afterwards.</param>
    public void AppendHistograms(SequenceNumber sequence, TenantId tenant, HistogramColumns histograms)
    {
        for (int first = 0; first < histograms.Count;)
        {
            int count = WalHistogramsPayload.Plan(histograms, first, out int maxBytes);
            _queue.Append(WalRecordType.Histograms, tenant.Value, sequence.Value, maxBytes, new HistogramsPayload(histograms, first, count));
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

    /// <summary>Completes when everything up to a position is as durable as asked.</summary>
    /// <exception cref="Model.Errors.UnavailableException">It could not be made so: the writes must count as not done.</exception>
    public ValueTask WaitAsync(long position, Durability durability, CancellationToken cancellationToken) =>
        _queue.WaitAsync(position, durability, cancellationToken);

    /// <summary>
    /// To be called before a batch is logged and applied: throws when the log takes no writes now, and waits while too much is pending. Once it has
    /// returned, the appends of the batch succeed.
    /// </summary>
    /// <exception cref="Model.Errors.UnavailableException">The disk is full, has failed, or the log is closed.</exception>
    public void ThrowIfUnavailable() => _queue.ThrowIfUnavailable();

    /// <summary>Begins a generation: later records go to a new segment, whose number is returned, and must repeat the series they use.</summary>
    public long StartGeneration() => _queue.StartGeneration();

    /// <summary>
    /// Lets later records, still of the same generation, go to a segment of their own, whose number is returned: a checkpoint stands for those before it.
    /// </summary>
    public long StartSegment() => _queue.StartSegment();

    /// <summary>
    /// Lets go of the segments before <paramref name="firstSegmentKept"/>: their samples are in blocks. Soon after they are deleted, or written over.
    /// </summary>
    public void Release(long firstSegmentKept) => _queue.Release(firstSegmentKept);

    /// <summary>
    /// Gives back what the log takes of the disk beyond its records: room made in advance, and spare files. Completes when that is done, or the log is
    /// full, failed or closed. What is appended later makes room again.
    /// </summary>
    public Task TrimAsync(CancellationToken cancellationToken) => _queue.TrimAsync(firstSegmentOpen: 0).WaitAsync(cancellationToken);

    /// <summary>
    /// Completes the segments before one that <see cref="StartSegment"/> began: then they hold their records and nothing else, are synced, and are never
    /// written to again, so that a snapshot may share their files.
    /// </summary>
    /// <returns>True when it is done; false when the log cannot be written now.</returns>
    public Task<bool> SealAsync(long firstSegmentOpen, CancellationToken cancellationToken) =>
        _queue.TrimAsync(firstSegmentOpen).WaitAsync(cancellationToken);

    /// <summary>Writes and syncs everything and ends the flusher. Never throws: what could not be written was never acknowledged, and is logged.</summary>
    public async ValueTask DisposeAsync()
    {
        await _timer.DisposeAsync().ConfigureAwait(false);
        _queue.Close();
        await _flusher.StopAsync().ConfigureAwait(false);
        _isClosed = true;
    }

    // The data folder's own name is the user's; the two names below it are ours to make durable.
    private static void CreateDurably(IFileSystem files, string directory)
    {
        files.CreateDirectory(directory);
        string wal = Path.GetDirectoryName(directory)!;
        files.SyncDirectory(wal);
        if (Path.GetDirectoryName(wal) is { Length: > 0 } folder)
        {
            files.SyncDirectory(folder);
        }
    }
}
