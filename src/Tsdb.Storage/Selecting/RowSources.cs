using Tsdb.Model.Errors;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Packs;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Packing;

namespace Tsdb.Storage.Selecting;

/// <summary>Sorts the sources of a snapshot into those whose rows a query merges, and those that it must read series by series. Not thread-safe.</summary>
/// <remarks>Series outside of packs are packed in memory if they are short or few. So one late row does not slow down the blocks around it.</remarks>
/// <param name="snapshot">The sources.</param>
/// <param name="recentBlocks">The last of its blocks, which are read together with the memtables. They have no mask.</param>
/// <param name="query">The query.</param>
/// <param name="packer">Lists the series outside of packs.</param>
/// <param name="cancellationToken">Cancels the work.</param>
internal sealed class RowSources(SourceSnapshot snapshot, Block[] recentBlocks, RowQuery query, TablePacker packer, CancellationToken cancellationToken)
{
    private readonly SeriesSelection _selection = query.Selection;
    private readonly int _firstRecent = snapshot.FirstRollup - recentBlocks.Length;
    private long _heldBytes;

    public SourceSnapshot Snapshot => snapshot;

    public Block[] RecentBlocks => recentBlocks;

    public RowQuery Query => query;

    /// <summary>Finds the series of the query.</summary>
    public FieldPostings Postings { get; } = new(new TableFields(query.Selection.Tenant, query.Fields), query.Selection.Matchers);

    /// <summary>Oldest writes first.</summary>
    public List<MergeInput> Inputs { get; } = [];

    /// <summary>The ranges in which a source has long series of the table, or tiered ones.</summary>
    public List<TimeRange> BySeries { get; } = [];

    public bool IsHeadMasked => Enumerable.Range(0, snapshot.Series.Length).Any(shard => snapshot.MaskOf(shard) is not null);

    /// <summary>Returns true if the query reads many short series from the memtables.</summary>
    public bool HasShortHead() => SeemsShort(ShardsWith(_selection.Range));

    /// <summary>Returns true if a local block has the table packed, or would have it so if it were written now.</summary>
    public bool HasShortBlock() => BlocksWith(_selection.Range, snapshot.Series.Length, snapshot.FirstRollup)
        .Any(source => !snapshot.IsTiered(source) && (PacksOf(source).Any() || (IsSparse(BlockOf(source)) && SeemsShort([source]))));

    /// <summary>Adds the blocks before the recent ones.</summary>
    public void AddOlder() => AddBlocks(_selection.Range, snapshot.Series.Length, _firstRecent);

    /// <summary>Adds the recent blocks and the memtables.</summary>
    public void AddRecent()
    {
        TimeRange range = _selection.Range;
        AddBlocks(range, _firstRecent, snapshot.FirstRollup);
        int[] shards = ShardsWith(range);
        if (shards.Length > 0 && !TryAddLoose(shards, range))
        {
            BySeries.AddRange(shards.Select(shard => snapshot.HeldBy(shard).Intersect(range)));
        }
    }

    /// <summary>Adds the rows of a source that match the query, within a range.</summary>
    public void Add(RowSource rows, TimeRange range)
    {
        range = range.Intersect(rows.Range);
        if (!range.IsEmpty && TagSetSearch.Select(rows.TagSets, _selection.Matchers, cancellationToken) is var selected && selected is not [])
        {
            Take(sizeof(int) * (selected?.LongLength ?? 0));
            Inputs.Add(new MergeInput(rows, range, selected));
        }
    }

    /// <summary>Packs all rows of some fields that the recent blocks and the memtables have; returns null if their series are long.</summary>
    /// <exception cref="CorruptionException">Some are corrupt.</exception>
    public MemoryPack? TryPackRecent(RowField[] fields)
    {
        var whole = new RowQuery(_selection with { Matchers = [], Range = TimeRange.All, Notes = null }, fields);
        var recent = new RowSources(snapshot, recentBlocks, whole, packer, cancellationToken);
        try
        {
            recent.AddBlocks(TimeRange.All, _firstRecent, snapshot.FirstRollup);
            return recent.BySeries.Count == 0 && recent.TryListHead() is { } head
                ? TryPack([.. recent.Inputs.Select(input => input.Source), .. head], TimeRange.All)
                : null;
        }
        finally
        {
            recent.GiveBack();
        }
    }

    /// <summary>Packs some times of some series of the memtables; returns null if they do not suit a pack.</summary>
    /// <remarks>Few series are listed at once, and they may be of fields that the query does not read. So it is not charged for them.</remarks>
    public RowSource[]? TryPackWritten(TableFields table, Dictionary<uint, TimeRange>[] written)
    {
        List<RowSource> packs = [];
        foreach ((FieldPostings postings, LooseSource[] sources) in ChangedSeries.Of(snapshot, table, written))
        {
            LooseRows? rows = packer.TryList(postings, sources, TimeRange.All, packer.Options.MaxCompactedSamples, _ => GiveWay(), cancellationToken);
            if (rows is null || TryPack([rows], TimeRange.All) is not { } packed)
            {
                return null;
            }

            packs.AddRange(packed.Rows);
        }

        return [.. packs];
    }

    /// <summary>Merges a range of some sources, oldest writes first; returns null if they have too many tags.</summary>
    public MemoryPack? TryPack(RowSource[] sources, TimeRange range)
    {
        if (TagSets.NamesOf(sources.Select(source => source.TagSets)).Length > TagSets.MaxTags)
        {
            return null;
        }

        var packed = new MemoryPack();
        var job = new PackJob(_selection.Tenant, sources, range, packer.Options.GroupRows, packed);
        while (job.Advance())
        {
            cancellationToken.ThrowIfCancellationRequested();
            GiveWay();
        }

        return packed;
    }

