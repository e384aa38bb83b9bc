using System.Runtime.CompilerServices;
using Tsdb.Model.Files;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Files;
using Tsdb.Storage.Head.Checkpoints;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Retention;

/// <summary>Measures what a data directory needs beside the data of its blocks, so that the size limit can count it. Safe for concurrent use.</summary>
/// <remarks>Without a limit, it reads no file (docs/decisions/0119).</remarks>
/// <param name="files">The file system; only read.</param>
/// <param name="directory">The data directory.</param>
/// <param name="published">Its blocks.</param>
/// <param name="shards">Its shards.</param>
/// <param name="share">The limit, and the WAL's share of it.</param>
/// <param name="listStateFiles">Lists the state files, as relative paths.</param>
internal sealed class SpaceBudget(
    IFileSystem files, DataDirectory directory, PublishedBlocks published, Shard[] shards, WalShare share, Func<IEnumerable<string>> listStateFiles)
{
    private readonly ConditionalWeakTable<BlockMeta, StrongBox<long>> _sideFileBytes = [];
    private long _headBytesAtFlush;
    private bool _hadBacklog;
    private volatile bool _isBacklogFlushed;

    public WalShare Share => share;

    /// <summary>True if there is a limit, and the flushed WAL that is held for readers exceeds a quarter of it.</summary>
    public bool HoldsTooMuchWal => share.IsLimited && shards.Sum(HeldWalBytes) > share.LimitBytes / 4;

    /// <summary>The space that the output of the running compaction needs until its inputs are deleted.</summary>
    public long CompactionBytes
    {
        private get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Called after each round of flushes while there is a limit. Set before the flushes start.</summary>
    public Action OnFlushed { private get; set; } = () => { };

    /// <summary>Returns the size that a limit leaves to the blocks.</summary>
    /// <param name="limitBytes">The limit; <see cref="long.MaxValue"/> for none.</param>
    /// <param name="isDiskFull">True if writes or flushes wait for disk space.</param>
    public long BlockLimit(long limitBytes, bool isDiskFull)
    {
        if (limitBytes == long.MaxValue)
        {
            return limitBytes;
        }

        BlockMeta[] blocks = [.. BlockExpiry.MetasOf(published)];
        long otherBytes = listStateFiles().Sum(name => SizeOf(Path.Combine(directory.Path, name)))
            + blocks.Sum(SideFileBytes)
            + Math.Max(HeadBytes(), Volatile.Read(ref _headBytesAtFlush))
            + Math.Min(CompactionBytes, limitBytes / 5); // a larger one rewrites a block from before the limit

        // A WAL that predates the limit is about to be flushed, so it is worth no history unless the disk is full.
        long minKeptBytes = _isBacklogFlushed ? limitBytes / 2 : limitBytes;
        long keptBytes = blocks.Sum(ExpiredBlocks.SizeOf);
        int count = 0;
        foreach (BlockMeta oldest in ExpiredBlocks.Beyond(Math.Max(0, limitBytes - otherBytes), blocks))
        {
            long restBytes = keptBytes - ExpiredBlocks.SizeOf(oldest);
            bool isForced = keptBytes > limitBytes || (isDiskFull && count == 0); // one at a time, since a flush may need little
            if (!isForced && restBytes < minKeptBytes)
            {
                break;
            }

            keptBytes = restBytes;
            count++;
        }

        return count == 0 ? limitBytes : keptBytes;
    }

    /// <summary>Called by the flush loop before each round. The WAL is at its largest now, and will grow back to that.</summary>
    public void BeforeFlush()
    {
        _hadBacklog = Array.Exists(shards, shard => shard.HasWalBacklog);
        if (share.IsLimited && _isBacklogFlushed && Array.Exists(shards, shard => !shard.Memtables.Frozen.IsEmpty))
        {
            Volatile.Write(ref _headBytesAtFlush, HeadBytes());
        }
    }

    /// <summary>Called by the flush loop after each round, with its failure if there was one.</summary>
    public async Task AfterFlushAsync(Exception? failure, CancellationToken cancellationToken)
    {
        if (!share.IsLimited)
        {
            return;
        }

        if (failure?.GetBaseException() is IOException error && files.IsDiskFull(error) && TryDeleteCheckpoints())
        {
            return; // the next round may succeed without deleting a block
        }

        if (failure is null && !_hadBacklog && !_isBacklogFlushed)
        {
            await Task.WhenAll(shards.Select(shard => shard.TrimWalAsync(cancellationToken))).ConfigureAwait(false);
            _isBacklogFlushed = true;
        }

        OnFlushed();
    }

    // The WAL with its checkpoints, and room to write each shard's memtable once more, as a block or a checkpoint. Neither is much larger than its WAL.
    private long HeadBytes()
    {
        long walBytes = shards.Sum(shard => SizeOf(directory.WalOf(shard.Index)));
        return walBytes + Math.Min(walBytes, shards.Sum(shard => shard.Memtables.OldestFirst.Max(memtable => memtable.ArenaBytes)));
    }

    private long HeldWalBytes(Shard shard)
    {
        string log = directory.WalOf(shard.Index);
        IEnumerable<long> flushed = WalSegmentName.List(files, log).Where(segment => segment < shard.LogReaders.FirstUnflushed);
        return flushed.Sum(segment => SizeOf(WalSegmentName.PathOf(log, segment)));
    }

    private long SideFileBytes(BlockMeta block) => _sideFileBytes.GetValue(block, meta =>
    {
        string path = Path.Combine(directory.Blocks, meta.Id.ToString());
        return new StrongBox<long>(SizeOf(Path.Combine(path, BlockNames.Parity)) + SizeOf(Path.Combine(path, BlockNames.Meta)));
    }).Value;

    private long SizeOf(string path)
    {
        try
        {
            return files.DirectoryExists(path) ? files.List(path).Sum(name => SizeOf(Path.Combine(path, name))) : files.LengthOf(path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return 0; // deleted since it was listed, or its owner reports the error
        }
    }

    // Checkpoints only speed up a restart, since the WAL has the same samples.
    private bool TryDeleteCheckpoints()
    {
        string[] logs = [.. shards.Select(shard => directory.WalOf(shard.Index))];
        bool hasAny = Array.Exists(logs, log => CheckpointName.List(files, log).Count > 0);
        Array.ForEach(logs, log => CheckpointName.DeleteUpTo(published.Files.Files, log, long.MaxValue));
        return hasAny;
    }
}
