using Tsdb.Model.Time;

namespace Tsdb.Storage.Head.Memtable;

/// <summary>The location and count of a node's samples, packed into 64 bits for atomic updates.</summary>
/// <remarks>
/// Bits, least significant first:
/// <code>
///  0..31   piece with the samples        32..39  sample count; 0 = open chunk, whose count is in the series' hot cache line
///  40..55  length in bytes               56..58  size class of the piece
///  59..60  time unit                     61      kind
/// </code>
/// </remarks>
internal readonly record struct ChunkState(ulong Bits)
{
    private const int CountShift = 32;
    private const int LengthShift = 40;
    private const int ClassShift = 56;
    private const int UnitShift = 59;
    private const int KindShift = 61;

    public ChunkState(NodeKind kind, TimeUnit unit, uint piece, int sizeClass, int count, int lengthBytes)
        : this(((ulong)kind << KindShift) | ((ulong)unit << UnitShift) | ((ulong)sizeClass << ClassShift)
              | ((ulong)lengthBytes << LengthShift) | ((ulong)count << CountShift) | piece)
    {
    }

    /// <summary>The node kind; never changes.</summary>
    public NodeKind Kind => (NodeKind)(Bits >> KindShift);

    /// <summary>The unit of a chunk's timestamps.</summary>
    public TimeUnit Unit => (TimeUnit)((Bits >> UnitShift) & 3);

    /// <summary>The arena offset of the samples.</summary>
    public uint Piece => (uint)Bits;

    public int SizeClass => (int)(Bits >> ClassShift) & 7;

    /// <summary>The number of samples; 0 in an open chunk.</summary>
    public int Count => (byte)(Bits >> CountShift);

    /// <summary>The encoded length; 0 in an open chunk.</summary>
    public int LengthBytes => (ushort)(Bits >> LengthShift);

    /// <summary>True while the chunk accepts samples.</summary>
    public bool IsOpen => Count == 0;
}
