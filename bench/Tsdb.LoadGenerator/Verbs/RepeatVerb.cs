using System.CommandLine;
using System.Globalization;
using Tsdb.LoadGenerator.Querying;

namespace Tsdb.LoadGenerator.Verbs;

/// <summary>
/// <c>loadgen repeat</c>: repeats each query of a file from its own client while polling a metric. Writes one line per response: <c>query status seconds
/// body-prefix</c>.
/// </summary>
internal static class RepeatVerb
{
    public static Command Create()
    {
        var queries = new Option<string>("--queries") { Description = "File of queries: endpoint | PromQL | parameters", Required = true };
        var to = new Option<string>("--to") { Description = "Server URL (HTTP only)", Required = true };
        var end = new Option<long>("--end") { Description = "The end of the data, Unix seconds", Required = true };
        var delay = new Option<int>("--delay") { Description = "Seconds until the first query" };
        var seconds = new Option<int>("--seconds") { Description = "Duration of the run", Required = true };
        var answers = new Option<string>("--answers") { Description = "Output file, one line per response", Required = true };
        var watch = new Option<string>("--watch") { Description = "Server metric whose maximum is printed", Required = true };
        var command = new Command("repeat", "Run each query repeatedly, with one client per query.") { queries, to, end, delay, seconds, answers, watch };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            IReadOnlyList<RepeatedQuery> cases = RepeatedQuery.ReadFile(parsed.GetValue(queries)!, parsed.GetValue(end));
            var server = new Uri(parsed.GetValue(to)!);
            var metric = new MetricWatch(server, parsed.GetValue(watch)!);
            await Task.Delay(TimeSpan.FromSeconds(parsed.GetValue(delay)), cancellationToken);
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            stop.CancelAfter(TimeSpan.FromSeconds(parsed.GetValue(seconds)));
            await using var lines = TextWriter.Synchronized(new StreamWriter(parsed.GetValue(answers)!));
            IEnumerable<Task> clients = cases.Select((query, index) => new RepeatingClient(server, query).RunAsync(
                (status, elapsed, bodyPrefix) => lines.WriteLine(string.Create(
                    CultureInfo.InvariantCulture, $"{index + 1} {status:000} {elapsed.TotalSeconds:F3} {bodyPrefix}")),
                stop.Token));
            await Task.WhenAll([metric.RunAsync(stop.Token), .. clients]);
            Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"most={metric.Max:F0}"));
        });
        return command;
    }
}
