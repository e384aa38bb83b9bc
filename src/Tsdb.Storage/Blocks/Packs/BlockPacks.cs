using System.Buffers;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Blocks.Packs;

/// <summary>The packs of a block, and their series. These are numbered after the series of its label index, field by field. Safe for concurrent use.</summary>
internal sealed class BlockPacks
{
    private readonly uint[] _firstRows; // of the fields that have series
    private readonly PackedField[] _fields;
    private ushort[]? _virtualShards; // by series; computed on first use

    /// <summary>Reads the directories of the packs.</summary>
    /// <param name="index">The index file.</param>
    /// <param name="firstRow">The number of indexed series.</param>
    /// <param name="firstOrdinal">The number of their chunks.</param>
    public BlockPacks(BlockFile index, int firstRow, int firstOrdinal)
    {
        (Section directory, Section times) = (index.SectionOf(SectionType.Packs), index.SectionOf(SectionType.PackedTimes));
        List<PackedField[]> packs = [];
        for (SectionCursor cursor = directory.CursorAt(0); cursor.Remaining > 0;)
        {
            var pack = new Pack(directory, ref cursor, times);
            var fields = new PackedField[pack.Columns.Length];
            for (int column = 0; column < fields.Length; column++)
            {
                fields[column] = new PackedField(pack, column, (uint)(firstRow + SeriesCount), firstOrdinal + FrameCount);
                cursor.Require(pack.Columns[column].SeriesCount < int.MaxValue - firstRow - SeriesCount, "a pack has too many series");
                SeriesCount += pack.Columns[column].SeriesCount;
            }

            cursor.Require(fields.Length > 0, "a pack has no fields");
            packs.Add(fields);
            FrameCount += pack.FrameCount;
        }

        All = packs;
        _fields = [.. packs.SelectMany(fields => fields).Where(field => field.Column.SeriesCount > 0)];
        _firstRows = Array.ConvertAll(_fields, field => field.FirstRow);
    }

    /// <summary>The fields of each pack, by column.</summary>
    public IReadOnlyList<PackedField[]> All { get; }

    /// <summary>The fields that have series, in the order of these.</summary>
    public IReadOnlyList<PackedField> Fields => _fields;

    public int SeriesCount { get; }

    public int FrameCount { get; }

    public long MemoryBytes => sizeof(ushort) * (_virtualShards?.LongLength ?? 0);

    /// <summary>Returns the field that has a series.</summary>
    public PackedField FieldOf(uint row)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(row - _firstRows[0], (uint)SeriesCount, nameof(row));
        int found = _firstRows.AsSpan().BinarySearch(row);
        return _fields[found >= 0 ? found : ~found - 1];
    }

    /// <summary>Returns the packs that have any of a tenant's fields.</summary>
    public IEnumerable<PackedField[]> Of(TenantId tenant, RowField[] fields) =>
        All.Where(pack => pack[0].Pack.Tenant == tenant && pack.IntersectBy(fields, field => field.Column.Field).Any());

    /// <summary>Returns the frames that have values, in the order of the file.</summary>
    public IEnumerable<(PackedField Field, ChunkEntry Frame)> Frames() =>
        from fields in All
        from rowGroup in Enumerable.Range(0, fields[0].Pack.GroupCount)
        from field in fields
        let frame = field.EntryOf(rowGroup)
        where frame.Column.Count > 0
        select (field, frame);

    /// <summary>Returns the fields with series that may match a selector, each with the tag sets that do; null stands for all.</summary>
    public IEnumerable<(PackedField Field, int[]? TagSets)> Match(IReadOnlyList<LabelMatcher> matchers, CancellationToken cancellationToken)
    {
        Dictionary<(Pack, bool), int[]?> known = [];
        foreach (PackedField field in _fields.Where(field => matchers.All(field.MayMatch)))
        {
            if (!known.TryGetValue((field.Pack, field.Namespace.IsTyped), out int[]? tagSets))
            {
                IEnumerable<LabelMatcher> onTags =
                    from matcher in matchers
                    let tag = field.Find(matcher.NameUtf8.Span).Tag
                    where tag is not null
                    select matcher.WithName(tag.Name);
                known[(field.Pack, field.Namespace.IsTyped)] = tagSets = TagSetSearch.Select(field.Pack.TagSets, onTags, cancellationToken);
            }

            yield return (field, tagSets);
        }
    }

    /// <summary>Adds the series that match a selector, ascending.</summary>
    public void Select(IReadOnlyList<LabelMatcher> matchers, PostingBuffer into, CancellationToken cancellationToken)
    {
        foreach ((PackedField field, int[]? tagSets) in Match(matchers, cancellationToken))
        {
            if (tagSets is null)
            {
                PostingSets.FillRun(field.FirstRow, into.GetSpan(field.Column.SeriesCount));
                continue;
            }

            foreach ((uint row, _) in field.SeriesOf(tagSets))
            {
                into.Add(row);
            }
        }
    }

    /// <summary>Adds the series of a virtual shard, ascending.</summary>
    public void CopyVirtualShard(VirtualShard shard, PostingBuffer into)
    {
        ushort[] shards = _virtualShards ??= HashAll();
        for (int series = Array.IndexOf(shards, shard.Value); series >= 0; series = Array.IndexOf(shards, shard.Value, series + 1))
        {
            into.Add(_firstRows[0] + (uint)series);
        }
    }

    private ushort[] HashAll()
    {
        ushort[] shards = new ushort[SeriesCount];
        var labels = new ArrayBufferWriter<byte>();
        for (int series = 0; series < shards.Length; series++)
        {
            uint row = _firstRows[0] + (uint)series;
            labels.ResetWrittenCount();
            FieldOf(row).CopyLabels(row, labels);
            shards[series] = SeriesPlacement.VirtualShardOf(labels.WrittenSpan).Value;
        }

        return shards;
    }
}
