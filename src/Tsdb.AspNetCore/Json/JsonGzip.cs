using System.Buffers;
using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace Tsdb.AspNetCore.Json;

/// <summary>Compresses one API response with gzip (RFC 1952). Correct for any bytes, but compact only for JSON with many strings. Not thread-safe.</summary>
/// <remarks>
/// The digits of sample values do not repeat, and searching them for matches makes zlib cost more than the query. This encoder looks for matches only at
/// quotation marks, and needs no setup because its code is predefined (<see cref="DeflateCode"/>).
/// </remarks>
internal sealed class JsonGzip
{
    private const int HashBits = 12;
    private const int MaxFramingBytes = 256; // headers, trailer, and the slack of 8-byte stores
    private const int Stride = 32; // bytes searched or compared at a time

    private (uint Crc, uint Length) _trailer;
    private bool _isStarted;
    private (ulong Bits, int Count) _pending; // less than a byte

    private static ReadOnlySpan<byte> Header => [0x1F, 0x8B, 8, 0, 0, 0, 0, 0, 4, 0xFF];

    /// <summary>Compresses a text for later responses.</summary>
    public static GzipFragment CompressFragment(ReadOnlySpan<byte> text)
    {
        byte[] buffer = ArrayPool<byte>.Shared.Rent(MaxBytesOf(text));
        BitWriter writer = Compress(text, new BitWriter { Bytes = buffer });
        var fragment = new GzipFragment(buffer[..(writer.Length + 1 + sizeof(ulong))], (8 * writer.Length) + writer.Count, TextChecksum.Of(text));
        ArrayPool<byte>.Shared.Return(buffer);
        return fragment;
    }

    /// <summary>Compresses the next part of the response, and returns the number of bytes written.</summary>
    /// <param name="text">The text.</param>
    /// <param name="inserted">Fragments in order, each with the offset in the text at which it is inserted.</param>
    /// <param name="isLast">True if this part ends the response.</param>
    /// <param name="output">The destination.</param>
    public int Write(ReadOnlySpan<byte> text, ReadOnlySpan<(int Offset, GzipFragment Fragment)> inserted, bool isLast, IBufferWriter<byte> output)
    {
        int maxBytes = MaxBytesOf(text);
        foreach ((_, GzipFragment fragment) in inserted)
        {
            maxBytes += fragment.Bits.Length;
        }

        Span<byte> bytes = output.GetSpan(maxBytes);
        var writer = new BitWriter { Bytes = bytes, Bits = _pending.Bits, Count = _pending.Count };
        if (!_isStarted)
        {
            _isStarted = true;
            Header.CopyTo(bytes);
            writer.Length = Header.Length;
            writer.WriteAll(DeflateCode.BlockHeader);
        }

        int written = 0;
        foreach ((int offset, GzipFragment fragment) in inserted)
        {
            writer = Copy(fragment, Append(text[written..offset], writer));
            (_trailer, written) = (fragment.Checksum.After(_trailer), offset);
        }

        writer = Append(text[written..], writer);
        if (isLast)
        {
            writer.WriteAll(DeflateCode.End);
            writer.Length += writer.Count > 0 ? 1 : 0;
            BinaryPrimitives.WriteUInt64LittleEndian(bytes[writer.Length..], ((ulong)_trailer.Length << 32) | _trailer.Crc);
            writer.Length += sizeof(ulong);
        }

        _pending = (writer.Bits, writer.Count);
        output.Advance(writer.Length);
        return writer.Length;
    }

    private static int MaxBytesOf(ReadOnlySpan<byte> text) => (int)((long)text.Length * DeflateCode.MaxLiteralBits / 8) + MaxFramingBytes;

    private BitWriter Append(ReadOnlySpan<byte> text, BitWriter writer)
    {
        if (text.IsEmpty)
        {
            return writer;
        }

        _trailer = TextChecksum.Of(text).After(_trailer);
        return Compress(text, writer);
    }

