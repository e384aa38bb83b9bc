using System.Globalization;
using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Storage.Tiering;

/// <summary>Forgets the holder of a data directory that is gone, and releases the blocks that only it has. Must not run during a collection.</summary>
/// <param name="tier">The storage tier.</param>
/// <param name="samples">This data directory's blocks.</param>
/// <param name="holder">Its holder, which records the releases.</param>
/// <param name="log">Logs them.</param>
internal sealed class HolderRemover(StorageTier tier, BlockSet samples, TierHolder holder, ILogger log)
{
    private const int MaxDescribed = 50;

    /// <summary>Forgets a holder.</summary>
    /// <param name="name">Its id, or <see cref="TierInventory.UnaccountedName"/>.</param>
    /// <param name="isConfirmed">True if the operator accepts that blocks are released.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="TierCommandException">The holder is unknown or live, or the confirmation is missing. The message lists the blocks.</exception>
    public async Task ForgetAsync(string name, bool isConfirmed, CancellationToken cancellationToken)
    {
        TierInventory inventory = await TierInventory.TakeAsync(tier.Store, holder, cancellationToken).ConfigureAwait(false);
        OwnHolder own = inventory.Own.ThrowIfRejected();
        StoredHolder? gone = name == TierInventory.UnaccountedName ? null
            : name == own.Id.ToString() ? throw new TierCommandException($"{name} is the holder of this server, which needs its blocks.")
            : inventory.Find(name);
        BlockId[] blocks = [.. (gone is null ? inventory.Unaccounted.Union(inventory.Lost) : OnlyIn(gone, inventory)).Order()];
        TimeSpan grace = gone?.Grace ?? inventory.Others.Select(other => other.Grace).DefaultIfEmpty().Max();
        int shared = gone?.Content.Blocks.Keys.Except(blocks).Count(gone.Content.Keeps) ?? 0;
        bool isLive = gone is not null && inventory.IsLive(gone);
        if (isLive || (!isConfirmed && (blocks.Length > 0 || shared > 0 || gone?.Error is not null)))
        {
            string effect = gone?.Error is null
                ? await DescribeAsync(blocks, own, cancellationToken).ConfigureAwait(false)
                    + (shared == 0 ? "" : $"\nThe holder would no longer protect {shared} blocks that it shares with others.")
                : "The holder is unreadable. Blocks that it shares would lose its protection, and the others would be kept as unaccounted.";
            throw new TierCommandException(isLive
                ? $"The holder {gone} is live: it was written at {gone!.Written:u}. If its server has stopped, retry after {gone.LiveUntil:u}.\n{effect}"
                : $"{effect}\nNothing has changed. To keep the samples, run tsdb tier recover {name}. To proceed, add --yes (confirm=true).");
        }

        holder.Ledger.Update(state => state.WithReleased(blocks, new BlockRelease { MinGrace = grace }));
        await holder.RenewAsync(cancellationToken).ConfigureAwait(false);
        await HolderRevision.DeleteAsync(tier.Store, gone?.Revisions ?? [], cancellationToken).ConfigureAwait(false);
        holder.Ledger.Update(state => state with { Former = [.. state.Former.Where(former => former != gone?.Id)] });
        TierLog.Forgot(log, name, blocks.Length);
    }

    private static IEnumerable<BlockId> OnlyIn(StoredHolder gone, TierInventory inventory) => gone.Content.Blocks.Keys.Where(block =>
        inventory.IsComplete(block) && !inventory.Own.Content.Keeps(block) && !inventory.Others.Any(other => other != gone && other.Content.Keeps(block)));

    private async Task<string> DescribeAsync(BlockId[] blocks, OwnHolder own, CancellationToken cancellationToken)
    {
        var lines = new List<(bool IsLoss, string Text)>();
        foreach (BlockId block in blocks)
        {
            try
            {
                BlockMeta meta = await tier.Files.ReadMetaAsync(block, cancellationToken).ConfigureAwait(false);
                string? reason = samples.All.Any(live => live.Meta.Chunks == meta.Chunks) ? "this server has a copy"
                    : own.Content.Released.ContainsKey(block) ? "this server has released it too"
                    : null;
                lines.Add((reason is null, string.Create(
                    CultureInfo.InvariantCulture,
                    $"  {block}: {meta.SampleCount} samples, {meta.SizeBytes} bytes, {meta.Range}; {reason ?? "unknown to this server"}")));
            }
            catch (CorruptionException corruption)
            {
                lines.Add((true, $"  {block}: {corruption.Message}"));
            }
        }

        return blocks is [] ? "This would release no block." : string.Join('\n', [
            $"This would release {blocks.Length} blocks for deletion, of which {lines.Count(line => line.IsLoss)} are unknown to this server:",
            .. lines.OrderBy(line => !line.IsLoss).Take(MaxDescribed).Select(line => line.Text),
            .. blocks.Length > MaxDescribed ? (string[])[$"  and {blocks.Length - MaxDescribed} more"] : []]);
    }
}
