using Microsoft.Extensions.Logging;
using Tsdb.Model.Files;
using Tsdb.Model.Samples;
using Tsdb.Storage.Files;
using Tsdb.Storage.Records;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Wal.Writing;

/// <summary>The file operations of one WAL, with metrics and logging. Used only by the thread that has the queue's turn.</summary>
internal sealed class WalFiles(
    IFileSystem files,
    string directory,
    uint shard,
    long firstOwnNumber,
    WalOptions options,
    WalReaders readers,
    TimeProvider timeProvider,
    ILogger logger,
    WalMetrics metrics)
{
    private readonly SpareSegments _spares = new(files, directory, firstOwnNumber, options.RecyclesSegments ? options.PreallocationBytes : 0);
    private readonly LogThrottle _notDeleted = new(timeProvider);
    private readonly Queue<long> _heldStarts = []; // ascending: the first segment of each generation whose predecessor is flushed, but held

    /// <summary>The directory of the segments.</summary>
    public string Directory => directory;

    /// <summary>Records where the WAL ends, which no segment can; null for no record.</summary>
    public CheckFile? Check { get; init; }

    /// <summary>The last segment of earlier runs.</summary>
    public long LastReplayedSegment { get; } = firstOwnNumber - 1;

    public WalPosition Durable => readers.Durable;

    public uint Shard => shard;

    public ILogger Logger => logger;

    public WalMetrics Metrics => metrics;

    /// <summary>Returns the outage for a transient error that can be retried; null for any other.</summary>
    public WalOutage? OutageOf(IOException error) => error switch
    {
        DirectoryMissingException gone => WalOutage.Gone(gone),
        _ when files.IsDiskFull(error) => WalOutage.DiskFull(directory, error),
        _ => null,
    };

    /// <summary>Logs the start of an outage.</summary>
    public void LogOutageStart(WalOutage outage)
    {
        if (outage.IsGone)
        {
            logger.DirectoryMissing(outage.Message);
        }
        else
        {
            logger.DiskFull(directory, outage.Cause!);
            metrics.DiskBecameFull();
        }
    }

    /// <summary>Logs the end of an outage.</summary>
    public void LogOutageEnd(WalOutage outage)
    {
        if (outage.IsGone)
        {
            logger.DirectoryRestored(directory);
        }
        else
        {
            logger.DiskSpaceAvailable(directory);
        }
    }

    /// <summary>Creates a segment with its header, over a spare file if there is one.</summary>
    public WalSegment CreateSegment(in WalSegmentHeader header)
    {
        readers.OnSegmentCreated(header.Number, new SequenceNumber(header.BaseSequence));
        long formerNumber = _spares.Take(header.Number);
        WalSegment segment = formerNumber == 0
            ? WalSegment.Create(files, directory, header, options.PreallocationBytes)
            : WalSegment.Recycle(files, directory, header with { FormerNumber = formerNumber }, options.PreallocationBytes);
        metrics.Written(WalFormat.SegmentHeaderBytes);
        return segment;
    }

    /// <summary>Fsyncs a segment, unless it is already durable.</summary>
    public void Sync(WalSegment segment)
    {
        if (!segment.IsDurable)
        {
            long start = timeProvider.GetTimestamp();
            segment.Sync();
            metrics.Synced(timeProvider.GetElapsedTime(start));
            readers.Advance(new WalPosition(segment.Number, segment.SyncedBytes));
        }
    }

    /// <summary>Recycles or deletes the segments before a generation, now or once no reader needs them. Failures are retried on the next call.</summary>
    /// <param name="firstKept">The first segment of that generation.</param>
    public void ReleaseBefore(long firstKept)
    {
        if (!_heldStarts.Contains(firstKept))
        {
            _heldStarts.Enqueue(firstKept);
        }

        ReleaseUnheld();
    }

    /// <summary>Recycles or deletes the flushed generations that all readers have left.</summary>
    /// <remarks>A replica always holds its last seconds of WAL, so at a flush it still needs the newest generation, but no longer the ones before.</remarks>
    public void ReleaseUnheld()
    {
        long firstKept = 0;
        while (_heldStarts.TryPeek(out long start) && readers.TryRelease(start))
        {
            firstKept = _heldStarts.Dequeue();
        }

        if (firstKept > 0)
        {
            RecycleBefore(firstKept);
        }
    }

    /// <summary>Frees disk space: deletes the spare files and the segments before <paramref name="firstKept"/>, even if readers hold them.</summary>
    public void DeleteBefore(long firstKept) => Try(() =>
    {
        _spares.Clear();
        ForEachBefore(firstKept, Delete);
    });

    /// <summary>Stops recycling segments before <paramref name="firstSegment"/>, because they may have hard links.</summary>
    public void ExcludeFromReuse(long firstSegment) => _spares.ExcludeBefore(firstSegment);

    /// <summary>Deletes the spare files.</summary>
    public void DeleteSpares() => Try(_spares.Clear);

    private void RecycleBefore(long firstKept) => Try(() => ForEachBefore(firstKept, number =>
    {
        if (!_spares.TryKeep(number))
        {
            Delete(number);
        }
    }));

    private void Delete(long number) => files.DeleteFile(WalSegmentName.PathOf(directory, number));

    // In ascending order, so that a crash leaves no gap.
    private void ForEachBefore(long firstKept, Action<long> release)
    {
        foreach (long number in WalSegmentName.List(files, directory))
        {
            if (number < firstKept)
            {
                release(number);
            }
        }
    }

    private void Try(Action delete)
    {
        try
        {
            delete();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            if (_notDeleted.IsDue())
            {
                logger.SegmentNotDeleted(directory, error);
            }
        }
    }
}
