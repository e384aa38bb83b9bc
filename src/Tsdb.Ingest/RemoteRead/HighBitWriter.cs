using System.Buffers;

namespace Tsdb.Ingest.RemoteRead;

/// <summary>Writes bits, most significant first, as in Prometheus chunks. Not thread-safe; reused.</summary>
internal sealed class HighBitWriter
{
    private readonly ArrayBufferWriter<byte> _bytes = new(1024);
    private ulong _pending; // its low _pendingCount bits are not in _bytes yet; fewer than 8
    private int _pendingCount;

    public void Clear()
    {
        _bytes.ResetWrittenCount();
        _pending = 0;
        _pendingCount = 0;
    }

    /// <summary>Writes the low <paramref name="count"/> bits of a number; 0 to 64.</summary>
    public void Bits(ulong value, int count)
    {
        if (count > 32)
        {
            Bits(value >> 32, count - 32);
            count = 32;
        }

        _pending = (_pending << count) | (value & ((1UL << count) - 1));
        _pendingCount += count;
        while (_pendingCount >= 8)
        {
            _pendingCount -= 8;
            _bytes.GetSpan(1)[0] = (byte)(_pending >> _pendingCount);
            _bytes.Advance(1);
        }
    }

    /// <summary>Writes a byte at any bit position.</summary>
    public void Byte(byte value) => Bits(value, 8);

    /// <summary>Writes a double's bits.</summary>
    public void Double(double value) => Bits(BitConverter.DoubleToUInt64Bits(value), 64);

    /// <summary>Fills the last byte with zeros and returns everything; valid until the next write.</summary>
    public ReadOnlySpan<byte> Finish()
    {
        Bits(0, (8 - _pendingCount) & 7);
        return _bytes.WrittenSpan;
    }
}
