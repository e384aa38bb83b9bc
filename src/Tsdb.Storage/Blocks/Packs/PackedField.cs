using System.Buffers;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Postings;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Storage.Blocks.Packs;

/// <summary>A label of the series of a packed field: one of the pack's tags, or a value that they share.</summary>
/// <param name="Name">The stored name.</param>
/// <param name="Tag">The tag; null for a shared value.</param>
/// <param name="Value">The shared value.</param>
internal readonly record struct PackedLabel(byte[] Name, TagColumn? Tag, byte[] Value)
{
    /// <summary>Returns the value in a tag set; empty if that lacks the label.</summary>
    public ReadOnlySpan<byte> ValueIn(int tagSet) => Tag is null ? Value : Tag.ValueOf(Tag.CodeOf(tagSet));
}

/// <summary>Presents a column of a pack as series of its block, with consecutive numbers. Safe for concurrent use.</summary>
internal sealed class PackedField
{
    private const int RecentFrames = 8; // threads read different groups at once

    private readonly int _column;
    private readonly int _firstOrdinal;
    private WeakReference<PackedFrame>?[]? _recent; // by group; weak, so that an idle block holds no decoded frame

    /// <param name="pack">The pack.</param>
    /// <param name="column">The index of the column.</param>
    /// <param name="firstRow">The block's number for its first series.</param>
    /// <param name="firstOrdinal">The block's number for the pack's first frame.</param>
    public PackedField(Pack pack, int column, uint firstRow, int firstOrdinal)
    {
        (Pack, _column, FirstRow, _firstOrdinal) = (pack, column, firstRow, firstOrdinal);
        RowField field = Column.Field;
        Namespace = SeriesNamespace.Of(pack.Tenant, field.IsTyped);
        PackedLabel[] labels =
        [
            Shared(SeriesNamespace.Marker, Namespace.Owner.Value),
            Shared(Namespace.Stored(LabelNames.MetricName), field.MetricName),
            Shared(Namespace.Stored(SchemaNames.FieldLabel), field.FieldLabel),
            .. pack.TagSets.Tags.Select(tag => new PackedLabel([.. Namespace.Prefix, .. tag.NameUtf8], tag, [])),
        ];
        Labels = [.. labels.Where(label => label.Tag is not null || label.Value.Length > 0).OrderBy(label => label.Name, TagSets.ByName)];

        static PackedLabel Shared(string name, string value) => new(Text.UTF8.GetBytes(name), Tag: null, Text.UTF8.GetBytes(value));
    }

    public Pack Pack { get; }

    public PackColumn Column => Pack.Columns[_column];

    public SeriesNamespace Namespace { get; }

    /// <summary>Sorted by name.</summary>
    public PackedLabel[] Labels { get; }

    public uint FirstRow { get; }

    /// <summary>Returns the label with a stored name; one without a value if no series has it.</summary>
    public PackedLabel Find(ReadOnlySpan<byte> name)
    {
        foreach (PackedLabel label in Labels)
        {
            if (name.SequenceEqual(label.Name))
            {
                return label;
            }
        }

        return new PackedLabel([], Tag: null, []);
    }

    /// <summary>Returns false if a matcher rejects all series without regard to their tags.</summary>
    public bool MayMatch(LabelMatcher matcher) => Find(matcher.NameUtf8.Span) is var label && (label.Tag is not null || matcher.Matches(label.Value));

    /// <summary>Returns the series of some ascending tag sets, or of all if that is null.</summary>
    public IEnumerable<(uint Row, int TagSet)> SeriesOf(int[]? tagSets)
    {
        PackColumn column = Column;
        for (int i = 0; i < (tagSets?.Length ?? column.SeriesCount); i++)
        {
            (int series, int tagSet) = tagSets is null ? (i, column.TagSetOf(i)) : (column.SeriesOf(tagSets[i]), tagSets[i]);
            if (series >= 0)
            {
                yield return (FirstRow + (uint)series, tagSet);
            }
        }
    }

    /// <summary>Returns the series in the order of their labels.</summary>
    public IEnumerable<int> RowsByLabels()
    {
        // Canonical labels sort by the name of the next label where one lacks a tag. Tag sets sort as if it were empty.
        IEnumerable<int> rows = Enumerable.Range((int)FirstRow, Column.SeriesCount);
        return Array.Exists(Pack.TagSets.Tags, tag => tag.IsOptional)
            ? rows.OrderBy(LabelsOf, Comparer<byte[]>.Create(static (left, right) => CanonicalLabels.Compare(left, right)))
            : rows;

        byte[] LabelsOf(int row)
        {
            var labels = new ArrayBufferWriter<byte>();
            CopyLabels((uint)row, labels);
            return labels.WrittenSpan.ToArray();
        }
    }

    public void CopyLabels(uint row, IBufferWriter<byte> canonicalLabels)
    {
        int tagSet = Column.TagSetOf((int)(row - FirstRow));
        foreach (PackedLabel label in Labels)
        {
            if (label.ValueIn(tagSet) is { IsEmpty: false } value)
            {
                TagSets.WriteTerminated(label.Name, canonicalLabels);
                TagSets.WriteTerminated(value, canonicalLabels);
            }
        }
    }

    /// <summary>Returns the chunks of a series in time order: one for each group that has values of it.</summary>
    public ChunkEntry[] ChunksOf(uint row)
    {
        int tagSet = Column.TagSetOf((int)(row - FirstRow));
        ChunkEntry[] chunks = [];
        for (int group = Pack.FirstGroupOf(tagSet); group < Pack.GroupCount && Pack.HasRowsOf(group, tagSet); group++)
        {
            if (FrameOf(group).ChunkOf(tagSet) is { } chunk)
            {
                chunks = [.. chunks, chunk];
            }
        }

        return chunks;
    }

    /// <summary>Describes the frame of a group as one chunk, for verifying it and for locating its bytes.</summary>
    public ChunkEntry EntryOf(int group)
    {
        (GroupEntry rows, FrameEntry frame) = (Pack.GroupAt(group), Pack.FrameAt(group, _column));
        return new ChunkEntry
        {
            Ordinal = _firstOrdinal + (group * Pack.Columns.Length) + _column,
            Flags = Column.Field.IsTyped ? ChunkFlags.Opaque : ChunkFlags.None,
            Codec = frame.Codec,
            Column = new TimestampColumn(Id: 0, rows.MinTimeNs, rows.MaxTimeNs, frame.Count),
            OffsetBytes = frame.OffsetBytes,
            LengthBytes = frame.LengthBytes,
            IsPacked = true,
        };
    }

    private PackedFrame FrameOf(int group)
    {
        ref WeakReference<PackedFrame>? recent = ref (_recent ??= new WeakReference<PackedFrame>?[RecentFrames])[group % RecentFrames];
        if (recent is not { } known || !known.TryGetTarget(out PackedFrame? frame) || frame.Group != group)
        {
            recent = new WeakReference<PackedFrame>(frame = new PackedFrame(Pack, group, _column, EntryOf(group)));
        }

        return frame;
    }
}
