using System.CommandLine;
using Tsdb.Rules.Files;
using Tsdb.Rules.Scheduling;
using Tsdb.Tool.Backfilling;
using Tsdb.Tool.Http;
using Tsdb.Tool.Sending;
using static Tsdb.Tool.Verbs.RulesVerb;

namespace Tsdb.Tool.Verbs;

/// <summary><c>tsdb rules backfill</c>: gives recording rules a history, through a server's query and remote write endpoints.</summary>
internal static class RulesBackfillVerb
{
    // The server ends a query at a time limit of its own; the client only has to wait longer than that.
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromHours(1);

    public static Command Create()
    {
        Argument<string[]> files = Files("Rule files, in the order of evaluation");
        var start = new Option<string>("--start") { Description = "First time: RFC 3339, Unix seconds, or an offset such as -30d", Required = true };
        var end = new Option<string>("--end") { Description = "Last time, in the same formats", DefaultValueFactory = _ => "now" };
        var interval = new Option<string>("--eval-interval") { Description = "Interval of the groups that set none", DefaultValueFactory = _ => "1m" };
        Option<Uri?> server = ServerOption.CreateForAdmin();
        var command = new Command("backfill", "Evaluate recording rules over past data and store the results.") { files, start, end, interval, server };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            DateTimeOffset now = TimeProvider.System.GetUtcNow();
            (DateTimeOffset first, DateTimeOffset last) = (TimeText.ParseTime(parsed.GetValue(start)!, now), TimeText.ParseTime(parsed.GetValue(end)!, now));
            if (first > last || last > now)
            {
                throw new FormatException("--start must not be after --end, and --end must not be in the future.");
            }

            TimeSpan step = TimeText.TryParseDuration(parsed.GetValue(interval), out TimeSpan given) && given > TimeSpan.Zero ? given
                : throw new FormatException("--eval-interval must be a positive duration such as 15s or 1m.");

            // The server hashes the full path into the times of a group.
            RuleGroup[] groups = [.. parsed.GetValue(files)!.SelectMany(path => Reader(parsed).ReadRules(path)
                .Select(group => group.WithDefaults(step) with { File = Path.GetFullPath(path) }))];
            return await RunAsync(groups, (first, last), parsed.GetValue(server)!, parsed, cancellationToken) ? 0 : 1;
        });
        return command;
    }

    private static async Task<bool> RunAsync(
        RuleGroup[] groups, (DateTimeOffset First, DateTimeOffset Last) range, Uri server, ParseResult parsed, CancellationToken cancellationToken)
    {
        HttpClient client = ServerConnection.Open(server, RequestTimeout);
        var stats = new SendStats();
        await using var target = new HttpMessageTarget(client, new Uri(client.BaseAddress!, "api/v1/write"), stats);
        var queries = new StepQueries(client, warning => WriteError(parsed, $"warning: {warning}"));
        bool isComplete = true;
        foreach (RuleGroup group in groups)
        {
            long firstMs = new EvaluationGrid(group).After(range.First.ToUnixTimeMilliseconds() + group.QueryOffsetMs - 1) - group.QueryOffsetMs;
            var done = new List<(string Name, RuleBackfill Backfill)>();
            foreach (Rule rule in group.Rules.Where(rule => !rule.IsAlerting))
            {
                RuleBackfill[] namesakes = [.. done.Where(other => other.Name == rule.Name).Select(other => other.Backfill)];
                var backfill = new RuleBackfill(group, rule, queries, new PendingSamples(target), namesakes);
                await backfill.RunAsync(firstMs, range.Last.ToUnixTimeMilliseconds(), cancellationToken);
                done.Add((rule.Name, backfill));
                isComplete &= Report($"{group.Name}: {rule.Name}", backfill, parsed);
            }
        }

        Array.ForEach([.. stats.Errors], error => WriteError(parsed, $"The server rejected samples: {error}"));
        return isComplete && stats.PartialRequests == 0;
    }

    private static bool Report(string rule, RuleBackfill backfill, ParseResult parsed)
    {
        Print(parsed, $"{rule}: {backfill.Samples} samples");
        if (backfill.FirstFailure is var (timeMs, reason))
        {
            WriteError(parsed, $"{rule}: {backfill.Failures} evaluations failed, the first at {DateTimeOffset.FromUnixTimeMilliseconds(timeMs):u}: {reason}");
        }

        if (backfill.Histograms > 0)
        {
            WriteError(parsed, $"{rule}: {backfill.Histograms} native histograms were omitted; only floats can be backfilled");
        }

        return backfill.Failures + backfill.Histograms == 0;
    }
}
