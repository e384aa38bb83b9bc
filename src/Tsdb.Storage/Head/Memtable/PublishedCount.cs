namespace Tsdb.Storage.Head.Memtable;

/// <summary>The open chunk and how much of it readers may see, packed into 64 bits for atomic updates.</summary>
/// <remarks>Bits, least significant first: 0..31 node, 32..39 samples (at least 1), 40..55 length in bytes.</remarks>
internal readonly record struct PublishedCount(ulong Bits)
{
    private const int CountShift = 32;
    private const int LengthShift = 40;

    public PublishedCount(uint node, int count, int lengthBytes)
        : this(((ulong)lengthBytes << LengthShift) | ((ulong)count << CountShift) | node)
    {
    }

    /// <summary>The chunk's node; 0 when there is no chunk.</summary>
    public uint Node => (uint)Bits;

    /// <summary>Samples that may be decoded.</summary>
    public int Count => (byte)(Bits >> CountShift);

    /// <summary>Their encoded length.</summary>
    public int LengthBytes => (ushort)(Bits >> LengthShift);
}
