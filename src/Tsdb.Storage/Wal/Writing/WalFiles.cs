using Microsoft.Extensions.Logging;
using Tsdb.Model.Files;
using Tsdb.Model.Samples;
using Tsdb.Storage.Files;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Wal.Writing;

/// <summary>What a flusher does to the files of one log, measured and logged. Its calls are the flusher's.</summary>
internal sealed class WalFiles(
    IFileSystem files,
    string directory,
    uint shard,
    long firstOwnNumber,
    int roomBytes,
    WalReaders readers,
    TimeProvider timeProvider,
    ILogger logger,
    WalMetrics metrics)
{
    private readonly SpareSegments _spares = new(files, directory, firstOwnNumber, roomBytes);
    private readonly SeldomTold _notDeleted = new(timeProvider);

    /// <summary>The directory of the segments.</summary>
    public string Directory => directory;

    /// <summary>The shard whose log it is.</summary>
    public uint Shard => shard;

    /// <summary>Where events are told.</summary>
    public ILogger Logger => logger;

    /// <summary>Where events are counted.</summary>
    public WalMetrics Metrics => metrics;

    /// <summary>What an error means if it may pass, so that trying again helps; null for any other.</summary>
    public WalOutage? OutageOf(IOException error) => error switch
    {
        FolderGoneException gone => WalOutage.Gone(gone),
        _ when files.IsDiskFull(error) => WalOutage.DiskFull(directory, error),
        _ => null,
    };

    /// <summary>Tells that writes are refused for now.</summary>
    public void TellBegin(WalOutage outage)
    {
        if (outage.IsGone)
        {
            logger.Gone(outage.Message);
        }
        else
        {
            logger.DiskFull(directory, outage.Cause!);
            metrics.DiskBecameFull();
        }
    }

    /// <summary>Tells that they are taken again.</summary>
    public void TellEnd(WalOutage outage)
    {
        if (outage.IsGone)
        {
            logger.InPlaceAgain(directory);
        }
        else
        {
            logger.SpaceAgain(directory);
        }
    }

    /// <summary>Creates a segment with its header, over a spare file if there is one.</summary>
    public WalSegment CreateSegment(in WalSegmentHeader header)
    {
        readers.Begin(header.Number, new SequenceNumber(header.BaseSequence));
        long formerNumber = _spares.Take(header.Number);
        WalSegment segment = formerNumber == 0
            ? WalSegment.Create(files, directory, header, roomBytes)
            : WalSegment.WriteOver(files, directory, header with { FormerNumber = formerNumber }, roomBytes);
        metrics.Written(WalFormat.SegmentHeaderBytes);
        return segment;
    }

    /// <summary>Makes a segment durable; does nothing when it is.</summary>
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

    /// <summary>
    /// Lets go of the segments before <paramref name="firstKept"/>: some become spare files, the others are deleted. What cannot be stays until the
    /// next time, and so does all while a reader needs some.
    /// </summary>
    public void ReleaseBefore(long firstKept)
    {
        if (readers.CanRelease(firstKept))
        {
            Try(() => ForEachBefore(firstKept, number =>
            {
                if (!_spares.TryKeep(number))
                {
                    Delete(number);
                }
            }));
        }
    }

    /// <summary>Makes space: deletes the segments before <paramref name="firstKept"/>, though readers may hold some, and the spare files.</summary>
    public void DeleteBefore(long firstKept) => Try(() =>
    {
        _spares.Clear();
        ForEachBefore(firstKept, Delete);
    });

    /// <summary>From now on never writes over a segment before <paramref name="firstSegment"/>: its file may have further names.</summary>
    public void LeaveAlone(long firstSegment) => _spares.LeaveAlone(firstSegment);

    /// <summary>Deletes the spare files.</summary>
    public void DeleteSpares() => Try(_spares.Clear);

    private void Delete(long number) => files.DeleteFile(WalSegmentName.PathOf(directory, number));

    // In ascending order, so that a crash on the way leaves no gap.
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
