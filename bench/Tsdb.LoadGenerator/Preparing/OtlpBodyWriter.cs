using System.Buffers;
using System.Text;

namespace Tsdb.LoadGenerator.Preparing;

/// <summary>
/// Builds OTLP metrics bodies as a Collector forwards them, with one resource per line. Each field becomes a single-point metric <c>measurement_field</c>,
/// alternating between gauges and sums. Tags become point attributes.
/// </summary>
/// <remarks>
/// Wire format: ExportMetricsServiceRequest { 1: ResourceMetrics { 1: Resource { 1: KeyValue }, 2: ScopeMetrics { 2: Metric } } }; Metric { 1: name, 5: Gauge,
/// 7: Sum, 9: Histogram }, each with { 1: point, 2: temporality }.
/// </remarks>
/// <param name="asHistograms">Whether to write one histogram per line instead, with the fields as bucket counts.</param>
internal sealed class OtlpBodyWriter(bool asHistograms) : IBodyWriter
{
    private const int Nested1 = (1 << 3) | 2;
    private const int Nested2 = (2 << 3) | 2;
    private const int GaugeTag = (5 << 3) | 2;
    private const int SumTag = (7 << 3) | 2;
    private const int HistogramTag = (9 << 3) | 2;

    private readonly ArrayBufferWriter<byte> _request = new();
    private bool _isFinished;

    /// <inheritdoc/>
    public int Add(ReadOnlySpan<byte> line)
    {
        if (_isFinished)
        {
            _request.ResetWrittenCount();
            _isFinished = false;
        }

        GeneratedLine parsed = GeneratedLine.Parse(line);
        (string Name, double Value)[] fields = [.. parsed.Numbers];
        (string Name, string Value)[] tags = [.. parsed.Tags];
        string measurement = parsed.Measurement;
        byte[] time = [(3 << 3) | 1, .. BitConverter.GetBytes(parsed.TimestampNs)];
        byte[] metrics = asHistograms
            ? Histogram(measurement + "_usage", fields, time, Attributes(9, tags))
            : [.. fields.SelectMany((field, i) => Number($"{measurement}_{field.Name}", field.Value, isSum: i % 2 == 1, time, Attributes(7, tags)))];
        byte[] resource = Nested(Nested1, Attributes(1, [("service.name", "bench"), ("service.instance.id", tags[0].Value)]));
        _request.Write(Nested(Nested1, [.. resource, .. Nested(Nested2, metrics)]));
        return asHistograms ? fields.Length + 2 : fields.Length;
    }

    /// <inheritdoc/>
    public ReadOnlySpan<byte> Finish()
    {
        _isFinished = true;
        return _request.WrittenSpan;
    }

    private static byte[] Number(string name, double value, bool isSum, byte[] time, byte[] attributes)
    {
        byte[] point = [.. time, (4 << 3) | 1, .. BitConverter.GetBytes(value), .. attributes];
        byte[] data = [.. Nested(Nested1, point), .. isSum ? Cumulative : []];
        return Nested(Nested2, [.. Text(name), .. Nested(isSum ? SumTag : GaugeTag, data)]);
    }

    // Bucket bounds are 1, 2, 3 and so on; the last bucket is unbounded.
    private static byte[] Histogram(string name, (string Name, double Value)[] fields, byte[] time, byte[] attributes)
    {
        byte[] count = [(4 << 3) | 1, .. BitConverter.GetBytes((ulong)fields.Sum(field => field.Value))];
        byte[] sum = [(5 << 3) | 1, .. BitConverter.GetBytes(fields.Sum(field => field.Value) * 3)];
        byte[] counts = Nested((6 << 3) | 2, [.. fields.SelectMany(field => BitConverter.GetBytes((ulong)field.Value))]);
        byte[] bounds = Nested((7 << 3) | 2, [.. Enumerable.Range(1, fields.Length - 1).SelectMany(bound => BitConverter.GetBytes((double)bound))]);
        byte[] data = [.. Nested(Nested1, [.. time, .. count, .. sum, .. counts, .. bounds, .. attributes]), .. Cumulative];
        return Nested(Nested2, [.. Text(name), .. Nested(HistogramTag, data)]);
    }

    private static ReadOnlySpan<byte> Cumulative => [2 << 3, 2];

    private static byte[] Attributes(int field, (string Name, string Value)[] pairs) =>
        [.. pairs.SelectMany(pair => Nested((field << 3) | 2, [.. Text(pair.Name), .. Nested(Nested2, Text(pair.Value))]))];

    private static byte[] Text(string text) => Nested(Nested1, Encoding.UTF8.GetBytes(text));

    private static byte[] Nested(int tag, byte[] content)
    {
        var nested = new ProtobufBuffer();
        nested.AppendNested(tag, content);
        return nested.Written.ToArray();
    }
}
