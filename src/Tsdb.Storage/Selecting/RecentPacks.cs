using System.Runtime.CompilerServices;
using Tsdb.Model.Errors;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Changes;
using Tsdb.Storage.Head.Memtable;
using Tsdb.Storage.Packing;

namespace Tsdb.Storage.Selecting;

/// <summary>Remembers the rows of a table that are not compacted yet, as one pack in memory. Safe for concurrent use.</summary>
/// <remarks>
/// They are in the memtables and the newest flushed blocks. A pack stays valid for the times before the first that has changed since, and new rows are mostly
/// the latest. So a query merges only the rest. A pack is dropped with the memtables that it was read from.
/// </remarks>
internal sealed class RecentPacks(TablePacker packer, ChangeJournal journal)
{
    private const int MaxRestShare = 4; // a pack is rebuilt once the rest is more than 1/4 of its size
    private const long MaxBlockBytes = 64 << 20; // bounds the memory of the packs, beyond a fraction of that of the memtables

    // By the active memtable of the first shard. Each list is guarded by itself.
    private readonly ConditionalWeakTable<ShardMemtable, List<Entry>> _entries = [];

    /// <summary>Returns the blocks whose rows are kept with those of the memtables, oldest writes first.</summary>
    public static Block[] BlocksOf(ReadPoint point)
    {
        long sizeBytes = 0;
        return [.. point.Blocks.Reverse().TakeWhile(block => block.Meta.Level == 0 && (sizeBytes += block.Meta.SizeBytes) <= MaxBlockBytes).Reverse()];
    }

    /// <summary>Returns true if there is a pack for a query.</summary>
    public bool Has(RowSources sources) => Find(sources) is not null;

    /// <summary>Adds the recent rows to the sources of a query.</summary>
    /// <param name="sources">The sources.</param>
    /// <param name="isShort">True if the query reads many short series from the memtables, which makes a pack worth keeping.</param>
    public void AddTo(RowSources sources, bool isShort)
    {
        TimeRange rest = sources.Query.Selection.Range;
        Entry? entry = Find(sources) ?? (isShort ? TryCreate(sources) : null);
        if (entry is not null)
        {
            rest = AddUnchanged(entry, rest, sources);
        }

        int inputCount = sources.Inputs.Count;
        sources.AddRecent(rest);
        int restGroups = sources.Inputs.Skip(inputCount).Sum(input => input.FindGroups().Count());
        if (entry is not null && (restGroups - 1) * MaxRestShare > (entry.Rows.Pack?.GroupCount ?? 0))
        {
            List<Entry> entries = EntriesOf(sources);
            lock (entries)
            {
                entries.Remove(entry);
            }
        }
    }

    private static long MarkOf(RowSources sources) => ((ReadPoint)sources.Query.Selection.ReadPoint!).Mark;

    private static IEnumerable<ShardMemtable> MemtablesOf(RowSources sources) => sources.Snapshot.Memtables.SelectMany(memtables => memtables);

    private static IEnumerable<BlockId> BlockIdsOf(RowSources sources) => sources.RecentBlocks.Select(block => block.Meta.Id);

    // Returns the rest of the range.
    private TimeRange AddUnchanged(Entry entry, TimeRange range, RowSources sources)
    {
        List<TimeRange> changes = entry.Mark == MarkOf(sources) ? [] : journal.Since(entry.Mark);
        long? changedNs = changes.Where(range.Overlaps).Min(change => (long?)change.MinTimeNs);
        if (changedNs <= range.MinTimeNs)
        {
            return range;
        }

        if (entry.Rows.Pack is { } pack)
        {
            sources.Add(new PackedRows(pack, entry.Rows), range with { MaxTimeNs = (changedNs - 1) ?? range.MaxTimeNs });
        }

        return changedNs is { } firstNs ? range with { MinTimeNs = firstNs } : TimeRange.None;
    }

    private List<Entry> EntriesOf(RowSources sources) => _entries.GetOrAdd(sources.Snapshot.Memtables[0][^1], _ => []);

    // Retention advances without a record in the journal, so masked rows are not kept. A later read point has rows that this one must not see.
    private Entry? Find(RowSources sources)
    {
        if (sources.AreRecentMasked)
        {
            return null;
        }

        List<Entry> entries = EntriesOf(sources);
        lock (entries)
        {
            return entries.Find(entry => entry.Mark <= MarkOf(sources) && entry.IsOf(sources) && entry.Covers(sources.Postings.Table));
        }
    }

    private Entry? TryCreate(RowSources sources)
    {
        TableFields wanted = sources.Postings.Table;
        TableFields? table = TableFields.Find(packer.Catalogs().Of(wanted.Tenant), wanted.Tenant, wanted.Fields);
        if (sources.AreRecentMasked || table is null || TryPack(sources, table) is not { } rows)
        {
            return null;
        }

        var entry = new Entry(table, [.. MemtablesOf(sources)], [.. BlockIdsOf(sources)], MarkOf(sources), rows);
        List<Entry> entries = EntriesOf(sources);
        lock (entries)
        {
            entries.RemoveAll(other => entry.Covers(other.Table) || !other.IsOf(sources));
            entries.Add(entry);
        }

        return entry;
    }

    private static MemoryPack? TryPack(RowSources sources, TableFields table)
    {
        try
        {
            return sources.TryPackRecent(table);
        }
        catch (CorruptionException)
        {
            return null; // each query then reads the sources itself, and warns of what it lacks
        }
    }

    private sealed record Entry(TableFields Table, ShardMemtable[] Memtables, BlockId[] Blocks, long Mark, MemoryPack Rows)
    {
        public bool IsOf(RowSources sources) => Memtables.SequenceEqual(MemtablesOf(sources)) && Blocks.SequenceEqual(BlockIdsOf(sources));

        public bool Covers(TableFields other) => other.Tenant == Table.Tenant && !other.Fields.Except(Table.Fields).Any();
    }
}
