namespace Tsdb.Tool.PrometheusData;

/// <summary>Reads bits, most significant first, as in Prometheus chunks. Reads past the end return zero and set <see cref="IsBad"/>.</summary>
internal ref struct HighBitReader(ReadOnlySpan<byte> source)
{
    private readonly ReadOnlySpan<byte> _source = source;
    private int _next; // the first byte not in _buffer
    private ulong _buffer; // its high _count bits are read next
    private int _count;

    /// <summary>True if a read passed the end.</summary>
    public bool IsBad { get; private set; }

    /// <summary>Reads up to 64 bits.</summary>
    public ulong Bits(int count)
    {
        if (count > 32)
        {
            return (Bits(count - 32) << 32) | Bits(32);
        }

        if (_count < count && !Fill(count))
        {
            return 0;
        }

        if (count == 0)
        {
            return 0;
        }

        ulong value = _buffer >> (64 - count);
        _buffer <<= count;
        _count -= count;
        return value;
    }

    public bool Bit() => Bits(1) != 0;

    public double Double() => BitConverter.UInt64BitsToDouble(Bits(64));

    public ulong Uvarint()
    {
        ulong value = 0;
        for (int shift = 0; shift < 64; shift += 7)
        {
            ulong part = Bits(8);
            value |= (part & 0x7F) << shift;
            if (part < 0x80)
            {
                return value;
            }
        }

        IsBad = true;
        return 0;
    }

    /// <summary>Reads a unary prefix of at most <paramref name="max"/> ones and returns their count.</summary>
    public int Ones(int max)
    {
        int count = 0;
        while (count < max && Bit())
        {
            count++;
        }

        return count;
    }

    /// <summary>Reads a signed integer whose range is shifted up by 1 from two's complement.</summary>
    public long Signed(int bits)
    {
        ulong value = Bits(bits);
        return bits < 64 && value > 1UL << (bits - 1) ? (long)value - (1L << bits) : (long)value;
    }

    private bool Fill(int count)
    {
        while (_count <= 56 && _next < _source.Length)
        {
            _buffer |= (ulong)_source[_next++] << (56 - _count);
            _count += 8;
        }

        IsBad |= _count < count;
        return _count >= count;
    }
}
