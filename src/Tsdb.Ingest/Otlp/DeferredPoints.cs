using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;

namespace Tsdb.Ingest.Otlp;

/// <summary>
/// Deltas depend on the stored samples of their series. In a sharded cluster the receiving node serializes them, and the owner of the series applies them.
/// Not thread-safe.
/// </summary>
/// <param name="totals">Accumulates deltas.</param>
internal sealed class DeferredPoints(DeltaTotals totals)
{
    private enum Kind : byte
    {
        FloatDeltas = 1,
        HistogramDeltas = 2,
    }

    /// <summary>Serializes the deltas of a series.</summary>
    public static byte[] Of(IEnumerable<Delta<double>> deltas) => Write(Kind.FloatDeltas, deltas, static (writer, value) => writer.Write(value));

    /// <inheritdoc cref="Of(IEnumerable{Delta{double}})"/>
    public static byte[] Of(IEnumerable<Delta<IntegerHistogram>> deltas) => Write(Kind.HistogramDeltas, deltas, WriteHistogram);

    /// <summary>Applies a serialized operation. Deltas take effect when the totals are flushed.</summary>
    public void Apply(SeriesHandle series, LabelSet labels, byte[] operation)
    {
        using var reader = new BinaryReader(new MemoryStream(operation));
        var kind = (Kind)reader.ReadByte();
        totals.Register(series, labels.Canonical);
        while (reader.BaseStream.Position < operation.Length)
        {
            (long startMs, long timeMs, ulong fingerprint) = (reader.ReadInt64(), reader.ReadInt64(), reader.ReadUInt64());
            if (kind == Kind.FloatDeltas)
            {
                totals.Add(series, new Delta<double>(startMs, timeMs, fingerprint, reader.ReadDouble()));
            }
            else if (kind == Kind.HistogramDeltas)
            {
                totals.Add(series, new Delta<IntegerHistogram>(startMs, timeMs, fingerprint, ReadHistogram(reader)));
            }
            else
            {
                throw new InvalidDataException($"A deferred operation has the unknown kind {kind}.");
            }
        }

        totals.FlushIfLarge();
    }

    private static byte[] Write<T>(Kind kind, IEnumerable<Delta<T>> points, Action<BinaryWriter, T> writeValue)
    {
        var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        writer.Write((byte)kind);
        foreach (Delta<T> point in points)
        {
            writer.Write(point.StartMs);
            writer.Write(point.TimeMs);
            writer.Write(point.Fingerprint);
            writeValue(writer, point.Value);
        }

        return bytes.ToArray();
    }

    private static void WriteHistogram(BinaryWriter writer, IntegerHistogram histogram)
    {
        byte[] encoded = HistogramCodec.Encode(histogram);
        writer.Write(encoded.Length);
        writer.Write(encoded);
    }

    private static IntegerHistogram ReadHistogram(BinaryReader reader) =>
        HistogramCodec.TryRead(reader.ReadBytes(reader.ReadInt32()), out NativeHistogram? histogram) && histogram is IntegerHistogram integers
            ? integers
            : throw new InvalidDataException("A deferred histogram is malformed.");
}
