using System.Globalization;
using System.Text;

namespace Tsdb.LoadGenerator.Preparing;

/// <summary>Builds bodies in VictoriaMetrics' JSON line export format: one JSON line per series, with all its samples in the body.</summary>
/// <param name="asGauges">Whether to add a random full-precision fraction to each value.</param>
internal sealed class JsonLineBodyWriter(bool asGauges) : IBodyWriter
{
    private readonly Dictionary<string, Series[]> _seriesOfKeys = new(StringComparer.Ordinal);
    private readonly Random _random = new(1);

    /// <inheritdoc/>
    public int Add(ReadOnlySpan<byte> line)
    {
        GeneratedLine parsed = GeneratedLine.Parse(line);
        string key = Encoding.UTF8.GetString(parsed.Key);
        (string Name, double Value)[] fields = [.. parsed.Numbers];
        if (!_seriesOfKeys.TryGetValue(key, out Series[]? series))
        {
            string labels = string.Concat(parsed.Tags.Select(tag => $",\"{tag.Name}\":\"{tag.Value}\""));
            string measurement = parsed.Measurement;
            series = [.. fields.Select(field => new Series($"{{\"__name__\":\"{measurement}_{field.Name}\"{labels}}}"))];
            _seriesOfKeys.Add(key, series);
        }

        for (int i = 0; i < fields.Length; i++)
        {
            series[i].Add(fields[i].Value + (asGauges ? _random.NextDouble() : 0), parsed.TimestampNs / 1_000_000);
        }

        return fields.Length;
    }

    /// <inheritdoc/>
    public ReadOnlySpan<byte> Finish()
    {
        var body = new StringBuilder();
        foreach (Series series in _seriesOfKeys.Values.SelectMany(series => series))
        {
            series.MoveTo(body);
        }

        return Encoding.UTF8.GetBytes(body.ToString());
    }

    private sealed class Series(string labels)
    {
        private readonly StringBuilder _values = new();
        private readonly StringBuilder _timestamps = new();

        public void Add(double value, long timestampMs)
        {
            string comma = _values.Length == 0 ? "" : ",";
            _values.Append(CultureInfo.InvariantCulture, $"{comma}{value:R}");
            _timestamps.Append(CultureInfo.InvariantCulture, $"{comma}{timestampMs}");
        }

        public void MoveTo(StringBuilder body)
        {
            if (_values.Length > 0)
            {
                body.Append("{\"metric\":").Append(labels).Append(",\"values\":[").Append(_values);
                body.Append("],\"timestamps\":[").Append(_timestamps).Append("]}\n");
                _values.Clear();
                _timestamps.Clear();
            }
        }
    }
}
