using System.Buffers.Binary;
using Tsdb.Model.Labels;
using Tsdb.Query.Evaluation.Memory;

namespace Tsdb.Query.Results;

/// <summary>Sorts the series of a result as <see cref="CanonicalLabels.Compare"/> orders their labels.</summary>
/// <remarks>
/// Label sets usually share long prefixes, which a comparison sort would reread. Instead, series are sorted by the 8 bytes after the common prefix, as
/// integers, and ties are sorted recursively.
/// </remarks>
internal static class LabelOrder
{
    /// <summary>Sorts in place. The sort is unstable.</summary>
    /// <exception cref="OperationCanceledException">The query was canceled; the order is unspecified.</exception>
    public static void Sort(Span<ResultSeries> series, QueryBudget budget)
    {
        if (IsSorted(series))
        {
            return; // selector output is usually sorted, because blocks are
        }

        ulong[] keys = new ulong[series.Length];
        var unsorted = new Stack<(int First, int End)>();
        unsorted.Push((0, series.Length));
        while (unsorted.TryPop(out (int First, int End) part))
        {
            budget.ThrowIfStopped();
            if (!TrySortByKeys(series[part.First..part.End], keys.AsSpan(part.First..part.End)))
            {
                continue;
            }

            for (int first = part.First, end = first + 1; first < part.End; first = end++)
            {
                while (end < part.End && keys[end] == keys[first])
                {
                    end++;
                }

                if (end - first > 1)
                {
                    unsorted.Push((first, end));
                }
            }
        }
    }

    private static bool IsSorted(ReadOnlySpan<ResultSeries> series)
    {
        int next = 1;
        while (next < series.Length && series[next - 1].Labels.CompareTo(series[next].Labels) <= 0)
        {
            next++;
        }

        return next >= series.Length;
    }

    // False when all labels are equal.
    private static bool TrySortByKeys(Span<ResultSeries> series, Span<ulong> keys)
    {
        ReadOnlySpan<byte> common = series[0].Labels.Canonical;
        int longest = 0;
        foreach (ResultSeries one in series)
        {
            common = common[..common.CommonPrefixLength(one.Labels.Canonical)];
            longest = Math.Max(longest, one.Labels.Canonical.Length);
        }

        for (int i = 0; i < keys.Length; i++)
        {
            keys[i] = KeyOf(series[i].Labels.Canonical[common.Length..]);
        }

        keys.Sort(series);
        return longest > common.Length;
    }

    // Adds 1 to each byte so that the terminator, which also pads the end, sorts first.
    private static ulong KeyOf(ReadOnlySpan<byte> text)
    {
        const ulong ones = 0x01010101_01010101, highest = 0x80808080_80808080;
        if (!BinaryPrimitives.TryReadUInt64BigEndian(text, out ulong bytes))
        {
            bytes = ulong.MaxValue;
            for (int i = text.Length - 1; i >= 0; i--)
            {
                bytes = (bytes >> 8) | ((ulong)text[i] << 56);
            }
        }

        return ((bytes & ~highest) + ones) ^ (bytes & highest);
    }
}