    /// <summary>Releases the memory that was charged for the inputs.</summary>
    public void GiveBack() => GiveBackTo(0);

    private void AddBlocks(TimeRange range, int start, int end)
    {
        foreach (int source in BlocksWith(range, start, end))
        {
            Block block = BlockOf(source);
            PackedField[][] packs = [.. PacksOf(source)];
            bool hasLoose = Postings.FindLargest(block).Count > 0;
            bool isBySeries = block.IsTiered ? hasLoose || packs.Length > 0 : hasLoose && !TryAddLoose([source], range);
            if (isBySeries)
            {
                BySeries.Add(block.Meta.Range.Intersect(range));
                continue;
            }

            Action<RowField, ChunkEntry, CorruptionException>? onCorrupt =
                _selection.Notes is null ? null : (field, frame, cause) => ReportCorrupt(block, field, frame, cause);
            foreach (PackedField[] pack in packs)
            {
                Add(new PackedRows(pack[0].Pack, new BlockPackStore(block, pack, snapshot.MaskOf(source), onCorrupt)) { Wanted = query.Fields }, range);
            }

            block.ConfirmIndex();
        }
    }

    // The sources must share no series. Returns false if these are long.
    private bool TryAddLoose(int[] sources, TimeRange range)
    {
        long heldBytes = _heldBytes;
        MemoryPack? packed = TryList(Postings, sources, range, maxChargedSeries: int.MaxValue) is { } rows ? TryPack([rows], range) : null;
        GiveBackTo(heldBytes);
        if (packed?.Rows is [var pack])
        {
            Take(packed.SizeBytes);
            Add(pack, range);
        }

        return packed is not null;
    }

    // SQL names all fields, because any of them makes a row exist. So a query is charged for the series of one, and the memory of the others is bounded.
    private List<RowSource>? TryListHead()
    {
        int[] shards = ShardsWith(TimeRange.All);
        int seriesOfField = Math.Max(1, shards.Sum(shard => Postings.FindLargest(snapshot.IndexOf(shard)).Count));
        RowField[][] parts = [.. query.Fields.Chunk(Math.Max(1, packer.Options.MaxListedSeries / seriesOfField))];
        List<RowSource> head = [];
        foreach (RowField[] fields in parts)
        {
            long heldBytes = _heldBytes;
            LooseRows? rows = TryList(new FieldPostings(Postings.Table with { Fields = fields }, []), shards, TimeRange.All, seriesOfField);
            if (rows is not null && parts.Length == 1)
            {
                return [rows];
            }

            if (rows is null || TryPack([rows], TimeRange.All) is not { } packed)
            {
                return null;
            }

            head.AddRange(packed.Rows);
            GiveBackTo(heldBytes);
        }

        return head;
    }

    private LooseRows? TryList(FieldPostings postings, int[] sources, TimeRange range, int maxChargedSeries)
    {
        long heldBytes = _heldBytes;
        return packer.TryList(postings, LooseSourcesOf(sources, _selection.Notes), range, packer.Options.MaxCompactedSamples, Charge, cancellationToken);

        void Charge(int seriesCount)
        {
            GiveWay();
            Take(heldBytes + ((long)LooseRows.BytesPerSeries * Math.Min(seriesCount, maxChargedSeries)) - _heldBytes);
        }
    }

    private void ReportCorrupt(Block block, RowField field, ChunkEntry frame, CorruptionException cause) => _selection.Notes!.ReportCorrupt(
        $"samples are missing: up to {frame.Column.Count} samples of {field.MetricName} from {frame.Range.Intersect(_selection.Range)}, "
        + $"because block {block.Meta.Id} is corrupt; older values that they overwrote may be returned instead",
        cause);

    private bool IsSparse(Block block) => block.Meta.SampleCount < (long)packer.Options.MaxFlushedSamples * block.SeriesCount;

    // The estimate samples series over all time, so a corrupt chunk that it meets need not be one that the query reads.
    private bool SeemsShort(int[] sources) =>
        sources.Length > 0 && packer.SeemsShort(Postings, LooseSourcesOf(sources, new ReadingNotes()), packer.Options.MaxFlushedSamples);

    private LooseSource[] LooseSourcesOf(int[] sources, ReadingNotes? notes) => Array.ConvertAll(sources, source => SnapshotSeries.Of(snapshot, source, notes));

    private int[] ShardsWith(TimeRange range) =>
        [.. Enumerable.Range(0, snapshot.Series.Length).Where(shard => !snapshot.HeldBy(shard).Intersect(range).IsEmpty)];

    private IEnumerable<int> BlocksWith(TimeRange range, int start, int end) =>
        Enumerable.Range(start, end - start).Where(source => !snapshot.HeldBy(source).Intersect(range).IsEmpty);

    private Block BlockOf(int source) => snapshot.Blocks[source - snapshot.Series.Length];

    private IEnumerable<PackedField[]> PacksOf(int source) => BlockOf(source).Packs?.Of(_selection.Tenant, query.Fields) ?? [];

    private void GiveWay() => _selection.GiveWay?.Invoke(cancellationToken);

    private void Take(long bytes)
    {
        _selection.Memory?.Take(bytes);
        _heldBytes += bytes;
    }

    private void GiveBackTo(long heldBytes)
    {
        _selection.Memory?.Give(_heldBytes - heldBytes);
        _heldBytes = heldBytes;
    }
}
