using System.Buffers.Binary;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Text;

namespace Tsdb.Ingest.Otlp;

/// <summary>Reads the message HistogramDataPoint into a series for each bucket, the count and the sum. Not thread-safe; reused.</summary>
/// <remarks>The bucket bounds have their own tree node between the metric and the attributes, so points with the same bounds share a cache entry.</remarks>
/// <param name="points">Receives the points.</param>
internal sealed class HistogramPoints(PointSink points)
{
    private readonly HistogramPointMessage _message = new();
    private double[] _values = new double[64];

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

        // A valid point has one more count than bounds, but tolerate a mismatch.
        int buckets = Math.Min(bounds.Length, counts.Length) / sizeof(ulong);
        bounds = bounds[..(buckets * sizeof(double))];
        ulong node = points.Node(bounds, context.Node, out _) + (_message.Sum is null ? 0UL : 1);
        if (!points.TryFindSeries(context, point, node, out ReadOnlySpan<SeriesHandle> series))
        {
            if (!points.Creator.TryBegin(context, point.Attributes, HistogramPointMessage.AttributeTag))
            {
                return false;
            }

            SeriesFault fault = Create(bounds, out SeriesHandle[] created);
            if (fault != SeriesFault.None)
            {
                points.Reject(context, point, HistogramPointMessage.AttributeTag, fault);
                return true;
            }

            points.RememberSeries(context, point, node, created);
            series = created;
        }

        ReadOnlySpan<double> values = Values(point.IsStale, counts[..(buckets * sizeof(ulong))]);
        return points.TryTake(context, point, HistogramPointMessage.AttributeTag, series, values, bounds);
    }

    // Same order as Values. An explicit +Inf bound duplicates the total bucket, whose value is written later and wins.
    private SeriesFault Create(ReadOnlySpan<byte> bounds, out SeriesHandle[] created)
    {
        var series = new List<SeriesHandle>();
        SeriesFault fault = SeriesFault.None;
        for (int i = 0; i < bounds.Length && fault == SeriesFault.None; i += sizeof(double))
        {
            fault = Add("_bucket"u8, DoubleText.Plain(BinaryPrimitives.ReadDoubleLittleEndian(bounds[i..])));
        }

        fault = fault == SeriesFault.None ? Add("_bucket"u8, "+Inf") : fault;
        fault = fault == SeriesFault.None ? Add("_count"u8, bound: null) : fault;
        fault = fault == SeriesFault.None && _message.Sum is not null ? Add("_sum"u8, bound: null) : fault;
        created = [.. series];
        return fault;

        SeriesFault Add(ReadOnlySpan<byte> suffix, string? bound)
        {
            SeriesFault problem = points.Creator.Resolve(suffix, bound is null ? [] : "le"u8, bound ?? "", out SeriesHandle handle);
            series.Add(handle);
            return problem;
        }
    }

    private ReadOnlySpan<double> Values(bool isStale, ReadOnlySpan<byte> counts)
    {
        int buckets = counts.Length / sizeof(ulong);
        if (_values.Length < buckets + 3)
        {
            _values = new double[Math.Max(buckets + 3, 2 * _values.Length)];
        }

        Span<double> values = _values.AsSpan(0, buckets + (_message.Sum is null ? 2 : 3));
        if (isStale)
        {
            values.Fill(StalenessMarker.Value);
            return values;
        }

        ulong count = 0;
        for (int i = 0; i < buckets; i++)
        {
            count += BinaryPrimitives.ReadUInt64LittleEndian(counts[(i * sizeof(ulong))..]);
            values[i] = count;
        }

        values[buckets] = _message.Count;
        values[buckets + 1] = _message.Count;
        if (_message.Sum is { } sum)
        {
            values[buckets + 2] = sum;
        }

        return values;
    }
}
