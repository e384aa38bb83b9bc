using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using Tsdb.Codecs.Bits;
using Tsdb.Model.Errors;

namespace Tsdb.Storage.Blocks.Format;

/// <summary>Reads a section's payload sequentially. Reading past the end is reported as corruption.</summary>
/// <remarks>Reads are inlined, and their slow paths are static, so that the JIT can keep a local cursor in registers.</remarks>
internal ref struct SectionCursor
{
    private const string EndsWithinField = "the section ends within a field";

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
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public byte ReadByte() => ReadBytes(1)[0];

    /// <summary>Reads an IEEE-754 double, bit for bit.</summary>
    public double ReadDouble() => BinaryPrimitives.ReadDoubleLittleEndian(ReadBytes(sizeof(double)));

    /// <summary>Reads bytes.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ReadOnlySpan<byte> ReadBytes(int count)
    {
        Require((uint)count <= (uint)Remaining, EndsWithinField);
        ReadOnlySpan<byte> read = _bytes.Slice(_position, count);
        _position += count;
        return read;
    }

    /// <summary>Reads a varint.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ulong ReadVarint() =>
        Varint.TryRead(_bytes, ref _position, out ulong value) ? value : throw _section.Corruption(_position, "a varint is truncated or too long");

    /// <summary>Reads a zig-zag varint.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public long ReadZigZag() => ZigZag.Decode(ReadVarint());

    /// <summary>Reads a varint from 0 to <paramref name="max"/>, a bound that the caller derives from the section.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int ReadCount(int max)
    {
        int start = _position;
        ulong value = ReadVarint();
        return max >= 0 && value <= (ulong)max ? (int)value : throw AboveMaximum(_section, start, max);
    }

    /// <summary>Throws a corruption error if a format invariant does not hold.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public readonly void Require(bool condition, string detail) => _section.Require(condition, _position, detail);

    public void SkipVarints(int count)
    {
        int position = _position;
        for (; count > 0 && (uint)position < (uint)_bytes.Length; position++)
        {
            count -= 1 - (_bytes[position] >> 7);
        }

        _position = position;
        Require(count <= 0, EndsWithinField);
    }

    private static CorruptionException AboveMaximum(Section section, int position, int max) =>
        section.Corruption(position, $"a count or length exceeds the maximum of {max}");
}
