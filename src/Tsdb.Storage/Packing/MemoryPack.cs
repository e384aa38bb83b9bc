using System.Diagnostics;
using Tsdb.Codecs;
using Tsdb.Model.Reading;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Packs;
using Tsdb.Storage.Blocks.Writing.Packs;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Packing;

/// <summary>A pack that exists only in memory. Immutable once it is written.</summary>
internal sealed class MemoryPack : IPackOutput, IPackStore
{
    private readonly List<byte[]> _frames = []; // the offset of a frame is its index
    private PayloadBuilder? _times = new();

    /// <summary>Null if no row was written.</summary>
    public Pack? Pack { get; private set; }

    /// <summary>The pack as a source; empty if no row was written.</summary>
    public RowSource[] Rows => Pack is null ? [] : [new PackedRows(Pack, this)];

    public long SizeBytes { get; private set; }

    /// <inheritdoc/>
    public bool IsMasked => false;

    /// <inheritdoc/>
    public long WriteFrame(ChunkCodec codec, ReadOnlySpan<byte> payload)
    {
        _frames.Add(payload.ToArray());
        SizeBytes += payload.Length;
        return _frames.Count - 1;
    }

    /// <inheritdoc/>
    public uint WriteTimes(ReadOnlySpan<byte> bytes)
    {
        _times!.Write(bytes);
        return (uint)(_times.LengthBytes - bytes.Length);
    }

    /// <inheritdoc/>
    public void WriteDirectory(ReadOnlySpan<byte> directory, PackTotals totals)
    {
        var section = Section.CopyOf(directory);
        SectionCursor cursor = section.CursorAt(0);
        Pack = new Pack(section, ref cursor, Section.CopyOf(_times!.Payload));
        SizeBytes += directory.Length + _times.LengthBytes;
        _times = null;
    }

    /// <inheritdoc/>
    public HiddenTimes? HiddenOf(int column, int series) => null;

    /// <inheritdoc/>
    public bool TryDecode(int group, int column, RowColumn into)
    {
        FrameEntry frame = Pack!.FrameAt(group, column);
        return FrameDecoder.TryDecode(frame.Codec, _frames[(int)frame.OffsetBytes], frame.Count, into) ? true : throw new UnreachableException();
    }

    /// <inheritdoc/>
    public void Confirm()
    {
    }
}
