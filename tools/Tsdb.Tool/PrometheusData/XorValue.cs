namespace Tsdb.Tool.PrometheusData;

/// <summary>An XOR-encoded double in a chunk.</summary>
internal struct XorValue
{
    private int _trailing;
    private int _length;

    /// <summary>The value read last.</summary>
    public double Value { get; set; }

    /// <summary>Reads the next value.</summary>
    public void Read(ref HighBitReader bits)
    {
        if (!bits.Bit())
        {
            return;
        }

        if (bits.Bit())
        {
            int leading = (int)bits.Bits(5);
            int length = (int)bits.Bits(6);
            _length = length == 0 ? 64 : length;
            _trailing = Math.Max(0, 64 - leading - _length); // negative only in corrupt chunks
        }

        ulong difference = bits.Bits(_length) << _trailing;
        Value = BitConverter.UInt64BitsToDouble(BitConverter.DoubleToUInt64Bits(Value) ^ difference);
    }
}
