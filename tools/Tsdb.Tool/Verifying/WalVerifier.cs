using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Samples;
using Tsdb.Storage.Files;
using Tsdb.Storage.Head.Checkpoints;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Records;
using Tsdb.Storage.Snapshots;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Wal.Format;
using Tsdb.Storage.Wal.Replay;
using Tsdb.Tool.Inspecting;

namespace Tsdb.Tool.Verifying;

/// <summary>Verifies the WALs and checkpoints as startup would read them, read-only. Used by one thread.</summary>
/// <remarks>A torn write at the end of a WAL is not corruption: a server may be writing there.</remarks>
/// <param name="files">The disk; only read.</param>
/// <param name="dataDirectory">The data directory.</param>
/// <param name="report">Receives corruption findings.</param>
/// <param name="stats">Receives progress.</param>
internal sealed class WalVerifier(IFileSystem files, DataDirectory dataDirectory, InspectionReport report, VerifyStats stats)
{
    private const int Attempts = 5; // an attempt fails when a server deletes a segment that is being read

    /// <summary>Verifies every WAL.</summary>
    /// <param name="state">The MANIFEST state; null if it is corrupt, in which case each WAL is read from its oldest segment.</param>
    /// <param name="cancellationToken">Cancels verification.</param>
    public void Verify(ManifestState? state, CancellationToken cancellationToken)
    {
        int shards = state?.ShardCount ?? (files.DirectoryExists(dataDirectory.Wal) ? files.List(dataDirectory.Wal).Count(DataDirectory.IsWalShard) : 0);
        for (int shard = 0; shard < shards; shard++)
        {
            for (int attempt = 1; !TryVerify(shard, isLast: attempt == Attempts, cancellationToken) && attempt < Attempts; attempt++)
            {
            }
        }
    }

    /// <summary>Returns the last write in the blocks and WALs of a data directory.</summary>
    public static SequenceNumber FindLastWrite(IFileSystem files, DataDirectory directory)
    {
        using var metrics = new WalMetrics();
        ManifestState state = Manifest.Read(files, directory.Path);
        return Enumerable.Range(0, state.ShardCount).Select(LastIn).Append(state.LastSequence).Max();

        SequenceNumber LastIn(int shard) => WalReplay.Run(
            files, directory.WalOf(shard), shard, Math.Max(1, state.FirstSegmentOf(shard)), new NullWalVisitor(), NullLogger.Instance, metrics,
            repairs: false).HighestSequence;
    }

    private bool TryVerify(int shard, bool isLast, CancellationToken cancellationToken)
    {
        long firstSegment = FirstSegmentOf(shard);
        var found = new List<CorruptionException>();
        try
        {
            VerifySegments(shard, firstSegment, found, cancellationToken);
            VerifyCheckpoints(shard, firstSegment, found, cancellationToken);
        }
        catch (FileNotFoundException) when (!isLast)
        {
            return false;
        }

        // The server may have recycled the affected segments in the meantime; if so, read the WAL again.
        if (found.Count > 0 && !isLast && FirstSegmentOf(shard) != firstSegment)
        {
            return false;
        }

        found.ForEach(report.AddCorruption);
        return true;
    }

    private void VerifySegments(int shard, long firstSegment, List<CorruptionException> found, CancellationToken cancellationToken)
    {
        string directory = dataDirectory.WalOf(shard);
        using var metrics = new WalMetrics();
        WalReplayResult result = WalReplay.Run(
            files, directory, shard, firstSegment, new NullWalVisitor(), NullLogger.Instance, metrics,
            repairs: false, onReplayed: stats.Read, durableEnd: CheckFile.TryRead(files, dataDirectory.WalEndOf(shard)), cancellationToken: cancellationToken);
        found.AddRange(result.Quarantined.Select(range =>
            new CorruptionException(range.Path, range.OffsetBytes, $"{range.Reason} (up to byte {range.EndBytes})")));
        foreach (long _ in DirectoryContent.Segments(files, directory, firstSegment, long.MaxValue))
        {
            stats.Finish(FileKind.Segment);
        }
    }

    private void VerifyCheckpoints(int shard, long firstSegment, List<CorruptionException> found, CancellationToken cancellationToken)
    {
        string directory = dataDirectory.WalOf(shard);
        foreach (long tailSegment in DirectoryContent.Checkpoints(files, directory, firstSegment, long.MaxValue))
        {
            try
            {
                using IReadableFile file = files.OpenDamaged(CheckpointName.PathOf(directory, tailSegment));
                CheckpointReader.Read(file, shard, firstSegment, tailSegment, new CheckpointCheck(rebuildsLabels: true), cancellationToken);
                stats.Read(file.LengthBytes);
                stats.Finish(FileKind.Checkpoint);
            }
            catch (CorruptionException corruption)
            {
                found.Add(corruption);
            }
        }
    }

    private long FirstSegmentOf(int shard) => Manifest.TryRead(files, dataDirectory.Path) is { } state
        ? Math.Max(1, state.FirstSegmentOf(shard))
        : WalSegmentName.List(files, dataDirectory.WalOf(shard)).FirstOrDefault(defaultValue: 1);
}
