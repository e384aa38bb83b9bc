using Microsoft.Extensions.Logging;
using Tsdb.Model.Files;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Chunks.Reading;
using Tsdb.Storage.Files;
using Tsdb.Storage.Head.Memtable;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.State;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Threads;
using Tsdb.Storage.Tombstones;

namespace Tsdb.Storage.Head.Checkpoints;

/// <summary>Writes the checkpoints of all shards and deletes obsolete ones. Calls for the same shard must not be concurrent.</summary>
/// <param name="dataDirectory">The data directory.</param>
/// <param name="files">The file system.</param>
/// <param name="tombstones">Persisted before a checkpoint is published, because the checkpoint may omit deleted samples.</param>
/// <param name="state">The checkpoints of the state.</param>
/// <param name="time">The clock.</param>
/// <param name="metrics">Counts checkpoints and failures.</param>
/// <param name="log">Logs each checkpoint.</param>
internal sealed class Checkpointer(
    DataDirectory dataDirectory, IFileSystem files, TombstoneStore tombstones, StateCheckpoints state, TimeProvider time, WalMetrics metrics, ILogger log)
{
    private readonly LogThrottle _notDeleted = new(time);

    /// <summary>Checkpoints a shard, unless its memtable is empty or about to be flushed. I/O errors are logged, not thrown.</summary>
    public async Task WriteAsync(Shard shard, CancellationToken cancellationToken)
    {
        if (shard.TryBeginCheckpoint() is not { } source)
        {
            return;
        }

        try
        {
            if (source.LogPosition == 0 && files.FileExists(CheckpointName.PathOf(dataDirectory.WalOf(shard.Index), source.TailSegment)))
            {
                return; // nothing was written since this checkpoint was loaded
            }

            long started = time.GetTimestamp();

            // The covered segments must be durable: if the checkpoint is lost, they are replayed as non-final segments.
            await shard.WaitAsync(source.LogPosition, Durability.Always, cancellationToken).ConfigureAwait(false);
            string path = CheckpointName.PathOf(dataDirectory.WalOf(shard.Index), source.TailSegment);
            long lengthBytes = await DedicatedThread.RunAsync(() => Write(path, shard.Index, source, cancellationToken)).ConfigureAwait(false);

            // The checkpoint may include series created meanwhile, which later WAL records do not define again. Make their series records durable before
            // publishing, or losing the checkpoint would leave their samples without labels.
            await shard.WaitAsync(shard.LogPosition, Durability.Always, cancellationToken).ConfigureAwait(false);
            await DedicatedThread.RunAsync(() => Publish(shard, path)).ConfigureAwait(false);
            metrics.Checkpointed(lengthBytes);
            StorageLog.Checkpointed(log, shard.Index, source.Memtable.SampleCount, lengthBytes, time.GetElapsedTime(started).TotalMilliseconds);
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            metrics.CheckpointFailed();
            if (DirectoryMissingException.FindIn(failure) is { } gone)
            {
                StorageLog.DirectoryMissing(log, gone.Message);
            }
            else
            {
                // No data is lost: it is all in the WAL.
                StorageLog.CheckpointFailed(log, shard.Index, failure);
            }
        }
        finally
        {
            source.Memtable.Release();
        }
    }

    /// <summary>Call before a shard's replay starts later in its WAL, which in the first shard holds the state records.</summary>
    public void PrepareToSkipWal(Shard shard)
    {
        if (shard.Index == 0)
        {
            state.Write();
        }
    }

    /// <summary>Deletes the checkpoints of flushed memtables.</summary>
    /// <param name="shard">The shard.</param>
    /// <param name="firstSegmentKept">The first WAL segment still needed.</param>
    public void DeleteObsolete(int shard, long firstSegmentKept)
    {
        try
        {
            CheckpointName.DeleteUpTo(files, dataDirectory.WalOf(shard), firstSegmentKept);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            if (_notDeleted.IsDue())
            {
                StorageLog.CheckpointNotDeleted(log, shard, failure);
            }
        }
    }

    private long Write(string path, int shard, CheckpointSource source, CancellationToken cancellationToken)
    {
        string temporary = CheckpointName.TemporaryOf(path);
        files.DeleteFile(temporary);
        long lengthBytes = WriteContent(temporary, shard, source, cancellationToken);

        // Verify the checkpoint by reading it back before it supersedes the previous one.
        using IReadableFile written = files.OpenForReading(temporary);
        CheckpointReader.Read(written, shard, source.FirstSegment, source.TailSegment, new CheckpointCheck(rebuildsLabels: false), cancellationToken);
        return lengthBytes;
    }

    private void Publish(Shard shard, string path)
    {
        string directory = Path.GetDirectoryName(path)!;
        tombstones.Record();
        PrepareToSkipWal(shard);
        files.Rename(CheckpointName.TemporaryOf(path), path);
        files.SyncDirectory(directory);
        List<long> all = CheckpointName.List(files, directory);
        if (all.Count > 2)
        {
            CheckpointName.DeleteUpTo(files, directory, all[^3]);
        }
    }

    private long WriteContent(string path, int shard, CheckpointSource source, CancellationToken cancellationToken)
    {
        var header = new CheckpointHeader(
            (uint)shard, source.FirstSegment, source.TailSegment, source.MinSequence, source.LastSequence, source.Series.NextSlot);
        using var writer = new CheckpointWriter(files.CreateFile(path), header);
        ReadOnlySpan<uint> slots = source.Slots().Items;
        writer.WriteSeries(source.Series, slots);
        using var chunks = new CheckpointChunks(source.Memtable);
        foreach (uint slot in slots)
        {
            cancellationToken.ThrowIfCancellationRequested();
            writer.AddChunks(slot, chunks.Of(slot));
        }

        if (source.Memtable.HasOpaque)
        {
            WriteOpaque(source.Memtable, slots, writer, cancellationToken);
        }

        writer.Complete();
        return writer.LengthBytes;
    }

    private static void WriteOpaque(ShardMemtable memtable, ReadOnlySpan<uint> slots, CheckpointWriter writer, CancellationToken cancellationToken)
    {
        var leaves = new List<ChunkSlice>();
        var reader = new MergedOpaqueReader();
        foreach (uint slot in slots)
        {
            cancellationToken.ThrowIfCancellationRequested();
            leaves.Clear();
            memtable.CollectOpaque(slot, TimeRange.All, rank: 0, leaves);
            reader.Reset(leaves, TimeRange.All);
            while (reader.MoveNext())
            {
                if (!reader.ShadowedInteger.IsEmpty)
                {
                    writer.AddOpaque(slot, reader.TimestampNs, reader.ShadowedInteger);
                }

                writer.AddOpaque(slot, reader.TimestampNs, reader.Encoded);
            }
        }
    }
}
