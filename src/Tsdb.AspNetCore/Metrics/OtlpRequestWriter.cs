using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using Tsdb.Ingest.Otlp;
using Tsdb.Ingest.Protobuf;

namespace Tsdb.AspNetCore.Metrics;

/// <summary>Encodes the SDK's metrics as an ExportMetricsServiceRequest, with the field numbers of OTLP's metrics.proto. Not thread-safe; reused.</summary>
/// <param name="options">How the receiver translates names.</param>
internal sealed class OtlpRequestWriter(OtlpOptions options)
{
    private readonly MetricStreams _streams = new(options);
    private readonly OtlpAttributeWriter _attributes = new();
    private readonly OtlpPointWriter _points = new();
    private readonly ProtobufWriter _request = new();
    private readonly ProtobufWriter _resourceMetrics = new();
    private readonly ProtobufWriter _scopeMetrics = new();
    private readonly ProtobufWriter _part = new(); // the resource, a scope or a metric
    private readonly ProtobufWriter _data = new();
    private long _export;
    private DateTimeOffset _collectedAt; // of the last export

    /// <summary>Returns the request, which is valid until the next call.</summary>
    /// <param name="resource">The resource.</param>
    /// <param name="metrics">The metrics.</param>
    /// <param name="earliestStart">In an overlapped restart, the other instance wrote the same series until then, so an earlier zero would be ignored.</param>
    public ReadOnlyMemory<byte> Write(Resource resource, in Batch<Metric> metrics, DateTimeOffset earliestStart)
    {
        // The SDK gives all tag sets the start time of their instrument, but one that the last export lacked has started since.
        earliestStart = _collectedAt > earliestStart ? _collectedAt : earliestStart;
        _export++;
        _part.Clear();
        foreach ((string name, object value) in resource.Attributes)
        {
            _attributes.Write(_part, 1, new(name, value));
        }

        _resourceMetrics.Clear();
        _resourceMetrics.Bytes(1, _part.Written);
        foreach (Metric metric in metrics)
        {
            MetricStream stream = _streams.Of(metric);
            _data.Clear();
            foreach (ref readonly MetricPoint point in metric.GetMetricPoints())
            {
                _data.Bytes(1, _points.Write(stream, point, earliestStart, _export));
                _collectedAt = point.EndTime;
            }

            WriteMetric(metric);
        }

        DateTimeOffset now = TimeProvider.System.GetUtcNow(); // the SDK's clock
        foreach (MetricStream stream in _streams.All.Where(stream => stream.GoesStale))
        {
            _data.Clear();
            foreach ((byte[] attributes, int tagSet) in stream.VanishedIn(_export))
            {
                _data.Bytes(1, _points.WriteStale(attributes, tagSet, now));
            }

            WriteMetric(stream.Metric);
        }

        _request.Clear();
        _request.Bytes(1, _resourceMetrics.Written);
        return _request.WrittenMemory;
    }

    /// <summary>Records that the last request was stored, with its staleness markers.</summary>
    public void ForgetVanished()
    {
        foreach (MetricStream stream in _streams.All.Where(stream => stream.GoesStale))
        {
            stream.ForgetVanishedIn(_export);
        }
    }

    private void WriteScope(Metric metric)
    {
        _part.Clear();
        _attributes.WriteText(_part, 1, metric.MeterName);
        _attributes.WriteText(_part, 2, metric.MeterVersion);
        foreach (KeyValuePair<string, object?> tag in metric.MeterTags ?? [])
        {
            _attributes.Write(_part, 3, tag);
        }

        _scopeMetrics.Bytes(1, _part.Written);
        _attributes.WriteText(_scopeMetrics, 3, metric.MeterSchemaUrl);
    }

    // Adds the points in _data.
    private void WriteMetric(Metric metric)
    {
        if (_data.Length == 0)
        {
            return;
        }

        _scopeMetrics.Clear();
        WriteScope(metric);
        if (!metric.MetricType.IsGauge())
        {
            _data.Integer(2, metric.Temporality == AggregationTemporality.Delta ? 1UL : 2);
        }

        if (metric.MetricType is MetricType.LongSum or MetricType.DoubleSum)
        {
            _data.Integer(3, 1); // monotonic
        }

        _part.Clear();
        _attributes.WriteText(_part, 1, metric.Name);
        _attributes.WriteText(_part, 2, metric.Description);
        _attributes.WriteText(_part, 3, metric.Unit);
        uint field = metric.MetricType switch
        {
            MetricType.LongGauge or MetricType.DoubleGauge => 5,
            MetricType.Histogram => 9,
            MetricType.ExponentialHistogram => 10,
            _ => 7, // a sum
        };
        _part.Bytes(field, _data.Written);
        _scopeMetrics.Bytes(2, _part.Written);
        _resourceMetrics.Bytes(2, _scopeMetrics.Written);
    }
}
