using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Spectre.Console;
using Tsdb.Tool.Display;
using Tsdb.Tool.Http;

namespace Tsdb.Tool.Verbs;

/// <summary><c>tsdb tier</c>: inspects and administers the storage tier of a server.</summary>
internal static class TierVerb
{
    private const string StatusPath = "api/v1/status/tier";

    public static Command Create() => new("tier", "Inspect and manage the storage tier of a server.") { Status(), Sync(), Recover(), Forget() };

    private static Command Status() => StatusCommand.Create(
        "status", "Show what is local, tiered and cached, and who uses the tier.", ServerOption.CreateForAdmin(), StatusPath, ShowStatus);

    private static void ShowStatus(JsonElement status)
    {
        IAnsiConsole console = ResultConsole.Create();
        console.WriteLine(Summarize(status));
        console.Write(HoldersOf(status));
        if (status.GetProperty("lastError").GetString() is { } error)
        {
            console.WriteLine(error);
        }

        Print(status, "warnings", Console.Out);
    }

    private static Command Sync()
    {
        Option<Uri?> server = ServerOption.CreateForAdmin();
        var command = new Command(
            "sync", "Tier what is due now.\nFlushes, compacts, uploads or adopts, and collects garbage on one node. Exits with 1 if the store fails.")
        {
            server,
        };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            await ServerConnection.SendAsync(parsed.GetValue(server)!, HttpMethod.Post, "api/v1/admin/tier/sync", Timeout.InfiniteTimeSpan, cancellationToken);
            JsonElement status = await ServerConnection.SendAsync(parsed.GetValue(server)!, HttpMethod.Get, StatusPath, cancellationToken);
            Console.WriteLine(Summarize(status));
            Print(status, "warnings", Console.Error);
        });
        return command;
    }

    private static Command Recover()
    {
        Option<Uri?> server = ServerOption.CreateForAdmin();
        var holders = new Argument<string[]>("holders")
        {
            Description = "Holder ids, or \"unaccounted\" [default: the current and former holders of the server's data directory]",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var released = new Option<bool>("--released") { Description = "Also adopt blocks that were replaced, expired or deleted, while they exist" };
        var dryRun = new Option<bool>("--dry-run") { Description = "Show what would be adopted" };
        var command = new Command(
            "recover", "Adopt the tiered blocks that a server lacks.\nFor a lost, reverted or restored data directory. Exits with 1 if a block fails.")
        {
            holders, released, dryRun, server,
        };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            string path = $"api/v1/admin/tier/recover?released={FlagOf(parsed, released)}&dry_run={FlagOf(parsed, dryRun)}"
                + string.Concat(parsed.GetValue(holders)!.Select(holder => $"&holder={Uri.EscapeDataString(holder)}"));
            JsonElement report = await ServerConnection.SendAsync(parsed.GetValue(server)!, HttpMethod.Post, path, Timeout.InfiniteTimeSpan, cancellationToken);
            JsonElement[] blocks = [.. report.GetProperty("blocks").EnumerateArray()];
            foreach (JsonElement block in blocks)
            {
                Console.WriteLine($"{block.GetProperty("id")}: {block.GetProperty("samples")} samples, {block.GetProperty("start")} to "
                    + $"{block.GetProperty("end")}; has the deletions up to {block.GetProperty("written")}");
            }

            long samples = blocks.Sum(block => block.GetProperty("samples").GetInt64());
            Console.WriteLine($"{(parsed.GetValue(dryRun) ? "Would adopt" : "Adopted")} {blocks.Length} blocks with {samples} samples.");
            if (blocks.Length > 0)
            {
                Console.WriteLine("The tier does not know of later deletions of series, databases or tenants in these blocks: repeat them. "
                    + "If the data directory was restored or reverted, repeat all deletions since that state.");
            }

            Print(report, "notes", Console.Out);
            Print(report, "errors", Console.Error);
            return report.GetProperty("errors").GetArrayLength() > 0 ? 1 : 0;
        });
        return command;
    }

    private static Command Forget()
    {
        Option<Uri?> server = ServerOption.CreateForAdmin();
        var holder = new Argument<string>("holder") { Description = "Holder id, as shown by tsdb tier status, or \"unaccounted\"" };
        var yes = new Option<bool>("--yes") { Description = "Release the blocks. Without it, they are only listed" };
        var command = new Command(
            "forget",
            "Drop the references of a data directory that is gone.\nThe blocks that only it has are deleted after the grace period. A live holder is refused.")
        {
            holder, yes, server,
        };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            string path = $"api/v1/admin/tier/forget?holder={Uri.EscapeDataString(parsed.GetValue(holder)!)}&confirm={FlagOf(parsed, yes)}";
            await ServerConnection.SendAsync(parsed.GetValue(server)!, HttpMethod.Post, path, Timeout.InfiniteTimeSpan, cancellationToken);
            Console.WriteLine($"Forgot the holder {parsed.GetValue(holder)}.");
        });
        return command;
    }

    private static string FlagOf(ParseResult parsed, Option<bool> option) => parsed.GetValue(option) ? "true" : "false";

    private static void Print(JsonElement response, string member, TextWriter output)
    {
        foreach (JsonElement line in response.GetProperty(member).EnumerateArray())
        {
            output.WriteLine(line.GetString());
        }
    }

    private static string Summarize(JsonElement status)
    {
        return $"{status.GetProperty("url")}: {status.GetProperty("tieredBlocks")} blocks tiered ({Size("tieredBytes")}), "
            + $"{status.GetProperty("pendingBlocks")} pending. Local: {Size("localBytes")}, and {Size("cacheBytes")} of cache.";

        string Size(string name) => string.Create(CultureInfo.InvariantCulture, $"{status.GetProperty(name).GetInt64() / 1e6:N1} MB");
    }

    private static Table HoldersOf(JsonElement status)
    {
        Table table = new Table().AddColumns("Holder", "Data directory", "Blocks", "Written");
        foreach (JsonElement holder in status.GetProperty("holders").EnumerateArray())
        {
            string owner = $"{holder.GetProperty("owner")}{(holder.GetProperty("self").GetBoolean() ? " (this server)" : "")}";
            string[] cells = [$"{holder.GetProperty("id")}", owner, $"{holder.GetProperty("blocks")}", $"{holder.GetProperty("written")}"];
            table.AddRow(cells.Select(cell => new Text(cell)));
        }

        table.Columns[0].NoWrap(); // it is copied into tsdb tier forget
        return table;
    }
}
