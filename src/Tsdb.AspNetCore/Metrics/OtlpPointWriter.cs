using System.Buffers.Binary;
using OpenTelemetry.Metrics;
using Tsdb.Ingest.Protobuf;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Time;

namespace Tsdb.AspNetCore.Metrics;

/// <summary>Encodes the SDK's points as OTLP data points, without the minimum and maximum, which are not stored. Not thread-safe; reused.</summary>
internal sealed class OtlpPointWriter
{
    private readonly OtlpAttributeWriter _attributes = new();
    private readonly ProtobufWriter _point = new();
    private readonly ProtobufWriter _counts = new();
    private readonly ProtobufWriter _part = new(); // bounds, buckets or an exemplar

    /// <summary>Returns the message of a number point without a value, which ends its series. It is valid until the next call.</summary>
    public ReadOnlySpan<byte> WriteStale(ReadOnlySpan<byte> attributes, int tagSet, DateTimeOffset time)
    {
        _point.Clear();
        _point.Raw(attributes);
        WriteTagSet(7, tagSet);
        _point.Fixed(3, (ulong)Timestamps.FromDateTimeOffset(time));
        _point.Integer(8, 1);
        return _point.Written;
    }

    /// <summary>Returns the message of a point, which is valid until the next call.</summary>
    /// <param name="stream">Its instrument.</param>
    /// <param name="point">The point.</param>
    /// <param name="earliestStart">Replaces an earlier start time of a tag set that no earlier export had.</param>
    /// <param name="export">The number of the export.</param>
    public ReadOnlySpan<byte> Write(MetricStream stream, in MetricPoint point, DateTimeOffset earliestStart, long export)
    {
        MetricType type = stream.Metric.MetricType;
        _point.Clear();
        (uint attributeField, uint exemplarField) = type switch
        {
            MetricType.Histogram => (9U, 8U),
            MetricType.ExponentialHistogram => (1U, 11U),
            _ => (7U, 5U),
        };
        foreach (KeyValuePair<string, object?> tag in point.Tags)
        {
            _attributes.Write(_point, attributeField, tag);
        }

        foreach (KeyValuePair<string, object?> tag in stream.Tags)
        {
            _attributes.Write(_point, attributeField, tag);
        }

        (int tagSet, DateTimeOffset start) =
            stream.Note(_point.Written, attributeField, export, Later(earliestStart, point.EndTime.AddMilliseconds(-StartTimes.MaxAgeMs)));
        WriteTagSet(attributeField, tagSet);
        _point.Fixed(2, (ulong)Timestamps.FromDateTimeOffset(Later(point.StartTime, start)));
        _point.Fixed(3, (ulong)Timestamps.FromDateTimeOffset(point.EndTime));
        if (type is MetricType.Histogram or MetricType.ExponentialHistogram)
        {
            WriteHistogram(type, point);
        }
        else if (type.IsLong())
        {
            _point.Fixed(6, (ulong)(type.IsGauge() ? point.GetGaugeLastValueLong() : point.GetSumLong()));
        }
        else
        {
            _point.Double(4, type.IsGauge() ? point.GetGaugeLastValueDouble() : point.GetSumDouble());
        }

        if (point.TryGetExemplars(out ReadOnlyExemplarCollection exemplars))
        {
            foreach (ref readonly Exemplar exemplar in exemplars)
            {
                WriteExemplar(exemplarField, type, exemplar);
            }
        }

        return _point.Written;
    }

    private static DateTimeOffset Later(DateTimeOffset left, DateTimeOffset right) => left > right ? left : right;

    private void WriteTagSet(uint field, int number)
    {
        if (number > 1)
        {
            _attributes.Write(_point, field, new("otel_tag_set", number));
        }
    }

    private void WriteHistogram(MetricType type, in MetricPoint point)
    {
        _point.Fixed(4, (ulong)point.GetHistogramCount());
        _point.Double(5, point.GetHistogramSum());
        _counts.Clear();
        _part.Clear();
        if (type == MetricType.Histogram)
        {
            WriteBuckets(point.GetHistogramBuckets());
        }
        else
        {
            WriteBuckets(point.GetExponentialHistogramData());
        }
    }

    private void WriteBuckets(HistogramBuckets buckets)
    {
        Span<byte> count = stackalloc byte[sizeof(long)];
        foreach (HistogramBucket bucket in buckets)
        {
            BinaryPrimitives.WriteInt64LittleEndian(count, bucket.BucketCount);
            _counts.Raw(count);
            if (!double.IsPositiveInfinity(bucket.ExplicitBound))
            {
                _part.RawDouble(bucket.ExplicitBound);
            }
        }

        _point.Bytes(6, _counts.Written);
        _point.Bytes(7, _part.Written);
    }

    private void WriteBuckets(ExponentialHistogramData histogram)
    {
        foreach (long count in histogram.PositiveBuckets)
        {
            _counts.RawVarint((ulong)count);
        }

        _part.Signed(1, histogram.PositiveBuckets.Offset);
        _part.Bytes(2, _counts.Written);
        _point.Signed(6, histogram.Scale);
        _point.Fixed(7, (ulong)histogram.ZeroCount);
        _point.Bytes(8, _part.Written);
    }

    private void WriteExemplar(uint field, MetricType type, in Exemplar exemplar)
    {
        _part.Clear();
        _part.Fixed(2, (ulong)Timestamps.FromDateTimeOffset(exemplar.Timestamp));
        _part.Double(3, type.IsLong() ? exemplar.LongValue : exemplar.DoubleValue);
        if (exemplar.SpanId != default)
        {
            Span<byte> id = stackalloc byte[16];
            exemplar.SpanId.CopyTo(id[..8]);
            _part.Bytes(4, id[..8]);
            exemplar.TraceId.CopyTo(id);
            _part.Bytes(5, id);
        }

        foreach (KeyValuePair<string, object?> tag in exemplar.FilteredTags)
        {
            _attributes.Write(_part, 7, tag);
        }

        _point.Bytes(field, _part.Written);
    }
}
