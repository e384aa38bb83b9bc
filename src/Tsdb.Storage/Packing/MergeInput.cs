using System.Buffers;
using Tsdb.Model.Labels;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Packs;

namespace Tsdb.Storage.Packing;

/// <summary>A place in the order of rows.</summary>
/// <param name="TagSet">The <see cref="TagSets.WriteKey">key</see> of a tag set.</param>
/// <param name="TimeNs">A time in it.</param>
internal sealed record RowKey(byte[] TagSet, long TimeNs)
{
    public static int Compare(RowKey left, RowKey right) =>
        CanonicalLabels.Compare(left.TagSet, right.TagSet) is not 0 and int order ? order : left.TimeNs.CompareTo(right.TimeNs);
}

/// <summary>The rows of a source that take part in a merge.</summary>
/// <param name="Source">The source.</param>
/// <param name="Range">The times.</param>
/// <param name="Selected">The ascending tag sets; null for all.</param>
internal sealed record MergeInput(RowSource Source, TimeRange Range, int[]? Selected = null)
{
    /// <summary>Returns the selected tag sets of a group; not valid if all are selected.</summary>
    public ReadOnlySpan<int> SelectedIn(in GroupEntry group) => Selected.AsSpan(CountBelow(group.FirstTagSet)..CountBelow(group.LastTagSet + 1));

    /// <summary>Returns the groups that may have such rows.</summary>
    public IEnumerable<int> FindGroups() => Enumerable.Range(0, Source.GroupCount).Where(MayHaveRows);

    /// <summary>Returns the first of some tag sets whose key is not below another, or their end.</summary>
    public static int Seek(TagColumn?[] tags, int start, int end, ReadOnlySpan<byte> key, ArrayBufferWriter<byte> scratch, out bool isEqual)
    {
        isEqual = false;
        while (start < end)
        {
            int middle = (start + end) >>> 1;
            scratch.ResetWrittenCount();
            TagSets.WriteKey(tags, middle, scratch);
            int order = CanonicalLabels.Compare(scratch.WrittenSpan, key);
            isEqual |= order == 0;
            (start, end) = order < 0 ? (middle + 1, end) : (start, middle);
        }

        return start;
    }

    private bool MayHaveRows(int group) =>
        Source.GroupAt(group) is var entry && entry.Range.Overlaps(Range) && (Selected is null || !SelectedIn(entry).IsEmpty);

    private int CountBelow(int tagSet) => Array.BinarySearch(Selected!, tagSet) is var found && found >= 0 ? found : ~found;
}
