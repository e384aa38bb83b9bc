using Tsdb.Model.Matching;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Storage.Postings;

/// <summary>A label matcher in terms of the pairs of one index. Not thread-safe.</summary>
/// <remarks>
/// A matcher that rejects the empty value requires the label, and is decided by the pairs that it accepts. Any other also matches series without the label, and
/// is decided by the pairs that it rejects. A few literal values are looked up at once. Otherwise finding these pairs takes many lookups or a scan of the
/// label's values, which is left to <see cref="Resolve"/>, because testing a few series is cheaper.
/// </remarks>
internal sealed class PairMatcher
{
    /// <summary>The cost of reading one value and matching it.</summary>
    private const int ValueCost = 32;

    private const int VerdictCount = 64;
    private const int MaxEagerLookups = 1024;

    private readonly IPairReader _reader;
    private readonly LabelMatcher _matcher;
    private readonly uint _name;
    private readonly (uint First, int Count) _toScan;
    private readonly IReadOnlyList<byte[]> _toLookUp = [];
    private readonly PostingBuffer _pairs = new();
    private (uint PairAfter, bool Matches)[]? _verdicts; // direct-mapped, by pair + 1; only until the matcher is resolved

    /// <summary>Looks up a matcher's label and literal values.</summary>
    public PairMatcher(IPairReader reader, LabelMatcher matcher)
    {
        _reader = reader;
        _matcher = matcher;
        _name = reader.FindName(matcher.NameUtf8.Span);
        IsRequired = !matcher.MatchesEmpty;
        IsResolved = true;
        if (_name == IPairReader.None || matcher.Pattern is { MatchesEverything: true })
        {
            return;
        }

        // A listed empty value turns the list around: env=~"prod|" is decided by all other values.
        bool listDecides = IsRequired == (matcher.Type is MatchType.Equal or MatchType.Matches);
        if (listDecides && matcher.Pattern is null)
        {
            Add(reader.FindPair(_name, matcher.ValueUtf8.Span));
        }
        else if (listDecides && matcher.Pattern is { Values: { } values }
            && (values.Count <= MaxEagerLookups || values.Count < reader.PairsOfName(_name, matcher.Pattern.Prefix).Count))
        {
            (_toLookUp, IsResolved) = (values, false);
            if (values.Count <= MaxEagerLookups)
            {
                Resolve(CancellationToken.None);
            }
        }
        else
        {
            _toScan = reader.PairsOfName(_name, listDecides ? matcher.Pattern!.Prefix : []);
            IsResolved = _toScan.Count == 0;
        }
    }

    /// <summary>True if <see cref="Pairs"/> are the accepted pairs, false if they are the rejected ones.</summary>
    public bool IsRequired { get; }

    /// <summary>True once <see cref="Pairs"/> and <see cref="SeriesCount"/> are known.</summary>
    public bool IsResolved { get; private set; }

    /// <summary>The ascending pairs that decide.</summary>
    public ReadOnlySpan<uint> Pairs => _pairs.Items;

    /// <summary>The number of series that have one of these pairs.</summary>
    public long SeriesCount { get; private set; }

    /// <summary>The cost of <see cref="Resolve"/>.</summary>
    public long ResolveCost => IsResolved ? 0 : ((long)_toScan.Count + _toLookUp.Count) * ValueCost;

    /// <summary>Finds the pairs that decide, unless they are known.</summary>
    public void Resolve(CancellationToken cancellationToken)
    {
        if (IsResolved)
        {
            return;
        }

        for (int i = 0; i < _toLookUp.Count; i++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            Add(_reader.FindPair(_name, _toLookUp[i]));
        }

        for ((uint pair, int left) = _toScan; left > 0; pair = _reader.NextPair(pair), left--)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (_matcher.Matches(_reader.ValueOf(pair)) == IsRequired)
            {
                Add(pair);
            }
        }

        _pairs.SortDistinct();
        IsResolved = true;
    }

    /// <summary>Tests one series by its own pairs.</summary>
    public bool Matches(uint series)
    {
        uint pair = _reader.PairOf(series, _name);
        return pair == IPairReader.None ? !IsRequired : Accepts(pair);
    }

    /// <summary>Returns true if a pair has this matcher's label and a value that does not match.</summary>
    public bool Rejects(uint name, uint pair) => name == _name && !Accepts(pair);

    private bool Accepts(uint pair)
    {
        if (IsResolved)
        {
            return (Pairs.BinarySearch(pair) >= 0) == IsRequired;
        }

        ref (uint PairAfter, bool Matches) verdict = ref (_verdicts ??= new (uint, bool)[VerdictCount])[pair % VerdictCount];
        if (verdict.PairAfter != pair + 1)
        {
            verdict = (pair + 1, _matcher.Matches(_reader.ValueOf(pair)));
        }

        return verdict.Matches;
    }

    private void Add(uint pair)
    {
        if (pair != IPairReader.None)
        {
            _pairs.Add(pair);
            SeriesCount += _reader.CountPostings(pair);
        }
    }
}
