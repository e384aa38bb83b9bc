using System.Buffers;
using System.Buffers.Binary;

namespace Tsdb.LoadGenerator.Preparing;

/// <summary>A write buffer for a protobuf message. Not thread-safe.</summary>
internal sealed class ProtobufBuffer
{
    private readonly ArrayBufferWriter<byte> _bytes = new();

    /// <summary>The bytes written since the last <see cref="Clear"/>; valid until the next call.</summary>
    public ReadOnlySpan<byte> Written => _bytes.WrittenSpan;

    public void Clear() => _bytes.ResetWrittenCount();

    public void Append(ReadOnlySpan<byte> encoded) => _bytes.Write(encoded);

    public void AppendByte(byte value)
    {
        _bytes.GetSpan(1)[0] = value;
        _bytes.Advance(1);
    }

    public void AppendVarint(ulong value)
    {
        for (; value >= 0x80; value >>= 7)
        {
            AppendByte((byte)(value | 0x80));
        }

        AppendByte((byte)value);
    }

    public void AppendDouble(double value)
    {
        BinaryPrimitives.WriteDoubleLittleEndian(_bytes.GetSpan(8), value);
        _bytes.Advance(8);
    }

    /// <summary>Appends a length-delimited field: tag, length and content.</summary>
    public void AppendNested(int tag, ReadOnlySpan<byte> content)
    {
        AppendByte((byte)tag);
        AppendVarint((ulong)content.Length);
        _bytes.Write(content);
    }
}
