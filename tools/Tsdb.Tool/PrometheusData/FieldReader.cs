using System.Buffers.Binary;

namespace Tsdb.Tool.PrometheusData;

/// <summary>
/// Reads the big-endian fields of Prometheus files from untrusted bytes. Reads past the end return zero and set <see cref="IsBad"/>, which callers check once
/// per record. Not thread-safe.
/// </summary>
internal ref struct FieldReader(ReadOnlySpan<byte> source)
{
    private ReadOnlySpan<byte> _rest = source;

    /// <summary>True if a read passed the end or a number was malformed.</summary>
    public bool IsBad { get; private set; }

    /// <summary>Bytes not read yet.</summary>
    public readonly int Left => _rest.Length;

    public ReadOnlySpan<byte> Bytes(ulong count)
    {
        if (count > (ulong)_rest.Length)
        {
            IsBad = true;
            _rest = [];
            return [];
        }

        ReadOnlySpan<byte> taken = _rest[..(int)count];
        _rest = _rest[(int)count..];
        return taken;
    }

    /// <summary>Reads a length-prefixed string.</summary>
    public ReadOnlySpan<byte> Text() => Bytes(Uvarint());

    public byte Byte() => Bytes(1) is [byte value] ? value : (byte)0;

    public uint U32() => Bytes(sizeof(uint)) is { Length: sizeof(uint) } bytes ? BinaryPrimitives.ReadUInt32BigEndian(bytes) : 0;

    public ulong U64() => Bytes(sizeof(ulong)) is { Length: sizeof(ulong) } bytes ? BinaryPrimitives.ReadUInt64BigEndian(bytes) : 0;

    public double Double() => BitConverter.UInt64BitsToDouble(U64());

    public ulong Uvarint()
    {
        ulong value = 0;
        for (int shift = 0; shift < 64; shift += 7)
        {
            byte part = Byte();
            value |= (ulong)(part & 0x7F) << shift;
            if (part < 0x80)
            {
                return value;
            }
        }

        IsBad = true;
        return 0;
    }

    public long Varint()
    {
        ulong folded = Uvarint();
        return (long)(folded >> 1) ^ -(long)(folded & 1);
    }

    /// <summary>Reads an item count. If the remaining bytes cannot hold that many items, sets <see cref="IsBad"/> and returns 0.</summary>
    public int Count(int minItemBytes)
    {
        ulong count = Uvarint();
        if (count > (ulong)(_rest.Length / minItemBytes))
        {
            IsBad = true;
            return 0;
        }

        return (int)count;
    }
}
