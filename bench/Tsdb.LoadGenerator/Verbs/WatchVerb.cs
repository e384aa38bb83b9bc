using System.CommandLine;
using Tsdb.LoadGenerator.Watching;

namespace Tsdb.LoadGenerator.Verbs;

/// <summary><c>loadgen watch</c>: how long after its step a live query's answer is with each of thousands of watchers, and what that costs.</summary>
internal static class WatchVerb
{
    /// <summary>Describes the verb.</summary>
    public static Command Create()
    {
        var to = new Option<string>("--to") { Description = "The server, http, on this machine", Required = true };
        var watchers = new Option<int>("--watchers") { Description = "Connections that read", DefaultValueFactory = _ => 10_000 };
        var queries = new Option<int>("--queries") { Description = "Different queries among them, of ten series each", DefaultValueFactory = _ => 100 };
        var stalled = new Option<int>("--stalled") { Description = "Further connections, which never read", DefaultValueFactory = _ => 1000 };
        var seconds = new Option<int>("--seconds") { Description = "How long it is measured", DefaultValueFactory = _ => 60 };
        var command = new Command("watch", "Watches live queries from many connections while it writes to them.") { to, watchers, queries, stalled, seconds };
        command.SetAction(async (parsed, canceled) =>
        {
            using var run = new WatchRun(new Uri(parsed.GetValue(to)!), parsed.GetValue(watchers), parsed.GetValue(queries), parsed.GetValue(stalled));
            await run.RunAsync(parsed.GetValue(seconds), canceled);
        });
        return command;
    }
}
