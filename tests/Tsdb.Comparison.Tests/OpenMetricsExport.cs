using System.Globalization;
using System.Text;
using Tsdb.Embedded;
using Tsdb.Model.Matching;
using Tsdb.Model.Samples;
using Tsdb.Query.Results;

namespace Tsdb.Comparison.Tests;

/// <summary>Exports a database as OpenMetrics text, which promtool can backfill into blocks.</summary>
internal static class OpenMetricsExport
{
    public static async Task WriteAsync(TimeSeriesDatabase database, string path)
    {
        var series = new List<Series>();
        LabelMatcher everything = new(Model.Matching.MatchType.NotEqual, "__name__", "");
        await foreach (Series one in database.SelectAsync([everything], DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(200)))
        {
            series.Add(one);
        }

        await using var file = new StreamWriter(path, append: false, new UTF8Encoding(encoderShouldEmitUTF8Identifier: false)) { NewLine = "\n" };
        foreach (Series one in series.OrderBy(one => one.Labels))
        {
            string labels = one.Labels.ToString();
            foreach (Sample sample in one.Samples)
            {
                string seconds = (sample.TimestampNs / 1e9).ToString("F3", CultureInfo.InvariantCulture);
                await file.WriteLineAsync($"{labels} {PrometheusNumber.ToText(sample.Value)} {seconds}");
            }
        }

        await file.WriteLineAsync("# EOF");
    }
}
