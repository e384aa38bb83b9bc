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
using Tsdb.Storage.Tiering.Reading;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Storage.Selecting;

/// <summary>
/// The memtables and blocks that a query reads. They are held until the last user disposes the snapshot, so later flushes and deletions do not affect them.
/// </summary>
/// <remarks>Read-only once taken, so the threads of one query may share it.</remarks>
internal sealed class SourceSnapshot : IDisposable
{
    private readonly List<Block> _blocks = [];
    private readonly List<Block> _rollups = [];
    private RollupIndex[] _rollupIndexes = [];
    private ISeriesMask?[] _rollupMasks = [];
    private ISeriesMask?[]? _masks; // by source; null when nothing is hidden
    private List<MemtableView>[] _views = []; // hold and read the memtables
    private int _users = 1; // counted atomically

    private SourceSnapshot()
    {
    }

    /// <summary>Each shard's memtables, oldest first, by shard index.</summary>
    public List<ShardMemtable>[] Memtables { get; private set; } = [];

    /// <summary>Each shard's series table, by shard index. It contains every series whose samples are only in the memtables.</summary>
    public SeriesTable[] Series { get; private set; } = [];

    /// <summary>The blocks that overlap the query's range, oldest writes first.</summary>
    public IReadOnlyList<Block> Blocks => _blocks;

    /// <summary>The rollup blocks, oldest writes first; empty unless requested.</summary>
    public IReadOnlyList<Block> Rollups => _rollups;

    /// <summary>The storage tier; null if none of the blocks is tiered.</summary>
    public StorageTier? Tier { get; private set; }

    /// <summary>Acquires all sources that may have samples in a range, as they are now.</summary>
    public static SourceSnapshot Take(Shard[] shards, BlockSet blocks, SampleMasks masks, TimeRange range)
    {
        using var point = ReadPoint.Take(shards, blocks, masks, range);
        return Take(point, masks, range);
    }

    /// <summary>Acquires the sources of a read point that may have samples in a range, without some blocks. The snapshot may outlive the read point.</summary>
    public static SourceSnapshot Take(ReadPoint point, SampleMasks masks, TimeRange range, IReadOnlyCollection<Block>? omitted = null)
    {
        var snapshot = new SourceSnapshot
        {
            _views = Array.ConvertAll(point.Views, views => views.ConvertAll(view => view.Share())), // throws if the read point is disposed
            Memtables = point.Memtables,
            Series = point.Series,
        };
        snapshot._blocks.AddRange(point.Blocks.Where(block => block.Meta.Range.Overlaps(range) && omitted?.Contains(block) != true && block.TryAcquire()));
        return snapshot.Complete(masks, point.Deletions);
    }

    /// <summary>Creates a snapshot of one local block that the caller holds, without masks.</summary>
    public static SourceSnapshot Of(Block block)
    {
        ObjectDisposedException.ThrowIf(!block.TryAcquire(), block);
        return new SourceSnapshot { _blocks = { block } };
    }

    /// <summary>True to collect the chunks of local blocks with their summaries. Must be set before the snapshot is shared.</summary>
    public bool ReadsSummaries { private get; set; }

    /// <summary>Returns true if a source is a tiered block.</summary>
    public bool IsTiered(int source) => Tier is not null && source >= Series.Length && source < FirstRollup && _blocks[source - Series.Length].IsTiered;

    /// <summary>Returns a range of a series in a tiered block.</summary>
    public TieredRow TieredRowOf(int source, uint series, TimeRange range) => new(_blocks[source - Series.Length], series, range, _masks?[source]?.Of(series));

    /// <summary>Also acquires the rollup blocks that a read of a range of samples may need. Must be called before the snapshot is shared.</summary>
    /// <remarks>A rollup is stored under the start of its interval, which lasts up to a day, and readers also look at the intervals on either side.</remarks>
    public void TakeRollups(ReadPoint point, RollupSet rollups, TimeRange range)
    {
        range = new(Timestamps.AddSaturating(range.MinTimeNs, -2 * Days.LengthNs), Timestamps.AddSaturating(range.MaxTimeNs, Days.LengthNs));
        _rollups.AddRange(point.Rollups.Where(block => block.Meta.Range.Overlaps(range) && !rollups.IsHidden(block) && block.TryAcquire()));
        _rollupIndexes = [.. _rollups.Select(block => new RollupIndex(block))];
        _rollupMasks = [.. _rollups.Select(block => rollups.Deletions.Of(block, point.Deletions))];
    }

    /// <summary>The rows that hold a series in a source of rollups.</summary>
    public RollupRows RowsOf(int source, uint series) => new(_rollups[source - FirstRollup], series, _rollupMasks[source - FirstRollup]?.Of(series));

