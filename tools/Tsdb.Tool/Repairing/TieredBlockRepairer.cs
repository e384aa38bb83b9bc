using Tsdb.Model.Files;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Repair;
using Tsdb.Storage.Files;
using Tsdb.Storage.Snapshots;
using Tsdb.Storage.Tiering.Store;
using Tsdb.Tool.Tiering;

namespace Tsdb.Tool.Repairing;

/// <summary>Repairs the objects of a tiered block from its local files and from the parity in the tier. Used by one thread.</summary>
/// <param name="blocks">The blocks of a data directory with a tier, whose lock the caller holds.</param>
/// <param name="report">Receives a message for each action.</param>
internal sealed class TieredBlockRepairer(BlockFiles blocks, Action<string> report)
{
    private readonly StorageTier _tier = blocks.Tier!;
    private readonly IFileSystem _files = blocks.Files;

    /// <summary>Verifies the tier's copy of a block whose local files are intact, and repairs it for all data directories that share it.</summary>
    public async Task<TieredBlockState> RepairAsync(BlockMeta block, CancellationToken cancellationToken)
    {
        blocks.CreateTemporary(out DataDirectory staged);
        try
        {
            new SharedFiles(_files, cancellationToken)
                .Share(Path.Combine(blocks.PathOf(block.Id), BlockNames.Index), Path.Combine(staged.Path, BlockNames.Index));
            TieredBlockState state = await RepairChunksAsync(block, staged.Path, cancellationToken);
            if (state is TieredBlockState.Missing or TieredBlockState.Corrupt)
            {
                return state;
            }

            if (!await _tier.Files.MatchesAsync(TieredFile.IndexOf(block), onPart: null, cancellationToken))
            {
                await _tier.Files.UploadAsync(_files, staged.Path, TieredFile.IndexOf(block), isSkipped: _ => false, cancellationToken);
                report($"The index of block {block.Id} was corrupt in the storage tier and has been uploaded again.");
                state = TieredBlockState.Repaired;
            }

            if (await new TierVerifier(_tier).VerifyMetaAndParityAsync(block, cancellationToken) is [var corruption, ..])
            {
                await RewriteMetaAndParityAsync(block, staged.Path, cancellationToken);
                report($"{corruption.Message}. It has been rebuilt.");
                state = TieredBlockState.Repaired;
            }

            return state;
        }
        finally
        {
            _files.DeleteDirectory(staged.Path);
        }
    }

    // The parity covers the files of the block that was uploaded.
    private async Task<TieredBlockState> RepairChunksAsync(BlockMeta block, string directory, CancellationToken cancellationToken)
    {
        var chunks = TieredFile.ChunksOf(block);
        string? missing = chunks.FindMissingPart(await _tier.Store.ListAsync(ObjectNames.DirectoryOf(chunks.Block), cancellationToken));
        if (await _tier.Files.DownloadAsync(chunks, _files, Path.Combine(directory, BlockNames.Chunks), cancellationToken))
        {
            return TieredBlockState.Intact;
        }

        foreach (string name in (string[])[BlockNames.Meta, BlockNames.Parity])
        {
            _files.Replace(Path.Combine(directory, name), await _tier.Store.TryReadAsync(ObjectNames.FileOf(chunks.Block, name), cancellationToken));
        }

        int pages = BlockRepairer.Repair(_files, directory).Count;

        // Zeros must not take the place of an object that may still arrive.
        if (missing is not null && !Matches(Path.Combine(directory, BlockNames.Chunks), block.Chunks))
        {
            report($"{_tier.Store.Address}/{missing} is missing. Block {block.Id} needs it for samples from {block.Range}.");
            return TieredBlockState.Missing;
        }

        if (pages > 0)
        {
            await _tier.Files.UploadAsync(_files, directory, chunks, isSkipped: _ => false, cancellationToken);
            report($"{pages} corrupt pages of block {block.Id} in the storage tier have been restored from {BlockNames.Parity}.");
        }

        return await _tier.Files.MatchesAsync(chunks, onPart: null, cancellationToken) ? TieredBlockState.Repaired : TieredBlockState.Corrupt;
    }

    private bool Matches(string path, FileDigest digest)
    {
        using IReadableFile file = _files.OpenForReading(path);
        using var merkle = new MerkleTree();
        byte[] buffer = new byte[TierStore.ExtentBytes];
        for (long offset = 0; file.Read(offset, buffer) is > 0 and int length; offset += length)
        {
            merkle.Append(buffer.AsSpan(0, length));
        }

        return merkle.Finish() == digest.MerkleRoot;
    }

    // The parity covers the metadata, so they are replaced together.
    private async Task RewriteMetaAndParityAsync(BlockMeta block, string directory, CancellationToken cancellationToken)
    {
        BlockMeta uploaded = block with { Id = block.FilesId, Tier = null, Replaces = [], Deletions = [], ForeignBytes = 0 };
        _files.Replace(Path.Combine(directory, BlockNames.Meta), BlockMetaFile.Encode(uploaded));
        BlockRepairer.ReplaceParity(_files, directory, uploaded);
        foreach (string name in (string[])[BlockNames.Parity, BlockNames.Meta])
        {
            await _tier.Store.WriteAsync(ObjectNames.FileOf(block.Tier!.Id, name), _files.ReadWhole(Path.Combine(directory, name)), cancellationToken);
        }
    }
}

/// <summary>The state of a block's objects after a repair.</summary>
internal enum TieredBlockState
{
    Intact,
    Repaired,

    /// <summary>Chunks are corrupt beyond the parity.</summary>
    Corrupt,

    /// <summary>A part of the chunks does not exist.</summary>
    Missing,
}
