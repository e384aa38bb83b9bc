using System.Buffers;
using System.Diagnostics;
using System.IO.Hashing;
using Tsdb.Codecs.Bits;
using Tsdb.Codecs.Compression;
using Tsdb.Codecs.Entropy;
using Tsdb.Codecs.Integers;

namespace Tsdb.Codecs.Opaque;

/// <summary>Encodes opaque values as a <see cref="DictionaryChunk"/>, and verifies them by decoding. Reuses its buffers; not thread-safe.</summary>
internal sealed class DictionaryChunkEncoder
{
    private const int SegmentBytes = 128 << 10; // bounds what a read of a few samples decodes; a segment has at least one value
    private const int SlotCount = 2 * DictionaryChunk.MaxSegmentSamples;

    private readonly IntegerColumnEncoder _column = new();
    private readonly OpaqueSamples _entries = new(); // the distinct values of a segment, in order of appearance
    private readonly short[] _slots = new short[SlotCount]; // a hash table of entry numbers, plus 1
    private readonly ArrayBufferWriter<byte> _segment = new();
    private readonly ArrayBufferWriter<byte> _payload = new();
    private readonly OpaqueSamples _check = new();

    /// <summary>Encodes the values of one or more consecutive samples. The payload is valid until the next call.</summary>
    public ReadOnlySpan<byte> Encode(OpaqueSamples samples, int from, int count)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(count, 1);
        _payload.ResetWrittenCount();
        for (int first = from; first < from + count;)
        {
            int length = samples.CountWithin(first, Math.Min(from + count - first, DictionaryChunk.MaxSegmentSamples), SegmentBytes);
            EncodeSegment(samples, first, length);
            WriteCount(_payload, length);
            WriteCount(_payload, _segment.WrittenCount);
            _payload.Write(_segment.WrittenSpan);
            first += length;
        }

        Verify(samples, from, count);
        return _payload.WrittenSpan;
    }

    private static void WriteCount(ArrayBufferWriter<byte> output, int count) => output.Advance(Varint.Write(output.GetSpan(Varint.MaxLength32), (ulong)count));

    private void EncodeSegment(OpaqueSamples samples, int from, int count)
    {
        _segment.ResetWrittenCount();
        _entries.Clear();
        Array.Clear(_slots);
        Span<long> numbers = _column.Begin(count);
        for (int i = 0; i < count; i++)
        {
            numbers[i] = NumberOf(samples.ValueAt(from + i));
        }

        WriteCount(_segment, _entries.Count);
        WriteColumn(count);
        Span<long> lengths = _column.Begin(_entries.Count);
        for (int i = 0; i < lengths.Length; i++)
        {
            lengths[i] = _entries.ValueAt(i).Length;
        }

        WriteColumn(lengths.Length);
        WriteEntries();
    }

    private int NumberOf(ReadOnlySpan<byte> value)
    {
        for (int slot = (int)(XxHash3.HashToUInt64(value) % SlotCount); ; slot = (slot + 1) % SlotCount)
        {
            if (_slots[slot] == 0)
            {
                _entries.Add(0, value);
                _slots[slot] = (short)_entries.Count;
                return _entries.Count - 1;
            }

            if (_entries.ValueAt(_slots[slot] - 1).SequenceEqual(value))
            {
                return _slots[slot] - 1;
            }
        }
    }

    private void WriteColumn(int count)
    {
        _column.Analyze();
        Span<byte> destination = _segment.GetSpan(1 + IntegerColumnEncoder.MaxLengthOf(count));
        int length = _column.Write(CodebookSet.Empty, callerFlags: 0, destination[1..], out ChunkCodec codec);
        destination[0] = (byte)codec;
        _segment.Advance(1 + length);
    }

    // Both forms are written, and the shorter is kept.
    private void WriteEntries()
    {
        ReadOnlySpan<byte> entries = _entries.Bytes;
        Span<byte> destination = _segment.GetSpan(1 + (2 * entries.Length));
        Span<byte> text = destination.Slice(1, entries.Length);
        if (Lz4Block.Compress(entries, text) is > 0 and int compressedBytes)
        {
            text = text[..compressedBytes];
        }
        else
        {
            entries.CopyTo(text);
        }

        Span<byte> digits = destination.Slice(1 + text.Length, text.Length);
        digits = digits[..DigitEntries.Write(_entries, digits)];
        digits.CopyTo(text);
        destination[0] = digits.IsEmpty ? DictionaryChunk.TextForm : DictionaryChunk.DigitsForm;
        _segment.Advance(1 + (digits.IsEmpty ? text : digits).Length);
    }

    // Fail rather than write a block that loses samples; the inputs still exist.
    private void Verify(OpaqueSamples samples, int from, int count)
    {
        for (int first = 0; first < count; first += _check.Count)
        {
            bool isSame = DictionaryChunk.TryRead(_payload.WrittenSpan, samples.TimestampsNs.Slice(from, count), first, count, _check);
            for (int i = 0; isSame && i < _check.Count; i++)
            {
                isSame = _check.ValueAt(i).SequenceEqual(samples.ValueAt(from + first + i));
            }

            if (!isSame)
            {
                throw new UnreachableException($"A chunk of {count} opaque values did not decode to the same bytes.");
            }
        }
    }
}
