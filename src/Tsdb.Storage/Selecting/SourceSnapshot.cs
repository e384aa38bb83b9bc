using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Head.Memtable;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Masking;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Rollups;

namespace Tsdb.Storage.Selecting;

/// <summary>
/// The memtables and blocks a query reads, held until the last of its users disposes it: later flushes and deletions do not touch them.
/// </summary>
/// <remarks>Only read once taken, so several threads of one query may use it.</remarks>
internal sealed class SourceSnapshot : IDisposable
{
    private const int SeriesPrefetched = 8; // at once; about as many lines as a processor waits for at a time

    private readonly List<Block> _blocks = [];
    private readonly List<Block> _rollups = [];
    private RollupIndex[] _rollupIndexes = [];
    private ISeriesMask?[] _rollupMasks = [];
    private ISeriesMask?[]? _masks; // by source; null when nothing is hidden
    private int _users = 1; // counted atomically

    private SourceSnapshot()
    {
    }

    /// <summary>Each shard's memtables, oldest first, by shard index.</summary>
    public List<ShardMemtable>[] Memtables { get; private set; } = [];

    /// <summary>Each shard's series, by shard index; they name every series that has samples in the memtables and in no block held.</summary>
    public SeriesTable[] Series { get; private set; } = [];

    /// <summary>The blocks whose time range overlaps the query's, the one with the older writes first.</summary>
    public IReadOnlyList<Block> Blocks => _blocks;

    /// <summary>The blocks of rollups held, the one with the older writes first; none unless they were asked for.</summary>
    public IReadOnlyList<Block> Rollups => _rollups;

    /// <summary>Holds everything that may have samples in a range.</summary>
    /// <remarks>
    /// The memtables are taken before the blocks. A flush shows its block before it lets go of the memtable, so a sample that moves meanwhile is seen
    /// in at least one of them; seen in both, it is merged like any sample written twice. The series are taken in between: one that has left
    /// memory by then was flushed before, and is in the blocks taken after; one that is in the memtables only is still there.
    /// </remarks>
    /// <param name="shards">All shards.</param>
    /// <param name="blocks">The published blocks.</param>
    /// <param name="masks">Says which of the samples are hidden.</param>
    /// <param name="range">The range.</param>
    public static SourceSnapshot Take(Shard[] shards, BlockSet blocks, SampleMasks masks, TimeRange range)
    {
        var snapshot = new SourceSnapshot { Memtables = new List<ShardMemtable>[shards.Length] };
        for (int i = 0; i < shards.Length; i++)
        {
            snapshot.Memtables[i] = Hold(shards[i]);
        }

        snapshot.Series = Array.ConvertAll(shards, shard => shard.Series);
        blocks.Hold(range, snapshot._blocks);
        try
        {
            snapshot.Mask(masks);
            return snapshot;
        }
        catch
        {
            snapshot.Dispose();
            throw;
        }
    }

    /// <summary>Holds the samples of some series that no shard has.</summary>
    public static SourceSnapshot Of(SeriesTable series, ShardMemtable samples)
    {
        ObjectDisposedException.ThrowIf(!samples.TryAcquire(), samples);
        return new SourceSnapshot { Memtables = [[samples]], Series = [series] };
    }

    /// <summary>Holds the blocks of rollups of a range, too. To be called before anybody else uses the snapshot.</summary>
    public void TakeRollups(RollupSet rollups, TimeRange range)
    {
        rollups.Blocks.Hold(range, _rollups);
        _rollupIndexes = [.. _rollups.Select(block => new RollupIndex(block))];
        _rollupMasks = [.. _rollups.Select(rollups.Deletions.Of)];
    }

    /// <summary>The rows that hold a series in a source of rollups.</summary>
    public RollupRows RowsOf(int source, uint series) => new(_rollups[source - FirstRollup], series, _rollupMasks[source - FirstRollup]?.Of(series));

