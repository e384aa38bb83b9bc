using System.Buffers;

namespace Tsdb.Ingest.Otlp;

/// <summary>Joins the non-contiguous parts of a repeated field, which protobuf allows but few encoders produce. Reused.</summary>
internal sealed class ScatteredField
{
    private readonly ArrayBufferWriter<byte> _bytes = new();

    /// <summary>Adds a part to those before it.</summary>
    /// <param name="before">What there is so far: from the message, or what this returned last; empty at first.</param>
    /// <param name="part">The next part, from the message.</param>
    /// <returns>All of it, valid until the next message.</returns>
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
