using Microsoft.Extensions.Logging;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Storage.Tiering;

/// <summary>Where a data directory and its storage tier disagree, as the last collection found. Immutable.</summary>
/// <param name="UnaccountedBlocks">The number of <see cref="TierInventory.Unaccounted"/> blocks.</param>
/// <param name="Warnings">Each finding with its remedy.</param>
internal sealed record TierFindings(int UnaccountedBlocks, IReadOnlyList<string> Warnings)
{
    /// <summary>The number of blocks that are <see cref="TierInventory.KeptByFormerHolders"/>.</summary>
    public int FormerHolderBlocks { get; private init; }

    /// <summary>True if a block of the directory lacks an object.</summary>
    public bool LacksObjects { get; private init; }

    /// <summary>Compares the tier with a directory.</summary>
    /// <param name="inventory">The tier.</param>
    /// <param name="live">The tiered blocks that were live before it was listed, and still are.</param>
    /// <param name="state">The directory's file TIER.</param>
    public static TierFindings Of(TierInventory inventory, IEnumerable<BlockMeta> live, TierFile state)
    {
        var warnings = new List<string>();
        BlockId[] unaccounted = [.. inventory.Unaccounted.Order()];
        if (unaccounted is [var first, ..])
        {
            warnings.Add($"{unaccounted.Length} blocks in the storage tier, such as {first}, belong to no data directory but were never released. "
                + "They are kept: tsdb tier recover unaccounted adopts them, and tsdb tier forget unaccounted releases them.");
        }

        string[] missing = [.. live.Select(inventory.FindMissingObject).OfType<string>()];
        if (missing is [var name, ..])
        {
            warnings.Add($"{missing.Length} blocks of this server lack objects in the storage tier, such as {name}. Put them back, or run tsdb repair.");
        }

        foreach (StoredHolder other in inventory.Others)
        {
            if (other.Error is { } error)
            {
                warnings.Add($"No tiered block is deleted until the holder {other.Id} is rewritten by its server, or forgotten: {error.Message}");
            }
            else if (inventory.IsFormer(other, state))
            {
                int lacking = inventory.LackedFrom(other).Count();
                warnings.Add($"The former holder {other} keeps its blocks in the storage tier; this server lacks {lacking} of them. "
                    + $"If that data directory no longer exists, run tsdb tier recover, and then tsdb tier forget {other.Id}.");
            }
        }

        return new TierFindings(unaccounted.Length, warnings) { FormerHolderBlocks = inventory.KeptByFormerHolders.Count(), LacksObjects = missing is not [] };
    }

    /// <summary>Logs the warnings that an earlier result lacks.</summary>
    public void LogChanges(TierFindings earlier, ILogger log)
    {
        foreach (string warning in Warnings.Except(earlier.Warnings))
        {
            TierLog.Found(log, warning);
        }
    }
}
