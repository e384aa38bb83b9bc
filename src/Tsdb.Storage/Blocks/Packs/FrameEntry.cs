using System.Runtime.InteropServices;
using Tsdb.Codecs;

namespace Tsdb.Storage.Blocks.Packs;

/// <summary>The values of one field in a row group. Its layout is part of the file formats (docs/formats/packs.md).</summary>
/// <param name="OffsetBytes">The offset of its frame in <c>chunks.dat</c>.</param>
/// <param name="LengthBytes">The length of the frame's payload.</param>
/// <param name="PresenceOffset">Where the bitmap of the rows with a value is in the section of packed times; 0 if all or none have one.</param>
/// <param name="Count">The number of values. With none, there is no frame.</param>
/// <param name="Codec">The frame's codec.</param>
/// <param name="Plain">1 if all values are strings, or numbers other than NaN.</param>
/// <param name="Min">The least number, if they are plain.</param>
/// <param name="Max">The greatest number, if they are plain.</param>
[StructLayout(LayoutKind.Sequential, Pack = 1)]
internal readonly record struct FrameEntry(
    long OffsetBytes, int LengthBytes, uint PresenceOffset, ushort Count, ChunkCodec Codec, byte Plain, double Min, double Max)
{
    public bool IsPlain => Plain == 1;
}
