using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Wal.Format;
using Tsdb.Storage.Wal.Replay;

namespace Tsdb.Storage.Recovery;

/// <summary>Finds the oldest timestamp in the WALs of a data directory, so that queries that end before it need not wait for replay. Thread-safe.</summary>
/// <remarks>
/// Scans the WALs once, on first use, decoding only timestamps. Checkpoints contain nothing that the WALs do not. If a record cannot be decoded, the horizon is
/// the minimum timestamp, so that no incomplete result is returned.
/// </remarks>
/// <param name="dataDirectory">The data directory.</param>
/// <param name="files">The file system.</param>
/// <param name="state">Provides the first segment of each WAL.</param>
internal sealed class WalHorizon(DataDirectory dataDirectory, IFileSystem files, ManifestState state)
{
    private readonly Lock _gate = new();
    private long? _oldestTimeNs; // guarded by _gate

    /// <summary>A lower bound on the timestamps in the WALs; the maximum timestamp if they are empty.</summary>
    public long OldestTimeNs
    {
        get
        {
            lock (_gate)
            {
                return _oldestTimeNs ??= Find();
            }
        }
    }

    private long Find()
    {
        long oldestNs = long.MaxValue;
        var columns = new WalSampleColumns();
        var payloads = new WalPayloadReader();
        for (int shard = 0; shard < state.ShardCount; shard++)
        {
            string directory = dataDirectory.WalOf(shard);
            foreach (long number in WalSegmentName.List(files, directory).Where(number => number >= state.FirstSegmentOf(shard)))
            {
                oldestNs = Math.Min(oldestNs, OldestOf(directory, number, columns, payloads));
            }
        }

        return oldestNs;
    }

    private long OldestOf(string directory, long number, WalSampleColumns columns, WalPayloadReader payloads)
    {
        try
        {
            using var segment = new WalSegmentReader(files, directory, number);
            return OldestOf(segment, columns, payloads);
        }
        catch (UnreadableException)
        {
            return long.MaxValue; // replay skips this segment too
        }
    }

    private static long OldestOf(WalSegmentReader segment, WalSampleColumns columns, WalPayloadReader payloads)
    {
        long oldestNs = long.MaxValue;
        for (long offsetBytes = WalFormat.SegmentHeaderBytes; offsetBytes < segment.WrittenBytes;)
        {
            if (!segment.TryReadRecord(offsetBytes, out WalRecordHeader header, out ReadOnlySpan<byte> record))
            {
                offsetBytes = segment.FindNext(offsetBytes);
                continue;
            }

            offsetBytes += header.TotalBytes;
            oldestNs = Math.Min(oldestNs, OldestOf(header, record, columns, payloads));
        }

        return oldestNs;
    }

    private static long OldestOf(in WalRecordHeader header, ReadOnlySpan<byte> record, WalSampleColumns columns, WalPayloadReader payloads)
    {
        switch (header.Type)
        {
            case WalRecordType.Series or WalRecordType.Mark:
                return long.MaxValue;
            case WalRecordType.Samples or WalRecordType.Opaque when payloads.TryRead(header, record, out ReadOnlySpan<byte> payload)
                && WalSamplesPayload.TryReadTimestamps(payload, columns):
                long oldestNs = long.MaxValue;
                foreach (long timestampNs in columns.TimestampsNs)
                {
                    oldestNs = Math.Min(oldestNs, timestampNs);
                }

                return oldestNs;
            default:
                return long.MinValue;
        }
    }
}
