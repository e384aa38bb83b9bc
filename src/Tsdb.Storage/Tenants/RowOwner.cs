using System.Buffers;
using System.Runtime.InteropServices;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Writing;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Duplicates;
using Tsdb.Storage.Head.Memtable;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Retention;
using Tsdb.Storage.Selecting;

namespace Tsdb.Storage.Tenants;

/// <summary>Compares rows and appends them, as one step for all other writers (docs/decisions/0163). Thread-safe.</summary>
/// <remarks>It reads the stored rows without a lock. If others have written meanwhile, it reads the memtables again while it holds the shards.</remarks>
internal sealed class RowOwner(Shard[] shards, BlockSet blocks, EngineSeriesSource series, TenantRetention retention, EngineAppender appender)
{
    /// <summary>Appends the rows that their rules admit, in all their shards or in none.</summary>
    /// <param name="tenant">The tenant of their series.</param>
    /// <param name="rows">The rows.</param>
    /// <param name="batch">An empty batch, which gets the outcome and the positions to wait for.</param>
    /// <exception cref="Model.Errors.UnavailableException">As for <see cref="IAppender.Append"/>, or a storage tier is unavailable.</exception>
    public void Append(TenantId tenant, RowBatch rows, WriteBatch batch)
    {
        if (rows.OnlyOverwrites)
        {
            rows.CopyTo(batch);
            appender.Append(batch);
            return;
        }

        var write = new Write(rows, shards);
        Dictionary<VirtualShard, SeriesHandle>? marks = ResolveMarks(write, RowRule.Event); // a new message is a repetition in the next attempt anyway
        if (!appender.TryAppend(batch, write.Shards, AddIfNew))
        {
            Compare(tenant, write, batch);
        }

        bool AddIfNew()
        {
            write.ThrowIfEvicted();
            if (!NewRows.AreAll(rows, shards, write.Shards, blocks))
            {
                return false;
            }

            rows.CopyTo(batch);
            AddMarks(marks?.Values, rows, batch);
            return true;
        }
    }

    private static void AddMarks(IEnumerable<SeriesHandle>? marks, RowBatch rows, WriteBatch batch)
    {
        foreach (SeriesHandle mark in marks ?? [])
        {
            batch.Add(mark, rows.Id!.Value.TimeNs, rows.Id.Value.Value);
        }
    }

    private void Compare(TenantId tenant, Write write, WriteBatch batch)
    {
        RowBatch rows = write.Rows;
        var keys = new RowKeys(rows, write.LabelsAsWritten);
        Dictionary<VirtualShard, SeriesHandle>? marks = ResolveMarks(write, RowRule.Redelivery);
        for (long reachNs = RowComparison.ReachFor(rows, tooShort: null); ;)
        {
            (ShardMemtable Active, (long, long) Appended)[] before = write.Observe();
            (var stored, HashSet<VirtualShard> applied) = (new StoredCells(keys, reachNs), []);
            Read(series);
            if (appender.TryAppend(batch, write.Shards, AddCompared))
            {
                return;
            }

            void Read(ISeriesSource source)
            {
                SeriesNamespace[] spaces = SeriesNamespace.BothOf(tenant);
                stored.Read(new ValueSources(new TenantSeriesSource(source, retention, spaces[0]), new TenantSeriesSource(source, retention, spaces[1])));
                if (marks is not null)
                {
                    BatchMarks.Read(source, rows.Id!.Value, applied);
                }
            }

            bool AddCompared()
            {
                write.ThrowIfEvicted();
                if (write.Shards.Where((shard, i) => !shard.Memtables.OldestFirst.Contains(before[i].Active)).Any())
                {
                    return false; // what others wrote since may be in a block already
                }

                if (write.Shards.Where((shard, i) => shard.Appended != before[i].Appended).Any())
                {
                    Read(series.Without(blocks.All));
                }

                var comparison = new RowComparison(rows, keys, stored);
                if (!comparison.TryDecide(row => applied.Count > 0 && applied.Contains(write.VirtualShardOf(row))))
                {
                    reachNs = RowComparison.ReachFor(rows, stored);
                    return false;
                }

                comparison.CopyTo(batch);
                batch.Outcome.Add(comparison.Outcome);

                IEnumerable<VirtualShard> marked = Enumerable.Range(0, marks is null ? 0 : rows.Rows.Length)
                    .Where(row => rows.Rows[row].Rule >= RowRule.Event && comparison.IsStored(row))
                    .Select(write.VirtualShardOf);
                AddMarks(marked.Except(applied).Select(shard => marks![shard]), rows, batch);
                return true;
            }
        }
    }

