using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Compaction;
using Tsdb.Storage.Files;
using Tsdb.Storage.Flushing;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage;

/// <summary>Does at closing the flushes, compactions and retention for which a short-lived program does not leave the background loops enough time.</summary>
internal sealed class ClosingMaintenance(
    Shard[] shards, FlushWorker flushing, CompactionWorker compaction, DataDirectory directory, IFileSystem files, TimeSpan memtableAge, TimeProvider time)
{
    /// <summary>So many samples are flushed. Fewer are cheaper to load and checkpoint in each run than a small block is to compact.</summary>
    public const long FlushedSamples = 1 << 18;

    /// <summary>Each run starts a WAL segment. So many are flushed, whatever their size.</summary>
    public const int FlushedSegments = 64;

    // Compaction may read this much, and twice what the program has written: about 15 s of work for a program that wrote one row.
    private const long CompactedSamples = 32 << 20;

    // The background loops have kept up with a longer run, and its shutdown has a deadline.
    private static readonly TimeSpan ShortRun = TimeSpan.FromMinutes(10);

    private readonly long _started = time.GetTimestamp();

    /// <summary>Runs what is due. A failure is logged by its worker, and leaves the samples in the WAL or in their blocks.</summary>
    public async Task RunAsync()
    {
        bool isShort = time.GetElapsedTime(_started) < ShortRun;
        long appended = shards.Sum(shard => shard.Appended.Floats + shard.Appended.Others);
        long inMemory = shards.SelectMany(shard => shard.Memtables.OldestFirst).Sum(memtable => memtable.SampleCount);
        bool isLoad = isShort && Math.Max(appended, inMemory) >= FlushedSamples;
        try
        {
            if (isLoad || Array.Exists(shards, HasOldLog))
            {
                await flushing.FlushAllAsync(CancellationToken.None).ConfigureAwait(false);
                await Task.WhenAll(shards.Select(shard => shard.TrimWalAsync(CancellationToken.None))).ConfigureAwait(false);
            }

            if (isShort)
            {
                await compaction.CatchUpAsync(CompactedSamples + (2 * appended), sealsFlushed: isLoad).ConfigureAwait(false);
            }
        }
        catch (Exception failure) when (failure is UnavailableException or IOException or UnauthorizedAccessException)
        {
            // Closing must succeed on a full or failed disk. The next run tries again.
        }
    }

    // The age of a memtable starts again with each run, so the files have to tell it. A wrong clock only moves a flush.
    private bool HasOldLog(Shard shard)
    {
        if (shard.OldestUnflushed is null)
        {
            return false;
        }

        string wal = directory.WalOf(shard.Index);
        long[] segments = [.. WalSegmentName.List(files, wal).Where(segment => segment >= shard.FirstSegment)];
        DateTimeOffset written = segments is [var first, _, ..] ? files.LastWriteTimeOf(WalSegmentName.PathOf(wal, first)) : DateTimeOffset.MinValue;
        return segments.Length >= FlushedSegments || (written != DateTimeOffset.MinValue && time.GetUtcNow() - written >= memtableAge);
    }
}
