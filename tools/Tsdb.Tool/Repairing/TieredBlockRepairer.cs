using Tsdb.Model.Files;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Repair;
using Tsdb.Storage.Files;
using Tsdb.Storage.Snapshots;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Tool.Repairing;

/// <summary>Repairs the two copies of a tiered block's index from each other, and its chunks from the parity in the tier. Used by one thread.</summary>
/// <param name="blocks">The blocks of a data directory with a tier, whose lock the caller holds.</param>
/// <param name="report">Receives a message for each action.</param>
internal sealed class TieredBlockRepairer(BlockFiles blocks, Action<string> report)
{
    private readonly StorageTier _tier = blocks.Tier!;
    private readonly IFileSystem _files = blocks.Files;

    /// <summary>Replaces the local index by the one in the tier, unless that is corrupt.</summary>
    public async Task<bool> TryRestoreIndexAsync(BlockMeta block, CancellationToken cancellationToken)
    {
        string path = Path.Combine(blocks.PathOf(block.Id), BlockNames.Index);
        string downloaded = path + ".tmp";
        _files.DeleteFile(downloaded);
        if (!await _tier.Files.DownloadAsync(TieredFile.IndexOf(block), _files, downloaded, cancellationToken))
        {
            _files.DeleteFile(downloaded);
            return false;
        }

        _files.Rename(downloaded, path);
        _files.SyncDirectory(blocks.PathOf(block.Id));
        report($"The {BlockNames.Index} of block {block.Id} was corrupt and has been restored from the storage tier.");
        return true;
    }

    /// <summary>Verifies the tier's copy of a block whose local files are intact, and repairs it for all data directories that share it.</summary>
    /// <returns>Whether something was repaired, and whether the chunks are intact now.</returns>
    public async Task<(bool IsRepaired, bool IsIntact)> RepairAsync(BlockMeta block, CancellationToken cancellationToken)
    {
        bool hasCorruptIndex = !await _tier.Files.MatchesAsync(TieredFile.IndexOf(block), onPart: null, cancellationToken);
        if (hasCorruptIndex)
        {
            await _tier.Files.UploadAsync(_files, blocks.PathOf(block.Id), TieredFile.IndexOf(block), isSkipped: _ => false, cancellationToken);
            report($"The index of block {block.Id} was corrupt in the storage tier and has been uploaded again.");
        }

        blocks.CreateTemporary(out DataDirectory staged);
        try
        {
            string chunks = Path.Combine(staged.Path, BlockNames.Chunks);
            return await _tier.Files.DownloadAsync(TieredFile.ChunksOf(block), _files, chunks, cancellationToken)
                ? (hasCorruptIndex, true)
                : (true, await TryRepairChunksAsync(block, staged.Path, cancellationToken));
        }
        finally
        {
            _files.DeleteDirectory(staged.Path);
        }
    }

    // The parity covers the files of the block that was uploaded.
    private async Task<bool> TryRepairChunksAsync(BlockMeta block, string directory, CancellationToken cancellationToken)
    {
        var chunks = TieredFile.ChunksOf(block);
        new SharedFiles(_files, cancellationToken).Share(Path.Combine(blocks.PathOf(block.Id), BlockNames.Index), Path.Combine(directory, BlockNames.Index));
        foreach (string name in (string[])[BlockNames.Meta, BlockNames.Parity])
        {
            _files.Replace(Path.Combine(directory, name), await _tier.Store.TryReadAsync(ObjectNames.FileOf(chunks.Block, name), cancellationToken));
        }

        int pages = BlockRepairer.Repair(_files, directory).Count;
        if (pages > 0)
        {
            await _tier.Files.UploadAsync(_files, directory, chunks, isSkipped: _ => false, cancellationToken);
            report($"{pages} corrupt pages of block {block.Id} in the storage tier have been restored from {BlockNames.Parity}.");
        }

        return await _tier.Files.MatchesAsync(chunks, onPart: null, cancellationToken);
    }
}
