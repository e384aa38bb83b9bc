using System.Numerics;
using Tsdb.Codecs;
using Tsdb.Codecs.Chunks;
using Tsdb.Codecs.Opaque;
using Tsdb.Codecs.Raw;
using Tsdb.Model.Errors;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.Storage.Chunks.Reading;

/// <summary>The chunks and leaves of opaque values of one series that do not overlap, of one or successive ranks. Reusable; used by one thread.</summary>
internal sealed class OpaqueLayer(RecentTimestamps? recent)
{
    private readonly List<ChunkSlice> _chunks = [];
    private readonly OpaqueSamples _samples = new();
    private long[] _timestampsNs = [];
    private double[] _addresses = [];
    private TimeRange _range;
    private HiddenTimes? _hidden; // of the chunk that is decoded
    private (long TimestampNs, byte[] Stored)? _pair; // the last sample that has taken over the integer of an older layer
    private int _chunk; // the chunk to open next
    private int _position;
    private (int From, int To) _undecoded; // the rest of the range in a sealed chunk, which is decoded a segment at a time

    /// <summary>The layer's precedence at equal timestamps: the higher rank wins.</summary>
    public long Rank { get; private set; }

    /// <summary>If positive, only this many last samples of each chunk within the range are read.</summary>
    public int KeptCount { private get; set; }

    /// <summary>The current sample's timestamp; valid after <see cref="TryFill"/> returned true.</summary>
    public long TimestampNs => _samples.TimestampsNs[_position];

    /// <summary>The current sample's opaque value, which may be a pair of <see cref="ShadowedIntegers"/>.</summary>
    public ReadOnlySpan<byte> Stored => JoinedPair ?? _samples.ValueAt(_position);

    /// <summary>The opaque value before the current sample; empty when that is the first of its chunk, or hidden.</summary>
    public ReadOnlySpan<byte> Preceding =>
        _position > 0 && _hidden?.Contains(_samples.TimestampsNs[_position - 1]) is not true ? _samples.ValueAt(_position - 1) : [];

