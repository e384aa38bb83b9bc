using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Wal.Replay;

/// <summary>Replays single segments for <see cref="WalReplay"/>, distinguishing a torn tail from corruption.</summary>
/// <remarks>
/// Every segment but the last was fsynced before the next was created, so anything unreadable in it is corruption. In the last segment it is corruption if a
/// later record shows that the offset was durable; otherwise it is a torn write, and the WAL ends there, or at the start of its group.
/// </remarks>
internal sealed class WalSegmentReplay(
    IFileSystem files, string directory, int shard, WalRecordReplay records, ILogger logger, WalMetrics metrics, bool repairs, Action<long>? onReplayed)
{
    private bool _hasPreloadedSeries; // all SERIES records after the first corruption have been applied

    public List<WalQuarantinedRange> Quarantined { get; } = [];

    public long TornBytes { get; private set; }

    public long FormerBytes { get; private set; }

    /// <summary>Replays a segment; returns the end offset of its records, or 0 if it no longer exists.</summary>
    public long TryReplay(long number, bool isLast, CancellationToken cancellationToken)
    {
        try
        {
            return isLast ? ReplayLast(number, cancellationToken) : ReplayEarlier(number, cancellationToken);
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
    private long ReplayEarlier(long number, CancellationToken cancellationToken)
    {
        using var reader = new WalSegmentReader(files, directory, number);
        long endBytes = TryReadHeader(reader) ? ReplayRecords(reader, isLast: false, cancellationToken) : reader.LengthBytes;
        long lengthBytes = WalSegmentReader.RecordedLength(files, directory, number); // a file truncated at a record boundary looks intact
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
        using (var reader = new WalSegmentReader(files, directory, number))
        {
            path = reader.Path;
            if (WasCreated(reader))
            {
                endBytes = TryReadHeader(reader) ? ReplayRecords(reader, isLast: true, cancellationToken) : reader.LengthBytes;
            }

            ReportTail(reader, endBytes);
        }

        bool isEmpty = endBytes <= WalFormat.SegmentHeaderBytes;
        if (repairs)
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
            FormerBytes = writtenBytes;
            logger.StaleTailTruncated(reader.Path, endBytes, writtenBytes, reader.FormerNumber);
        }
        else if (writtenBytes > 0)
        {
            TornBytes = writtenBytes;
            metrics.Torn(writtenBytes);
            logger.TornTail(reader.Path, endBytes, writtenBytes);
        }
        else if (reader.LengthBytes > endBytes)
        {
            logger.PreallocationTruncated(reader.Path, endBytes, reader.LengthBytes - endBytes);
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

        if (header.Number != reader.Number || header.Shard != shard)
        {
            string reason = $"the file is segment {header.Number} of shard {header.Shard}";
            Quarantine(reader.Path, 0, reader.LengthBytes, reason);
            return false;
        }

        records.Observe(header.BaseSequence);
        return true;
    }

    /// <summary>Replays a segment's records and returns their end: the start of a torn tail or of preallocated space, or the end of the file.</summary>
    private long ReplayRecords(WalSegmentReader reader, bool isLast, CancellationToken cancellationToken)
    {
        long offsetBytes = WalFormat.SegmentHeaderBytes;
        onReplayed?.Invoke(offsetBytes);
        while (offsetBytes < reader.WrittenBytes)
        {
            cancellationToken.ThrowIfCancellationRequested();
            long nextBytes;
            string? corruption;
            if (reader.TryReadRecord(offsetBytes, out WalRecordHeader header, out ReadOnlySpan<byte> record))
            {
                nextBytes = offsetBytes + header.TotalBytes;
                int groupCount = isLast ? GroupPayload.CountIn(header, record[WalFormat.RecordHeaderBytes..]) : 0;
                corruption = records.Apply(header, record, reader.Path, offsetBytes);
                if (reader.EndsWithin(nextBytes, groupCount))
                {
                    break;
                }
            }
            else
            {
                nextBytes = reader.FindNext(offsetBytes);
                if (isLast && reader.IsTorn(offsetBytes, nextBytes))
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

            onReplayed?.Invoke(nextBytes - offsetBytes);
            offsetBytes = nextBytes;
        }

        onReplayed?.Invoke(Math.Max(0, reader.LengthBytes - offsetBytes));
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
        foreach (long later in WalSegmentName.List(files, directory).Where(later => later >= number))
        {
            try
            {
                using var segment = new WalSegmentReader(files, directory, later);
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
                records.ApplySeriesEarly(header, record);
                offsetBytes += header.TotalBytes;
            }
            else
            {
                offsetBytes = segment.FindNext(offsetBytes);
            }
        }
    }

    public void Quarantine(string path, long offsetBytes, long endBytes, string reason)
    {
        Quarantined.Add(new WalQuarantinedRange(path, offsetBytes, endBytes, reason));
        metrics.Quarantined(endBytes - offsetBytes);
        logger.Quarantined(path, offsetBytes, endBytes, reason);
    }

    // A non-final segment must be durable, so truncate and fsync this one before the next is created.
    private void RepairTail(string path, long endBytes, bool isEmpty)
    {
        if (isEmpty)
        {
            files.DeleteFile(path);
            files.SyncDirectory(directory);
            return;
        }

        using IWritableFile file = files.OpenForWriting(path);
        if (file.LengthBytes > endBytes)
        {
            file.SetLength(endBytes);
        }

        file.Sync();
    }
}
