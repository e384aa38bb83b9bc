using System.CommandLine;
using System.Text.RegularExpressions;
using Tsdb.LoadGenerator.Fleet;

namespace Tsdb.LoadGenerator.Verbs;

/// <summary><c>loadgen fleet</c>: generates the remote write bodies of a monitored fleet.</summary>
internal static class FleetVerb
{
    public static Command Create()
    {
        var capture = new Option<string>("--capture") { Description = "The series of one host: side-by-side/fleet-host.txt.gz", Required = true };
        var output = new Option<string>("--out") { Description = "File to write", Required = true };
        var hosts = new Option<int>("--hosts") { Description = "Number of hosts", Required = true };
        var start = new Option<long>("--start") { Description = "The start of scrape 0, Unix seconds", Required = true };
        var scrapes = new Option<int>("--scrapes") { Description = "Number of scrapes, 15 s apart", Required = true };
        var firstScrape = new Option<int>("--first-scrape") { Description = "Index of the first scrape, to continue an earlier file" };
        var podScrapes = new Option<int>("--pod-scrapes") { Description = "Scrapes after which a pod is replaced; 0 for never" };
        var replicas = new Option<int>("--replicas") { Description = "HA replicas that each send every scrape, with the label replica" };
        var metrics = new Option<string>("--metrics") { Description = "Regular expression for the metric names to keep", DefaultValueFactory = _ => ".*" };
        var command = new Command("fleet", "Replay a real host's series on many hosts, as remote write bodies.")
        {
            capture, output, hosts, start, scrapes, firstScrape, podScrapes, replicas, metrics,
        };
        command.SetAction(parsed =>
        {
            var names = new Regex($"^(?:{parsed.GetValue(metrics)})$");
            CapturedSeries[] series = [.. CapturedSeries.ReadFile(parsed.GetValue(capture)!).Where(one => names.IsMatch(one.Name))];
            var plan = new FleetPlan
            {
                HostCount = parsed.GetValue(hosts),
                StartSeconds = parsed.GetValue(start),
                FirstScrape = Math.Max(0, parsed.GetValue(firstScrape)),
                ScrapeCount = parsed.GetValue(scrapes),
                PodLifetimeScrapes = Math.Max(0, parsed.GetValue(podScrapes)),
                ReplicaCount = Math.Max(0, parsed.GetValue(replicas)),
            };
            using Stream target = new FileStream(parsed.GetValue(output)!, FileMode.Create, FileAccess.Write, FileShare.None, 1 << 20);
            Console.Out.WriteLine($"samples={new FleetWriter(series, plan, target).Write()}");
            Console.Out.WriteLine($"active_series={(long)series.Length * plan.HostCount}");
            return 0;
        });
        return command;
    }
}