    private byte[]? JoinedPair => _pair is { } pair && pair.TimestampNs == TimestampNs ? pair.Stored : null;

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
        _pair = null;
    }

    /// <summary>Adds a chunk; chunks come in time order.</summary>
    public void Add(in ChunkSlice chunk) => _chunks.Add(chunk);

    /// <summary>Returns true if a block's chunk starts after this layer ends with another, so that it can be added whatever its rank.</summary>
    public bool IsContinuedBy(in ChunkSlice chunk) =>
        chunk.Codec != ChunkCodec.Raw && _chunks[^1] is { Codec: not ChunkCodec.Raw } last && chunk.MinTimeNs > last.MaxTimeNs;

    /// <summary>Consumes the current sample.</summary>
    public void Take() => _position++;

    /// <summary>Consumes the next sample of an older layer, which has the time of the next one here. A string keeps its integer.</summary>
    public void Overwrite(OpaqueLayer older)
    {
        older.TryFill();
        if (!ShadowedIntegers.IntegerOf(older.Stored).IsEmpty && TryFill() && ShadowedIntegers.Join(older.Stored, Stored) is { } pair)
        {
            _pair = (TimestampNs, pair);
        }

        older.Take();
    }

    /// <summary>Consumes the samples that a filter lacks, but stops at the last decoded one, and at the last one before a time.</summary>
    public void SkipUnless(ValueFilter filter, long beforeNs)
    {
        ReadOnlySpan<long> timestampsNs = _samples.TimestampsNs;
        int position = _position;
        while (_hidden is null && position + 1 < timestampsNs.Length && timestampsNs[position + 1] < beforeNs && timestampsNs[position + 1] <= _range.MaxTimeNs
            && !filter.Contains(ShadowedIntegers.Visible(_samples.ValueAt(position))))
        {
            position++;
        }

        _position = position;
    }

    /// <summary>Decodes chunks until there is a current sample in the range; false when the layer has no more.</summary>
    public bool TryFill() => TryAdvance(stopsAtSegment: false, out _);

    /// <summary>Like <see cref="TryFill"/>, but only finds the next timestamp, and leaves an unmasked segment undecoded.</summary>
    public bool TryPeek(out long nextNs) => TryAdvance(stopsAtSegment: true, out nextNs);

    /// <summary>Consumes all samples before a time, without decoding any.</summary>
    public void SkipTo(long fromNs)
    {
        if (fromNs <= _range.MinTimeNs)
        {
            return;
        }

        _range = _range with { MinTimeNs = fromNs };
        _position += ChunkLayer.LowerBound(_samples.TimestampsNs[_position..], fromNs);
        if (_undecoded.From < _undecoded.To)
        {
            _undecoded.From += ChunkLayer.LowerBound(TimestampsOf(_undecoded), fromNs);
        }

        while (_undecoded.From >= _undecoded.To && _chunk < _chunks.Count && _chunks[_chunk].MaxTimeNs < fromNs)
        {
            _chunk++;
        }
    }

    /// <summary>After <see cref="TryPeek"/>, finds the rest of the next segment, if that is undecoded and ends no later than a time.</summary>
    /// <param name="maxTimeNs">The time.</param>
    /// <param name="part">The indexes of its samples in the open chunk.</param>
    public bool TryFindSegment(long maxTimeNs, out (int From, int To) part)
    {
        part = _undecoded;
        if (_position < _samples.Count)
        {
            return false;
        }

        ChunkSlice chunk = _chunks[_chunk - 1];
        Confirm(chunk, DictionaryChunk.TryFindSegment(chunk.Bytes, chunk.Count, part.From, out (int From, int To) segment, out _));
        part.To = Math.Min(part.To, segment.To);
        return _timestampsNs[part.To - 1] <= maxTimeNs;
    }

    /// <summary>Consumes what <see cref="TryFindSegment"/> has found. It can be read until the layer advances.</summary>
    public void TakeSegment((int From, int To) part) => _undecoded.From = part.To;

    /// <summary>Returns the timestamps of a part of the open sealed chunk.</summary>
    public ReadOnlySpan<long> TimestampsOf((int From, int To) part) => _timestampsNs.AsSpan(part.From..part.To);

    /// <summary>Decodes what <see cref="TryFindSegment"/> has found.</summary>
    public void Decode((int From, int To) part, DictionarySegment into)
    {
        ChunkSlice chunk = _chunks[_chunk - 1];
        Confirm(chunk, into.TryRead(chunk.Bytes, chunk.Count, part.From, part.To));
    }

    /// <summary>Moves the current sample to a buffer, and decoded ones that follow it, within limits of time, count and size.</summary>
    public void TakeUpTo(long maxTimeNs, int maxCount, int maxBytes, OpaqueSamples into)
    {
        if (JoinedPair is { } pair)
        {
            into.Add(TimestampNs, pair);
            Take();
            return;
        }

        int count = _hidden is null ? CountUpTo(_samples.TimestampsNs[_position..], Math.Min(maxTimeNs, _range.MaxTimeNs)) : 1;
        count = _samples.CountWithin(_position, Math.Min(count, maxCount), maxBytes);
        into.AddRange(_samples, _position, count);
        _position += count;
    }

    private static int CountUpTo(ReadOnlySpan<long> timestampsNs, long maxTimeNs) =>
        maxTimeNs == long.MaxValue ? timestampsNs.Length : ChunkLayer.LowerBound(timestampsNs, maxTimeNs + 1);

    private bool TryAdvance(bool stopsAtSegment, out long nextNs)
    {
        while (!HasVisible())
        {
            if (_undecoded.From < _undecoded.To)
            {
                if (stopsAtSegment && _hidden is null)
                {
                    nextNs = _timestampsNs[_undecoded.From];
                    return true;
                }

                DecodeSegment(_chunks[_chunk - 1]);
            }
            else if (_chunk < _chunks.Count)
            {
                Open(_chunks[_chunk++]);
            }
            else
            {
                nextNs = 0;
                return false;
            }
        }

        nextNs = TimestampNs;
        return nextNs <= _range.MaxTimeNs;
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
        if (chunk is not { Codec: ChunkCodec.Dictionary, Sealed: not (null or IPackedChunks) })
        {
            Confirm(chunk, chunk switch
            {
                { Sealed: IPackedChunks packed } => packed.TryDecodeOpaque(chunk, _samples),
                { Codec: ChunkCodec.Raw } => TryCopyLeaf(chunk),
                _ => ChunkDecoder.TryDecode(chunk.Codec, chunk.Bytes, chunk.Unit, chunk.Count, _samples),
            });
            _position = Cut(_samples.TimestampsNs).From;
            return;
        }

        if (_timestampsNs.Length < chunk.Count)
        {
            _timestampsNs = GC.AllocateUninitializedArray<long>((int)BitOperations.RoundUpToPowerOf2((uint)chunk.Count));
        }

        Span<long> timestampsNs = _timestampsNs.AsSpan(0, chunk.Count);
        chunk.DecodeTimestamps(timestampsNs, recent);
        _undecoded = Cut(timestampsNs);
    }

    private (int From, int To) Cut(ReadOnlySpan<long> timestampsNs)
    {
        int from = ChunkLayer.LowerBound(timestampsNs, _range.MinTimeNs);
        int to = CountUpTo(timestampsNs, _range.MaxTimeNs);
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
