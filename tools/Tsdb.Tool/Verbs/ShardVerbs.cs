using System.CommandLine;
using System.Text.Json;
using Spectre.Console;
using Tsdb.Tool.Display;
using Tsdb.Tool.Http;
using Tsdb.Tool.Querying;

namespace Tsdb.Tool.Verbs;

/// <summary>The verbs of <c>tsdb cluster</c> that move virtual shards and snapshot the shard groups.</summary>
internal static class ShardVerbs
{
    private const string Route = "api/v1/admin/cluster";

    public static Command Rebalance()
    {
        var dryRun = new Option<bool>("--dry-run") { Description = "Only show the moves" };
        var acceptLoss = new Option<bool>("--accept-loss") { Description = "Continue without missing virtual shards, and delete stray copies" };
        var command = new Command("rebalance", "Give all shard groups equal shares, with the fewest moves.\nReplaces the current plan.") { dryRun, acceptLoss };
        return Plans(command, parsed => $"rebalance?dry_run={Flag(parsed, dryRun)}&accept_loss={Flag(parsed, acceptLoss)}", dryRun);
    }

    public static Command Move()
    {
        var shards = new Argument<string>("shards") { Description = "Virtual shards from 0 to 1023, such as 0-127,300" };
        var to = new Option<string>("--to") { Description = "Shard group that receives them", HelpName = "name", Required = true };
        var command = new Command("move", "Move virtual shards to a shard group.\nAdds them to the current plan.") { shards, to };
        return Plans(command, parsed => $"move?shards={Uri.EscapeDataString(parsed.GetValue(shards)!)}&to={Uri.EscapeDataString(parsed.GetValue(to)!)}");
    }

    public static Command Decommission()
    {
        var group = new Argument<string>("group") { Description = "Name of the shard group, as shown by tsdb cluster status" };
        var command = new Command(
            "decommission",
            "Move all virtual shards off a shard group.\nAlso excludes it from rebalancing. Afterwards, remove its nodes with tsdb cluster remove.")
        {
            group,
        };
        return Plans(command, parsed => $"decommission?group={Uri.EscapeDataString(parsed.GetValue(group)!)}");
    }

    public static Command Cancel()
    {
        Option<Uri?> server = ServerOption.CreateForCluster();
        var command = new Command("cancel", "Drop the plan, and abort the moves that are not committed.") { server };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            await ServerConnection.SendAsync(parsed.GetValue(server)!, HttpMethod.Post, $"{Route}/cancel", cancellationToken);
            ResultConsole.Create().WriteLine("No moves are planned now. Virtual shards that have already moved stay with their new shard group.");
        });
        return command;
    }

    public static Command Snapshot()
    {
        Option<Uri?> server = ServerOption.CreateForCluster();
        var command = new Command(
            "snapshot",
            "Create a snapshot of each shard group.\nPrints GROUP ADDRESS PATH for each. Then run tsdb backup PATH TO/GROUP on those machines.")
        {
            server,
        };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            // Without hard links, a snapshot copies the data directory.
            JsonElement data =
                await ServerConnection.SendAsync(parsed.GetValue(server)!, HttpMethod.Post, $"{Route}/snapshot", Timeout.InfiniteTimeSpan, cancellationToken);
            IAnsiConsole console = ResultConsole.Create();
            foreach (JsonElement group in data.GetProperty("groups").EnumerateArray())
            {
                console.WriteLine($"{group.GetProperty("group")} {group.GetProperty("address")} {group.GetProperty("path")}");
            }
        });
        return command;
    }

    // Completes a verb that changes the plan: it shows the planned moves, and waits for them on request.
    private static Command Plans(Command command, Func<ParseResult, string> request, Option<bool>? dryRun = null)
    {
        Option<Uri?> server = ServerOption.CreateForCluster();
        var wait = new Option<bool>("--wait") { Description = "Show the progress until all moves have finished; exit with 1 if they are canceled" };
        command.Add(wait);
        command.Add(server);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            bool isDryRun = dryRun is not null && parsed.GetValue(dryRun);
            JsonElement plan = await ServerConnection.SendAsync(parsed.GetValue(server)!, HttpMethod.Post, $"{Route}/{request(parsed)}", cancellationToken);
            JsonElement moves = plan.GetProperty("moves");
            IAnsiConsole console = ResultConsole.Create();
            if (moves.GetArrayLength() == 0)
            {
                console.WriteLine("No virtual shards need to move.");
            }
            else
            {
                console.Write(ShardTable.OfPlan(moves));
                console.WriteLine(isDryRun ? "Nothing was changed."
                    : parsed.GetValue(wait) ? "The moves continue if this command is interrupted."
                    : "The moves run in the background. tsdb cluster status shows their progress.");
            }

            return parsed.GetValue(wait) && !isDryRun
                ? await new MoveWaiter(parsed.GetValue(server)!, LoadProgress.Console, TimeProvider.System)
                    .WaitAsync(plan.GetProperty("mapVersion").GetInt64(), cancellationToken)
                : 0;
        });
        return command;
    }

    private static string Flag(ParseResult parsed, Option<bool> option) => parsed.GetValue(option) ? "true" : "false";
}
