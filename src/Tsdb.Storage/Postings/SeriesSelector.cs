using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;

namespace Tsdb.Storage.Postings;

/// <summary>Resolves label matchers to series over any <see cref="ILabelIndex"/>, for both the head and blocks.</summary>
internal static class SeriesSelector
{
    /// <summary>
    /// Fills <paramref name="result"/> with the ascending numbers of the series that match all matchers. An empty matcher list selects all series.
    /// </summary>
    public static void Select(
        ILabelIndex index, IReadOnlyList<LabelMatcher> matchers, PostingBuffer result, CancellationToken cancellationToken = default)
    {
        IPairReader reader = index.ReadPairs();
        new SeriesSearch(index, reader, matchers, cancellationToken).Select(result);
        reader.Complete();
        index.SelectPacked(matchers, result, cancellationToken);
    }

    /// <summary>Adds the numbers of the series with <c>name=value</c>; none when no series has it.</summary>
    public static void CopyPostings(this ILabelIndex index, ReadOnlySpan<byte> name, ReadOnlySpan<byte> value, PostingBuffer postings)
    {
        IPairReader reader = index.ReadPairs();
        if (reader.FindName(name) is not IPairReader.None and var label && reader.FindPair(label, value) is not IPairReader.None and var pair)
        {
            reader.CopyPostings(pair, postings);
        }

        reader.Complete();
    }

    /// <summary>Returns true if a series matches all matchers.</summary>
    public static bool Matches(IReadOnlyList<LabelMatcher> matchers, ReadOnlySpan<byte> canonicalLabels)
    {
        foreach (LabelMatcher matcher in matchers)
        {
            if (!matcher.Matches(CanonicalLabels.ValueOf(canonicalLabels, matcher.NameUtf8.Span)))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Returns true if a rule applies to a stored series.</summary>
    /// <param name="matchers">The rule's matchers, with label names that have no tenant prefix.</param>
    /// <param name="tenant">The rule's tenant; null for all tenants.</param>
    /// <param name="storedLabels">The series.</param>
    public static bool MatchesRule(IReadOnlyList<LabelMatcher> matchers, TenantId? tenant, ReadOnlySpan<byte> storedLabels) =>
        (tenant is null || tenant == SeriesNamespace.OwnerOf(storedLabels)) && Matches(matchers, SeriesNamespace.AsWritten(storedLabels));
}
