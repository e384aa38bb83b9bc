using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Samples;
using Tsdb.Storage.Records;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Wal.Replay;

/// <summary>Replays a shard's WAL at startup, distinguishing a torn tail from corruption (docs/formats.md#wal).</summary>
/// <remarks>
/// Every segment but the last was fsynced before the next was created, so anything unreadable in it is corruption. In the last segment it is corruption if a
/// later record shows that the offset was durable; otherwise it is a torn write, and the WAL ends there.
/// </remarks>
internal sealed class WalReplay
{
    private readonly IFileSystem _files;
    private readonly string _directory;
    private readonly uint _shard;
    private readonly ILogger _logger;
    private readonly WalMetrics _metrics;
    private readonly bool _repairs;
    private readonly Action<long>? _onReplayed;
    private readonly WalRecordReplay _records;
    private readonly List<WalQuarantinedRange> _quarantined = [];
    private long _tornBytes;
    private long _formerBytes;
    private bool _hasPreloadedSeries; // all SERIES records after the first corruption have been applied

    private WalReplay(
        IFileSystem files,
        string directory,
        int shard,
        IWalVisitor visitor,
        ILogger logger,
        WalMetrics metrics,
        bool repairs,
        SlotSet knownSlots,
        Action<long>? onReplayed)
    {
        _files = files;
        _directory = directory;
        _shard = (uint)shard;
        _logger = logger;
        _metrics = metrics;
        _repairs = repairs;
        _onReplayed = onReplayed;
        _records = new WalRecordReplay(visitor, knownSlots);
    }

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
    /// <param name="durableEnd">The segment and offset up to which records are known to have been durable; null if unknown.</param>
    /// <param name="cancellationToken">Ends the replay between records.</param>
    /// <exception cref="DataFolderException">A newer version wrote the WAL.</exception>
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
        return new WalReplay(files, directory, shard, visitor, logger, metrics, repairs, knownSlots ?? new SlotSet(), onReplayed)
            .ReplayAll(firstSegment, durableEnd, cancellationToken);
    }

    private WalReplayResult ReplayAll(long firstSegment, FileCheck? durableEnd, CancellationToken cancellationToken)
    {
        List<long> numbers = WalSegmentName.List(_files, _directory);
        long last = firstSegment - 1;
        long lastLengthBytes = 0;
        bool hasLast = numbers.Contains(last); // covered by a checkpoint
        numbers.RemoveAll(number => number < firstSegment);
        for (int i = 0; i < numbers.Count; i++)
        {
            ReportMissing(last + 1, numbers[i]);
            long endBytes = TryReplay(numbers[i], i == numbers.Count - 1 ? null : numbers[i + 1], cancellationToken);
            if (endBytes > 0)
            {
                lastLengthBytes = endBytes;
                last = numbers[i];
            }
            else
            {
                last = numbers[i] - 1;
            }
        }

        bool isIntactBeforeEnd = _quarantined.Count == 0;
        if (durableEnd is { } end && end.Id >= firstSegment && (last, lastLengthBytes).CompareTo((end.Id, end.LengthBytes)) < 0
            && WalSegmentName.PathOf(_directory, end.Id) is var path && !_quarantined.Exists(range => range.Path == path))
        {
            string reason = numbers.Contains(end.Id) ? "the file is truncated or its end is invalid" : "the file is missing";
            Quarantine(path, last == end.Id ? lastLengthBytes : 0, end.LengthBytes, reason);
        }

        if (last < firstSegment && hasLast)
        {
            using var reader = new WalSegmentReader(_files, _directory, last);
            lastLengthBytes = reader.FindEnd();
        }

        _metrics.Replayed(_records.SampleCount);
        if (_records.RecordCount > 0)
        {
            _logger.Replayed(_directory, firstSegment, last, _records.RecordCount, _records.SeriesCount, _records.SampleCount);
        }

        return new WalReplayResult
        {
            LastSegment = last,
            LastSegmentLengthBytes = lastLengthBytes,
            HighestSequence = new SequenceNumber(_records.HighestSequence),
            Records = _records.RecordCount,
            Series = _records.SeriesCount,
            Samples = _records.SampleCount,
            HasDeletions = _records.HasDeletions,
            PositionMarks = _records.PositionMarks,
            TornBytes = _tornBytes,
            FormerBytes = _formerBytes,
            Quarantined = _quarantined,
            IsIntactBeforeEnd = isIntactBeforeEnd,
        };
    }

    /// <summary>Replays a segment; returns the end offset of its records, or 0 if it no longer exists.</summary>
    private long TryReplay(long number, long? nextNumber, CancellationToken cancellationToken)
    {
        try
        {
            return nextNumber is { } next ? ReplayEarlier(number, next, cancellationToken) : ReplayLast(number, cancellationToken);
        }
        catch (UnreadableException error)
        {
            // The file's metadata is unreadable. Leave the file in place: another reader or a later startup may succeed.
            Quarantine(error.Path, 0, 0, "the entire file is unreadable");
            PreloadSeries(number + 1, WalFormat.SegmentHeaderBytes, cancellationToken);
            return WalFormat.SegmentHeaderBytes;
        }
    }

    /// <summary>Replays a non-final segment and returns the end of its records.</summary>
    private long ReplayEarlier(long number, long nextNumber, CancellationToken cancellationToken)
    {
        using var reader = new WalSegmentReader(_files, _directory, number);
        long endBytes = TryReadHeader(reader) ? ReplayRecords(reader, isLast: false, cancellationToken) : reader.LengthBytes;
        long lengthBytes = LengthRecordedByNext(number, nextNumber);
        if (endBytes < lengthBytes)
        {
            Quarantine(reader.Path, endBytes, lengthBytes, reader.LengthBytes < lengthBytes ? "the file is truncated" : "the range is zero-filled");
        }

        return endBytes;
    }

    /// <summary>Replays the last segment and truncates its torn tail. Returns its new length, or 0 if it was empty and is deleted.</summary>
    private long ReplayLast(long number, CancellationToken cancellationToken)
    {
        string path;
        long endBytes = 0;
        using (var reader = new WalSegmentReader(_files, _directory, number))
        {
            path = reader.Path;
            if (WasCreated(reader))
            {
                endBytes = TryReadHeader(reader) ? ReplayRecords(reader, isLast: true, cancellationToken) : reader.LengthBytes;
            }

            ReportTail(reader, endBytes);
        }

        bool isEmpty = endBytes <= WalFormat.SegmentHeaderBytes;
        if (_repairs)
        {
            RepairTail(path, endBytes, isEmpty);
        }

        return isEmpty ? 0 : endBytes;
    }

    private void ReportTail(WalSegmentReader reader, long endBytes)
    {
        long writtenBytes = Math.Max(0, reader.WrittenBytes - endBytes);
        if (writtenBytes > 0 && reader.FormerNumber != 0)
        {
            // A torn write cannot be distinguished from the stale bytes of a recycled file.
            _formerBytes = writtenBytes;
            _logger.StaleTailTruncated(reader.Path, endBytes, writtenBytes, reader.FormerNumber);
        }
        else if (writtenBytes > 0)
        {
            _tornBytes = writtenBytes;
            _metrics.Torn(writtenBytes);
            _logger.TornTail(reader.Path, endBytes, writtenBytes);
        }
        else if (reader.LengthBytes > endBytes)
        {
            _logger.PreallocationTruncated(reader.Path, endBytes, reader.LengthBytes - endBytes);
        }
    }

    // A segment without a valid header is corrupt if it is unreadable or a record shows that the header was durable; otherwise a crash interrupted its
    // creation.
    private static bool WasCreated(WalSegmentReader reader) =>
        WalSegmentHeader.TryRead(reader.Read(0, WalFormat.SegmentHeaderBytes), out _, out _)
        || reader.IsUnreadable(0, WalFormat.SegmentHeaderBytes)
        || reader.IsDurable(0, WalFormat.SegmentHeaderBytes);

    /// <summary>Reads a segment's header. Returns false, and quarantines the whole file, if it belongs to another WAL.</summary>
    private bool TryReadHeader(WalSegmentReader reader)
    {
        if (!WalSegmentHeader.TryRead(reader.Read(0, WalFormat.SegmentHeaderBytes), out WalSegmentHeader header, out uint version))
        {
            // The records need only the number, which is also in the name.
            Quarantine(reader.Path, 0, Math.Min(WalFormat.SegmentHeaderBytes, reader.LengthBytes), "the segment header is invalid");
            return true;
        }

        if (version > WalFormat.Version)
        {
            throw new DataFolderException(
                reader.Path,
                $"{reader.Path} has format version {version}; this release reads up to version {WalFormat.Version}. Open it with a newer release.");
        }

        if (header.Number != reader.Number || header.Shard != _shard)
        {
            string reason = $"the file is segment {header.Number} of shard {header.Shard}";
            Quarantine(reader.Path, 0, reader.LengthBytes, reason);
            return false;
        }

        _records.Observe(header.BaseSequence);
        return true;
    }

    /// <summary>Replays a segment's records and returns their end: the start of a torn tail or of preallocated space, or the end of the file.</summary>
    private long ReplayRecords(WalSegmentReader reader, bool isLast, CancellationToken cancellationToken)
    {
        long offsetBytes = WalFormat.SegmentHeaderBytes;
        _onReplayed?.Invoke(offsetBytes);
        while (offsetBytes < reader.WrittenBytes)
        {
            cancellationToken.ThrowIfCancellationRequested();
            long nextBytes;
            string? corruption;
            if (reader.TryReadRecord(offsetBytes, out WalRecordHeader header, out ReadOnlySpan<byte> record))
            {
                nextBytes = offsetBytes + header.TotalBytes;
                corruption = _records.Apply(header, record, reader.Path, offsetBytes);
            }
            else
            {
                nextBytes = reader.FindNext(offsetBytes);
                if (isLast && !reader.IsUnreadable(offsetBytes, nextBytes) && !reader.IsDurable(offsetBytes, nextBytes))
                {
                    break;
                }

                corruption = reader.DescribeCorruption(offsetBytes, nextBytes);
                PreloadSeries(reader.Number, nextBytes, cancellationToken);
            }

            if (corruption is not null)
            {
                Quarantine(reader.Path, offsetBytes, nextBytes, corruption);
            }

            _onReplayed?.Invoke(nextBytes - offsetBytes);
            offsetBytes = nextBytes;
        }

        _onReplayed?.Invoke(Math.Max(0, reader.LengthBytes - offsetBytes));
        return offsetBytes;
    }

    /// <summary>After corruption, applies all later SERIES records early: samples between a lost record and its copy need the copy.</summary>
    private void PreloadSeries(long number, long offsetBytes, CancellationToken cancellationToken)
    {
        if (_hasPreloadedSeries)
        {
            return;
        }

        _hasPreloadedSeries = true;
        foreach (long later in WalSegmentName.List(_files, _directory).Where(later => later >= number))
        {
            try
            {
                using var segment = new WalSegmentReader(_files, _directory, later);
                PreloadSeries(segment, later == number ? offsetBytes : WalFormat.SegmentHeaderBytes, cancellationToken);
            }
            catch (UnreadableException)
            {
                // Reported when replay reaches the segment.
            }
        }
    }

    private void PreloadSeries(WalSegmentReader segment, long offsetBytes, CancellationToken cancellationToken)
    {
        while (offsetBytes < segment.WrittenBytes)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (segment.TryReadRecord(offsetBytes, out WalRecordHeader header, out ReadOnlySpan<byte> record))
            {
                _records.ApplySeriesEarly(header, record);
                offsetBytes += header.TotalBytes;
            }
            else
            {
                offsetBytes = segment.FindNext(offsetBytes);
            }
        }
    }

    // A file truncated at a record boundary looks intact, but the next segment's header records its length.
    private long LengthRecordedByNext(long number, long nextNumber)
    {
        if (nextNumber != number + 1)
        {
            return 0;
        }

        try
        {
            using var next = new WalSegmentReader(_files, _directory, nextNumber);
            return WalSegmentHeader.TryRead(next.Read(0, WalFormat.SegmentHeaderBytes), out WalSegmentHeader header, out _) && header.Number == nextNumber
                ? header.PreviousLengthBytes
                : 0;
        }
        catch (UnreadableException)
        {
            return 0;
        }
    }

    private void ReportMissing(long firstMissing, long found)
    {
        if (firstMissing < found)
        {
            string reason = found - firstMissing == 1 ? "the file is missing" : $"this segment and the next {found - firstMissing - 1} are missing";
            Quarantine(WalSegmentName.PathOf(_directory, firstMissing), 0, 0, reason);
        }
    }

    private void Quarantine(string path, long offsetBytes, long endBytes, string reason)
    {
        _quarantined.Add(new WalQuarantinedRange(path, offsetBytes, endBytes, reason));
        _metrics.Quarantined(endBytes - offsetBytes);
        _logger.Quarantined(path, offsetBytes, endBytes, reason);
    }

    // A non-final segment must be durable, so truncate and fsync this one before the next is created.
    private void RepairTail(string path, long endBytes, bool isEmpty)
    {
        if (isEmpty)
        {
            _files.DeleteFile(path);
            _files.SyncDirectory(_directory);
            return;
        }

        using IWritableFile file = _files.OpenForWriting(path);
        if (file.LengthBytes > endBytes)
        {
            file.SetLength(endBytes);
        }

        file.Sync();
    }
}
