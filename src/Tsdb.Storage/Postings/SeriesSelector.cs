using System.Buffers;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Storage.Postings;

/// <summary>Resolves label matchers to series over any <see cref="ILabelIndex"/>, for both the head and blocks.</summary>
/// <remarks>
/// A matcher that rejects the empty value requires the label, so its postings are intersected, shortest first. A matcher that accepts the empty value also
/// matches series without the label, so the postings of the values that it rejects are subtracted instead. Regular expressions are evaluated per distinct
/// value, unless few candidate series remain.
/// </remarks>
internal static class SeriesSelector
{
    /// <summary>Up to this many candidates are tested individually instead of scanning all values of a label.</summary>
    private const int FewSeries = 32;

    /// <summary>Reading the labels of one series costs as much as copying about this many postings.</summary>
    private const int PostingsPerSeries = 256;

    /// <summary>
    /// Fills <paramref name="result"/> with the ascending numbers of the series that match all matchers. An empty matcher list selects all series.
    /// </summary>
    public static void Select(
        ILabelIndex index, IReadOnlyList<LabelMatcher> matchers, PostingBuffer result, CancellationToken cancellationToken = default)
    {
        // A series that is still being added may be missing from a posting list to subtract.
        uint limit = index.SeriesLimit;
        SelectAll(new Search(index, cancellationToken), matchers, result);
        result.TruncateAt(limit);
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
        (tenant is null || tenant == TenantLabels.OwnerOf(storedLabels)) && Matches(matchers, TenantLabels.AsWritten(storedLabels));

    private static void SelectAll(in Search search, IReadOnlyList<LabelMatcher> matchers, PostingBuffer result)
    {
        result.Clear();
        var scratch = new PostingBuffer();
        LabelMatcher? first = FindRarest(search.Index, matchers) ?? matchers.FirstOrDefault(matcher => !matcher.MatchesEmpty);
        if (first is null)
        {
            search.Index.CopyAll(result);
            result.SortDistinct();
        }
        else
        {
            Collect(search, first, wantMatching: true, result);
            Narrow(search, matchers, first, MatcherCost.Lookup, scratch, result);
            Narrow(search, matchers, first, MatcherCost.Scan, scratch, result);
        }

        foreach (LabelMatcher matcher in matchers)
        {
            if (result.Count == 0)
            {
                return;
            }

            if (matcher.MatchesEmpty && !MatchesEverything(matcher))
            {
                Subtract(search, matcher, scratch, result);
            }
        }
    }

    // Finds the most selective of the required lookup matchers. Skips counting if there is only one.
    private static LabelMatcher? FindRarest(ILabelIndex index, IReadOnlyList<LabelMatcher> matchers)
    {
        LabelMatcher? rarest = null;
        long? fewest = null;
        foreach (LabelMatcher matcher in matchers)
        {
            if (matcher.MatchesEmpty || CostOf(matcher) != MatcherCost.Lookup)
            {
                continue;
            }

            if (rarest is null)
            {
                rarest = matcher;
                continue;
            }

            fewest ??= CountPostings(index, rarest);
            long count = CountPostings(index, matcher);
            if (count < fewest)
            {
                (rarest, fewest) = (matcher, count);
            }
        }

        return rarest;
    }

    // Intersects the result with the required matchers of a given cost, except the one that produced it.
    private static void Narrow(
        in Search search, IReadOnlyList<LabelMatcher> matchers, LabelMatcher first, MatcherCost cost, PostingBuffer scratch, PostingBuffer result)
    {
        foreach (LabelMatcher matcher in matchers)
        {
            if (matcher.MatchesEmpty || matcher == first || CostOf(matcher) != cost)
            {
                continue;
            }

            if (result.Count <= FewSeries && (cost == MatcherCost.Scan || CountPostings(search.Index, matcher) > result.Count * PostingsPerSeries))
            {
                TryEachSeries(search.Index, matcher, result);
            }
            else
            {
                PostingSets.Intersect(result, Collect(search, matcher, wantMatching: true, scratch));
            }
        }
    }

    // Only for lookup matchers.
    private static long CountPostings(ILabelIndex index, LabelMatcher matcher)
    {
        if (matcher.Pattern is not { Values: { } values })
        {
            return index.CountPostings(matcher.NameUtf8.Span, matcher.ValueUtf8.Span);
        }

        long count = 0;
        foreach (byte[] value in values)
        {
            count += index.CountPostings(matcher.NameUtf8.Span, value);
        }

        return count;
    }

    private static void Subtract(in Search search, LabelMatcher matcher, PostingBuffer scratch, PostingBuffer result)
    {
        if (CostOf(matcher) == MatcherCost.Scan && result.Count <= FewSeries)
        {
            TryEachSeries(search.Index, matcher, result);
        }
        else
        {
            PostingSets.Subtract(result, Collect(search, matcher, wantMatching: false, scratch));
        }
    }

    private static void TryEachSeries(ILabelIndex index, LabelMatcher matcher, PostingBuffer result)
    {
        var labels = new ArrayBufferWriter<byte>(512);
        Span<uint> series = result.GetWritableItems();
        int kept = 0;
        foreach (uint number in series)
        {
            labels.ResetWrittenCount();
            index.CopyLabels(number, labels);
            series[kept] = number;
            kept += matcher.Matches(CanonicalLabels.ValueOf(labels.WrittenSpan, matcher.NameUtf8.Span)) ? 1 : 0;
        }

        result.Truncate(kept);
    }

    private static bool MatchesEverything(LabelMatcher matcher) => matcher is { Type: MatchType.Matches, Pattern.MatchesEverything: true };

    // Literal values can be looked up unless one is empty: env=~"prod|" rejects all other values, which requires a scan.
    private static MatcherCost CostOf(LabelMatcher matcher)
    {
        bool namesValues = matcher.Pattern is { } pattern ? pattern.Values is not null && !pattern.IsMatch([]) : matcher.ValueUtf8.Length > 0;
        return namesValues ? MatcherCost.Lookup : MatcherCost.Scan;
    }

    /// <summary>Returns the series whose label value the matcher accepts (or rejects); valid until the buffer is reused.</summary>
    private static ReadOnlySpan<uint> Collect(in Search search, LabelMatcher matcher, bool wantMatching, PostingBuffer postings)
    {
        postings.Clear();
        ReadOnlySpan<byte> name = matcher.NameUtf8.Span;
        if (CostOf(matcher) == MatcherCost.Scan)
        {
            var scan = new MatchingValues(matcher, wantMatching, postings, search.CancellationToken);
            search.Index.VisitValues(name, ref scan);
        }
        else if (matcher.Pattern is { Values: { } values })
        {
            foreach (byte[] value in values)
            {
                search.Index.CopyPostings(name, value, postings);
            }
        }
        else
        {
            search.Index.CopyPostings(name, matcher.ValueUtf8.Span, postings);
        }

        postings.SortDistinct();
        return postings.Items;
    }

    /// <summary>The cost of resolving a matcher. Cheap matchers run first, because an empty result ends the search.</summary>
    private enum MatcherCost
    {
        /// <summary>A few posting lists are looked up.</summary>
        Lookup,

        /// <summary>The label's distinct values are scanned.</summary>
        Scan,
    }

    private readonly record struct Search(ILabelIndex Index, CancellationToken CancellationToken);

    private readonly struct MatchingValues(LabelMatcher matcher, bool wantMatching, PostingBuffer postings, CancellationToken cancellationToken)
        : ILabelValueVisitor
    {
        public PostingBuffer Postings => postings;

        // The prefix applies only when collecting the values that the pattern matches.
        public ReadOnlySpan<byte> Prefix =>
            matcher.Pattern is { } pattern && wantMatching == (matcher.Type == MatchType.Matches) ? pattern.Prefix : [];

        public bool Wants(ReadOnlySpan<byte> value)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return matcher.Matches(value) == wantMatching;
        }
    }
}
