using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Tsdb.Codecs;
using Tsdb.Codecs.Columns;
using Tsdb.Codecs.Entropy;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Storage.Blocks.Packs;

/// <summary>The rows of one table, sorted by tags and time, in columns that span many series. Read in place; safe for concurrent use.</summary>
/// <remarks>Everything but the values is in the index, which stays local when a block is tiered. Authoritative: docs/formats/packs.md.</remarks>
internal sealed class Pack
{
    private static readonly ulong[] BytePerBit =
        [.. Enumerable.Range(0, 256).Select(bits => Enumerable.Range(0, 8).Aggregate(0UL, (bytes, bit) => bytes | ((ulong)((bits >> bit) & 1) << (8 * bit))))];

    private readonly Section _directory;
    private readonly Section _times;
    private readonly int _groupsOffset;
    private readonly int _framesOffset;

    /// <summary>Wraps the pack at a cursor, and moves it past the pack.</summary>
    /// <param name="directory">The section of packs.</param>
    /// <param name="cursor">A cursor in it.</param>
    /// <param name="times">The section of packed times.</param>
    public Pack(Section directory, ref SectionCursor cursor, Section times)
    {
        (_directory, _times) = (directory, times);
        Tenant = new TenantId((uint)cursor.ReadVarint());
        Range = new TimeRange(cursor.ReadZigZag(), cursor.ReadZigZag());
        TagSets = new TagSets(directory, ref cursor);
        Columns = new PackColumn[cursor.ReadCount(cursor.Remaining)];
        for (int i = 0; i < Columns.Length; i++)
        {
            Columns[i] = ReadColumn(ref cursor);
        }

        GroupCount = cursor.ReadCount(cursor.Remaining / Unsafe.SizeOf<GroupEntry>());
        cursor.Require(TagSets.Count > 0 && GroupCount > 0, "a pack is empty");
        _groupsOffset = cursor.Position;
        cursor.ReadBytes(GroupCount * Unsafe.SizeOf<GroupEntry>());
        _framesOffset = cursor.Position;
        cursor.ReadBytes(int.CreateSaturating((long)GroupCount * Columns.Length * Unsafe.SizeOf<FrameEntry>()));
    }

    public TenantId Tenant { get; }

    public TimeRange Range { get; }

    public TagSets TagSets { get; }

    public PackColumn[] Columns { get; }

    public int GroupCount { get; }

    /// <summary>The number of frames, including those without values. They are numbered by group and then by column.</summary>
    public int FrameCount => GroupCount * Columns.Length;

    public GroupEntry GroupAt(int group)
    {
        int offset = _groupsOffset + (group * Unsafe.SizeOf<GroupEntry>());
        GroupEntry entry = MemoryMarshal.Read<GroupEntry>(_directory.Bytes[offset..]);
        bool hasRows = entry.TagSetCount > 0 && entry.TagSetCount <= entry.RowCount && entry.RowCount <= GroupEntry.MaxRows;
        _directory.Require(hasRows && entry.FirstTagSet >= 0 && entry.FirstTagSet <= TagSets.Count - entry.TagSetCount, offset, "a row group is invalid");
        return entry;
    }

    public FrameEntry FrameAt(int group, int column)
    {
        int offset = _framesOffset + (((group * Columns.Length) + column) * Unsafe.SizeOf<FrameEntry>());
        FrameEntry entry = MemoryMarshal.Read<FrameEntry>(_directory.Bytes[offset..]);
        bool hasCodec = entry.Count == 0 || (entry.Codec == ChunkCodec.Dictionary) == Columns[column].Field.IsTyped;
        bool hasPlace = entry.OffsetBytes is >= 0 and <= long.MaxValue / 2 && entry.LengthBytes >= 0;
        _directory.Require(hasCodec && hasPlace && entry.Count <= GroupAt(group).RowCount, offset, "a frame of a row group is invalid");
        return entry;
    }

