using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Files;
using Tsdb.Storage.Head.Checkpoints;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Wal.Format;
using Tsdb.Storage.Wal.Writing;

namespace Tsdb.Storage.Snapshots;

/// <summary>
/// Makes snapshots of an open data folder: folders that can be opened like any other and share its files. Safe for concurrent use, beside writes, flushes
/// and merges.
/// </summary>
/// <remarks>
/// Nothing is flushed: what is in memory goes along as log, whose segments are completed first and never touched again. Which blocks and segments belong
/// together is decided while no edit can enter the MANIFEST; blocks are held until they are shared (docs/decisions/0018).
/// </remarks>
/// <param name="folder">The open folder.</param>
/// <param name="published">Its blocks.</param>
/// <param name="shards">Its shards.</param>
/// <param name="sequence">Tells the last write.</param>
/// <param name="time">The clock.</param>
/// <param name="log">Told of each snapshot.</param>
internal sealed class SnapshotWriter(DataFolder folder, PublishedBlocks published, Shard[] shards, SequenceCounter sequence, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan RetryAfterFailure = TimeSpan.FromSeconds(5);

    private readonly IFileSystem _files = published.Files.Files;

    /// <summary>Makes a snapshot that holds everything appended before, and perhaps some of what is appended meanwhile.</summary>
    /// <param name="withMemory">False leaves out what is in no block yet.</param>
    /// <param name="cancellationToken">Gives up; nothing is left behind.</param>
    /// <exception cref="UnavailableException">The disk is full or refuses, and nothing is left behind.</exception>
    public async Task<Snapshot> CreateAsync(bool withMemory, CancellationToken cancellationToken)
    {
        long started = time.GetTimestamp();
        long[] endSegments = await Task.WhenAll(shards.Select(shard => shard.SealLogAsync(cancellationToken))).ConfigureAwait(false);
        string name = SnapshotNames.Of(published.Files.NewId(), time.GetUtcNow());
        var unfinished = new DataFolder(Path.Combine(folder.Snapshots, SnapshotNames.TemporaryOf(name)));
        string finished = Path.Combine(folder.Snapshots, name);
        try
        {
            int blocks = Write(unfinished, endSegments, withMemory, cancellationToken);
            _files.Rename(unfinished.Path, finished);
            _files.SyncDirectory(folder.Snapshots);
            StorageLog.Snapshot(log, finished, blocks, time.GetElapsedTime(started).TotalMilliseconds);
            return new Snapshot(finished, endSegments);
        }
        catch (Exception failure)
        {
            Delete(unfinished.Path);
            Delete(finished);
            if (failure is IOException or UnauthorizedAccessException)
            {
                throw new UnavailableException($"The snapshot could not be made, and nothing is left of it: {failure.Message}", RetryAfterFailure, failure);
            }

            throw;
        }
    }

    private int Write(DataFolder snapshot, long[] endSegments, bool withMemory, CancellationToken cancellationToken)
    {
        _files.CreateDirectory(snapshot.Blocks);
        _files.SyncDirectory(folder.Path);
        var shared = new SharedFiles(_files, cancellationToken);
        shared.CopyTokens(folder, snapshot); // before the tenants, which a server saves first: no token names a tenant that the snapshot lacks
        var blocks = new List<Block>();
        try
        {
            ManifestEdit? content;
            while ((content = published.Manifest.WhileUnchanged(state => TryBegin(state, snapshot, endSegments, withMemory, blocks, shared))) is null)
            {
                // An edit was recorded and readers are about to see its blocks.
                cancellationToken.ThrowIfCancellationRequested();
                Thread.Yield();
            }

            foreach (BlockId id in content.Added)
            {
                cancellationToken.ThrowIfCancellationRequested();
                ShareBlock(id, snapshot, shared);
            }

            foreach (ShardEdit log in content.Shards)
            {
                EndLog(log, snapshot);
            }

            _files.SyncDirectory(snapshot.Blocks);
            _files.SyncDirectory(snapshot.Wal);
            Manifest.Create(_files, snapshot.Path, content);
            return blocks.Count;
        }
        finally
        {
            blocks.ForEach(block => block.Release());
        }
    }

    private IEnumerable<FencedBlock> Fenced => published.Sets.SelectMany(set => set.Fenced);

    /// <summary>
    /// Shares what may be gone or different after the next edit of the MANIFEST, and holds the blocks. Null when readers see other blocks than the MANIFEST
    /// names.
    /// </summary>
    private ManifestEdit? TryBegin(
        ManifestState state, DataFolder snapshot, long[] endSegments, bool withMemory, List<Block> blocks, SharedFiles shared)
    {
        foreach (BlockSet set in published.Sets)
        {
            var held = new List<Block>();
            set.Hold(TimeRange.All, held);
            blocks.AddRange(held);
        }

        if (!state.Blocks.SetEquals(blocks.Select(block => block.Meta.Id).Concat(Fenced.Select(block => block.Id))))
        {
            blocks.ForEach(block => block.Release());
            blocks.Clear();
            return null;
        }

        var logs = new ShardEdit[endSegments.Length];
        for (int shard = 0; shard < logs.Length; shard++)
        {
            long firstSegment = withMemory ? Math.Max(1, state.FirstSegmentOf(shard)) : endSegments[shard];
            ShareLog(shard, firstSegment, endSegments[shard], snapshot, shared);
            logs[shard] = new ShardEdit(shard, firstSegment, state.NextSlotOf(shard));
        }

        foreach (string name in FolderContent.RecordFiles)
        {
            shared.CopyRecords(Path.Combine(folder.Path, name), Path.Combine(snapshot.Path, name));
        }

        return state.ToEdit() with { Shards = logs, LastSequence = sequence.Last };
    }

    private void ShareLog(int shard, long firstSegment, long endSegment, DataFolder snapshot, SharedFiles shared)
    {
        string from = folder.WalOf(shard);
        string to = snapshot.WalOf(shard);
        _files.CreateDirectory(to);
        foreach (long number in FolderContent.Segments(_files, from, firstSegment, endSegment))
        {
            shared.Share(WalSegmentName.PathOf(from, number), WalSegmentName.PathOf(to, number));
        }

        foreach (long tailSegment in FolderContent.Checkpoints(_files, from, firstSegment, endSegment))
        {
            TryShareCheckpoint(CheckpointName.PathOf(from, tailSegment), CheckpointName.PathOf(to, tailSegment), shared);
        }
    }

    // Replay knows a segment that another follows as whole: damage at its end is then never taken for an unfinished write. So one without records follows
    // the last.
    private void EndLog(ShardEdit log, DataFolder snapshot)
    {
        string directory = snapshot.WalOf(log.Shard);
        List<long> segments = WalSegmentName.List(_files, directory);
        if (segments.Count > 0)
        {
            using IReadableFile last = _files.OpenForReading(WalSegmentName.PathOf(directory, segments[^1]));
            var header = new WalSegmentHeader((uint)log.Shard, segments[^1] + 1, sequence.Last.Value, log.FirstSegmentKept, last.LengthBytes);
            using var end = WalSegment.Create(_files, directory, header, roomBytes: 0);
            end.Sync();
        }

        _files.SyncDirectory(directory);
    }

    private static void TryShareCheckpoint(string path, string newPath, SharedFiles shared)
    {
        try
        {
            shared.Share(path, newPath);
        }
        catch (FileNotFoundException)
        {
            // Deleted since it was listed: the log has the same samples.
        }
    }

    private void ShareBlock(BlockId id, DataFolder snapshot, SharedFiles shared)
    {
        string from = Path.Combine(folder.Blocks, id.ToString());
        string to = Path.Combine(snapshot.Blocks, id.ToString());
        _files.CreateDirectory(to);
        bool isFenced = Fenced.Any(block => block.Id == id); // then it goes along as it is, and may lack a file
        foreach (string name in FolderContent.BlockFiles.Where(name => (!isFenced && name != BlockNames.Parity) || _files.FileExists(Path.Combine(from, name))))
        {
            shared.Share(Path.Combine(from, name), Path.Combine(to, name));
        }

        _files.SyncDirectory(to);
    }

    private void Delete(string snapshot)
    {
        try
        {
            _files.DeleteDirectory(snapshot);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // What went wrong first is what the caller hears, and the next start clears away what is not complete.
        }
    }
}
