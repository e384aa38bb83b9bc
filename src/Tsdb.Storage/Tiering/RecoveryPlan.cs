using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Storage.Tiering;

/// <summary>Chooses the blocks in the storage tier that a data directory lacks, from the holders alone. Single use.</summary>
/// <param name="inventory">The tier.</param>
/// <param name="state">The directory's file TIER.</param>
/// <param name="live">Its intact blocks of samples.</param>
/// <param name="request">The operator's request.</param>
/// <param name="report">Receives what is left out.</param>
internal sealed class RecoveryPlan(TierInventory inventory, TierFile state, IReadOnlyList<BlockMeta> live, RecoveryRequest request, RecoveryReport report)
{
    private readonly HolderFile _own = inventory.Own.Content;
    private readonly HashSet<BlockId> _present = [.. live.Select(block => block.Tier?.Id).OfType<BlockId>()];

    /// <summary>Returns the blocks, each with what its holder has recorded of it, if anything.</summary>
    /// <exception cref="TierCommandException">The request names an unknown holder.</exception>
    public List<(BlockId Id, HeldBlock? Held)> Choose()
    {
        StoredHolder[] others = request.Holders is []
            ? [.. inventory.Others.Where(other => inventory.IsFormer(other, state))]
            : [.. request.Holders.Except([TierInventory.UnaccountedName, inventory.Own.Id.ToString()]).Select(inventory.Find)];
        report.Errors.AddRange(others.Select(other => other.Error?.Message).OfType<string>());
        HolderFile[] sources = [_own, .. others.OrderByDescending(other => other.Written).Select(other => other.Content)];
        IEnumerable<BlockId> unaccounted = request.Holders.Contains(TierInventory.UnaccountedName) ? inventory.Unaccounted : [];

        var chosen = new List<(BlockId Id, HeldBlock? Held)>();
        int released = 0;
        foreach (BlockId id in sources.SelectMany(source => source.Blocks.Keys).Union(unaccounted).Where(IsLacking).Order())
        {
            // The newest holder that knows the block decides.
            HolderFile? source = Array.Find(sources, source => source.Blocks.ContainsKey(id) || source.Released.ContainsKey(id));
            if (source is null || IsData(source, id) || (request.IncludesReleased && !IsInFlight(source, id)))
            {
                HeldBlock?[] held = sources.Select(known => known.Local.Where(block => block.TierId == id).ToArray()).FirstOrDefault(found => found is not [])
                    ?? new HeldBlock?[1];
                chosen.AddRange(held.Select(block => (id, block)));
            }
            else
            {
                released += IsInFlight(source, id) ? 0 : 1;
            }
        }

        NoteTheRest(others, [.. chosen.Select(block => block.Id)], released);
        return chosen;
    }

    private bool IsLacking(BlockId block) => !_present.Contains(block) && inventory.IsComplete(block);

    private bool IsData(HolderFile source, BlockId block) => source.Released.TryGetValue(block, out bool isLastCopy)
        ? isLastCopy && (source != _own || LacksSuccessor(block))
        : source.Keeps(block) || (source != _own && source is { Grace: not null, Node: null }); // an upload that finished just before the loss

    private bool IsInFlight(HolderFile source, BlockId block) => source == _own && !source.Keeps(block) && !source.Released.ContainsKey(block);

    private bool LacksSuccessor(BlockId block) =>
        state.Released.GetValueOrDefault(block)?.Successors.Except(live.Select(successor => successor.Id)).Any() == true;

    private void NoteTheRest(StoredHolder[] sources, HashSet<BlockId> chosen, int released)
    {
        if (released > 0)
        {
            report.Notes.Add($"{released} blocks were skipped because they were replaced, expired or deleted. --released adopts them too.");
        }

        foreach (StoredHolder other in inventory.Others.Except(sources).Where(other => !inventory.IsOfAnotherGroup(other)))
        {
            Note($"The holder {other} has", inventory.LackedFrom(other), AdviceOn(other));
            report.Notes.AddRange(other.Error is null ? [] : [$"The holder {other} may have further blocks: {other.Error.Message}"]);
        }

        Note("No holder accounts for", inventory.Unaccounted, $"If they are its history, run tsdb tier recover {TierInventory.UnaccountedName}.");

        void Note(string subject, IEnumerable<BlockId> blocks, string advice)
        {
            if (blocks.Count(block => IsLacking(block) && !chosen.Contains(block) && !_own.Released.ContainsKey(block)) is > 0 and int count)
            {
                report.Notes.Add($"{subject} {count} blocks that this server lacks. {advice}");
            }
        }
    }

    private string AdviceOn(StoredHolder other) =>
        inventory.IsLive(other) ? $"Its server was running at {other.Written:u}. If it has been lost since, repeat this command after {other.LiveUntil:u}."
        : _own.Shards is not null && other.Content.Shards is null ? "It does not record its shard group: name it only if that host was in this group."
        : $"If they are its history, run tsdb tier recover {other.Id}.";
}
