using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Blocks.Repair;
using Tsdb.Storage.Compaction;
using Tsdb.Storage.Files;
using Tsdb.Storage.Tiering;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Tool.Tiering;

/// <summary>Moves the blocks of a restore to a storage tier as they arrive. Used by one caller, who can resume after any interruption.</summary>
internal sealed class RestoreTier : IDisposable
{
    private readonly IFileSystem _files;
    private readonly StorageTier _tier;
    private readonly BlockFiles _blocks;
    private readonly TierHolder _holder;
    private readonly TierWindows _windows;

    /// <summary>Opens the tier.</summary>
    /// <param name="files">The disk.</param>
    /// <param name="directory">The new data directory.</param>
    /// <param name="address">The tier.</param>
    /// <param name="after">The age from which a block is due.</param>
    public RestoreTier(IFileSystem files, DataDirectory directory, TierAddress address, TimeSpan after)
    {
        (_files, _tier) = (files, DirectoryTier.Open(files, directory, address));
        _blocks = new BlockFiles(directory, files, TimeProvider.System, Random.Shared, NullLogger.Instance) { Tier = _tier };
        _holder = new TierHolder(_blocks, directory, manifest: null, TimeProvider.System, NullLogger.Instance);
        _windows = new TierWindows(after, CompactionTiers.Longest, long.MaxValue, TimeProvider.System);
    }

    /// <summary>The number of blocks that are in the tier.</summary>
    public int Count { get; private set; }

    /// <summary>Returns true if an earlier attempt has moved the block in a directory.</summary>
    public bool Has(string directory)
    {
        if (BlockMetaFile.TryRead(_files, Path.Combine(directory, BlockNames.Meta)) is not { Tier: not null } tiered)
        {
            return false;
        }

        Evict(tiered);
        return true;
    }

    /// <summary>Moves a restored block if it is due. A block that was corrupt when it was backed up stays local.</summary>
    public async Task AddIfDueAsync(BlockMeta meta, CancellationToken cancellationToken)
    {
        if (meta is not { RollupNs: 0, Level: > 0 } || !_windows.IsDue(meta) || _windows.IsSpanning(meta))
        {
            return;
        }

        Block? block = null;
        try
        {
            block = _blocks.Open(meta.Id);
            TierLocation location = await new BlockUploader(_blocks, _holder).UploadAsync(block, cancellationToken);
            meta = meta with { FormatVersion = Math.Max(meta.FormatVersion, BlockMeta.DictionaryFormatVersion), Tier = location };
        }
        catch (CorruptionException)
        {
            return;
        }
        finally
        {
            block?.Release();
        }

        _files.Replace(Path.Combine(_blocks.PathOf(meta.Id), BlockNames.Meta), BlockMetaFile.Encode(meta));
        Evict(meta);
        await _holder.PublishAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _holder.Dispose();
        _tier.Dispose();
    }

    private void Evict(BlockMeta tiered)
    {
        _files.DeleteFile(Path.Combine(_blocks.PathOf(tiered.Id), BlockNames.Chunks));
        BlockRepairer.ReplaceParity(_files, _blocks.PathOf(tiered.Id), tiered);
        Count++;
    }
}
