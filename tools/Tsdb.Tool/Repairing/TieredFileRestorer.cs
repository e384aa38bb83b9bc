using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Repair;
using Tsdb.Storage.Files;
using Tsdb.Storage.Tiering;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Tool.Repairing;

/// <summary>Restores the local files of tiered blocks from the storage tier. Used by one thread.</summary>
/// <param name="blocks">The blocks of a data directory with a tier, whose lock the caller holds.</param>
/// <param name="directory">The data directory.</param>
/// <param name="report">Receives a message for each action.</param>
internal sealed class TieredFileRestorer(BlockFiles blocks, DataDirectory directory, Action<string> report)
{
    private readonly StorageTier _tier = blocks.Tier!;
    private readonly IFileSystem _files = blocks.Files;
    private IReadOnlyList<StoredHolder>? _holders;

    /// <summary>Restores the index and the metadata of a corrupt or missing block.</summary>
    /// <param name="id">The block.</param>
    /// <param name="listed">All blocks in the MANIFEST.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>False if the block is not tiered, or the tier has no intact copy of these files.</returns>
    public async Task<bool> TryRestoreAsync(BlockId id, IEnumerable<BlockId> listed, CancellationToken cancellationToken)
    {
        string block = blocks.PathOf(id);
        if ((blocks.TryReadMeta(id) ?? await TryFindMetaAsync(id, listed, cancellationToken)) is not { Tier: not null } meta)
        {
            return false;
        }

        string downloaded = Path.Combine(block, BlockNames.Index + ".tmp");
        _files.CreateDirectory(block);
        _files.DeleteFile(downloaded);
        if (!await _tier.Files.DownloadAsync(TieredFile.IndexOf(meta), _files, downloaded, cancellationToken))
        {
            _files.DeleteFile(downloaded);
            return false;
        }

        _files.Rename(downloaded, Path.Combine(block, BlockNames.Index));
        _files.Replace(Path.Combine(block, BlockNames.Meta), BlockMetaFile.Encode(meta));
        BlockRepairer.ReplaceParity(_files, block, meta);
        _files.SyncDirectory(directory.Blocks);
        report($"The local files of block {id} were corrupt or missing, and have been restored from the storage tier.");
        return true;
    }

    private async Task<BlockMeta?> TryFindMetaAsync(BlockId id, IEnumerable<BlockId> listed, CancellationToken cancellationToken)
    {
        if (_files.FileExists(Path.Combine(blocks.PathOf(id), BlockNames.Chunks)))
        {
            return null;
        }

        // A local id is unique, so any holder that has it describes this block.
        _holders ??= await StoredHolder.ReadAllAsync(_tier.Store, cancellationToken);
        HeldBlock? held = _holders.SelectMany(holder => holder.Content.Local).FirstOrDefault(block => block.Id == id);
        if ((held?.TierId ?? FindUpload(id, listed)) is not { } tierId)
        {
            return _holders.Select(holder => holder.Error).OfType<UnavailableException>().FirstOrDefault() is { } outage ? throw outage : null;
        }

        try
        {
            BlockMeta uploaded = await _tier.Files.ReadMetaAsync(tierId, cancellationToken);
            return (held ?? HeldBlock.Of(uploaded, tierId) with { Id = id }).Restore(uploaded);
        }
        catch (CorruptionException corruption)
        {
            report($"{corruption.Message}.");
            return null;
        }
    }

    // A holder of release 0.3.0 has no local ids. A single server uploads one block at a time, and generates the local id when the upload has finished.
    private BlockId? FindUpload(BlockId id, IEnumerable<BlockId> listed)
    {
        BlockId? own = TierFile.TryRead(_files, directory)?.Holder;
        return _holders!.FirstOrDefault(holder => holder.Id == own)?.Content is { Node: null } holder
            && holder.Blocks.Keys.Where(upload => holder.Keeps(upload) && upload.Created <= id.Created).Max(upload => (BlockId?)upload) is { } last
            && !holder.Local.Any(block => block.TierId == last) && !listed.Any(block => blocks.TryReadMeta(block)?.Tier?.Id == last)
                ? last
                : null;
    }
}
