using System.Text;
using Tsdb.Import.Exposition;
using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Model.Metadata;
using Tsdb.Monitoring.Configuration;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Monitoring.Scraping;

/// <summary>Converts the classic histograms of a family to native histograms with custom buckets. Not thread-safe.</summary>
internal sealed class ClassicHistograms(ScrapeConfig job, ScrapedSamples samples)
{
    private readonly OrderedDictionary<string, Parts> _histograms = []; // by series text

    /// <summary>Takes a sample of a histogram family, and returns false unless it is a bucket, the sum or the count.</summary>
    /// <exception cref="FormatException">The series is invalid.</exception>
    public bool Add(ReadOnlySpan<byte> family, ReadOnlySpan<byte> series, long? timestampNs, double value)
    {
        Dictionary<string, string> labels = samples.Labeler.Parse(series, isStrict: false, MetricType.Unknown);
        (string name, string metric) = (Text.UTF8.GetString(family), labels[LabelNames.MetricName]);
        string suffix = metric.StartsWith(name, StringComparison.Ordinal) ? metric[name.Length..] : "";
        double bound = 0;
        if (suffix is not ("_sum" or "_count")
            && !(suffix == "_bucket" && labels.Remove("le", out string? text) && ExpositionText.TryReadNumber(Text.UTF8.GetBytes(text), out bound)))
        {
            return false;
        }

        labels[LabelNames.MetricName] = name;
        var key = new StringBuilder("{");
        foreach ((string label, string content) in labels.OrderBy(label => label.Key, StringComparer.Ordinal))
        {
            SeriesLabeler.AppendQuoted(SeriesLabeler.AppendQuoted(key, label).Append('='), content).Append(',');
        }

        string id = key.Append('}').ToString();
        Parts parts = _histograms.TryGetValue(id, out Parts? known) ? known : _histograms[id] = new Parts(timestampNs);
        _ = suffix == "_sum" ? parts.Sum = value : suffix == "_count" ? parts.Count = value : parts.Buckets[bound] = value;
        return true;
    }

    /// <summary>Adds the histograms that were taken since the last call.</summary>
    /// <exception cref="ScrapeException">One is invalid, or exceeds a limit.</exception>
    public void Flush()
    {
        foreach ((string series, Parts parts) in _histograms)
        {
            double count = parts.Count ?? parts.Buckets.Values.LastOrDefault();
            parts.Buckets.TryAdd(double.PositiveInfinity, count);
            var histogram = new ScrapedHistogram { Schema = NativeHistogram.CustomBucketsSchema, Count = count, Sum = parts.Sum };
            histogram.Bounds.AddRange(parts.Buckets.Keys.SkipLast(1));
            histogram.Positive.AddRange(parts.Buckets.Values.Zip(parts.Buckets.Values.Prepend(0)).Select((pair, i) => ((long)i, pair.First - pair.Second)));
            histogram.IsFloat = !double.IsInteger(count) || !parts.Buckets.Values.All(double.IsInteger);
            try
            {
                samples.Add(samples.EntryOf(Text.UTF8.GetBytes(series), isStrict: false, MetricType.Unknown), parts.TimestampNs, 0, histogram.Build(job));
            }
            catch (FormatException error)
            {
                throw new ScrapeException($"{error.Message}: {series[..Math.Min(series.Length, 200)]}");
            }
        }

        _histograms.Clear();
    }

    private sealed record Parts(long? TimestampNs)
    {
        public SortedDictionary<double, double> Buckets { get; } = []; // cumulative counts by upper bound

        public double Sum { get; set; }

        public double? Count { get; set; }
    }
}
