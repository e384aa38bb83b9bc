using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using Tsdb.LoadGenerator.Querying;

namespace Tsdb.LoadGenerator.Verbs;

/// <summary><c>loadgen ask</c>: runs the queries of a file sequentially and prints each median latency as <c>name=milliseconds</c>.</summary>
internal static class AskVerb
{
    private const int WarmUpRounds = 2;

    public static Command Create()
    {
        var queries = new Option<string>("--queries") { Description = "File of queries: name | range | step | query", Required = true };
        var to = new Option<string>("--to") { Description = "Server URL (HTTP only)", Required = true };
        var end = new Option<long>("--end") { Description = "The end of the data, Unix seconds", Required = true };
        var rounds = new Option<int>("--rounds") { Description = "Runs per query", DefaultValueFactory = _ => 11 };
        var warmUp = new Option<int>("--warm-up-seconds") { Description = "How long each query is repeated before it is measured" };
        var answers = new Option<string>("--answers") { Description = "Output directory for the responses", Required = true };
        var epoch = new Option<string?>("--epoch") { Description = "The unit of times in InfluxQL results; RFC 3339 without it" };
        var command = new Command("ask", "Run queries and print the median latency of each.") { queries, to, end, rounds, warmUp, answers, epoch };
        command.SetAction(parsed =>
        {
            IReadOnlyList<QueryCase> cases = QueryCase.ReadFile(parsed.GetValue(queries)!);
            string directory = parsed.GetValue(answers)!;
            Directory.CreateDirectory(directory);
            using var client = new QueryClient(new Uri(parsed.GetValue(to)!));
            (int count, TimeSpan warmUpTime) = (Math.Max(1, parsed.GetValue(rounds)), TimeSpan.FromSeconds(parsed.GetValue(warmUp)));
            string suffix = parsed.GetValue(epoch) is { } unit ? $"&epoch={unit}" : "";
            double[] medians =
                [.. cases.Select(query => Median(client, query.Name, query.PathAndQuery(parsed.GetValue(end)) + suffix, count, warmUpTime, directory))];
            Line($"geometric_mean={Math.Exp(medians.Average(Math.Log)):F3}");
        });
        return command;
    }

    private static double Median(QueryClient client, string name, string request, int rounds, TimeSpan warmUp, string directory)
    {
        long started = Stopwatch.GetTimestamp();
        for (int i = 0; i < WarmUpRounds || Stopwatch.GetElapsedTime(started) < warmUp; i++)
        {
            client.Get(request);
        }

        double[] times = [.. Enumerable.Range(0, rounds).Select(_ => client.Get(request).TotalMilliseconds).Order()];
        File.WriteAllBytes(Path.Combine(directory, $"{name}.json"), client.ResponseBody.Span);
        double median = (times[(rounds - 1) / 2] + times[rounds / 2]) / 2;
        Line($"{name}={median:F3}");
        return median;
    }

    private static void Line(FormattableString text) => Console.Out.WriteLine(text.ToString(CultureInfo.InvariantCulture));
}
