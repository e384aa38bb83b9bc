using Tsdb.Ingest.Otlp;
using Tsdb.Ingest.Tests.Testing;
using Tsdb.Model.Histograms;
using Tsdb.Model.Samples;
using Tsdb.Testing.Files;

namespace Tsdb.Ingest.Tests.Otlp;

/// <summary>OTLP conformance cases: each request must produce the same series as in Prometheus.</summary>
public sealed class OtlpConformanceTests
{
    // Cases where Prometheus rejects late points, rejects the whole request for one bad point, or drops part of a point.
    private static readonly string[] DifferentOnPurpose =
        ["storage/", "exponential/count-differs-from-buckets", "fault/histogram-point-with-attribute-le"];

    // Their bodies are deliberately corrupt, or depend on the transport.
    private static readonly string[] OfTheTransport =
        ["request/gzip", "request/json-broken", "request/json-with-charset", "request/json-said-but-protobuf", "request/type-with-parameter"];

    [TestCase("cases.jsonl", false)]
    [TestCase("cases.jsonl", true)]
    public void Write_EveryCase_MakesTheSeriesOfPrometheus(string file, bool asJson)
    {
        string folder = RepositoryPaths.Recorded;
        int count = 0;
        var differences = new List<string>();
        foreach (OtlpCase written in OtlpCase.Read(folder, file).Where(IsToBeLikePrometheus))
        {
            using var fixture = new OtlpFixture(written.Options);
            bool isJson = asJson || written.Name.StartsWith("request/json", StringComparison.Ordinal);
            foreach (byte[] body in isJson ? written.Requests : written.Bodies)
            {
                fixture.Write(isJson ? OtlpJson.ToProtobuf(body) : body);
            }

            string expected = Describe(written.Series, written.Exemplars);
            string actual = Describe(SeriesOf(fixture.Appender), fixture.Exemplars);
            count++;
            if (expected != actual)
            {
                differences.Add($"{written.Name}\nexpected\n{expected}\nbut was\n{actual}\n");
            }
        }

        Assert.That(differences, Is.Empty);
        TestContext.Out.WriteLine($"{count} cases");
    }

    private static bool IsToBeLikePrometheus(OtlpCase written) =>
        !DifferentOnPurpose.Concat(OfTheTransport).Any(start => written.Name.StartsWith(start, StringComparison.Ordinal));

    private static string Describe(IEnumerable<(string Labels, bool IsStale, IReadOnlyList<string> Samples)> series, IEnumerable<string> exemplars) =>
        string.Join('\n', series
            .Select(one => $"  {one.Labels}{(one.IsStale ? " (ended)" : "")}: {string.Join(", ", one.Samples)}")
            .Concat(exemplars.Select(exemplar => $"  exemplar {exemplar}"))
            .Order(StringComparer.Ordinal));

    // For equal series and timestamp, the last sample wins.
    private static IEnumerable<(string Labels, bool IsStale, IReadOnlyList<string> Samples)> SeriesOf(FakeAppender appender)
    {
        var samples = appender.Appended
            .Select(one => (one.Labels, TimeMs: one.Sample.TimestampNs / 1_000_000, IsEnd: StalenessMarker.Is(one.Sample.Value),
                Text: OtlpCase.FloatText(one.Sample.TimestampNs / 1_000_000, one.Sample.Value)))
            .Concat(appender.Histograms.Select(one => (one.Labels, TimeMs: one.TimestampNs / 1_000_000, IsEnd: one.Histogram.IsStalenessMarker,
                Text: Text(one.TimestampNs / 1_000_000, (IntegerHistogram)one.Histogram))));
        foreach (var series in samples.GroupBy(sample => sample.Labels))
        {
            var last = series.GroupBy(sample => sample.TimeMs).OrderBy(time => time.Key).Select(time => time.Last()).ToArray();
            string[] values = [.. last.Where(sample => !sample.IsEnd).Select(sample => sample.Text)];
            if (values.Length > 0)
            {
                yield return (OtlpCase.LabelText(series.Key.Select(label => (label.Name, label.Value))), last[^1].IsEnd, values);
            }
        }
    }

    private static string Text(long timeMs, IntegerHistogram histogram)
    {
        var buckets = new List<(double Lower, double Upper, double Count)>();
        buckets.AddRange(Buckets(histogram, histogram.NegativeSpans.Span, histogram.NegativeCounts.Span).Select(b => (-b.Upper, -b.Lower, b.Count)).Reverse());
        if (histogram.ZeroCount > 0)
        {
            buckets.Add((-histogram.ZeroThreshold, histogram.ZeroThreshold, histogram.ZeroCount));
        }

        buckets.AddRange(Buckets(histogram, histogram.PositiveSpans.Span, histogram.PositiveCounts.Span));
        return OtlpCase.HistogramText(timeMs, histogram.Count, histogram.Sum, buckets);
    }

    private static List<(double Lower, double Upper, double Count)> Buckets(
        IntegerHistogram histogram, ReadOnlySpan<HistogramSpan> spans, ReadOnlySpan<ulong> counts)
    {
        List<(double, double, double)> buckets = [];
        int index = 0, at = 0;
        foreach (HistogramSpan span in spans)
        {
            index += span.Offset;
            for (int i = 0; i < span.Length; i++, index++, at++)
            {
                if (counts[at] > 0)
                {
                    buckets.Add((Bound(histogram, index - 1), Bound(histogram, index), counts[at]));
                }
            }
        }

        return buckets;
    }

    private static double Bound(IntegerHistogram histogram, int index) => histogram.Schema != NativeHistogram.CustomBucketsSchema
        ? Math.Pow(2, index / Math.Pow(2, histogram.Schema))
        : index < 0 ? double.NegativeInfinity : index < histogram.CustomBounds.Length ? histogram.CustomBounds.Span[index] : double.PositiveInfinity;
}
