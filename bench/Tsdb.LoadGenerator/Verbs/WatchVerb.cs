using System.CommandLine;
using Tsdb.LoadGenerator.Watching;

namespace Tsdb.LoadGenerator.Verbs;

/// <summary><c>loadgen watch</c>: measures the delivery latency and resource usage of live queries with thousands of watchers.</summary>
internal static class WatchVerb
{
    public static Command Create()
    {
        var to = new Option<string>("--to") { Description = "URL of a server on the same host (HTTP only)", Required = true };
        var watchers = new Option<int>("--watchers") { Description = "Connections that read", DefaultValueFactory = _ => 10_000 };
        var queries = new Option<int>("--queries") { Description = "Distinct queries, with 10 series each", DefaultValueFactory = _ => 100 };
        var stalled = new Option<int>("--stalled") { Description = "Additional connections that never read", DefaultValueFactory = _ => 1000 };
        var seconds = new Option<int>("--seconds") { Description = "Duration of the measurement", DefaultValueFactory = _ => 60 };
        var warmUp = new Option<int>("--warm-up-seconds") { Description = "Wait after the last connection", DefaultValueFactory = _ => 10 };
        var command = new Command("watch", "Watch live queries from many connections under a write load.") { to, watchers, queries, stalled, seconds, warmUp };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            using var run = new WatchRun(new Uri(parsed.GetValue(to)!), parsed.GetValue(watchers), parsed.GetValue(queries), parsed.GetValue(stalled));
            await run.RunAsync(TimeSpan.FromSeconds(parsed.GetValue(warmUp)), parsed.GetValue(seconds), cancellationToken);
        });
        return command;
    }
}
