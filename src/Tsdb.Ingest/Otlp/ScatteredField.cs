using System.Buffers;

namespace Tsdb.Ingest.Otlp;

/// <summary>Joins the non-contiguous parts of a repeated field, which protobuf allows but few encoders produce. Reused.</summary>
internal sealed class ScatteredField
{
    private readonly ArrayBufferWriter<byte> _bytes = new();

    /// <summary>Adds a part to those before it.</summary>
    /// <param name="before">The parts so far: a slice of the message or the previous result. Initially empty.</param>
    /// <param name="part">The next part, from the message.</param>
    /// <returns>The joined parts, valid until the next message.</returns>
    public ReadOnlySpan<byte> Join(ReadOnlySpan<byte> before, ReadOnlySpan<byte> part)
    {
        if (before.IsEmpty)
        {
            return part;
        }

        if (!before.Overlaps(_bytes.WrittenSpan))
        {
            _bytes.ResetWrittenCount();
            _bytes.Write(before);
        }

        _bytes.Write(part);
        return _bytes.WrittenSpan;
    }
}