    /// <summary>Returns true if a shard's memtables may hold samples in a range. Covers all samples appended before the snapshot was taken.</summary>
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

    /// <summary>The times of the samples in a source of samples. Covers all samples appended before the snapshot was taken.</summary>
    public TimeRange HeldBy(int source)
    {
        if (source >= Series.Length)
        {
            return _blocks[source - Series.Length].Meta.Range;
        }

        (long minTimeNs, long maxTimeNs) = (long.MaxValue, long.MinValue);
        foreach (ShardMemtable memtable in Memtables[source])
        {
            minTimeNs = Math.Min(minTimeNs, memtable.Range.MinTimeNs);
            maxTimeNs = Math.Max(maxTimeNs, memtable.Range.MaxTimeNs);
        }

        return new TimeRange(minTimeNs, maxTimeNs);
    }

    /// <summary>Adds a user, which must also dispose the snapshot. The caller must not have disposed it yet.</summary>
    public void Share() => Interlocked.Increment(ref _users);

    /// <summary>The number of sources, ordered as shards, blocks, rollup blocks.</summary>
    public int SourceCount => FirstRollup + _rollups.Count;

    /// <summary>The index of the first source of rollups.</summary>
    public int FirstRollup => Series.Length + _blocks.Count;

    /// <summary>The index of a source.</summary>
    public ILabelIndex IndexOf(int source) => source < Series.Length ? Series[source]
        : source < FirstRollup ? _blocks[source - Series.Length]
        : _rollupIndexes[source - FirstRollup];

    /// <summary>The mask of a source of samples; null if nothing is hidden.</summary>
    public ISeriesMask? MaskOf(int source) => _masks?[source];

    /// <summary>The last write that a source of samples may hold.</summary>
    public SequenceNumber LastWriteOf(int source) =>
        source < Series.Length ? new SequenceNumber(ulong.MaxValue) : _blocks[source - Series.Length].Meta.MaxSequence;

    /// <summary>Returns true if a source's metadata alone shows that all of its series have samples in a range.</summary>
    public bool IsWithin(int source, TimeRange range)
    {
        if (source < Series.Length || _masks?[source] is not null)
        {
            return false; // a head series may have no samples, and a block series only masked ones
        }

        TimeRange held = _blocks[source - Series.Length].Meta.Range;
        return range.Contains(held.MinTimeNs) && range.Contains(held.MaxTimeNs);
    }

    /// <summary>Returns true if a source has a chunk of a series that may hold samples in a range.</summary>
    /// <param name="source">The source.</param>
    /// <param name="series">The series' number in the source.</param>
    /// <param name="range">The requested range.</param>
    /// <param name="scratch">Overwritten.</param>
    public bool HasSamples(int source, uint series, TimeRange range, List<ChunkSlice> scratch)
    {
        if (source >= Series.Length)
        {
            return _blocks[source - Series.Length].HasChunks(series, range, _masks?[source]?.Of(series));
        }

        // The last chunk nearly always decides, and a series may have thousands.
        return Has(SampleKind.Float, UpToCut(source, series, SampleKind.Float, range, fromEnd: true))
            || Has(SampleKind.Histogram, UpToCut(source, series, SampleKind.Histogram, range, fromEnd: true));

        bool Has(SampleKind kind, TimeRange part)
        {
            scratch.Clear();
            Collect(source, series, kind, part, scratch);
            return scratch.Count > 0 || (part != range && Has(kind, range));
        }
    }

    /// <summary>Shortens a range so that it reaches from one of its ends just across a source's nearest chunk of a series, masked or not.</summary>
    public TimeRange UpToCut(int source, uint series, SampleKind kind, TimeRange range, bool fromEnd)
    {
        if (source >= Series.Length)
        {
            return _blocks[source - Series.Length].UpToCut(series, kind, range, fromEnd);
        }

        foreach (ShardMemtable memtable in Memtables[source])
        {
            range = memtable.UpToCut(series, kind == SampleKind.Histogram, range, fromEnd);
        }

        return range;
    }

    /// <summary>Adds a series' chunks of one kind, to show where samples are; see <see cref="CollectChunks"/>.</summary>
    public void Collect(int source, uint series, SampleKind kind, TimeRange range, List<ChunkSlice> into, MissingChunks? missing = null)
    {
        if (kind == SampleKind.Float)
        {
            CollectChunks(source, series, range, into, missing);
        }
        else
        {
            CollectOpaque(source, series, range, into, missing);
        }
    }

    /// <summary>Returns whether a source that is a block has a sample of a series in a range, or null if its index cannot tell.</summary>
    public bool? HasSampleByIndex(int source, uint series, TimeRange range, ChunkTimes times) =>
        _blocks[source - Series.Length].HasSample(series, range, _masks?[source]?.Of(series), times);