    // Returns the series that mark the rows from the rule of events up to another; null if there are none. Creating one may wait for the disk.
    private Dictionary<VirtualShard, SeriesHandle>? ResolveMarks(Write write, RowRule last)
    {
        Dictionary<VirtualShard, SeriesHandle>? marks = null;
        for (int row = 0; write.Rows.Id is not null && row < write.Rows.Rows.Length; row++)
        {
            if (write.Rows.Rows[row].Rule is >= RowRule.Event and var rule && rule <= last && write.VirtualShardOf(row) is var shard
                && marks?.ContainsKey(shard) != true)
            {
                (marks ??= []).Add(shard, appender.Resolve(BatchMarks.LabelsOf(shard)));
            }
        }

        return marks;
    }

    // The rows of one call, and the shards and series tables of their handles.
    private sealed class Write
    {
        private readonly SeriesTable?[] _tables; // by shard; null for one without rows
        private readonly Shard[] _all;
        private ArrayBufferWriter<byte>? _stored;
        private ArrayBufferWriter<byte>? _written;
        private Dictionary<SeriesHandle, VirtualShard>? _virtualShards;

        public Write(RowBatch rows, Shard[] all)
        {
            (Rows, _all, _tables) = (rows, all, new SeriesTable?[all.Length]);
            Check();
            Shards = all.Length == 1 ? all : Array.FindAll(all, shard => _tables[shard.Index] is not null);
        }

        public RowBatch Rows { get; }

        /// <summary>Those with rows, ascending.</summary>
        public Shard[] Shards { get; }

        /// <summary>Finds an evicted series before any shard has its rows. The caller holds the locks.</summary>
        public void ThrowIfEvicted()
        {
            foreach (Shard shard in Shards)
            {
                if (_tables[shard.Index] != shard.Series)
                {
                    Array.Clear(_tables);
                    Check();
                }
            }
        }

        public (ShardMemtable Active, (long, long) Appended)[] Observe() => Array.ConvertAll(Shards, shard => shard.Observe());

        public ReadOnlySpan<byte> LabelsAsWritten(SeriesHandle series) => SeriesNamespace.AsWritten(LabelsOf(series), _written ??= new());

        public VirtualShard VirtualShardOf(int row)
        {
            SeriesHandle first = Rows.CellsOf(row)[0].Series;
            ref VirtualShard shard = ref CollectionsMarshal.GetValueRefOrAddDefault(_virtualShards ??= [], first, out bool isKnown);
            return shard = isKnown ? shard : SeriesPlacement.VirtualShardOf(LabelsOf(first), RowPlacement.ByRow);
        }

        private ReadOnlySpan<byte> LabelsOf(SeriesHandle series)
        {
            (_stored ??= new()).ResetWrittenCount();
            _tables[series.Shard]!.CopyLabels(series.Series.Value, _stored);
            return _stored.WrittenSpan;
        }

        private void Check()
        {
            foreach (ref readonly RowCell cell in Rows.Cells)
            {
                if (!(_tables[cell.Series.Shard] ??= _all[cell.Series.Shard].Series).Contains(cell.Series.Series.Value))
                {
                    throw _all[cell.Series.Shard].RejectEvicted();
                }
            }
        }
    }
}
