using OpenTelemetry.Metrics;
using Tsdb.Ingest.Otlp;

namespace Tsdb.AspNetCore.Metrics;

/// <summary>The exported instruments. The first with a metric name keeps its labels, and later ones get more. Not thread-safe.</summary>
/// <param name="options">How names are translated.</param>
internal sealed class MetricStreams(OtlpOptions options)
{
    // Not by Metric, because a meter that is created again continues its series.
    private readonly Dictionary<(string Meter, string? Version, string Tags, string Name, string? Unit, string? Help, MetricType), MetricStream> _streams = [];
    private readonly Dictionary<string, List<MetricStream>> _byName = [];

    public IEnumerable<MetricStream> All => _streams.Values;

    public MetricStream Of(Metric metric)
    {
        var key = (metric.MeterName, metric.MeterVersion, TagsOf(metric), metric.Name, metric.Unit, metric.Description, metric.MetricType);
        if (!_streams.TryGetValue(key, out MetricStream? stream))
        {
            string name = MetricNames.Translate(metric.Name, metric.Unit ?? "", MetricStream.KindOf(metric.MetricType), options.Translation);
            List<MetricStream> earlier = _byName.GetValueOrDefault(name) ?? (_byName[name] = []);
            earlier.Add(_streams[key] = stream = new MetricStream(metric, [.. Distinguishing(metric, earlier)], options));
        }

        return stream;
    }

    private static string TagsOf(Metric metric) => metric.MeterTags is { } tags ? string.Join(',', tags) : "";

    private IEnumerable<KeyValuePair<string, object?>> Distinguishing(Metric metric, List<MetricStream> earlier)
    {
        if (earlier.Count > 0 && !options.PromoteScopeMetadata)
        {
            yield return new("otel_scope_name", metric.MeterName);
            yield return new("otel_scope_version", metric.MeterVersion);
            foreach ((string name, object? value) in metric.MeterTags ?? [])
            {
                yield return new($"otel_scope_{name}", value);
            }
        }

        int inMeter = earlier.Select(stream => stream.Metric)
            .Count(other => (other.MeterName, other.MeterVersion, TagsOf(other)) == (metric.MeterName, metric.MeterVersion, TagsOf(metric)));
        if (inMeter > 0)
        {
            yield return new("otel_instrument", $"{metric.Name}#{inMeter + 1}");
        }
    }
}
