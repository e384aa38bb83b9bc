using System.Numerics;

namespace Tsdb.Storage.Postings;

/// <summary>Set operations on posting lists: ascending series numbers without repeats.</summary>
/// <remarks>
/// A short list is searched in a much longer one by galloping (Bentley and Yao, 1976). Lists of similar length are merged without data-dependent branches,
/// which would be mispredicted half of the time.
/// </remarks>
internal static class PostingSets
{
    /// <summary>The length ratio above which galloping is faster than merging.</summary>
    private const int GallopRatio = 8;

    /// <summary>Adds the numbers that are in both lists to <paramref name="into"/>.</summary>
    public static void CopyCommon(ReadOnlySpan<uint> left, ReadOnlySpan<uint> right, PostingBuffer into)
    {
        ReadOnlySpan<uint> shorter = left.Length <= right.Length ? left : right;
        ReadOnlySpan<uint> longer = left.Length <= right.Length ? right : left;
        int before = into.Count;
        Span<uint> items = into.GetSpan(shorter.Length);
        shorter.CopyTo(items);
        bool isContained = shorter.IsEmpty
            || (longer[^1] - longer[0] == longer.Length - 1 && shorter[0] >= longer[0] && shorter[^1] <= longer[^1])
            || shorter.SequenceEqual(longer);
        if (!isContained)
        {
            bool gallops = (long)items.Length * GallopRatio < longer.Length;
            into.Truncate(before + (gallops ? GallopShortTarget(items, longer, keepCommon: true) : MergeCommon(items, longer)));
        }
    }

    /// <summary>Writes consecutive numbers.</summary>
    public static void FillRun(uint first, Span<uint> into)
    {
        int i = 0;
        for (; i + Vector<uint>.Count <= into.Length; i += Vector<uint>.Count)
        {
            (Vector<uint>.Indices + new Vector<uint>(first + (uint)i)).CopyTo(into[i..]);
        }

        for (; i < into.Length; i++)
        {
            into[i] = first + (uint)i;
        }
    }

    /// <summary>Removes the numbers of <paramref name="other"/> from <paramref name="target"/>.</summary>
    public static void Subtract(PostingBuffer target, ReadOnlySpan<uint> other)
    {
        Span<uint> items = target.GetWritableItems();
        int kept = (long)items.Length * GallopRatio < other.Length
            ? GallopShortTarget(items, other, keepCommon: false)
            : MergeDifference(items, other);
        target.Truncate(kept);
    }

    /// <summary>Returns the first index from <paramref name="from"/> whose item is at least <paramref name="wanted"/>, or the length.</summary>
    public static int FindFrom(ReadOnlySpan<uint> items, int from, uint wanted)
    {
        int low = from;
        int step = 1;
        while (low + step < items.Length && items[low + step] < wanted)
        {
            low += step;
            step *= 2;
        }

        int found = items[low..Math.Min(low + step + 1, items.Length)].BinarySearch(wanted);
        return low + (found < 0 ? ~found : found);
    }

    // Safe in place: the write index never passes the read index.
    private static int MergeCommon(Span<uint> items, ReadOnlySpan<uint> other)
    {
        int i = 0;
        int j = 0;
        int kept = 0;
        while (i < items.Length && j < other.Length)
        {
            uint left = items[i];
            uint right = other[j];
            items[kept] = left;
            kept += left == right ? 1 : 0;
            i += left <= right ? 1 : 0;
            j += right <= left ? 1 : 0;
        }

        return kept;
    }

    private static int MergeDifference(Span<uint> items, ReadOnlySpan<uint> other)
    {
        int i = 0;
        int j = 0;
        int kept = 0;
        while (i < items.Length && j < other.Length)
        {
            uint left = items[i];
            uint right = other[j];
            items[kept] = left;
            kept += left < right ? 1 : 0;
            i += left <= right ? 1 : 0;
            j += right <= left ? 1 : 0;
        }

        items[i..].CopyTo(items[kept..]);
        return kept + items.Length - i;
    }

    private static int GallopShortTarget(Span<uint> items, ReadOnlySpan<uint> other, bool keepCommon)
    {
        int at = 0;
        int kept = 0;
        foreach (uint item in items)
        {
            at = FindFrom(other, at, item);
            bool common = at < other.Length && other[at] == item;
            items[kept] = item;
            kept += common == keepCommon ? 1 : 0;
        }

        return kept;
    }
}
