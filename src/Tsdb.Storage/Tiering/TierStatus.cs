namespace Tsdb.Storage.Tiering;

/// <summary>What a data directory keeps where.</summary>
/// <param name="LocalBytes">The size of the local blocks, and of the indexes of the tiered ones.</param>
/// <param name="TieredBytes">The size of the tiered blocks in the store.</param>
/// <param name="TieredBlocks">The number of tiered blocks.</param>
/// <param name="PendingBlocks">The number of local blocks that are due.</param>
/// <param name="CacheBytes">The size of the cache.</param>
/// <param name="LastError">Why tiering, garbage collection or the probe fails; null if their last attempts succeeded.</param>
/// <param name="ReleasedBlocks">The number of released blocks that wait for their deletion.</param>
/// <param name="UnaccountedBlocks">As in the last <see cref="TierFindings"/>.</param>
/// <param name="FormerHolderBlocks">Likewise.</param>
/// <param name="Warnings">Likewise.</param>
internal sealed record TierStatus(
    long LocalBytes, long TieredBytes, int TieredBlocks, int PendingBlocks, long CacheBytes, string? LastError, int ReleasedBlocks, int UnaccountedBlocks,
    int FormerHolderBlocks, IReadOnlyList<string> Warnings);
