using System.Collections.Concurrent;
using System.Globalization;
using System.Text.Json;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Conformance;

/// <summary>
/// Sends the line protocol conformance cases to the server, checks that each is accepted or rejected as expected, and reads all samples back.
/// </summary>
public sealed class LineProtocolConformanceTests
{
    // End times of 2 adjacent range queries of the maximum length. Together they cover every timestamp exactly once.
    private static readonly string[] Windows = ["9223372036.855", "0.854"];

    [Test]
    public async Task Write_EveryCase_HasExpectedResultAndReadsBack()
    {
        string directory = RepositoryPaths.ConformanceWith("lineprotocol") ?? throw new IgnoreException(RepositoryPaths.NoConformanceData);
        LineProtocolCase[] corpus = [.. LineProtocolCase.Read(directory, "corpus.jsonl", 0)];
        LineProtocolCase[] cases =
            [.. corpus.Where(written => !written.IsDeliberatelyAccepted), .. LineProtocolCase.Read(directory, "real-world.jsonl", corpus.Length)];
        await using RunningServer server = await RunningServer.StartAsync(
            ("Write:Durability", "os"), ("Write:AddDatabaseLabel", "true"), ("Write:MaxLabels", "1024"));
        // A line without a timestamp gets the arrival time truncated to the precision, which is at most 1 s.
        long startMs = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() * 1000;
        var failures = new ConcurrentBag<string>();
        await Parallel.ForEachAsync(cases, new ParallelOptions { MaxDegreeOfParallelism = 4 }, async (written, _) =>
        {
            Response response = await server.WriteAsync(written.Path, written.Body, encoding: null);
            if (FindMismatch(written, response) is { } mismatch)
            {
                failures.Add($"{written.Number}: {mismatch}");
            }
        });
        Assert.That(failures, Is.Empty);

        ILookup<string, (double Value, long TimeMs)> found = await ReadAllAsync(server);
        long endMs = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
        int count = 0;
        foreach (var series in cases.SelectMany(written => written.Samples()).GroupBy(sample => sample.Series))
        {
            List<(double Value, long TimeMs)> unmatched = [.. found[series.Key]];
            foreach ((_, double value, long? timeMs) in series)
            {
                // The corpus compares floats by value, so it expects 0 for -0.
                (long from, long to) = timeMs is { } exact ? (exact, exact) : (startMs, endMs);
                int index = unmatched.FindIndex(sample => sample.Value.Equals(value) && sample.TimeMs >= from && sample.TimeMs <= to);
                Assert.That(index, Is.Not.Negative, $"{series.Key}: {value} at {timeMs} is not among {string.Join(' ', unmatched)}");
                unmatched.RemoveAt(index);
                count++;
            }

            Assert.That(unmatched, Is.Empty, series.Key);
        }

        TestContext.Out.WriteLine($"{cases.Length} cases, {count} samples read back");
    }

    private static string? FindMismatch(LineProtocolCase written, Response response)
    {
        if (!written.IsRejected)
        {
            return response.Status == 204 ? null : response.Text;
        }

        if (response.Status != 400)
        {
            return $"status {response.Status} instead of 400";
        }

        string message = response.Json.GetProperty(written.Path.StartsWith("/write", StringComparison.Ordinal) ? "error" : "message").GetString()!;
        return message.StartsWith("partial write:", StringComparison.Ordinal) || message.StartsWith("unable to parse:", StringComparison.Ordinal)
            ? null
            : message;
    }

    private static async Task<ILookup<string, (double Value, long TimeMs)>> ReadAllAsync(RunningServer server)
    {
        var samples = new List<(string Series, double Value, long TimeMs)>();
        foreach (string time in Windows)
        {
            Response response = await server.PostFormAsync("/api/v1/query", ("query", "{__name__=~\".+\"}[9223372036s]"), ("time", time));
            Assert.That(response.Status, Is.EqualTo(200), response.Text);
            foreach (JsonElement series in response.Data.GetProperty("result").EnumerateArray())
            {
                string key = SeriesKey.Of(series.GetProperty("metric").EnumerateObject().Select(label => (label.Name, label.Value.GetString()!)));
                samples.AddRange(series.GetProperty("values").EnumerateArray().Select(point => (
                    key, double.Parse(point[1].GetString()!, CultureInfo.InvariantCulture), (long)Math.Round(point[0].GetDecimal() * 1000))));
            }
        }

        return samples.ToLookup(sample => sample.Series, sample => (sample.Value, sample.TimeMs));
    }
}
