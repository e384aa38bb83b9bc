using Google.Protobuf;
using Tsdb.Testing.RemoteWrite.V1;

namespace Tsdb.Differential.Tests.Data;

/// <summary>
/// Native histograms for random queries: integer and float counters, positive and negative observations, custom buckets, gauges, and series that alternate
/// between floats and histograms.
/// </summary>
/// <remarks>
/// Bounds never change and counters reset to a high count, because Prometheus 3.5 and later ones disagree otherwise (docs/using/promql.md). No bucket is ever
/// empty, because Prometheus' handling of empty buckets depends on its chunk layout.
/// </remarks>
internal sealed class HistogramMetrics(Random random)
{
    private const int Scrapes = 300;
    private const int ScrapeMs = 15_000;

    private static readonly string[] Jobs = ["api", "web"];
    private static readonly string[] Instances = ["a:80", "b:80"];

    /// <summary>The metrics that contain only histograms.</summary>
    public static string[] Names { get; } = ["latency", "balance", "share", "size", GaugeName];

    /// <summary>The gauge histogram among them.</summary>
    public const string GaugeName = "load";

    /// <summary>The metrics that contain floats.</summary>
    public static string[] MixedNames { get; } = ["requests_total", "changing"];

    /// <summary>Returns the remote write messages, in time order.</summary>
    public IEnumerable<byte[]> Messages()
    {
        Source[] sources =
        [
            .. from name in Names.Concat(MixedNames) from job in Jobs from instance in Instances select new Source(name, job, instance, random),
        ];
        for (int scrape = 0; scrape < Scrapes; scrape++)
        {
            var message = new WriteRequest();
            message.Timeseries.Add(sources.Where(_ => random.Next(40) > 0).Select(source => source.At(scrape)));
            yield return message.ToByteArray();
        }
    }

    private sealed class Source(string name, string job, string instance, Random random)
    {
        private readonly double[] _counts = [.. Enumerable.Repeat(1.0, 12)];
        private double _sum;

        public TimeSeries At(int scrape)
        {
            if (random.Next(60) == 0)
            {
                Array.Fill(_counts, 20);
                _sum = 1;
            }

            for (int i = 0; i < _counts.Length; i++)
            {
                _counts[i] = (name == GaugeName ? 1 : _counts[i]) + random.Next(1, 6);
            }

            _sum += random.Next(1, 100) * 0.5;
            long timestampMs = (DataSeries.StartSeconds * 1000) + ((long)scrape * ScrapeMs);
            var series = new TimeSeries
            {
                Labels = { LabelOf("__name__", name), LabelOf("instance", instance), LabelOf("job", job) },
            };
            if (name == "requests_total" || (name == "changing" && scrape / 20 % 2 == 0))
            {
                series.Samples.Add(new Sample { Timestamp = timestampMs, Value = _sum });
            }
            else
            {
                series.Histograms.Add(HistogramAt(timestampMs));
            }

            return series;
        }

        private static Label LabelOf(string name, string value) => new() { Name = name, Value = value };

        private Histogram HistogramAt(long timestampMs)
        {
            var histogram = new Histogram { Timestamp = timestampMs, Sum = _sum, Schema = name switch { "size" => -53, "share" => 0, "load" => 1, _ => 3 } };
            if (name == GaugeName)
            {
                histogram.ResetHint = Histogram.Types.ResetHint.Gauge;
            }

            if (name == "size")
            {
                histogram.CustomValues.Add([0.5, 1, 2.5, 10]);
                histogram.PositiveSpans.Add(new BucketSpan { Offset = 0, Length = 5 });
                histogram.PositiveCounts.Add(_counts[..5]);
                histogram.CountFloat = _counts[..5].Sum();
                return histogram;
            }

            histogram.ZeroThreshold = 0.001;
            histogram.PositiveSpans.Add([new BucketSpan { Offset = -4, Length = 3 }, new BucketSpan { Offset = 2, Length = 4 }]);
            histogram.ZeroCountFloat = _counts[11];
            histogram.PositiveCounts.Add(_counts[..7]);
            histogram.CountFloat = _counts[11] + _counts[..7].Sum();
            if (name == "balance")
            {
                histogram.NegativeSpans.Add(new BucketSpan { Offset = -1, Length = 4 });
                histogram.NegativeCounts.Add(_counts[7..11]);
                histogram.CountFloat += _counts[7..11].Sum();
            }

            return histogram;
        }
    }
}
