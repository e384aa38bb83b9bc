using Tsdb.Model.Files;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Databases;
using Tsdb.Storage.Exemplars;
using Tsdb.Storage.Files;
using Tsdb.Storage.Head.Checkpoints;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Metadata;
using Tsdb.Storage.Tombstones;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Snapshots;

/// <summary>
/// What belongs to a data folder wherever it goes: the one list of it, for snapshots and backups. Everything else (the lock, queries under way, what was put
/// aside, snapshots) stays behind.
/// </summary>
internal static class FolderContent
{
    /// <summary>The file in which a server keeps the names and limits of its tenants.</summary>
    public const string TenantsName = "TENANTS";

    /// <summary>The file in which a server keeps its access tokens. It is replaced whole, and may be missing.</summary>
    public const string TokensName = "TOKENS";

    /// <summary>The files beside the MANIFEST, each a header and records; they grow while the folder is open. Any may be missing.</summary>
    public static IReadOnlyList<string> RecordFiles { get; } = [MetadataFile.Name, ExemplarFile.Name, TombstoneFile.Name, TombstoneFile.CopyName,
        DatabaseFile.Name, DatabaseFile.UnlabelledName, TenantsName];

    /// <summary>The files of a block; they never change. Blocks of earlier versions have no parity.</summary>
    public static IReadOnlyList<string> BlockFiles { get; } = [BlockNames.Chunks, BlockNames.Index, BlockNames.Meta, BlockNames.Parity];

    /// <summary>
    /// All files of a folder that nobody changes meanwhile, as paths in it: the blocks', which may be missing where a block is damaged, the logs', those of
    /// records, the tokens, and last the MANIFEST.
    /// </summary>
    public static IEnumerable<string> List(IFileSystem files, DataFolder folder, ManifestState state)
    {
        IEnumerable<string> blocks =
            from id in state.Blocks
            from name in BlockFiles
            let path = Path.Combine(folder.Blocks, id.ToString(), name)
            where name != BlockNames.Parity || files.FileExists(path)
            select path;
        IEnumerable<string> logs =
            from shard in Enumerable.Range(0, state.ShardCount)
            let log = folder.WalOf(shard)
            let firstSegment = Math.Max(1, state.FirstSegmentOf(shard))
            from path in Segments(files, log, firstSegment, long.MaxValue).Select(number => WalSegmentName.PathOf(log, number))
                .Concat(Checkpoints(files, log, firstSegment, long.MaxValue).Select(tail => CheckpointName.PathOf(log, tail)))
            select path;
        IEnumerable<string> records =
            RecordFiles.Append(TokensName).Append(ManifestFile.Name).Select(name => Path.Combine(folder.Path, name)).Where(files.FileExists);
        return blocks.Concat(logs).Concat(records).Select(path => Path.GetRelativePath(folder.Path, path));
    }

    /// <summary>The segments that one shard's log needs, ascending.</summary>
    /// <param name="files">The disk.</param>
    /// <param name="directory">The log's directory; may be missing.</param>
    /// <param name="firstSegment">The first segment the MANIFEST needs.</param>
    /// <param name="endSegment">The first segment that is not wanted.</param>
    public static IEnumerable<long> Segments(IFileSystem files, string directory, long firstSegment, long endSegment) =>
        WalSegmentName.List(files, directory).Where(number => number >= firstSegment && number < endSegment);

    /// <summary>
    /// The tail segments of the checkpoints that stand for some of these segments. They only save time, and each may be deleted at any moment.
    /// </summary>
    public static IEnumerable<long> Checkpoints(IFileSystem files, string directory, long firstSegment, long endSegment) =>
        CheckpointName.List(files, directory).Where(tail => tail > firstSegment && tail <= endSegment);
}