    private static BitWriter Copy(GzipFragment fragment, BitWriter start)
    {
        BitWriter writer = start;
        for (int copied = 0; copied < fragment.BitCount; copied += BitWriter.MaxAddedBits)
        {
            int count = Math.Min(BitWriter.MaxAddedBits, fragment.BitCount - copied);
            writer.Bits |= (BinaryPrimitives.ReadUInt64LittleEndian(fragment.Bits.AsSpan(copied >> 3)) & ((1UL << count) - 1)) << writer.Count;
            writer.Count += count;
            writer.Store();
        }

        return writer;
    }

    // The writer is copied, so that it stays in registers.
    private static BitWriter Compress(ReadOnlySpan<byte> text, BitWriter start)
    {
        BitWriter writer = start;
        Span<ushort> seen = stackalloc ushort[1 << HashBits]; // by the hash of 8 bytes: the low bits of their last position
        int written = 0;
        for (int at = 0; at <= text.Length - (2 * Stride);)
        {
            int skipped = BitOperations.TrailingZeroCount(Vector256.Equals(Load(text, at), Vector256.Create((byte)'"')).ExtractMostSignificantBits());
            at += skipped;
            if (skipped == Stride)
            {
                continue;
            }

            ref ushort last = ref seen[(int)((BinaryPrimitives.ReadUInt64LittleEndian(text[at..]) * 0x9E37_79B9_7F4A_7C15) >> (64 - HashBits))];
            int distance = (ushort)(at - last);
            last = (ushort)at;
            int length = (uint)(distance - 1) < DeflateCode.MaxDistance ? MatchLength(text, at - distance, at) : 0;
            if (length < DeflateCode.MinMatch)
            {
                at++;
                continue;
            }

            writer.WriteLiterals(text[written..at]);
            writer.Add(DeflateCode.Matches[length]);
            writer.Add(DeflateCode.Distance(distance));
            writer.Store();
            written = at += length;
        }

        writer.WriteLiterals(text[written..]);
        return writer;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int MatchLength(ReadOnlySpan<byte> text, int earlier, int at)
    {
        int length = 0, same;
        do
        {
            same = BitOperations.TrailingZeroCount(~Vector256.Equals(Load(text, earlier + length), Load(text, at + length)).ExtractMostSignificantBits());
            length += same;
        }
        while (same == Stride && length <= DeflateCode.MaxMatch - Stride && at + length <= text.Length - Stride);

        return length;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<byte> Load(ReadOnlySpan<byte> text, int at) => Vector256.Create(text.Slice(at, Stride));

    // Writes entries of DeflateCode, least significant bit first.
    private ref struct BitWriter
    {
        public const int MaxAddedBits = 56; // between stores

        public Span<byte> Bytes;
        public int Length;
        public ulong Bits;
        public int Count;

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public void Add(uint entry)
        {
            Bits |= (ulong)(entry >> 8) << Count;
            Count += (byte)entry;
        }

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public void Store()
        {
            BinaryPrimitives.WriteUInt64LittleEndian(Bytes.Slice(Length, sizeof(ulong)), Bits);
            Length += Count >> 3;
            Bits >>= Count & ~7;
            Count &= 7;
        }

        public void WriteAll(uint[] entries)
        {
            foreach (uint entry in entries)
            {
                Add(entry);
                Store();
            }
        }

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public void WriteLiterals(ReadOnlySpan<byte> text)
        {
            ReadOnlySpan<uint> symbols = DeflateCode.Symbols.AsSpan(0, byte.MaxValue + 1);
            for (; text.Length >= 4; text = text[4..])
            {
                Add(symbols[text[0]]);
                Add(symbols[text[1]]);
                Add(symbols[text[2]]);
                Add(symbols[text[3]]);
                Store();
            }

            foreach (byte literal in text)
            {
                Add(symbols[literal]);
            }

            Store();
        }
    }
}
