using System.Globalization;
using Tsdb.Embedded;
using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Samples;
using Tsdb.Tool.PrometheusData;
using MatchType = Tsdb.Model.Matching.MatchType;

namespace Tsdb.Tool.Tests.Sending;

/// <summary>Reads all samples of a database as text lines, with the same counts and checksum that the import computes.</summary>
internal static class StoredSamples
{
    private const long NsPerMs = 1_000_000;

    public static async Task<(List<string> Lines, ImportTally Tally)> ReadAsync(TimeSeriesDatabase database)
    {
        var lines = new List<string>();
        var stats = new ImportTally();
        LabelMatcher everything = new(MatchType.NotEqual, "__name__", "");
        await foreach (Series series in database.SelectAsync([everything], DateTimeOffset.UnixEpoch, DateTimeOffset.UtcNow))
        {
            string labels = Text(series.Labels);
            stats.BeginSeries(series.Labels.Canonical);
            foreach (Sample sample in series.Samples)
            {
                stats.Add(sample.TimestampNs / NsPerMs, sample.Value, histogram: null);
                lines.Add($"{labels} {Text(sample.Value)} {sample.TimestampNs / NsPerMs}");
            }

            foreach (HistogramSample sample in series.Histograms)
            {
                stats.Add(sample.TimestampNs / NsPerMs, 0, sample.Histogram);
                lines.Add($"{labels} {Text(sample.Histogram)} {sample.TimestampNs / NsPerMs}");
            }
        }

        return (lines, stats);
    }

    private static string Text(LabelSet labels) => string.Join(",", labels.Select(label => $"{label.Name}={label.Value}"));

    private static string Text(NativeHistogram histogram) => $"count {Text(histogram.TotalCount)} sum {Text(histogram.Sum)}";

    /// <summary>Formats the bits of a value in hex.</summary>
    public static string Text(double value) => BitConverter.DoubleToUInt64Bits(value).ToString("x16", CultureInfo.InvariantCulture);
}
