using System.Buffers;
using System.Runtime.CompilerServices;
using Tsdb.Codecs.Bits;
using Tsdb.Codecs.Compression;
using Tsdb.Codecs.Entropy;
using Tsdb.Codecs.Integers;
using Tsdb.Model.Reading;

namespace Tsdb.Codecs.Opaque;

/// <summary>Decodes one segment of a <see cref="DictionaryChunk"/> into pooled buffers. Safe on any bytes; reusable; not thread-safe.</summary>
internal sealed class DictionarySegment
{
    private const int MaxBytes = OpaqueChunk.MaxBodyBytes; // of its values, decoded
    private const int MaxShortBytes = MaxBytes / DictionaryChunk.MaxSegmentSamples; // such entries cannot exceed the limit, however often they repeat

    private long[] _numbers = [];
    private int[] _bounds = [];
    private byte[] _entries = [];
    private int _entryCount;
    private Range _wanted; // of the numbers

    /// <summary>The values of the samples; valid after <see cref="TryRead"/> returned true.</summary>
    public OpaqueEntries Values => new(_numbers.AsSpan(_wanted), _entries.AsSpan(0, _bounds[_entryCount]), _bounds.AsSpan(0, _entryCount + 1));

    /// <summary>Like <see cref="DictionaryChunk.TryRead"/>, but does not copy an entry for each sample.</summary>
    public bool TryRead(ReadOnlySpan<byte> payload, int sampleCount, int from, int to)
    {
        if (!DictionaryChunk.TryFindSegment(payload, sampleCount, from, out (int From, int To) samples, out ReadOnlySpan<byte> segment))
        {
            return false;
        }

        int position = 0;
        int count = samples.To - samples.From;
        _wanted = (from - samples.From)..(Math.Min(to, samples.To) - samples.From);
        return Varint.TryReadCount(segment, ref position, count, out _entryCount) && _entryCount > 0
            && TryReadColumn(segment, ref position, Reserve(ref _numbers, count))
            && TryReadBounds(segment, ref position, Reserve(ref _bounds, _entryCount + 1), out bool areShort)
            && position < segment.Length
            && TryReadEntries(segment[position], segment[(position + 1)..], Reserve(ref _entries, _bounds[_entryCount]))
            && !Values.Numbers.ContainsAnyExceptInRange(0, _entryCount - 1)
            && (areShort || Values.SumLengths() <= MaxBytes);
    }

    /// <summary>Returns the buffers to their pools.</summary>
    public void Release()
    {
        Return(ref _numbers);
        Return(ref _bounds);
        Return(ref _entries);
    }

    private static Span<T> Reserve<T>(ref T[] buffer, int length)
    {
        if (buffer.Length < length)
        {
            Return(ref buffer);
            buffer = ArrayPool<T>.Shared.Rent(length);
        }

        return buffer.AsSpan(0, length);
    }

    private static void Return<T>(ref T[] buffer)
    {
        ArrayPool<T>.Shared.Return(buffer);
        buffer = [];
    }

    private bool TryReadEntries(byte form, ReadOnlySpan<byte> stored, Span<byte> entries) => form switch
    {
        DictionaryChunk.TextForm => stored.Length == entries.Length ? stored.TryCopyTo(entries) : Lz4Block.TryDecompress(stored, entries),
        DictionaryChunk.DigitsForm => DigitEntries.TryRead(stored, _entryCount, entries),
        _ => false,
    };

    // Entry i lies between the bounds i and i + 1.
    [SkipLocalsInit]
    private static bool TryReadBounds(ReadOnlySpan<byte> segment, ref int position, Span<int> bounds, out bool areShort)
    {
        Span<long> lengths = stackalloc long[bounds.Length - 1];
        bool isRead = TryReadColumn(segment, ref position, lengths);
        areShort = isRead && !lengths.ContainsAnyExceptInRange(0, MaxShortBytes);
        return isRead && TryAddUp(lengths, bounds);
    }

    private static bool TryAddUp(ReadOnlySpan<long> lengths, Span<int> bounds)
    {
        int end = bounds[0] = 0;
        for (int i = 0; i < lengths.Length; i++)
        {
            if ((ulong)lengths[i] > (ulong)(MaxBytes - end))
            {
                return false;
            }

            bounds[i + 1] = end += (int)lengths[i];
        }

        return true;
    }

    private static bool TryReadColumn(ReadOnlySpan<byte> segment, ref int position, Span<long> integers)
    {
        if (position >= segment.Length)
        {
            return false;
        }

        var codec = (ChunkCodec)segment[position++];
        if (!IntegerHeader.TryRead(segment, ref position, out IntegerHeader header, out byte flags) || flags != 0
            || !IntegerColumnDecoder.TryRead(codec, segment, ref position, CodebookSet.Empty, header, 0, integers.Length, integers))
        {
            return false;
        }

        Residuals.Scale(integers, header.Divisor, header.Base);
        return true;
    }
}
