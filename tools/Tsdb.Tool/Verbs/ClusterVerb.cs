using System.CommandLine;
using System.Text.Json;
using Spectre.Console;
using Tsdb.Tool.Display;
using Tsdb.Tool.Http;
using Tsdb.Tool.Querying;

namespace Tsdb.Tool.Verbs;

/// <summary><c>tsdb cluster</c>: inspects and administers a cluster through any of its nodes.</summary>
internal static class ClusterVerb
{
    public static Command Create() => new("cluster", "Inspect and manage a cluster.")
    {
        Status(), Set(), Token(), Drain(), Remove(), Leave(), Recover(), Promote(), Verify(),
        ShardVerbs.Rebalance(), ShardVerbs.Move(), ShardVerbs.Decommission(), ShardVerbs.Cancel(), ShardVerbs.Snapshot(),
    };

    private static Command Status() => StatusCommand.Create(
        "status", "Show the nodes, shard groups, moves and any problems.", ServerOption.CreateForCluster(), "api/v1/status/cluster",
        status => ShowStatus(status, ResultConsole.Create()));

    private static void ShowStatus(JsonElement status, IAnsiConsole console)
    {
        if (!status.TryGetProperty("missing", out _))
        {
            console.Write(ClusterTable.Of(status.GetProperty("nodes")));
            return;
        }

        bool isSharded = ShardTable.IsSharded(status);
        console.Write(ClusterTable.OfMembers(status.GetProperty("nodes"), isSharded));
        if (isSharded)
        {
            console.Write(ShardTable.OfGroups(status.GetProperty("groups")));
        }

        if (status.TryGetProperty("moves", out JsonElement moves) && moves.GetArrayLength() > 0)
        {
            console.Write(ShardTable.OfMoves(moves));
        }

        ShowSentences(status, "missing", console);
        ShowSentences(status, "pendingRestarts", console);
        ShowSentences(status, "risks", console);
    }

    // Only a member of a cluster reports these lists.
    private static void ShowSentences(JsonElement response, string list, IAnsiConsole console)
    {
        if (!response.TryGetProperty(list, out JsonElement sentences))
        {
            return;
        }

        foreach (JsonElement sentence in sentences.EnumerateArray())
        {
            console.WriteLine(sentence.GetString()!);
        }
    }

