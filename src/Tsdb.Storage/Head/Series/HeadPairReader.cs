using Tsdb.Codecs.Bits;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Head.Series;

/// <summary>Reads the pairs of a series table, lock-free. The number of a name is its symbol.</summary>
internal sealed class HeadPairReader(SeriesTable table, SeriesSymbols symbols, LabelPairTable pairs, PostingLists postings) : IPairReader
{
    /// <summary>The cost of reading the pairs of one series.</summary>
    private const int SeriesCost = 32;

    private PostingBuffer? _pairsOfSeries;

    /// <inheritdoc/>
    public bool IsSealed => false;

    /// <inheritdoc/>
    public int NameCount => pairs.NameCount;

    /// <inheritdoc/>
    public void CopyNames(PostingBuffer names) => pairs.CopyNames(names);

    /// <inheritdoc/>
    public uint FindName(ReadOnlySpan<byte> text) => symbols.TryFind(text, out uint name) ? name : IPairReader.None;

    /// <inheritdoc/>
    public ReadOnlySpan<byte> TextOf(uint name) => symbols[name];

    /// <inheritdoc/>
    public uint FindPair(uint name, ReadOnlySpan<byte> value) =>
        symbols.TryFind(value, out uint symbol) && pairs.TryFind(name, symbol, out uint pair) ? pair : IPairReader.None;

    /// <inheritdoc/>
    public (uint First, int Count) PairsOfName(uint name, ReadOnlySpan<byte> prefix) => pairs.ChainOf(name);

    /// <inheritdoc/>
    public uint NextPair(uint pair) => pairs[pair].OlderOfName - 1;

    /// <inheritdoc/>
    public uint NameOf(uint pair) => pairs[pair].Name;

    /// <inheritdoc/>
    public ReadOnlySpan<byte> ValueOf(uint pair) => symbols[pairs[pair].Value];

    /// <inheritdoc/>
    public ReadOnlySpan<uint> PairsOf(uint series)
    {
        PostingBuffer numbers = _pairsOfSeries ??= new PostingBuffer();
        numbers.Clear();
        ReadOnlySpan<byte> set = table.PairsOf(series);
        for (int position = 0; position < set.Length;)
        {
            Varint.TryReadUInt32(set, ref position, out uint pair);
            numbers.Add(pair);
        }

        return numbers.Items;
    }

    /// <inheritdoc/>
    public uint PairOf(uint series, uint name)
    {
        ReadOnlySpan<byte> set = table.PairsOf(series);
        for (int position = 0; position < set.Length;)
        {
            Varint.TryReadUInt32(set, ref position, out uint pair);
            if (pairs[pair].Name == name)
            {
                return pair;
            }
        }

        return IPairReader.None;
    }

    /// <inheritdoc/>
    public long CostOfReading(ReadOnlySpan<uint> series) => (long)series.Length * SeriesCost;

    /// <inheritdoc/>
    public int CountPostings(uint pair) => table.SeriesOf(pair);

    /// <inheritdoc/>
    public void CopyPostings(uint pair, PostingBuffer into)
    {
        Span<uint> copy = postings.CopyTo(ref pairs[pair].Postings, into);
        if (table.IsOutOfOrder)
        {
            copy.Sort();
        }
    }

    /// <inheritdoc/>
    public long CostOfWalk(uint pair, int seriesCount) => PostingLists.CostOfWalk(CountPostings(pair), seriesCount);

    /// <inheritdoc/>
    public PostingWalk Walk(uint pair)
    {
        PostingWalk walk = PostingLists.Walk(ref pairs[pair].Postings);
        if (!table.IsOutOfOrder) // read after the list's length, so it covers all entries of the walk
        {
            return walk;
        }

        var sorted = new PostingBuffer();
        CopyPostings(pair, sorted);
        return new PostingWalk { Left = sorted.Count, Sorted = sorted.Items.ToArray() };
    }

    /// <inheritdoc/>
    public ReadOnlySpan<uint> Read(scoped ref PostingWalk walk, uint from, Span<uint> scratch)
    {
        if (walk.Sorted is not { } sorted)
        {
            return postings.Read(ref walk, from, scratch);
        }

        walk = default;
        return sorted;
    }

    /// <inheritdoc/>
    public void Complete()
    {
    }
}
