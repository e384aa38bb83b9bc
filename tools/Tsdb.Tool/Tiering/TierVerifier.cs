using Tsdb.Model.Errors;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Tiering;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Tool.Tiering;

/// <summary>Verifies the objects in a storage tier that queries, a repair and a recovery need. Only reads.</summary>
/// <param name="tier">The tier.</param>
internal sealed class TierVerifier(StorageTier tier)
{
    /// <summary>Downloads all objects of a tiered block, and returns what is corrupt or missing.</summary>
    public async Task<List<CorruptionException>> VerifyAsync(BlockMeta block, Action<long> onRead, CancellationToken cancellationToken)
    {
        List<CorruptionException> found = await VerifyMetaAndParityAsync(block, cancellationToken);
        foreach (TieredFile file in (TieredFile[])[TieredFile.ChunksOf(block), TieredFile.IndexOf(block)])
        {
            if (!await tier.Files.MatchesAsync(file, (_, part) => onRead(part.Length), cancellationToken))
            {
                found.Add(CorruptionIn(block, file.Name, $"a part is missing, or does not match the Merkle root of block {block.Id}"));
            }
        }

        return found;
    }

    /// <summary>Like <see cref="VerifyAsync"/>, for the two objects that queries do not read.</summary>
    public async Task<List<CorruptionException>> VerifyMetaAndParityAsync(BlockMeta block, CancellationToken cancellationToken)
    {
        var found = new List<CorruptionException>();
        try
        {
            BlockMeta uploaded = await tier.Files.ReadMetaAsync(block.Tier!.Id, cancellationToken);
            if ((uploaded.Chunks, uploaded.Index) != (block.Chunks, block.Index))
            {
                found.Add(CorruptionIn(block, BlockNames.Meta, $"it does not describe block {block.Id}"));
            }
        }
        catch (CorruptionException corruption)
        {
            found.Add(corruption);
        }

        if (ParityFile.TryDecode(await tier.Store.TryReadAsync(ObjectNames.FileOf(block.Tier!.Id, BlockNames.Parity), cancellationToken)) is null)
        {
            found.Add(CorruptionIn(block, BlockNames.Parity, "it is missing, or its checksum does not match"));
        }

        return found;
    }

    /// <summary>Returns why a data directory's holder does not protect its tiered blocks; null if it does.</summary>
    /// <param name="id">The holder.</param>
    /// <param name="blocks">The blocks that are still live, which is evaluated after the holder has been read.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<CorruptionException?> VerifyHolderAsync(BlockId id, IEnumerable<BlockMeta> blocks, CancellationToken cancellationToken)
    {
        string? problem = await StoredHolder.TryReadAsync(tier.Store, id, cancellationToken) switch
        {
            null => "is missing",
            { Error: CorruptionException } => "does not match its checksum",
            { Error: { } failure } => throw failure,
            var holder => blocks.FirstOrDefault(block => !holder.Content.Blocks.ContainsKey(block.Tier!.Id)) is { } lost
                ? $"lacks block {lost.Tier!.Id}"
                : null,
        };
        return problem is null ? null : new CorruptionException(
            $"{tier.Store.Address}/{ObjectNames.Holders}/{id}", 0, $"the holder {problem}; the running server rewrites it, at once with tsdb tier sync");
    }

    private CorruptionException CorruptionIn(BlockMeta block, string name, string detail) =>
        new($"{tier.Store.Address}/{ObjectNames.FileOf(block.Tier!.Id, name)}", 0, detail);
}
