using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Tsdb.Encoding.Bits;

namespace Tsdb.Storage.Blocks.Format;

/// <summary>Reads a section's payload sequentially. Reading past the end is reported as corruption.</summary>
internal ref struct SectionCursor
{
    private readonly Section _section;
    private readonly ReadOnlySpan<byte> _bytes;
    private int _position;

    public SectionCursor(Section section, int position)
    {
        _section = section;
        _bytes = section.Bytes;
        _position = position;
    }

    /// <summary>The payload offset of the next read.</summary>
    public readonly int Position => _position;

    /// <summary>The bytes remaining: an upper bound for any length or count that follows.</summary>
    public readonly int Remaining => _bytes.Length - _position;

    /// <summary>Reads a byte.</summary>
    public byte ReadByte() => ReadBytes(1)[0];

    /// <summary>Reads an IEEE-754 double, bit for bit.</summary>
    public double ReadDouble() => BinaryPrimitives.ReadDoubleLittleEndian(ReadBytes(sizeof(double)));

    /// <summary>Reads bytes.</summary>
    public ReadOnlySpan<byte> ReadBytes(int count)
    {
        if ((uint)count > (uint)Remaining)
        {
            ThrowEnd();
        }

        ReadOnlySpan<byte> read = _bytes.Slice(_position, count);
        _position += count;
        return read;
    }

    /// <summary>Reads a varint.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ulong ReadVarint() => TryReadOneByte(out int value) ? (ulong)value : ReadLongVarint();

    /// <summary>Reads a zig-zag varint.</summary>
    public long ReadZigZag() => ZigZag.Decode(ReadVarint());

    /// <summary>Reads a varint from 0 to <paramref name="max"/>, a bound that the caller derives from the section.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int ReadCount(int max)
    {
        int start = _position;
        if (TryReadOneByte(out int value) && value <= max)
        {
            return value;
        }

        _position = start;
        return ReadLongCount(max);
    }

    /// <summary>Throws a corruption error if a format invariant does not hold.</summary>
    public readonly void Require(bool condition, string detail) => _section.Require(condition, _position, detail);

    public void SkipVarints(int count)
    {
        int position = _position;
        for (; count > 0 && (uint)position < (uint)_bytes.Length; position++)
        {
            count -= 1 - (_bytes[position] >> 7);
        }

        _position = position;
        if (count > 0)
        {
            ThrowEnd();
        }
    }

    // Most integers of a section take one byte; reading these is inlined into the loops over them.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool TryReadOneByte(out int value)
    {
        int position = _position;
        if ((uint)position < (uint)_bytes.Length && _bytes[position] < 0x80)
        {
            value = _bytes[position];
            _position = position + 1;
            return true;
        }

        value = 0;
        return false;
    }

    private ulong ReadLongVarint() =>
        Varint.TryRead(_bytes, ref _position, out ulong value) ? value : throw _section.Corruption(_position, "a varint is truncated or too long");

    private int ReadLongCount(int max) =>
        Varint.TryReadCount(_bytes, ref _position, max, out int value)
            ? value
            : throw _section.Corruption(_position, $"a count or length exceeds the maximum of {max}");

    [DoesNotReturn]
    private readonly void ThrowEnd() => throw _section.Corruption(_position, "the section ends within a field");
}
