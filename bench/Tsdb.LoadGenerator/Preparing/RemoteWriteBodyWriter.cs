using System.Text;
using Snappier;

namespace Tsdb.LoadGenerator.Preparing;

/// <summary>
/// Builds Prometheus remote write 1.0 bodies (a Snappy-compressed <c>WriteRequest</c>). Each field becomes a series <c>measurement_field</c> with one sample.
/// Timestamps are truncated to milliseconds.
/// </summary>
/// <remarks>
/// Wire format: WriteRequest { 1: TimeSeries { 1: Label { 1: name, 2: value }, 2: Sample { 1: fixed64 value, 2: varint timestamp ms }, 4: Histogram } }.
/// </remarks>
/// <param name="asHistograms">Whether to write each line as one native histogram of <c>measurement_usage</c> instead.</param>
internal sealed class RemoteWriteBodyWriter(bool asHistograms) : IBodyWriter
{
    private const int Nested1 = 0x0A; // field 1, length-delimited
    private const int Nested2 = 0x12; // field 2, length-delimited
    private const int Nested4 = 0x22; // field 4, length-delimited

    private readonly ProtobufBuffer _request = new();
    private readonly ProtobufBuffer _series = new();
    private readonly ProtobufBuffer _label = new();
    private readonly ProtobufBuffer _sample = new();
    private readonly List<(string Name, string Value)> _tags = [];
    private readonly Dictionary<string, SyntheticHistogram> _histograms = new(StringComparer.Ordinal); // by measurement and tags
    private byte[] _compressed = [];

    /// <inheritdoc/>
    public int Add(ReadOnlySpan<byte> line)
    {
        GeneratedLine parsed = GeneratedLine.Parse(line);
        string measurement = parsed.Measurement;
        _tags.Clear();
        _tags.AddRange(parsed.Tags);
        if (asHistograms)
        {
            IEnumerable<double> fields = parsed.Numbers.Select(field => field.Value);
            AddHistogram(Encoding.UTF8.GetString(parsed.Key), $"{measurement}_usage", fields, parsed.TimestampNs / 1_000_000);
            return 1;
        }

        int count = 0;
        foreach ((string field, double value) in parsed.Numbers)
        {
            AddSeries($"{measurement}_{field}", value, parsed.TimestampNs / 1_000_000);
            count++;
        }

        return count;
    }

    /// <inheritdoc/>
    public ReadOnlySpan<byte> Finish()
    {
        int maxBytes = Snappy.GetMaxCompressedLength(_request.Written.Length);
        if (_compressed.Length < maxBytes)
        {
            _compressed = new byte[maxBytes];
        }

        int length = Snappy.Compress(_request.Written, _compressed);
        _request.Clear();
        return _compressed.AsSpan(0, length);
    }

    private void AddSeries(string name, double value, long timestampMs)
    {
        BeginSeries(name);
        _sample.Clear();
        _sample.AppendByte(0x09); // field 1, fixed64
        _sample.AppendDouble(value);
        _sample.AppendByte(0x10); // field 2, varint
        _sample.AppendVarint((ulong)timestampMs);
        _series.AppendNested(Nested2, _sample.Written);
        _request.AppendNested(Nested1, _series.Written);
    }

    private void AddHistogram(string key, string name, IEnumerable<double> fields, long timestampMs)
    {
        if (!_histograms.TryGetValue(key, out SyntheticHistogram? histogram))
        {
            histogram = new SyntheticHistogram();
            _histograms.Add(key, histogram);
        }

        BeginSeries(name);
        _sample.Clear();
        histogram.Write(fields, timestampMs, _sample);
        _series.AppendNested(Nested4, _sample.Written);
        _request.AppendNested(Nested1, _series.Written);
    }

    private void BeginSeries(string name)
    {
        _series.Clear();
        AddLabel("__name__", name); // sorts before every generated tag
        foreach ((string tag, string text) in _tags)
        {
            AddLabel(tag, text);
        }
    }

    private void AddLabel(string name, string value)
    {
        _label.Clear();
        _label.AppendNested(Nested1, Encoding.UTF8.GetBytes(name));
        _label.AppendNested(Nested2, Encoding.UTF8.GetBytes(value));
        _series.AppendNested(Nested1, _label.Written);
    }
}
