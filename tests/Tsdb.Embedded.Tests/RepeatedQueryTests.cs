using Tsdb.Model.Labels;
using Tsdb.Model.Samples;
using Tsdb.Query;
using Tsdb.Query.Results;
using Tsdb.Testing.Files;
using Tsdb.Testing.Reading;

namespace Tsdb.Embedded.Tests;

/// <summary>Caching decoded data and skipping unneeded labels must not change any query result.</summary>
public sealed class RepeatedQueryTests
{
    private const long FirstMs = 1_700_000_000_000;
    private const int Samples = 600;

    [TestCase("m")]
    [TestCase("max by (host, zone) (max_over_time(m[1m]))")]
    [TestCase("min by (a, zone, zz) (min_over_time(m[70s]))")]
    [TestCase("max by (__name__) (m)")]
    [TestCase("max by (host) (rate(m[5m]))")]
    [TestCase("max without (zone) (increase(m[1m]))")]
    [TestCase("max by (host) (avg_over_time(m[10m]))")]
    [TestCase("stddev_over_time(m[15m])")]
    public async Task Range_RepeatedOverMemoryAndBlocks_MatchesReference(string query)
    {
        using var directory = new TemporaryDirectory();
        await using TimeSeriesDatabase db = await TimeSeriesDatabase.OpenAsync(directory.Path);
        var plain = new QueryEngine(Fill(db), new QueryEngineOptions(), TimeProvider.System);
        foreach (bool isCompacted in (bool[])[false, true])
        {
            await (isCompacted ? db.CompactAsync() : Task.CompletedTask);
            for (int round = 0; round < 12; round++)
            {
                // Alternate between the full range and a sliding one, like a dashboard.
                (long startMs, long endMs) = round % 3 == 0 ? (FirstMs, FirstMs + 6_000_000) : (FirstMs + 1_000_000 + (round * 7_000), FirstMs + 5_000_000);
                using QueryResult expected = plain.Range(query, startMs, endMs, 30_000);
                using QueryResult result = db.QueryRange(query, startMs, endMs, 30_000);
                Assert.That(TextOf(result), Is.Not.Empty.And.EqualTo(TextOf(expected)), $"round {round}, compacted: {isCompacted}");
            }
        }
    }

    private static InMemorySeriesSource Fill(TimeSeriesDatabase db)
    {
        var random = new Random(1);
        var source = new InMemorySeriesSource();
        Func<int, double>[] shapes =
        [
            _ => random.Next(-50, 100), i => i % 170 * 1000, i => 3e9 + i, _ => random.Next(1000) / 10.0,
            i => i == 300 ? StalenessMarker.Value : i % 7, i => i % 5 == 0 ? -0.0 : 0,
        ];
        for (int host = 0; host < shapes.Length; host++)
        {
            LabelSet labels = LabelSet.OfMetric("m", ("host", $"h{host}"), ("rack", "r"), ("zone", host % 3 == 0 ? "" : $"z{host % 2}"));
            for (int i = 0; i < Samples; i++)
            {
                (long timeMs, double value) = (FirstMs + (i * 10_000L), shapes[host](i));
                db.Write(labels, timeMs * 1_000_000, value);
                source.Series(labels).Append(timeMs * 1_000_000, value);
            }
        }

        return source;
    }

    private static string[] TextOf(QueryResult result) =>
        [.. result.Infos, .. result.Series.SelectMany(series => series.Select(point => $"{series.Labels} {point.TimestampNs} {point.Value:R}"))];
}