    private static Command Set()
    {
        Option<Uri?> server = ServerOption.CreateForCluster();
        var settings = new Argument<string[]>("settings")
        {
            Arity = ArgumentArity.ZeroOrMore,
            Description = "NAME=VALUE, such as retention=30d; repeat a name to set a list",
        };
        var command = new Command(
            "set", "Show or change cluster-wide settings.\nA change takes effect on each node when that node restarts.") { settings, server };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            IEnumerable<string> parameters = parsed.GetValue(settings)!.Select(setting => $"setting={Uri.EscapeDataString(setting)}");
            string path = $"api/v1/admin/cluster/set?{string.Join('&', parameters)}";
            JsonElement data = await ServerConnection.SendAsync(parsed.GetValue(server)!, HttpMethod.Post, path, cancellationToken);
            IAnsiConsole console = ResultConsole.Create();
            console.Write(ClusterTable.OfSettings(data.GetProperty("settings")));
            if (parameters.Any())
            {
                console.WriteLine("The cluster has stored these settings. Each node applies a change at its next start.");
            }

            ShowSentences(data, "pendingRestarts", console);
        });
        return command;
    }

    private static Command Token()
    {
        Option<Uri?> server = ServerOption.CreateForCluster();
        var command = new Command(
            "token", "Create a join token for one new node, valid for 1 h.\nStart the new node with --cluster-join HOST:PORT --cluster-token TOKEN") { server };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            JsonElement data = await ServerConnection.SendAsync(parsed.GetValue(server)!, HttpMethod.Post, "api/v1/admin/cluster/token", cancellationToken);
            ResultConsole.Create().WriteLine(data.GetProperty("token").GetString()!);
        });
        return command;
    }

    private static Command Drain()
    {
        Option<Uri?> server = ServerOption.CreateForCluster();
        var ifSafe = new Option<bool>("--if-safe") { Description = "Fail while the quorum or the minimum of in-sync nodes needs this node" };
        var command = new Command("drain", "Move the primary role off a node before stopping it.\nThe node is not ready until a restart ends the drain.")
        {
            ifSafe, server,
        };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            string path = $"api/v1/admin/cluster/drain{(parsed.GetValue(ifSafe) ? "?if_safe=true" : "")}";
            await ServerConnection.SendAsync(parsed.GetValue(server)!, HttpMethod.Post, path, cancellationToken);
            IAnsiConsole console = ResultConsole.Create();
            console.WriteLine("This node is drained: it fails /-/ready, and leaves the primary role to an in-sync replica, if there is one.");
            console.WriteLine("Stop it when load balancers have noticed. Its next start ends the drain.");
        });
        return command;
    }

    private static Command Remove()
    {
        Option<Uri?> server = ServerOption.CreateForCluster();
        var member = new Argument<string>("member") { Description = "HOST:PORT of the node, as shown by tsdb cluster status" };
        var acceptLoss = new Option<bool>("--accept-loss") { Description = "Remove even the last node of a shard group, and lose its virtual shards" };
        var command = new Command("remove", "Remove a node permanently, for example after a disk failure.") { member, acceptLoss, server };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            string path = $"api/v1/admin/cluster/remove?member={Uri.EscapeDataString(parsed.GetValue(member)!)}"
                + (parsed.GetValue(acceptLoss) ? "&accept_loss=true" : "");
            await ServerConnection.SendAsync(parsed.GetValue(server)!, HttpMethod.Post, path, cancellationToken);
            ResultConsole.Create().WriteLine(
                $"{parsed.GetValue(member)} is removed. Stop it if it still runs: it can join again only with an empty data directory.");
        });
        return command;
    }

    private static Command Leave()
    {
        Option<Uri?> server = ServerOption.CreateForCluster();
        var command = new Command("leave", "Turn a node into a standalone server that keeps its data.") { server };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            await ServerConnection.SendAsync(parsed.GetValue(server)!, HttpMethod.Post, "api/v1/admin/cluster/leave", cancellationToken);
            ResultConsole.Create().WriteLine("This server is now standalone and has kept all its data.");
        });
        return command;
    }

    private static Command Recover()
    {
        Option<Uri?> server = ServerOption.CreateForCluster();
        var acceptLoss = new Option<bool>("--accept-loss") { Description = "Run the recovery [default: dry run]" };
        var command = new Command(
            "recover",
            "Continue with the surviving nodes.\nUse this after the permanent loss of the quorum or of all in-sync replicas, or if all addresses changed.")
        {
            acceptLoss, server,
        };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            bool runs = parsed.GetValue(acceptLoss);
            string path = $"api/v1/admin/cluster/recover?accept_loss={(runs ? "true" : "false")}";
            JsonElement data = await ServerConnection.SendAsync(parsed.GetValue(server)!, HttpMethod.Post, path, cancellationToken);
            IAnsiConsole console = ResultConsole.Create();
            console.WriteLine(data.GetProperty("mayLose").GetString()!);
            if (string.Join(", ", data.GetProperty("removed").EnumerateArray()) is { Length: > 0 } removed)
            {
                console.WriteLine($"There is no quorum, so the recovery removes {removed}. Never start them again with their old data directories.");
                console.WriteLine("If they, or nodes that have replaced them, still serve, the recovery creates a second cluster.");
            }

            console.WriteLine(runs ? "The recovery has started." : "Nothing was changed. To recover, repeat the command with --accept-loss.");
        });
        return command;
    }

    private static Command Promote()
    {
        Option<Uri?> server = ServerOption.CreateForCluster();
        var command = new Command("promote", "Promote a standby to primary, or make a primary accept its data loss.") { server };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            JsonElement data = await ServerConnection.SendAsync(parsed.GetValue(server)!, HttpMethod.Post, "api/v1/admin/cluster/promote", cancellationToken);
            string missing = data.TryGetProperty("completeThrough", out JsonElement completeThrough)
                ? $"Writes to {data.GetProperty("followed")} between {completeThrough} and {data.GetProperty("at")} may be missing until it returns."
                : $"It is unknown which writes to {data.GetProperty("followed")} are missing.";
            ResultConsole.Create().WriteLine($"This server is now the primary. {missing}");
        });
        return command;
    }

    private static Command Verify()
    {
        Option<Uri?> server = ServerOption.CreateForCluster();
        var repair = new Option<bool>("--repair") { Description = "Start a full resync of the node in the minority (with 2 nodes, the replica)" };
        var command = new Command(
            "verify", "Compare the samples of all data nodes.\nEach node reads all its data. Exits with 1 if they differ or one cannot be compared.")
        {
            repair, server,
        };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            string path = $"api/v1/admin/cluster/verify{(parsed.GetValue(repair) ? "?repair=true" : "")}";
            JsonElement report = await ServerConnection.SendAsync(parsed.GetValue(server)!, HttpMethod.Post, path, Timeout.InfiniteTimeSpan, cancellationToken);
            IAnsiConsole console = ResultConsole.Create();
            foreach (string line in VerifyReportText.Of(report))
            {
                console.WriteLine(line);
            }

            return report.GetProperty("isConsistent").GetBoolean() ? 0 : 1;
        });
        return command;
    }
}
