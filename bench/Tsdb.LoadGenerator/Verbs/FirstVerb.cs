using System.CommandLine;
using System.Globalization;
using Tsdb.LoadGenerator.Querying;

namespace Tsdb.LoadGenerator.Verbs;

/// <summary><c>loadgen first</c>: runs each query of a file once, as soon as a starting server is ready, and prints the latencies.</summary>
internal static class FirstVerb
{
    private static readonly TimeSpan StartupTimeout = TimeSpan.FromMinutes(5);

    public static Command Create()
    {
        var queries = new Option<string>("--queries") { Description = "File of queries: name | range | step | PromQL", Required = true };
        var to = new Option<string>("--to") { Description = "Server URL (HTTP only)", Required = true };
        var ready = new Option<string>("--ready") { Description = "Path that returns 200 once the server is ready", Required = true };
        var end = new Option<long>("--end") { Description = "The end of the data, Unix seconds", Required = true };
        var command = new Command("first", "Wait until a server is ready, then run each query once.") { queries, to, ready, end };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            (string Name, string Request)[] requests =
                [.. QueryCase.ReadFile(parsed.GetValue(queries)!).Select(query => (query.Name, query.PathAndQuery(parsed.GetValue(end))))];
            var server = new Uri(parsed.GetValue(to)!);
            await new ReadinessProbe(server, parsed.GetValue(ready)!).WaitAsync(StartupTimeout, cancellationToken);
            using var client = new QueryClient(server);
            double[] times = [.. requests.Select(query => client.Get(query.Request).TotalMilliseconds)];
            foreach (((string name, _), double time) in requests.Zip(times))
            {
                Line($"{name}={time:F3}");
            }

            Line($"geometric_mean={Math.Exp(times.Average(Math.Log)):F3}");
        });
        return command;
    }

    private static void Line(FormattableString text) => Console.Out.WriteLine(text.ToString(CultureInfo.InvariantCulture));
}
