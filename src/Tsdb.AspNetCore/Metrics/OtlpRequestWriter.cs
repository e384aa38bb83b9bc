using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using Tsdb.Ingest.Protobuf;

namespace Tsdb.AspNetCore.Metrics;

/// <summary>Encodes the SDK's metrics as an ExportMetricsServiceRequest, with the field numbers of OTLP's metrics.proto. Not thread-safe; reused.</summary>
internal sealed class OtlpRequestWriter
{
    private readonly OtlpAttributeWriter _attributes = new();
    private readonly OtlpPointWriter _points = new();
    private readonly ProtobufWriter _request = new();
    private readonly ProtobufWriter _resourceMetrics = new();
    private readonly ProtobufWriter _scopeMetrics = new();
    private readonly ProtobufWriter _part = new(); // the resource, a scope or a metric
    private readonly ProtobufWriter _data = new();

    /// <summary>Returns the request, which is valid until the next call.</summary>
    public ReadOnlyMemory<byte> Write(Resource resource, in Batch<Metric> metrics)
    {
        _part.Clear();
        foreach ((string name, object value) in resource.Attributes)
        {
            _attributes.Write(_part, 1, new(name, value));
        }

        _resourceMetrics.Clear();
        _resourceMetrics.Bytes(1, _part.Written);
        foreach (Metric metric in metrics)
        {
            _scopeMetrics.Clear();
            WriteScope(metric);
            WriteMetric(metric);
            _resourceMetrics.Bytes(2, _scopeMetrics.Written);
        }

        _request.Clear();
        _request.Bytes(1, _resourceMetrics.Written);
        return _request.WrittenMemory;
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

    private void WriteMetric(Metric metric)
    {
        _data.Clear();
        foreach (ref readonly MetricPoint point in metric.GetMetricPoints())
        {
            _data.Bytes(1, _points.Write(metric.MetricType, point));
        }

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
    }
}
