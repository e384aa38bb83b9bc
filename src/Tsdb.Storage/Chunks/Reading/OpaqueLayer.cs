using Tsdb.Encoding;
using Tsdb.Encoding.Chunks;
using Tsdb.Encoding.Opaque;
using Tsdb.Encoding.Raw;
using Tsdb.Model.Errors;
using Tsdb.Model.Time;

namespace Tsdb.Storage.Chunks.Reading;

/// <summary>The chunks and leaves of opaque values of one series that have one rank and so do not overlap. Reusable; used by one thread.</summary>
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
    }

    /// <summary>Adds a chunk; chunks come in time order.</summary>
    public void Add(in ChunkSlice chunk) => _chunks.Add(chunk);

    /// <summary>Consumes the current sample.</summary>
    public void Take() => _position++;

    /// <summary>Decodes chunks until there is a current sample in the range; false when the layer has no more.</summary>
    public bool TryFill()
    {
        while (!HasVisible())
        {
            if (_chunk == _chunks.Count)
            {
                return false;
            }

            ChunkSlice chunk = _chunks[_chunk++];
            Decode(chunk);
            _position = ChunkLayer.LowerBound(_samples.TimestampsNs, _range.MinTimeNs);
            _hidden = chunk.Hidden;
            if (KeptCount > 0)
            {
                int end = _range.MaxTimeNs == long.MaxValue ? _samples.Count : ChunkLayer.LowerBound(_samples.TimestampsNs, _range.MaxTimeNs + 1);
                _position = Math.Max(_position, end - KeptCount);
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

    private void Decode(in ChunkSlice chunk)
    {
        bool isDecoded = chunk.Codec == ChunkCodec.Raw
            ? TryCopyLeaf(chunk)
            : ChunkDecoder.TryDecode(chunk.Codec, chunk.Bytes, chunk.Unit, chunk.Count, _samples);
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
