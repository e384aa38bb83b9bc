using System.CommandLine;
using Tsdb.LoadGenerator.Querying;
using Tsdb.LoadGenerator.Sending;

namespace Tsdb.LoadGenerator.Verbs;

/// <summary><c>loadgen crowd</c>: runs a small panel 20 times per second beside clients that repeat a heavy query, and prints the latencies.</summary>
internal static class CrowdVerb
{
    public static Command Create()
    {
        var queries = new Option<string>("--queries") { Description = "File of queries: the panel first, then the heavy one", Required = true };
        var to = new Option<string>("--to") { Description = "Server URL (HTTP only)", Required = true };
        var end = new Option<long>("--end") { Description = "The end of the data, Unix seconds", Required = true };
        var seconds = new Option<int>("--seconds") { Description = "Duration", DefaultValueFactory = _ => 15 };
        var clients = new Option<int>("--heavy-clients") { Description = "Concurrent heavy queries", DefaultValueFactory = _ => 1 };
        var command = new Command("crowd", "Measure a small panel beside heavy queries.") { queries, to, end, seconds, clients };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            if (QueryCase.ReadFile(parsed.GetValue(queries)!) is not [var panel, var heavy, ..])
            {
                throw new FormatException("--queries must have at least two queries.");
            }

            using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            stop.CancelAfter(TimeSpan.FromSeconds(parsed.GetValue(seconds)));
            Task<LatencyHistogram> panels = Repeat(panel, TimeSpan.FromMilliseconds(50));
            LatencyHistogram[] heavies = await Task.WhenAll(Enumerable.Range(0, Math.Max(1, parsed.GetValue(clients))).Select(_ => Repeat(heavy, default)));
            Console.Out.WriteLine(FormattableString.Invariant($"panel_p99_ms={(await panels).Quantile(0.99) / 1e3:F3}"));
            Console.Out.WriteLine(FormattableString.Invariant($"heavy_ms={heavies.Average(client => client.Quantile(0.5)) / 1e3:F3}"));

            Task<LatencyHistogram> Repeat(QueryCase query, TimeSpan interval) => Task.Factory.StartNew(
                () => Measure(new Uri(parsed.GetValue(to)!), query, parsed.GetValue(end), interval, stop.Token),
                CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        });
        return command;
    }

    private static LatencyHistogram Measure(Uri server, QueryCase query, long endSeconds, TimeSpan interval, CancellationToken stop)
    {
        using var client = new QueryClient(server) { AcceptsGzip = true };
        var latencies = new LatencyHistogram();
        TimeSpan elapsed;
        do
        {
            elapsed = client.Get(query.PathAndQuery(endSeconds - latencies.Count));
            latencies.Add((long)elapsed.TotalMicroseconds);
        }
        while (!stop.WaitHandle.WaitOne(elapsed < interval ? interval - elapsed : TimeSpan.Zero));

        return latencies;
    }
}
