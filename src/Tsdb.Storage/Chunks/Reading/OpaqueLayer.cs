using Tsdb.Encoding;
using Tsdb.Encoding.Chunks;
using Tsdb.Encoding.Opaque;
using Tsdb.Encoding.Raw;
using Tsdb.Model.Errors;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;

namespace Tsdb.Storage.Chunks.Reading;

/// <summary>The chunks and leaves of opaque values of one series that do not overlap, of one or successive ranks. Reusable; used by one thread.</summary>
internal sealed class OpaqueLayer
{
    private readonly List<ChunkSlice> _chunks = [];
    private readonly OpaqueSamples _samples = new();
    private long[] _timestampsNs = [];
    private double[] _addresses = [];
    private TimeRange _range;
    private HiddenTimes? _hidden; // of the chunk that is decoded
    private int _chunk; // the chunk to open next
    private int _position;
    private (int From, int To) _undecoded; // the rest of the range in a sealed chunk, which is decoded a segment at a time

    /// <summary>The layer's precedence at equal timestamps: the higher rank wins.</summary>
    public long Rank { get; private set; }

    /// <summary>If positive, only this many last samples of each chunk within the range are read.</summary>
    public int KeptCount { private get; set; }

    /// <summary>The current sample's timestamp; valid after <see cref="TryFill"/> returned true.</summary>
    public long TimestampNs => _samples.TimestampsNs[_position];

    /// <summary>The current sample's opaque value.</summary>
    public ReadOnlySpan<byte> Encoded => _samples.ValueAt(_position);

    /// <summary>The opaque value before the current sample; empty when that is the first of its chunk, or hidden.</summary>
    public ReadOnlySpan<byte> Preceding =>
        _position > 0 && _hidden?.Contains(_samples.TimestampsNs[_position - 1]) is not true ? _samples.ValueAt(_position - 1) : [];

    /// <summary>Empties the layer for another rank.</summary>
    public void Reset(long rank, TimeRange range)
    {
        Rank = rank;
        KeptCount = 0;
        _range = range;
        _chunks.Clear();
        _samples.Clear();
        _chunk = 0;
        _position = 0;
        _undecoded = default;
    }

    /// <summary>Adds a chunk; chunks come in time order.</summary>
    public void Add(in ChunkSlice chunk) => _chunks.Add(chunk);

    /// <summary>Returns true if a block's chunk starts after this layer ends with another, so that it can be added whatever its rank.</summary>
    public bool IsContinuedBy(in ChunkSlice chunk) =>
        chunk.Codec != ChunkCodec.Raw && _chunks[^1] is { Codec: not ChunkCodec.Raw } last && chunk.MinTimeNs > last.MaxTimeNs;

    /// <summary>Consumes the current sample.</summary>
    public void Take() => _position++;

    /// <summary>Consumes the samples that a filter lacks, but stops at the last decoded one, and at the last one before a time.</summary>
    public void SkipUnless(ValueFilter filter, long beforeNs)
    {
        ReadOnlySpan<long> timestampsNs = _samples.TimestampsNs;
        int position = _position;
        while (_hidden is null && position + 1 < timestampsNs.Length && timestampsNs[position + 1] < beforeNs && timestampsNs[position + 1] <= _range.MaxTimeNs
            && !filter.Contains(_samples.ValueAt(position)))
        {
            position++;
        }

        _position = position;
    }

    /// <summary>Decodes chunks until there is a current sample in the range; false when the layer has no more.</summary>
    public bool TryFill()
    {
        while (!HasVisible())
        {
            if (_undecoded.From < _undecoded.To)
            {
                DecodeSegment(_chunks[_chunk - 1]);
            }
            else if (_chunk < _chunks.Count)
            {
                Open(_chunks[_chunk++]);
            }
            else
            {
                return false;
            }
        }

        return TimestampNs <= _range.MaxTimeNs;
    }

    private bool HasVisible()
    {
        while (_position < _samples.Count && _hidden is not null && _hidden.Contains(TimestampNs))
        {
            _position++;
        }

        return _position < _samples.Count;
    }

    private void Open(in ChunkSlice chunk)
    {
        _hidden = chunk.Hidden;
        if (chunk is not { Codec: ChunkCodec.Dictionary, Sealed: { } columns })
        {
            Confirm(chunk, chunk.Codec == ChunkCodec.Raw
                ? TryCopyLeaf(chunk)
                : ChunkDecoder.TryDecode(chunk.Codec, chunk.Bytes, chunk.Unit, chunk.Count, _samples));
            _position = Cut(_samples.TimestampsNs).From;
            return;
        }

        _timestampsNs = _timestampsNs.Length < chunk.Count ? GC.AllocateUninitializedArray<long>(chunk.Count) : _timestampsNs;
        Span<long> timestampsNs = _timestampsNs.AsSpan(0, chunk.Count);
        columns.DecodeTimestamps(chunk.TimestampColumn, timestampsNs);
        _undecoded = Cut(timestampsNs);
    }

    private (int From, int To) Cut(ReadOnlySpan<long> timestampsNs)
    {
        int from = ChunkLayer.LowerBound(timestampsNs, _range.MinTimeNs);
        int to = _range.MaxTimeNs == long.MaxValue ? timestampsNs.Length : ChunkLayer.LowerBound(timestampsNs, _range.MaxTimeNs + 1);
        return (KeptCount > 0 ? Math.Max(from, to - KeptCount) : from, to);
    }

    private void DecodeSegment(in ChunkSlice chunk)
    {
        Confirm(chunk, DictionaryChunk.TryRead(chunk.Bytes, _timestampsNs.AsSpan(0, chunk.Count), _undecoded.From, _undecoded.To, _samples));
        _undecoded.From += _samples.Count;
        _position = 0;
    }

    private static void Confirm(in ChunkSlice chunk, bool isDecoded)
    {
        if (!isDecoded)
        {
            throw new CorruptionException(
                $"{chunk.Codec} chunk", 0, $"its {chunk.LengthBytes} bytes do not decode to {chunk.Count} opaque values");
        }

        chunk.Confirm();
    }

    // The leaf belongs to a memtable that the reader holds.
    private bool TryCopyLeaf(in ChunkSlice leaf)
    {
        if (_addresses.Length < leaf.Count)
        {
            _timestampsNs = new long[leaf.Count];
            _addresses = new double[leaf.Count];
        }

        _samples.Clear();
        if (!RawChunk.TryDecode(leaf.Bytes, leaf.Count, _timestampsNs, _addresses))
        {
            return false;
        }

        foreach (double address in _addresses.AsSpan(0, leaf.Count))
        {
            StoredOpaqueValue.Prefetch(address);
        }

        for (int i = 0; i < leaf.Count; i++)
        {
            _samples.Add(_timestampsNs[i], StoredOpaqueValue.At(_addresses[i]));
        }

        return true;
    }
}
