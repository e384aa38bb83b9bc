using System.Buffers;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Tests.Postings;

/// <summary>Wraps an index and counts what is read from it.</summary>
internal sealed class MeteredIndex(ILabelIndex index) : ILabelIndex, IPairReader
{
    private readonly IPairReader _reader = index.ReadPairs();

    /// <summary>The postings that were copied or decoded, plus the values and series that were read.</summary>
    public long Work { get; private set; }

    public int SeriesCount => index.SeriesCount;

    public uint SeriesLimit { get; init; } = index.SeriesLimit;

    public bool IsSealed => _reader.IsSealed;

    public int NameCount => _reader.NameCount;

    public void CopyAll(PostingBuffer postings)
    {
        Work += index.SeriesCount;
        index.CopyAll(postings);
    }

    public IPairReader ReadPairs() => this;

    public void CopyLabels(uint series, IBufferWriter<byte> canonicalLabels) => index.CopyLabels(Count(series), canonicalLabels);

    public void CopyNames(PostingBuffer names) => _reader.CopyNames(names);

    public uint FindName(ReadOnlySpan<byte> text) => _reader.FindName(text);

    public ReadOnlySpan<byte> TextOf(uint name) => _reader.TextOf(name);

    public uint FindPair(uint name, ReadOnlySpan<byte> value) => _reader.FindPair(name, value);

    public (uint First, int Count) PairsOfName(uint name, ReadOnlySpan<byte> prefix) => _reader.PairsOfName(name, prefix);

    public uint NextPair(uint pair) => _reader.NextPair(pair);

    public uint NameOf(uint pair) => _reader.NameOf(pair);

    public ReadOnlySpan<byte> ValueOf(uint pair) => _reader.ValueOf(Count(pair));

    public ReadOnlySpan<uint> PairsOf(uint series) => _reader.PairsOf(Count(series));

    public uint PairOf(uint series, uint name) => _reader.PairOf(Count(series), name);

    public long CostOfReading(ReadOnlySpan<uint> series) => _reader.CostOfReading(series);

    public int CountPostings(uint pair) => _reader.CountPostings(pair);

    public void CopyPostings(uint pair, PostingBuffer postings)
    {
        Work += CountPostings(pair);
        _reader.CopyPostings(pair, postings);
    }

    public long CostOfWalk(uint pair, int seriesCount) => _reader.CostOfWalk(pair, seriesCount);

    public PostingWalk Walk(uint pair) => _reader.Walk(pair);

    public ReadOnlySpan<uint> Read(scoped ref PostingWalk walk, uint from, Span<uint> scratch)
    {
        Work -= walk.Cost;
        ReadOnlySpan<uint> piece = _reader.Read(ref walk, from, scratch);
        Work += walk.Cost;
        return piece;
    }

    public void Complete() => _reader.Complete();

    private uint Count(uint number)
    {
        Work++;
        return number;
    }
}
