using System.Buffers.Binary;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Histograms;
using Tsdb.Model.Samples;

namespace Tsdb.Ingest.Otlp;

/// <summary>Converts explicit-bucket histogram points to native histograms with custom buckets. Not thread-safe; reused.</summary>
/// <param name="points">Receives the points.</param>
internal sealed class CustomBucketPoints(PointSink points)
{
    private readonly HistogramPointMessage _message = new();
    private readonly BucketLayout _buckets = new();

    /// <summary>Adds a point; returns false if it is malformed.</summary>
    public bool TryTake(in MetricContext context, ReadOnlySpan<byte> message)
    {
        PointFields point = default;
        if (!_message.TryRead(message, ref point, out ReadOnlySpan<byte> bounds, out ReadOnlySpan<byte> counts))
        {
            return false;
        }

        if (_message.IsTooLarge)
        {
            points.Reject(context, point, HistogramPointMessage.AttributeTag, SeriesFault.HistogramTooLarge);
            return true;
        }

        _buckets.Clear();
        for (int i = 0; i < counts.Length; i += sizeof(ulong))
        {
            _buckets.Add(i / sizeof(ulong), BinaryPrimitives.ReadUInt64LittleEndian(counts[i..]));
        }

        if (bounds.IsEmpty && counts.IsEmpty)
        {
            _buckets.Add(0, _message.Count); // a count without buckets is a single +Inf bucket
        }

        double[] customBounds = new double[bounds.Length / sizeof(double)];
        for (int i = 0; i < customBounds.Length; i++)
        {
            customBounds[i] = BinaryPrimitives.ReadDoubleLittleEndian(bounds[(i * sizeof(double))..]);
        }

        SeriesFault fault = point.IsStale ? SeriesFault.None : Check(customBounds, counts.Length / sizeof(ulong));
        if (fault == SeriesFault.None)
        {
            return points.TryTake(context, point, HistogramPointMessage.AttributeTag, Build(customBounds, point.IsStale));
        }

        points.Reject(context, point, HistogramPointMessage.AttributeTag, fault);
        return true;
    }

    private SeriesFault Check(double[] bounds, int buckets)
    {
        if (bounds.Length + _buckets.PartCount > BucketLayout.MaxParts)
        {
            return SeriesFault.HistogramTooLarge;
        }

        bool areBounds = NativeHistogram.AreCustomBounds(bounds) && bounds is not [double.NegativeInfinity, ..];
        return !areBounds || buckets > bounds.Length + 1 ? SeriesFault.BadHistogramBounds
            : _buckets.Total == _message.Count ? SeriesFault.None : SeriesFault.BadHistogramCount;
    }

    private IntegerHistogram Build(double[] bounds, bool isStale) => isStale
        ? new() { Schema = NativeHistogram.CustomBucketsSchema, Sum = StalenessMarker.Value, Count = 0 }
        : new()
        {
            Schema = NativeHistogram.CustomBucketsSchema,
            Sum = _message.Sum ?? 0,
            Count = _message.Count,
            PositiveSpans = _buckets.Spans,
            PositiveCounts = _buckets.Counts,
            CustomBounds = bounds,
        };
}