    /// <summary>Says whether a shard's memtables may hold samples of a range; those appended before the snapshot was taken are known.</summary>
    public bool MayHoldSamples(int shard, TimeRange range)
    {
        foreach (ShardMemtable memtable in Memtables[shard])
        {
            if (memtable.Range.Overlaps(range))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Adds a user, who disposes it too. To be called by one who has not disposed it yet.</summary>
    public void Share() => Interlocked.Increment(ref _users);

    /// <summary>How many indexes there are: the shards' first, then the blocks', then those of blocks of rollups.</summary>
    public int SourceCount => FirstRollup + _rollups.Count;

    /// <summary>The index of the first source of rollups.</summary>
    public int FirstRollup => Series.Length + _blocks.Count;

    /// <summary>The index of a source.</summary>
    public ILabelIndex IndexOf(int source) => source < Series.Length ? Series[source]
        : source < FirstRollup ? _blocks[source - Series.Length]
        : _rollupIndexes[source - FirstRollup];

    /// <summary>The last write that a source of samples may hold.</summary>
    public SequenceNumber LastWriteOf(int source) =>
        source < Series.Length ? new SequenceNumber(ulong.MaxValue) : _blocks[source - Series.Length].Meta.MaxSequence;

    /// <summary>True when it is known without looking that every series of a source has samples in a range.</summary>
    public bool IsWithin(int source, TimeRange range)
    {
        if (source < Series.Length || _masks?[source] is not null)
        {
            return false; // a series may be in memory without samples, and in a block with hidden ones alone
        }

        TimeRange held = _blocks[source - Series.Length].Meta.Range;
        return range.Contains(held.MinTimeNs) && range.Contains(held.MaxTimeNs);
    }

    /// <summary>Says whether a source has a chunk of a series that may hold samples of a range.</summary>
    /// <param name="source">The source.</param>
    /// <param name="series">The series' number there.</param>
    /// <param name="range">The time wanted.</param>
    /// <param name="scratch">Overwritten.</param>
    public bool HasSamples(int source, uint series, TimeRange range, List<ChunkSlice> scratch)
    {
        if (source >= Series.Length)
        {
            return _blocks[source - Series.Length].HasChunks(series, range, _masks?[source]?.Of(series));
        }

        scratch.Clear();
        CollectChunks(source, series, range, scratch);
        if (scratch.Count == 0)
        {
            CollectHistograms(source, series, range, scratch);
        }

        return scratch.Count > 0;
    }

    /// <summary>Prefetches the chunks that memtables have of the next few series, so that they are on their way while the first of them is read.</summary>
    /// <param name="series">All series.</param>
    /// <param name="position">The first of the next; there is one.</param>
    /// <returns>The first that was left out.</returns>
    public int PrefetchChunks(PartJoiner series, int position)
    {
        Span<uint> slots = stackalloc uint[SeriesPrefetched];
        int count = 0;
        int source = series[series.Heads[position]].Source;
        while (count < SeriesPrefetched && position < series.Heads.Length && series[series.Heads[position]] is var part && part.Source == source)
        {
            slots[count++] = part.Series;
            position++;
        }

        if (source < Series.Length)
        {
            foreach (ShardMemtable memtable in Memtables[source])
            {
                memtable.PrefetchChunks(slots[..count]);
            }
        }

        return position;
    }

    /// <summary>Adds the chunks of floats that a source has of a series and that may hold samples of a range, without those that are hidden.</summary>
    /// <remarks>Ranks ascend from the oldest block to the newest memtable, as far apart as a memtable needs for itself.</remarks>
    /// <param name="source">The source.</param>
    /// <param name="series">The series' number there.</param>
    /// <param name="range">The time wanted.</param>
    /// <param name="into">Where they are added.</param>
    /// <param name="missing">Takes those that are damaged; null when they are to fail the reading.</param>
    /// <param name="toDecode">True when they are wanted for their samples: what is read often then comes decoded.</param>
    /// <returns>False when the source surely has no histograms of the series.</returns>
    public bool CollectChunks(
        int source, uint series, TimeRange range, List<ChunkSlice> into, MissingChunks? missing = null, bool toDecode = false)
    {
        if (source >= FirstRollup)
        {
            return false; // no samples
        }

        bool mayHaveHistograms = false;
        int first = into.Count;
        if (source >= Series.Length)
        {
            int block = source - Series.Length;
            mayHaveHistograms = _blocks[block].CollectChunks(series, range, block, into, missing);
        }
        else
        {
            List<ShardMemtable> memtables = Memtables[source];
            for (int age = 0; age < memtables.Count; age++)
            {
                mayHaveHistograms |= memtables[age].HasHistograms;
                long rank = _blocks.Count + (age * ShardMemtable.RankCount);
                if (toDecode)
                {
                    memtables[age].CollectColumns(series, range, rank, into);
                }
                else
                {
                    memtables[age].CollectChunks(series, range, rank, into);
                }
            }
        }

        Hide(source, series, range, into, first, missing);
        return mayHaveHistograms;
    }

    /// <summary>Adds the chunks and leaves of histograms; as <see cref="CollectChunks"/> otherwise.</summary>
    public void CollectHistograms(int source, uint series, TimeRange range, List<ChunkSlice> into, MissingChunks? missing = null)
    {
        if (source >= FirstRollup)
        {
            return;
        }

        int first = into.Count;
        if (source >= Series.Length)
        {
            int block = source - Series.Length;
            _blocks[block].CollectHistograms(series, range, block, into, missing);
        }
        else
        {
            List<ShardMemtable> memtables = Memtables[source];
            for (int age = 0; age < memtables.Count; age++)
            {
                memtables[age].CollectHistograms(series, range, _blocks.Count + age, into);
            }
        }

        Hide(source, series, range, into, first, missing);
    }

    /// <summary>Lets go of everything, if this is the last user.</summary>
    public void Dispose()
    {
        if (Interlocked.Decrement(ref _users) != 0)
        {
            return;
        }

        foreach (List<ShardMemtable> memtables in Memtables)
        {
            memtables.ForEach(memtable => memtable.Release());
        }

        _blocks.ForEach(block => block.Release());
        _blocks.Clear();
        _rollups.ForEach(block => block.Release());
        _rollups.Clear();
        Memtables = [];
    }

    private void Hide(int source, uint series, TimeRange range, List<ChunkSlice> chunks, int first, MissingChunks? missing)
    {
        if (_masks?[source] is { } mask)
        {
            MaskedChunks.Hide(mask, series, range, chunks, first);
            if (missing is { Count: > 0 })
            {
                missing.Hide(source - Series.Length, mask.Of(series), range);
            }
        }
    }

    private void Mask(SampleMasks masks)
    {
        for (int source = 0; source < SourceCount; source++)
        {
            ISeriesMask? mask = source < Series.Length ? masks.Of(Series[source], HeldBy(source)) : masks.Of(_blocks[source - Series.Length]);
            if (mask is not null)
            {
                _masks ??= new ISeriesMask?[SourceCount];
                _masks[source] = mask;
            }
        }
    }

    private TimeRange HeldBy(int shard)
    {
        (long minTimeNs, long maxTimeNs) = (long.MaxValue, long.MinValue);
        foreach (ShardMemtable memtable in Memtables[shard])
        {
            minTimeNs = Math.Min(minTimeNs, memtable.Range.MinTimeNs);
            maxTimeNs = Math.Max(maxTimeNs, memtable.Range.MaxTimeNs);
        }

        return new TimeRange(minTimeNs, maxTimeNs);
    }

    private static List<ShardMemtable> Hold(Shard shard)
    {
        while (true)
        {
            var held = new List<ShardMemtable>();
            bool complete = true;
            MemtableSet memtables = shard.Memtables;
            foreach (ShardMemtable memtable in memtables.OldestFirst)
            {
                if (!memtable.TryAcquire())
                {
                    complete = false;
                    break;
                }

                held.Add(memtable);
            }

            if (complete)
            {
                return held;
            }

            // One of them was flushed and freed since the set was read; the shard has a newer set by now, unless it was closed.
            held.ForEach(memtable => memtable.Release());
            ObjectDisposedException.ThrowIf(shard.Memtables == memtables, shard);
        }
    }
}
