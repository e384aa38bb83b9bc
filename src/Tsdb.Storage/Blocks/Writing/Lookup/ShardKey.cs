namespace Tsdb.Storage.Blocks.Writing.Lookup;

/// <summary>Encodes a virtual shard as an order-preserving key of a run.</summary>
/// <remarks>Uses 7 bits per byte, because keys are compared as labels, where the terminator byte is special.</remarks>
internal static class ShardKey
{
    /// <summary>Its length.</summary>
    public const int LengthBytes = 2;

    /// <summary>Writes the key of a virtual shard.</summary>
    public static void Write(Span<byte> key, ushort shard)
    {
        key[0] = (byte)(shard >> 7);
        key[1] = (byte)(shard & 0x7F);
    }

    /// <summary>The virtual shard of a key.</summary>
    public static ushort Read(ReadOnlySpan<byte> key) => (ushort)((key[0] << 7) | key[1]);
}
