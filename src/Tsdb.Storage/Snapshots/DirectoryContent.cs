using Tsdb.Model.Files;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Files;
using Tsdb.Storage.Head.Checkpoints;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Records;
using Tsdb.Storage.StateFiles;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Snapshots;

/// <summary>The single list of the files that snapshots and backups include. The lock, active queries, quarantine and snapshots are excluded.</summary>
internal static class DirectoryContent
{
    /// <summary>The immutable files of a block. Blocks from earlier versions have no parity file, and tiered ones no chunks.</summary>
    public static IReadOnlyList<string> BlockFiles { get; } = [BlockNames.Chunks, BlockNames.Index, BlockNames.Meta, BlockNames.Parity];

    /// <summary>
    /// Lists the relative paths of all files of a directory that is not being modified: block files (which a corrupt block may lack), WAL files, state files,
    /// and last the MANIFEST.
    /// </summary>
    public static IEnumerable<string> List(IFileSystem files, DataDirectory dataDirectory, ManifestState state)
    {
        IEnumerable<string> blocks =
            from id in state.Blocks
            from name in BlockFiles
            let path = Path.Combine(dataDirectory.Blocks, id.ToString(), name)
            where name != BlockNames.Parity || files.FileExists(path)
            select path;
        IEnumerable<string> logs =
            from shard in Enumerable.Range(0, state.ShardCount)
            let log = dataDirectory.WalOf(shard)
            let firstSegment = Math.Max(1, state.FirstSegmentOf(shard))
            from path in Segments(files, log, firstSegment, long.MaxValue).Select(number => WalSegmentName.PathOf(log, number))
                .Concat(Checkpoints(files, log, firstSegment, long.MaxValue).Select(tail => CheckpointName.PathOf(log, tail)))
            select path;
        IEnumerable<string> records = StateFileTable.All.Where(file => file.IsCopied).Select(file => file.PathIn(dataDirectory.Path)).Where(files.FileExists);
        IEnumerable<string> checks =
            from path in records.Concat(Enumerable.Range(0, state.ShardCount).Select(dataDirectory.WalEndOf))
            where CheckFile.TryRead(files, path) is not null
            select path + CheckFile.Extension;
        return blocks.Concat(logs).Concat(checks).Concat(records).Select(path => Path.GetRelativePath(dataDirectory.Path, path));
    }

    /// <summary>The segments that one shard's WAL needs, ascending.</summary>
    /// <param name="files">The file system.</param>
    /// <param name="directory">The WAL directory; may be missing.</param>
    /// <param name="firstSegment">The first segment the MANIFEST needs.</param>
    /// <param name="endSegment">The exclusive upper bound.</param>
    public static IEnumerable<long> Segments(IFileSystem files, string directory, long firstSegment, long endSegment) =>
        WalSegmentName.List(files, directory).Where(number => number >= firstSegment && number < endSegment);

    /// <summary>
    /// The tail segments of the checkpoints that cover some of these segments. Checkpoints only speed up replay and may be deleted at any time.
    /// </summary>
    public static IEnumerable<long> Checkpoints(IFileSystem files, string directory, long firstSegment, long endSegment) =>
        CheckpointName.List(files, directory).Where(tail => tail > firstSegment && tail <= endSegment);
}
