using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Head.Memtable;
using Tsdb.Storage.Packing;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Storage.Selecting;

/// <summary>Follows the rows that certain memtables and blocks have of one table. Safe for concurrent use.</summary>
/// <remarks>No query waits for another: each starts from the newest rows that it may see, and leaves its own for the next.</remarks>
/// <param name="table">The table.</param>
/// <param name="first">The sources of the first query.</param>
internal sealed class RecentTable(TableFields table, RowSources first)
{
    private const int MaxVersions = 8; // for the queries that run at once, whose read points differ

    private readonly ShardMemtable[] _memtables = [.. MemtablesOf(first)];
    private readonly Block[] _blocks = first.RecentBlocks;
    private readonly (WriteWatches Owner, WriteWatch Watch)[] _shards = [.. first.Snapshot.Memtables.Select(held => (held[^1].Watches, new WriteWatch()))];
    private readonly Lock _gate = new(); // taken before the locks of the watches
    private readonly List<RecentRows> _versions = []; // by epoch; guarded by _gate

    /// <summary>True if it can no longer tell what has changed, as after a deletion.</summary>
    public bool IsEnded => FirstEpoch == long.MaxValue;

    private long FirstEpoch => _shards.Max(shard => shard.Owner.Describe(shard.Watch).FirstEpoch);

    public bool IsOf(RowSources sources) => _memtables.SequenceEqual(MemtablesOf(sources)) && _blocks.SequenceEqual(sources.RecentBlocks);

    /// <summary>Returns true if some fields are of this table. Fields that it has gained since are.</summary>
    public bool Is(TableFields other) => other.Tenant == table.Tenant && other.Fields.Intersect(table.Fields).Any();

    /// <summary>Returns true if it has the fields of a query.</summary>
    public bool Has(RowSources sources) => sources.Query.Selection.Tenant == table.Tenant && Find(sources) is { } rows && Covers(rows, sources.Query.Fields);

    /// <summary>Returns the rows that a query sees, with at least its fields; null if they do not suit a pack.</summary>
    /// <exception cref="Model.Errors.CorruptionException">Some are corrupt.</exception>
    public RecentRows? TryRead(RowSources sources)
    {
        RecentRows? known = Find(sources);
        RecentRows? rows = known is null ? RecentRows.Empty(PointOf(sources).Epoch) : TryUpdate(known, sources);
        if (rows is not null && !Covers(rows, sources.Query.Fields))
        {
            rows = TryWiden(rows, sources);
        }

        if (rows is not null && rows != known)
        {
            Keep(rows);
        }

        return rows;
    }

    /// <summary>Stops following the table.</summary>
    public void End() => ForgetBefore(long.MaxValue);

    private static ReadPoint PointOf(RowSources sources) => (ReadPoint)sources.Query.Selection.ReadPoint!;

    private static IEnumerable<ShardMemtable> MemtablesOf(RowSources sources) => sources.Snapshot.Memtables.SelectMany(memtables => memtables);

    private static bool Covers(RecentRows rows, RowField[] fields) => !fields.Except(rows.Fields).Any();

    // A later read point has rows that this one must not see.
    private RecentRows? Find(RowSources sources)
    {
        lock (_gate)
        {
            long firstEpoch = FirstEpoch;
            _versions.RemoveAll(rows => rows.Epoch < firstEpoch);
            List<RecentRows> visible = _versions.FindAll(rows => rows.Epoch <= PointOf(sources).Epoch);
            return visible.FindLast(rows => Covers(rows, sources.Query.Fields)) ?? visible.LastOrDefault();
        }
    }

    private RecentRows? TryUpdate(RecentRows rows, RowSources sources)
    {
        long epoch = PointOf(sources).Epoch;
        Dictionary<uint, TimeRange>[] written =
            [.. _shards.Select(shard => shard.Owner.Between(shard.Watch, rows.Epoch, epoch)).OfType<Dictionary<uint, TimeRange>>()];
        if (written.Length < _shards.Length)
        {
            return RecentRows.Empty(epoch);
        }

        if (!rows.IsDueForMerging && Array.TrueForAll(written, own => own.Count == 0))
        {
            return rows;
        }

        return sources.TryPackWritten(table with { Fields = rows.Fields }, written) is { } packs ? rows.TryExtend(epoch, packs, MergerFor(sources)) : null;
    }

    // The watch begins before the read, so that it lists whatever the read misses.
    private RecentRows? TryWiden(RecentRows rows, RowSources sources)
    {
        ReadPoint point = PointOf(sources);
        RowField[] added = [.. sources.Query.Fields.Except(rows.Fields)];
        ulong[] metrics = Array.ConvertAll(added, field => WriteWatches.HashOf(
            Text.UTF8.GetBytes(sources.Postings.NamespaceOf(field).Stored(LabelNames.MetricName)), Text.UTF8.GetBytes(field.MetricName)));
        foreach (((WriteWatches owner, WriteWatch watch), LaterSamples reader) in _shards.Zip(point.Later))
        {
            owner.Watch(watch, metrics, reader);
        }

        // The watch has missed that deletion, so later queries would get the deleted rows.
        if (point.PrecedesDeletion)
        {
            return null;
        }

        return sources.TryPackRecent(added) is { } packed ? rows.TryWiden(point.Epoch, added, packed.Rows, MergerFor(sources)) : null;
    }

    private RecentRows.Merger MergerFor(RowSources sources) => new(sources, _shards.Min(shard => shard.Owner.Describe(shard.Watch).WritingNs));

    private void Keep(RecentRows rows)
    {
        lock (_gate)
        {
            // Versions with fewer fields share no pack with this one.
            _versions.RemoveAll(other => other.Fields.Length < rows.Fields.Length && Covers(rows, other.Fields));
            _versions.Insert(_versions.FindLastIndex(other => other.Epoch <= rows.Epoch) + 1, rows);
            if (_versions.Count > MaxVersions)
            {
                _versions.RemoveAt(0);
                ForgetBefore(_versions[0].Epoch);
            }
        }
    }

    private void ForgetBefore(long epoch) => Array.ForEach(_shards, shard => shard.Owner.ForgetBefore(shard.Watch, epoch));
}
