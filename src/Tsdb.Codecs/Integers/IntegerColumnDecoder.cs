using Tsdb.Codecs.Entropy;

namespace Tsdb.Codecs.Integers;

/// <summary>Reads the columns <see cref="IntegerColumnEncoder"/> writes. Safe on any bytes; thread-safe.</summary>
internal static class IntegerColumnDecoder
{
    /// <summary>
    /// Fills a nonempty span and advances the position. The caller must multiply the results by the header's divisor and add its base. Returns false if the
    /// bytes are invalid.
    /// </summary>
    /// <param name="codec">The column's codec.</param>
    /// <param name="source">The bytes.</param>
    /// <param name="position">The read position; advanced by this call.</param>
    /// <param name="codebooks">The codebooks of the block.</param>
    /// <param name="header">The column's header.</param>
    /// <param name="from">The first index wanted; earlier segments are skipped.</param>
    /// <param name="to">The end index, exclusive; later segments are skipped.</param>
    /// <param name="integers">Receives the requested integers at their indexes; other elements are undefined.</param>
    public static bool TryRead(
        ChunkCodec codec,
        ReadOnlySpan<byte> source,
        ref int position,
        CodebookSet codebooks,
        in IntegerHeader header,
        int from,
        int to,
        Span<long> integers)
    {
        switch (codec)
        {
            case ChunkCodec.Arithmetic when header.Transform == Transform.Delta:
                Residuals.Fill(from * header.Center, header.Center, integers[from..to]);
                return true;
            case ChunkCodec.Arithmetic:
                integers.Clear();
                Residuals.Restore(header.Transform, header.Center, 0, header.Center, integers);
                return true;
            case ChunkCodec.Runs:
                return ResidualRuns.TryRead(source, ref position, codebooks, header, integers);
            case ChunkCodec.DecimalHuffman or ChunkCodec.SplitDoubles:
                return ResidualHuffman.TryRead(source, ref position, codebooks, header, from, to, integers);
            case ChunkCodec.DecimalFrames:
                return ResidualFrames.TryRead(source, ref position, header, from, to, integers);
            default:
                return false;
        }
    }
}
