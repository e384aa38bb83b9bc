using Tsdb.Model.Matching;

namespace Tsdb.Storage.Postings;

/// <summary>The matchers of one selector, planned against one index. Not thread-safe.</summary>
/// <remarks>
/// Only the postings of the most selective matcher are copied. Each other matcher then filters these candidates in the cheaper of two ways: by skipping through
/// its posting lists, or by testing the candidates' own pairs. The second way bounds the cost by the number of candidates, however long the lists are.
/// </remarks>
internal sealed class SeriesSearch
{
    private const int PieceLength = 128;

    private readonly ILabelIndex _index;
    private readonly IPairReader _reader;
    private readonly CancellationToken _cancellationToken;
    private readonly List<PairMatcher> _matchers; // without those that every series matches; the most selective first

    /// <summary>Looks up the matchers. The caller completes the reader after the search.</summary>
    public SeriesSearch(ILabelIndex index, IPairReader reader, IReadOnlyList<LabelMatcher> matchers, CancellationToken cancellationToken)
    {
        _index = index;
        _reader = reader;
        _cancellationToken = cancellationToken;
        _matchers = new List<PairMatcher>(matchers.Count);

        // Read first: a series that is still being added may be missing from a posting list to subtract.
        SeriesLimit = index.SeriesLimit;
        MaxCount = index.SeriesCount;
        for (int i = 0; i < matchers.Count && MaxCount > 0; i++)
        {
            Add(new PairMatcher(reader, matchers[i]));
        }

        // A pattern may be the most selective matcher. Find out if that costs less than copying the postings of another.
        for (int i = 0; i < _matchers.Count;)
        {
            PairMatcher matcher = _matchers[i];
            if (matcher is { IsRequired: true, IsResolved: false } && matcher.ResolveCost <= MaxCount)
            {
                matcher.Resolve(cancellationToken);
                _matchers.RemoveAt(i);
                Add(matcher);
            }
            else
            {
                i++;
            }
        }
    }

    /// <summary>The search covers the series with lower numbers.</summary>
    public uint SeriesLimit { get; }

    /// <summary>An estimate of the most series that can match; 0 only if none does.</summary>
    public int MaxCount { get; private set; }

    /// <summary>True if every series is known to match.</summary>
    public bool MatchesAll => _matchers.Count == 0;

    /// <summary>Tests one series below <see cref="SeriesLimit"/>. Not valid if <see cref="MaxCount"/> is 0.</summary>
    public bool Matches(uint series)
    {
        foreach (PairMatcher matcher in _matchers)
        {
            if (!matcher.Matches(series))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Returns true if a matcher of the same label rules out all series with a pair.</summary>
    public bool Rejects(uint name, uint pair)
    {
        foreach (PairMatcher matcher in _matchers)
        {
            if (matcher.Rejects(name, pair))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Fills <paramref name="result"/> with the ascending numbers of the matching series.</summary>
    public void Select(PostingBuffer result)
    {
        result.Clear();
        if (MaxCount == 0)
        {
            return;
        }

        PairMatcher? first = _matchers is [{ IsRequired: true } rarest, ..] ? rarest : null;
        if (first is null)
        {
            _index.CopyAll(result);
        }
        else
        {
            first.Resolve(_cancellationToken);
            foreach (uint pair in first.Pairs)
            {
                _reader.CopyPostings(pair, result);
            }
        }

        if (first is not { Pairs.Length: 1 })
        {
            result.SortDistinct();
        }

        result.TruncateAt(SeriesLimit);
        for (int i = first is null ? 0 : 1; i < _matchers.Count && result.Count > 0; i++)
        {
            Filter(_matchers[i], result);
        }
    }

    // Required matchers by their series, then required patterns by their values, then the others.
    private static (int Group, long Size) RankOf(PairMatcher matcher) =>
        !matcher.IsRequired ? (2, matcher.ResolveCost) : matcher.IsResolved ? (0, matcher.SeriesCount) : (1, matcher.ResolveCost);

    private void Add(PairMatcher matcher)
    {
        // A series has one value per label. In the head, equal counts prove nothing, because the lists may count a series that is being added.
        if (matcher.IsResolved && (matcher.IsRequired ? _reader.IsSealed && matcher.SeriesCount == _index.SeriesCount : matcher.Pairs.IsEmpty))
        {
            return;
        }

        if (matcher is { IsResolved: true, IsRequired: true })
        {
            MaxCount = (int)Math.Min(MaxCount, matcher.SeriesCount);
        }

        int position = _matchers.Count;
        while (position > 0 && RankOf(_matchers[position - 1]).CompareTo(RankOf(matcher)) > 0)
        {
            position--;
        }

        _matchers.Insert(position, matcher);
    }

    private void Filter(PairMatcher matcher, PostingBuffer result)
    {
        long budget = _reader.CostOfReading(result.Items) - matcher.ResolveCost;
        if (budget > 0)
        {
            matcher.Resolve(_cancellationToken);
            for (int i = 0; i < matcher.Pairs.Length && budget > 0; i++)
            {
                budget -= _reader.CostOfWalk(matcher.Pairs[i], result.Count);
            }
        }

        if (budget > 0)
        {
            FilterByPostings(matcher, result);
        }
        else
        {
            FilterByPairs(matcher, result);
        }
    }

    private void FilterByPostings(PairMatcher matcher, PostingBuffer result)
    {
        var common = new PostingBuffer();
        Span<uint> scratch = stackalloc uint[PieceLength];
        foreach (uint pair in matcher.Pairs)
        {
            var postings = new CommonPostings(_reader, pair, result.Items, scratch);
            while (postings.CopyNext(common))
            {
                _cancellationToken.ThrowIfCancellationRequested();
            }
        }

        if (matcher.IsRequired && common.Count == result.Count)
        {
            return;
        }

        common.SortDistinct();
        if (matcher.IsRequired)
        {
            result.Clear();
            result.AddRange(common.Items);
        }
        else
        {
            PostingSets.Subtract(result, common.Items);
        }
    }

    private void FilterByPairs(PairMatcher matcher, PostingBuffer result)
    {
        Span<uint> series = result.GetWritableItems();
        int kept = 0;
        foreach (uint number in series)
        {
            _cancellationToken.ThrowIfCancellationRequested();
            series[kept] = number;
            kept += matcher.Matches(number) ? 1 : 0;
        }

        result.Truncate(kept);
    }
}
