using Tsdb.Model.Errors;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Files;
using Tsdb.Storage.Snapshots;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Storage.Tiering;

/// <summary>The index for a new tiered block, in a temporary directory that <see cref="Dispose"/> deletes. Not thread-safe.</summary>
internal sealed class StagedIndex : IDisposable
{
    private readonly BlockFiles _blocks;
    private readonly DataDirectory _directory;
    private readonly string _path;

    /// <summary>Creates the directory, without an index.</summary>
    public StagedIndex(BlockFiles blocks)
    {
        _blocks = blocks;
        blocks.CreateTemporary(out _directory);
        _path = Path.Combine(_directory.Path, BlockNames.Index);
    }

    /// <summary>Takes the index of a block that the caller holds.</summary>
    public void Share(Block block) => new SharedFiles(_blocks.Files, CancellationToken.None).Share(block.IndexFile.Path, _path);

    /// <summary>Downloads the index of a tiered block.</summary>
    /// <exception cref="CorruptionException">The copy in the tier is corrupt.</exception>
    public async Task DownloadAsync(BlockMeta tiered, CancellationToken cancellationToken)
    {
        StorageTier tier = _blocks.Tier!;
        if (!await tier.Files.DownloadAsync(TieredFile.IndexOf(tiered), _blocks.Files, _path, cancellationToken).ConfigureAwait(false))
        {
            throw new CorruptionException($"{tier.Store.Address}/{ObjectNames.FileOf(tiered.Tier!.Id, BlockNames.Index)}", 0, "it does not match its digest");
        }
    }

    /// <summary>Creates a tiered block with this index. It is not live until the MANIFEST lists it.</summary>
    public Block Publish(BlockMeta tiered) => _blocks.Publish(tiered, path => new SharedFiles(_blocks.Files, CancellationToken.None).Share(_path, path));

    /// <inheritdoc/>
    public void Dispose() => _blocks.Obsolete.Delete(_directory.Path);
}
