using Tsdb.Codecs;
using Tsdb.Codecs.Gorilla;
using Tsdb.Codecs.Histograms;
using Tsdb.Codecs.Opaque;
using Tsdb.Model.Samples;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Writing;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Chunks.Reading;

namespace Tsdb.Storage.Blocks.Rewriting;

/// <summary>Merges the opaque values of one series and writes them into a block as chunks of similar size. Not thread-safe.</summary>
/// <remarks>Most histograms are stored as columns. Field values may be sealed. All other values are compressed with LZ4.</remarks>
/// <param name="sealsFieldValues">True to write field values as dictionary chunks.</param>
internal sealed unsafe class OpaqueRewriter(bool sealsFieldValues = false)
{
    // A chunk is decoded whole, so these bound what a query for a few samples decodes.
    private const int MaxHistograms = 256;
    private const int MaxFieldValues = 1024;
    private const int MaxBytes = 128 << 10; // but at least one opaque value

    private const int MaxSealedBytes = 1 << 20; // a chunk is verified whole, and fetched whole from the tier
    private const int MinSealedValues = 32; // for fewer, a chunk costs more than its shared timestamps save

    private readonly MergedOpaqueReader _reader = new();
    private readonly OpaqueSamples _samples = new();
    private readonly HistogramChunkEncoder _columns = new();
    private byte[] _opaque = [];
    private TimeUnit _unit; // the coarsest of all timestamps so far
    private int _maxSamples;
    private long _windowEndNs;

    /// <summary>Adds the series' opaque values to the writer.</summary>
    /// <param name="chunks">Chunks and leaves of opaque values, in any order.</param>
    /// <param name="range">The samples to write.</param>
    /// <param name="writer">The block's writer, positioned at the series.</param>
    public void Write(List<ChunkSlice> chunks, TimeRange range, BlockWriter writer)
    {
        _reader.Reset(chunks, range);
        bool hasMore = _reader.MoveNext();
        if (hasMore && sealsFieldValues && OpaqueValue.IsFieldValue(_reader.Encoded))
        {
            Seal(writer);
            return;
        }

        for (; hasMore; hasMore = _reader.MoveNext())
        {
            Append(_reader.TimestampNs, ReadFor(writer), writer);
        }

        FinishChunk(writer);
    }

    private ReadOnlySpan<byte> ReadFor(BlockWriter writer)
    {
        writer.HasShadowedIntegers |= !_reader.ShadowedInteger.IsEmpty;
        return _reader.Stored;
    }

    // Cuts where floats are cut, so that all fields of a line share their timestamps. A cut needs one chunk of lookahead.
    private void Seal(BlockWriter writer)
    {
        do
        {
            _samples.Add(_reader.TimestampNs, ReadFor(writer));
            if (_samples.Count >= 2 * ColumnCutter.MaxSamples || _samples.LengthBytes >= 2 * MaxSealedBytes)
            {
                SealFirst(writer, isLast: false);
            }
        }
        while (_reader.MoveNext());

        SealFirst(writer, isLast: true);
    }

    private void SealFirst(BlockWriter writer, bool isLast)
    {
        int first = 0;
        while (first < _samples.Count)
        {
            int available = _samples.CountWithin(first, Math.Min(_samples.Count - first, ColumnCutter.MaxSamples), MaxSealedBytes);
            if (!isLast && first + available == _samples.Count)
            {
                break;
            }

            int count = ColumnCutter.Length(_samples.TimestampsNs.Slice(first, available));
            count = count < MinSealedValues ? Math.Min(available, MaxFieldValues) : count;
            writer.AddSealed(_samples, first, count);
            first += count;
        }

        _samples.RemoveFirst(first);
    }

    private void Append(long timestampNs, ReadOnlySpan<byte> encoded, BlockWriter writer)
    {
        bool fits = _samples.Count < _maxSamples && timestampNs <= _windowEndNs && _samples.LengthBytes + encoded.Length <= MaxBytes;
        if (_samples.Count > 0 && !fits)
        {
            FinishChunk(writer);
        }

        if (_samples.Count == 0)
        {
            _unit = TimeUnit.Seconds;

            // Field values are often sparse, and cutting them at each window would leave chunks that are mostly overhead.
            bool isFieldValue = OpaqueValue.IsFieldValue(ShadowedIntegers.Visible(encoded));
            (_maxSamples, _windowEndNs) = isFieldValue ? (MaxFieldValues, long.MaxValue) : (MaxHistograms, TimeWindow.EndOf(timestampNs));
        }

        _unit = GorillaEncoder.CoarsestUnit(timestampNs, _unit);
        _samples.Add(timestampNs, encoded);
    }

    private void FinishChunk(BlockWriter writer)
    {
        if (_samples.Count == 0)
        {
            return;
        }

        ReadOnlySpan<byte> chunk = _columns.Encode(_samples, _unit);
        ChunkCodec codec = chunk.IsEmpty ? ChunkCodec.Opaque : ChunkCodec.HistogramColumns;
        chunk = chunk.IsEmpty ? EncodeOpaque() : chunk;
        fixed (byte* data = chunk)
        {
            writer.AddChunk(new ChunkSlice
            {
                Data = data,
                LengthBytes = chunk.Length,
                Count = _samples.Count,
                Codec = codec,
                Unit = _unit,
                Kind = SampleKind.Histogram,
                MinTimeNs = _samples.TimestampsNs[0],
                MaxTimeNs = _samples.TimestampsNs[^1],
                Rank = 0,
            });
        }

        _samples.Clear();
    }

    private ReadOnlySpan<byte> EncodeOpaque()
    {
        int maxBytes = OpaqueChunk.MaxLengthOf(_samples);
        _opaque = _opaque.Length < maxBytes ? new byte[maxBytes] : _opaque;
        return _opaque.AsSpan(0, OpaqueChunk.Write(_samples, _unit, _opaque));
    }
}
