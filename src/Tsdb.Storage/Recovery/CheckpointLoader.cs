using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Head.Checkpoints;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Storage.Recovery;

/// <summary>Loads the newest readable checkpoint of a shard. Thread-safe.</summary>
/// <param name="files">The file system.</param>
/// <param name="metrics">Counts corrupt checkpoints.</param>
/// <param name="log">Logs corrupt checkpoints.</param>
internal sealed class CheckpointLoader(IFileSystem files, WalMetrics metrics, ILogger log)
{
    /// <summary>Reads a shard's checkpoint, and deletes those that are obsolete.</summary>
    /// <param name="directory">The shard's WAL directory.</param>
    /// <param name="shard">Its index.</param>
    /// <param name="firstSegment">The first WAL segment that the MANIFEST still needs.</param>
    /// <param name="newReplayer">Creates an empty replayer.</param>
    /// <param name="cancellationToken">Cancels the load.</param>
    /// <returns>A replayer with the checkpoint's contents, or an empty one, and the first segment to replay into it.</returns>
    public (ShardReplayer Replayer, long TailSegment) Load(
        string directory, int shard, long firstSegment, Func<ShardReplayer> newReplayer, CancellationToken cancellationToken)
    {
        CheckpointName.DeleteUpTo(files, directory, firstSegment);
        List<long> tailSegments = CheckpointName.List(files, directory);
        for (int i = tailSegments.Count - 1; i >= 0; i--)
        {
            ShardReplayer replayer = newReplayer();
            if (TryLoad(directory, shard, firstSegment, tailSegments[i], replayer, cancellationToken))
            {
                return (replayer, tailSegments[i]);
            }

            replayer.Discard();
        }

        return (newReplayer(), firstSegment);
    }

    private bool TryLoad(
        string directory, int shard, long firstSegment, long tailSegment, ShardReplayer replayer, CancellationToken cancellationToken)
    {
        try
        {
            CheckpointReader.Read(files, directory, shard, firstSegment, tailSegment, replayer, cancellationToken);
            return true;
        }
        catch (CorruptionException corruption)
        {
            metrics.CheckpointCorrupt();
            StorageLog.CheckpointCorrupt(log, corruption.Message.TrimEnd('.'));
            string path = CheckpointName.PathOf(directory, tailSegment);
            files.Rename(path, CheckpointName.QuarantinePathOf(path));
            return false;
        }
    }
}
