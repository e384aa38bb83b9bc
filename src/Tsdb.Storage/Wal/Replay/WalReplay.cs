using Microsoft.Extensions.Logging;
using Tsdb.Model.Files;
using Tsdb.Model.Samples;
using Tsdb.Storage.Records;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Wal.Replay;

/// <summary>Replays a shard's WAL at startup, finding its end and any missing segments (docs/formats/wal.md#wal).</summary>
internal static class WalReplay
{
    /// <summary>Reads all segments from <paramref name="firstSegment"/> on.</summary>
    /// <param name="files">The file system.</param>
    /// <param name="directory">The shard's WAL directory; a missing one is an empty WAL.</param>
    /// <param name="shard">The shard's index.</param>
    /// <param name="firstSegment">The first segment that is still needed; at least 1. Older ones are left alone.</param>
    /// <param name="visitor">Receives the records.</param>
    /// <param name="logger">Logs torn tails and corruption.</param>
    /// <param name="metrics">Counts both.</param>
    /// <param name="repairs">Whether to truncate a torn tail, which is required before writing again; false is read-only.</param>
    /// <param name="knownSlots">Slots that the visitor already knows; null for none.</param>
    /// <param name="onReplayed">Receives progress in bytes; may be null.</param>
    /// <param name="durableEnd">The segment, negated once it is flushed, and the offset up to which records were durable; null if unknown.</param>
    /// <param name="cancellationToken">Ends the replay between records.</param>
    /// <exception cref="Model.Errors.DataFolderException">A newer version wrote the WAL.</exception>
    /// <exception cref="IOException">The disk could not be read.</exception>
    public static WalReplayResult Run(
        IFileSystem files,
        string directory,
        int shard,
        long firstSegment,
        IWalVisitor visitor,
        ILogger logger,
        WalMetrics metrics,
        bool repairs = true,
        SlotSet? knownSlots = null,
        Action<long>? onReplayed = null,
        FileCheck? durableEnd = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(firstSegment, 1);
        var records = new WalRecordReplay(visitor, knownSlots ?? new SlotSet());
        var segments = new WalSegmentReplay(files, directory, shard, records, logger, metrics, repairs, onReplayed);
        List<long> numbers = WalSegmentName.List(files, directory);
        long last = firstSegment - 1;
        long lastLengthBytes = 0;
        bool hasLast = numbers.Contains(last); // covered by a checkpoint
        numbers.RemoveAll(number => number < firstSegment);
        for (int i = 0; i < numbers.Count; i++)
        {
            if (numbers[i] - last - 1 is > 0 and var missing)
            {
                string reason = missing == 1 ? "the file is missing" : $"this segment and the next {missing - 1} are missing";
                segments.Quarantine(WalSegmentName.PathOf(directory, last + 1), 0, 0, reason);
            }

            long endBytes = segments.TryReplay(numbers[i], isLast: i == numbers.Count - 1, cancellationToken);
            (last, lastLengthBytes) = endBytes > 0 ? (numbers[i], endBytes) : (numbers[i] - 1, lastLengthBytes);
        }

        bool isIntactBeforeEnd = segments.Quarantined.Count == 0;
        if (durableEnd is { } end && end.Id >= firstSegment && (last, lastLengthBytes).CompareTo((end.Id, end.LengthBytes)) < 0
            && WalSegmentName.PathOf(directory, end.Id) is var path && !segments.Quarantined.Exists(range => range.Path == path))
        {
            string reason = numbers.Contains(end.Id) ? "the file is truncated or its end is invalid" : "the file is missing";
            segments.Quarantine(path, last == end.Id ? lastLengthBytes : 0, end.LengthBytes, reason);
        }

        if (last < firstSegment && hasLast)
        {
            using var reader = new WalSegmentReader(files, directory, last);
            lastLengthBytes = reader.FindEnd();
        }
        else if (last < firstSegment && durableEnd is { } flushed && flushed.Id == -last)
        {
            lastLengthBytes = flushed.LengthBytes;
        }

        metrics.Replayed(records.SampleCount);
        if (records.RecordCount > 0)
        {
            logger.Replayed(directory, firstSegment, last, records.RecordCount, records.SeriesCount, records.SampleCount);
        }

        return new WalReplayResult
        {
            LastSegment = last,
            LastSegmentLengthBytes = lastLengthBytes,
            HighestSequence = new SequenceNumber(records.HighestSequence),
            Records = records.RecordCount,
            Series = records.SeriesCount,
            Samples = records.SampleCount,
            HasDeletions = records.HasDeletions,
            PositionMarks = records.PositionMarks,
            TornBytes = segments.TornBytes,
            FormerBytes = segments.FormerBytes,
            Quarantined = segments.Quarantined,
            IsIntactBeforeEnd = isIntactBeforeEnd,
        };
    }
}
