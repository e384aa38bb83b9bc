using System.Buffers;
using System.Buffers.Binary;
using System.IO.Hashing;
using Tsdb.Model.Labels;

namespace Tsdb.Query.Aggregations;

/// <summary>A stable label hash for sampling series. It matches the Prometheus hash, so both select the same series.</summary>
/// <remarks>
/// XxHash64 over each name and each value in label order, with its length in front: one byte, or 255 and three more, little-endian, from 255 bytes on.
/// </remarks>
internal static class LabelHash
{
    private const int LongLength = 255;
    private const int MaxLengthBytes = 4;

    /// <summary>Maps the labels uniformly to [0, 1].</summary>
    public static double UnitOf(ReadOnlySpan<byte> canonical)
    {
        // The canonical form has 1 terminator byte per name or value; a length prefix needs at most 3 more.
        byte[] text = ArrayPool<byte>.Shared.Rent(MaxLengthBytes * canonical.Length + MaxLengthBytes);
        try
        {
            int length = 0;
            while (!canonical.IsEmpty)
            {
                LabelView label = CanonicalLabels.TakeFirst(ref canonical);
                Append(label.Name, text, ref length);
                Append(label.Value, text, ref length);
            }

            return XxHash64.HashToUInt64(text.AsSpan(0, length)) / (double)ulong.MaxValue;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(text);
        }
    }

    private static void Append(ReadOnlySpan<byte> part, byte[] text, ref int length)
    {
        if (part.Length < LongLength)
        {
            text[length++] = (byte)part.Length;
        }
        else
        {
            BinaryPrimitives.WriteUInt32LittleEndian(text.AsSpan(length), ((uint)part.Length << 8) | LongLength);
            length += MaxLengthBytes;
        }

        part.CopyTo(text.AsSpan(length));
        length += part.Length;
    }
}