    /// <summary>Adds a series' float chunks from one source that may hold samples in a range, with masks applied.</summary>
    /// <remarks>Ranks ascend from the oldest block to the newest memtable. Each memtable occupies several ranks.</remarks>
    /// <param name="source">The source.</param>
    /// <param name="series">The series' number in the source.</param>
    /// <param name="range">The requested range.</param>
    /// <param name="into">Receives the chunks.</param>
    /// <param name="missing">Receives the corrupt chunks; if null, a corrupt chunk throws.</param>
    /// <param name="toDecode">True if the samples will be read; frequently read series are then returned already decoded.</param>
    /// <param name="tier">Reads tiered chunks. Without it they have no bytes, and only show where samples are.</param>
    /// <returns>False if the source definitely has no opaque values of the series.</returns>
    public bool CollectChunks(
        int source, uint series, TimeRange range, List<ChunkSlice> into, MissingChunks? missing = null, bool toDecode = false, TierReader? tier = null)
    {
        if (source >= FirstRollup)
        {
            return false; // no samples
        }

        bool mayHaveOpaque = false;
        int first = into.Count;
        if (IsTiered(source))
        {
            mayHaveOpaque = CollectTiered(source, TieredRowOf(source, series, range), SampleKind.Float, into, missing, tier);
        }
        else if (source >= Series.Length)
        {
            int block = source - Series.Length;
            mayHaveOpaque = _blocks[block].CollectChunks(series, range, block, into, missing, ReadsSummaries);
        }
        else
        {
            List<ShardMemtable> memtables = Memtables[source];
            for (int age = 0; age < memtables.Count; age++)
            {
                mayHaveOpaque |= memtables[age].HasOpaque;
                long rank = _blocks.Count + (age * ShardMemtable.RankCount);
                if (toDecode)
                {
                    _views[source][age].CollectColumns(series, range, rank, into);
                }
                else
                {
                    _views[source][age].CollectChunks(series, range, rank, into);
                }
            }
        }

        Hide(source, series, range, into, first, missing);
        return mayHaveOpaque;
    }

    /// <summary>Like <see cref="CollectChunks"/>, for opaque chunks and leaves.</summary>
    public void CollectOpaque(int source, uint series, TimeRange range, List<ChunkSlice> into, MissingChunks? missing = null, TierReader? tier = null)
    {
        if (source >= FirstRollup)
        {
            return;
        }

        int first = into.Count;
        if (IsTiered(source))
        {
            CollectTiered(source, TieredRowOf(source, series, range), SampleKind.Histogram, into, missing, tier);
        }
        else if (source >= Series.Length)
        {
            int block = source - Series.Length;
            _blocks[block].CollectOpaque(series, range, block, into, missing);
        }
        else
        {
            for (int age = 0; age < _views[source].Count; age++)
            {
                _views[source][age].CollectOpaque(series, range, _blocks.Count + age, into);
            }
        }

        Hide(source, series, range, into, first, missing);
    }

    /// <summary>Releases all sources if this is the last user.</summary>
    public void Dispose() => TryDispose();

    /// <summary>Like <see cref="Dispose"/>; returns true if this was the last user.</summary>
    public bool TryDispose()
    {
        if (Interlocked.Decrement(ref _users) != 0)
        {
            return false;
        }

        Array.ForEach(_views, views => views.ForEach(view => view.Release()));
        _blocks.ForEach(block => block.Release());
        _blocks.Clear();
        _rollups.ForEach(block => block.Release());
        _rollups.Clear();
        (Memtables, _views) = ([], []);
        return true;
    }

    private SourceSnapshot Complete(SampleMasks masks, IDeletionView? deletions)
    {
        Tier = _blocks.Find(block => block.IsTiered)?.Tier;
        try
        {
            Mask(masks, deletions);
            return this;
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    private bool CollectTiered(int source, in TieredRow row, SampleKind kind, List<ChunkSlice> into, MissingChunks? missing, TierReader? tier) =>
        tier?.Collect(row, kind, source - Series.Length, into, missing) ?? row.DescribeChunks(kind, source - Series.Length, into);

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

    private void Mask(SampleMasks masks, IDeletionView? deletions)
    {
        for (int source = 0; source < SourceCount; source++)
        {
            ISeriesMask? mask = source < Series.Length ? masks.Of(Series[source], HeldBy(source)) : masks.Of(_blocks[source - Series.Length], deletions);
            if (mask is not null)
            {
                _masks ??= new ISeriesMask?[SourceCount];
                _masks[source] = mask;
            }
        }
    }
}
