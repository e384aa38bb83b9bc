using System.Buffers;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Storage.Postings;

/// <summary>Resolves label matchers to series over any <see cref="ILabelIndex"/>: the head and blocks select alike.</summary>
/// <remarks>
/// A matcher that refuses the empty value requires the label: its postings are intersected, the shortest first. One that accepts the empty value also
/// matches series lacking the label, which are in no posting list: the postings of the values it refuses are subtracted instead. Patterns are
/// tried on distinct values, never on series.
/// </remarks>
internal static class SeriesSelector
{
    /// <summary>As few series as this are tried one by one, instead of looking at all values of a label.</summary>
    private const int FewSeries = 32;

    /// <summary>Reading the labels of one series costs as much as copying about this many postings.</summary>
    private const int PostingsPerSeries = 256;

    /// <summary>Replaces <paramref name="result"/> with the numbers of the series every matcher matches, ascending; no matchers match all.</summary>
    public static void Select(
        ILabelIndex index, IReadOnlyList<LabelMatcher> matchers, PostingBuffer result, CancellationToken cancellationToken = default)
    {
        // A posting list to subtract might not have a series yet that is just being added.
        uint limit = index.SeriesLimit;
        SelectAll(new Search(index, cancellationToken), matchers, result);
        result.TruncateAt(limit);
    }

    /// <summary>Says whether every matcher matches a series.</summary>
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

    /// <summary>Says whether a rule holds for a stored series.</summary>
    /// <param name="matchers">The rule's, which name labels as they were written.</param>
    /// <param name="tenant">Whose series it is for; null for those of all.</param>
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

    // Finds the matcher with the fewest series among those that are required and look values up; one alone is not counted.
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

    // Intersects with the required matchers of one cost, but the first, which the result is from.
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

    // For a matcher that looks values up.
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

    // The values a matcher names can be looked up, unless the empty one is among them: what env=~"prod|" refuses is every other value there is.
    private static MatcherCost CostOf(LabelMatcher matcher)
    {
        bool namesValues = matcher.Pattern is { } pattern ? pattern.Values is not null && !pattern.IsMatch([]) : matcher.ValueUtf8.Length > 0;
        return namesValues ? MatcherCost.Lookup : MatcherCost.Scan;
    }

    /// <summary>The series that have the label with a value the matcher accepts, or refuses; valid until the buffer is next used.</summary>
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

    /// <summary>What resolving a matcher costs: cheap ones go first, as an empty result ends the work.</summary>
    private enum MatcherCost
    {
        /// <summary>A few posting lists are looked up.</summary>
        Lookup,

        /// <summary>The label's distinct values are looked at.</summary>
        Scan,
    }

    private readonly record struct Search(ILabelIndex Index, CancellationToken CancellationToken);

    private readonly struct MatchingValues(LabelMatcher matcher, bool wantMatching, PostingBuffer postings, CancellationToken cancellationToken)
        : ILabelValueVisitor
    {
        public PostingBuffer Postings => postings;

        // Only where the values wanted are those the pattern itself matches.
        public ReadOnlySpan<byte> Prefix =>
            matcher.Pattern is { } pattern && wantMatching == (matcher.Type == MatchType.Matches) ? pattern.Prefix : [];

        public bool Wants(ReadOnlySpan<byte> value)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return matcher.Matches(value) == wantMatching;
        }
    }
}
