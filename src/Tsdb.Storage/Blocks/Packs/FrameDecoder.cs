using System.Runtime.InteropServices;
using Tsdb.Codecs;
using Tsdb.Codecs.Columns;
using Tsdb.Codecs.Entropy;
using Tsdb.Codecs.Opaque;
using Tsdb.Model.Reading;

namespace Tsdb.Storage.Blocks.Packs;

/// <summary>Decodes the values of a packed frame. Safe on any bytes; thread-safe.</summary>
internal static class FrameDecoder
{
    /// <summary>Sets the first values of a column that has no entries yet. Returns false if the bytes are invalid.</summary>
    public static bool TryDecode(ChunkCodec codec, ReadOnlySpan<byte> payload, int count, RowColumn into)
    {
        if (codec != ChunkCodec.Dictionary)
        {
            return ValueColumnDecoder.TryDecode(codec, payload, CodebookSet.Empty, MemoryMarshal.Cast<long, double>(into.Bits[..count]));
        }

        var segment = new DictionarySegment();
        int decoded = 0;
        while (decoded < count && segment.TryRead(payload, count, decoded, count))
        {
            int firstEntry = into.AddEntries(segment.Values);
            Span<long> bits = into.Bits;
            foreach (long number in segment.Values.Numbers)
            {
                bits[decoded++] = firstEntry + number;
            }
        }

        segment.Release();
        return decoded == count;
    }
}
