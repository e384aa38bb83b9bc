using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Blocks.Lookup;

/// <summary>Reads the pairs of a block in place. Names and pairs are numbered in sort order.</summary>
internal sealed class BlockPairReader(BlockLabelIndex index, BlockFile file, LabelsSection labels, SymbolsSection symbols, SeriesRows rows) : IPairReader
{
    /// <summary>The cost of decoding one row. Reaching a row decodes those since the last one read, or since its checkpoint.</summary>
    private const int RowCost = 16;

    private readonly Section _postings = file.SectionOf(SectionType.Postings);
    private SeriesRowReader? _rows; // borrowed from the index on first use
    private SymbolReader? _values;

    /// <inheritdoc/>
    public bool IsSealed => true;

    /// <inheritdoc/>
    public int NameCount => labels.NameCount;

    /// <inheritdoc/>
    public void CopyNames(PostingBuffer names) => PostingSets.FillRun(0, names.GetSpan(labels.NameCount));

    /// <inheritdoc/>
    public uint FindName(ReadOnlySpan<byte> text) => labels.FindName(text) is >= 0 and var name ? (uint)name : IPairReader.None;

    /// <inheritdoc/>
    public ReadOnlySpan<byte> TextOf(uint name) => labels.NameAt((int)name);

    /// <inheritdoc/>
    public uint FindPair(uint name, ReadOnlySpan<byte> value) => index.TryFind((int)name, value, out uint pair) ? pair : IPairReader.None;

    /// <inheritdoc/>
    public (uint First, int Count) PairsOfName(uint name, ReadOnlySpan<byte> prefix)
    {
        // UTF-8 has no byte 0xFF, so the second text follows all that start with the prefix.
        (uint first, uint end) = prefix.IsEmpty
            ? (labels.FirstPairOf((int)name), labels.EndPairOf((int)name))
            : (FirstNotBelow(name, prefix), FirstNotBelow(name, [.. prefix, 0xFF]));
        return (first, (int)(end - first));
    }

    /// <inheritdoc/>
    public uint NextPair(uint pair) => pair + 1;

    /// <inheritdoc/>
    public uint NameOf(uint pair) => (uint)labels.NameOf(pair);

    /// <inheritdoc/>
    public ReadOnlySpan<byte> ValueOf(uint pair) => (_values ??= new SymbolReader(symbols)).Read(labels.ValueSymbolOf(pair));

    /// <inheritdoc/>
    public ReadOnlySpan<uint> PairsOf(uint series) => (_rows ??= index.TakeReader()).ReadPairs((int)series);

    /// <inheritdoc/>
    public uint PairOf(uint series, uint name)
    {
        uint first = labels.FirstPairOf((int)name);
        foreach (uint pair in PairsOf(series))
        {
            if (pair >= first)
            {
                return pair < labels.EndPairOf((int)name) ? pair : IPairReader.None;
            }
        }

        return IPairReader.None;
    }

    /// <inheritdoc/>
    public long CostOfReading(ReadOnlySpan<uint> series)
    {
        long toRow = (rows.CheckpointInterval + 1) / 2;
        return series.IsEmpty ? 0 : Math.Min(series.Length * toRow, toRow + series[^1] - series[0]) * RowCost;
    }

    /// <inheritdoc/>
    public int CountPostings(uint pair) => PostingList.CountOf(_postings, labels.PostingsOf(pair));

    /// <inheritdoc/>
    public void CopyPostings(uint pair, PostingBuffer postings) => PostingList.Read(_postings, labels.PostingsOf(pair), rows.Count, postings);

    /// <inheritdoc/>
    public long CostOfWalk(uint pair, int seriesCount) => PostingList.CostOfWalk(Walk(pair), seriesCount);

    /// <inheritdoc/>
    public PostingWalk Walk(uint pair) => PostingList.Walk(_postings, labels.PostingsOf(pair), rows.Count);

    /// <inheritdoc/>
    public ReadOnlySpan<uint> Read(scoped ref PostingWalk walk, uint from, Span<uint> scratch) =>
        scratch[..PostingList.Read(_postings, ref walk, rows.Count, from, scratch)];

    /// <inheritdoc/>
    public void Complete()
    {
        file.Confirm();
        if (_rows is not null)
        {
            index.ReturnReader(_rows);
            _rows = null;
        }
    }

    private uint FirstNotBelow(uint name, ReadOnlySpan<byte> value) => labels.LowerBound((int)name, symbols.LowerBound(value, out _));
}
