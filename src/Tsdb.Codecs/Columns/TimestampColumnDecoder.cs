using Tsdb.Codecs.Entropy;
using Tsdb.Codecs.Gorilla;
using Tsdb.Codecs.Integers;
using Tsdb.Model.Time;

namespace Tsdb.Codecs.Columns;

/// <summary>Decodes the timestamps <see cref="TimestampColumnEncoder"/> encoded. Safe on any bytes; thread-safe.</summary>
internal static class TimestampColumnDecoder
{
    /// <summary>Decodes as many timestamps as the span holds, which must be as many as were encoded.</summary>
    /// <param name="payload">The entire payload of the column.</param>
    /// <param name="codebooks">The codebooks of its block.</param>
    /// <param name="timestampsNs">Receives the timestamps.</param>
    /// <returns>False if the bytes are not a valid column; the timestamps are then undefined.</returns>
    public static bool TryDecode(ReadOnlySpan<byte> payload, CodebookSet codebooks, Span<long> timestampsNs)
    {
        ArgumentNullException.ThrowIfNull(codebooks);
        if (payload.IsEmpty || timestampsNs.IsEmpty)
        {
            return false;
        }

        var codec = (ChunkCodec)payload[0];
        int position = 1;
        if (!IntegerHeader.TryRead(payload, ref position, out IntegerHeader header, out byte flags)
            || !GorillaUnits.IsKnown((TimeUnit)flags)
            || codec == ChunkCodec.SplitDoubles
            || !IntegerColumnDecoder.TryRead(codec, payload, ref position, codebooks, header, 0, timestampsNs.Length, timestampsNs))
        {
            return false;
        }

        long nsPerUnit = GorillaUnits.NsPer((TimeUnit)flags);
        long firstNs = header.Base * nsPerUnit;
        long divisorNs = header.Divisor * nsPerUnit;
        Residuals.Scale(timestampsNs, divisorNs, firstNs);
        return true;
    }
}