    /// <summary>Returns the first group that has rows of a tag set.</summary>
    public int FirstGroupOf(int tagSet)
    {
        (int low, int high) = (0, GroupCount - 1);
        while (low < high)
        {
            int middle = (low + high) >>> 1;
            (low, high) = GroupAt(middle).LastTagSet < tagSet ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    /// <summary>Returns true if a group has rows of a tag set. The group must not precede <see cref="FirstGroupOf"/>.</summary>
    public bool HasRowsOf(int group, int tagSet)
    {
        GroupEntry entry = GroupAt(group);
        _directory.Require(entry.LastTagSet >= tagSet, _groupsOffset, "the row groups do not cover their tag sets in order");
        return entry.FirstTagSet <= tagSet;
    }

    /// <summary>Decodes the first row of each tag set of a group, and then the row count.</summary>
    [SkipLocalsInit]
    public void ReadStarts(in GroupEntry group, Span<int> starts)
    {
        Span<long> counts = stackalloc long[group.TagSetCount];
        SectionCursor cursor = _times.CursorAt(group.Offset);
        Decode(ref cursor, counts);
        cursor.Require(!counts.ContainsAnyExceptInRange(1, group.RowCount), "a tag set has an invalid number of rows");
        starts[0] = 0;
        for (int i = 0; i < counts.Length; i++)
        {
            starts[i + 1] = starts[i] + (int)counts[i];
        }

        cursor.Require(starts[counts.Length] == group.RowCount, "the rows of a group do not match its tag sets");
    }

    /// <summary>Decodes the time of each row of a group.</summary>
    public void ReadTimes(in GroupEntry group, Span<long> timesNs)
    {
        SectionCursor cursor = _times.CursorAt(group.Offset);
        cursor.ReadBytes(cursor.ReadCount(cursor.Remaining));
        Decode(ref cursor, timesNs[..group.RowCount]);
    }

    /// <summary>Decodes which rows of a group have a value in a frame.</summary>
    public void ReadPresence(in FrameEntry frame, Span<bool> isPresent)
    {
        if (frame.Count == 0 || frame.Count == isPresent.Length)
        {
            isPresent.Fill(frame.Count > 0);
            return;
        }

        SectionCursor cursor = _times.CursorAt(frame.PresenceOffset);
        ReadOnlySpan<byte> bitmap = cursor.ReadBytes((isPresent.Length + 7) / 8);
        Span<ulong> eights = MemoryMarshal.Cast<bool, ulong>(isPresent);
        for (int i = 0; i < eights.Length; i++)
        {
            eights[i] = BytePerBit[bitmap[i]];
        }

        for (int row = 8 * eights.Length; row < isPresent.Length; row++)
        {
            isPresent[row] = (bitmap[^1] & (1 << (row % 8))) != 0;
        }

        cursor.Require(MemoryMarshal.AsBytes(isPresent).Count((byte)1) == frame.Count, "the rows with a value do not match their frame");
    }

    private static void Decode(ref SectionCursor cursor, scoped Span<long> integers)
    {
        ReadOnlySpan<byte> column = cursor.ReadBytes(cursor.ReadCount(cursor.Remaining));
        cursor.Require(TimestampColumnDecoder.TryDecode(column, CodebookSet.Empty, integers), "a column of a row group does not decode");
    }

    private static string ReadText(ref SectionCursor cursor) => System.Text.Encoding.UTF8.GetString(cursor.ReadBytes(cursor.ReadCount(cursor.Remaining)));

    private PackColumn ReadColumn(ref SectionCursor cursor)
    {
        var field = new RowField(ReadText(ref cursor), ReadText(ref cursor), IsTyped: cursor.ReadCount(1) == 1);
        int seriesCount = cursor.ReadCount(TagSets.Count);
        long sampleCount = (long)cursor.ReadVarint();
        return new PackColumn(field, seriesCount, sampleCount, seriesCount == TagSets.Count ? null : new FixedWidthInts(_directory, ref cursor, seriesCount));
    }
}
