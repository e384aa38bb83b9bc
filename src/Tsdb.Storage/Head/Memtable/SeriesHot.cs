using System.Runtime.InteropServices;
using Tsdb.Codecs.Gorilla;

namespace Tsdb.Storage.Head.Memtable;

/// <summary>The hot line of a series: all state that an append touches besides the chunk's bytes, in one cache line of native memory.</summary>
/// <remarks>Written only by the shard's writer; readers access only <see cref="Published"/> and <see cref="WindowEndNs"/>.</remarks>
[StructLayout(LayoutKind.Explicit, Size = SizeBytes)]
internal struct SeriesHot
{
    /// <summary>One cache line.</summary>
    public const int SizeBytes = 64;

    /// <summary>The encoder's state in the open chunk: 40 bytes.</summary>
    [FieldOffset(0)]
    public GorillaState Encoder;

    /// <summary>The part of the open chunk visible to readers, as <see cref="PublishedCount"/>; 0 while the series has no sample.</summary>
    [FieldOffset(40)]
    public ulong Published;

    /// <summary>The last instant of the time window of the open chunk's newest sample.</summary>
    [FieldOffset(48)]
    public long WindowEndNs;

    /// <summary>The piece of the open chunk.</summary>
    [FieldOffset(56)]
    public uint Piece;

    /// <summary>The size class of that piece.</summary>
    [FieldOffset(60)]
    public byte SizeClass;

    /// <summary>True if the newest sample was overwritten in a leaf or deleted, so that writing it again is not a duplicate.</summary>
    [FieldOffset(61)]
    public bool IsNewestReplaced;

    /// <summary>Identifies the epoch in which the <see cref="AdditionLog"/> last listed this lane; 0 if it never has.</summary>
    [FieldOffset(62)]
    public ushort AdditionStamp;
}
