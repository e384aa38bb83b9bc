using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Spectre.Console;
using Tsdb.Tool.Display;

namespace Tsdb.Tool.Verbs;

/// <summary><c>tsdb tier</c>: inspects and administers the storage tier of a server.</summary>
internal static class TierVerb
{
    private const string StatusPath = "api/v1/status/tier";

    public static Command Create() => new("tier", "Inspect and manage the storage tier of a server.") { Status(), Sync(), Forget() };

    private static Command Status()
    {
        Option<Uri?> server = ServerOption.CreateForAdmin();
        var json = new Option<bool>("--json") { Description = "Print JSON instead of a table" };
        var command = new Command("status", "Show what is local, tiered and cached, and who uses the tier.") { json, server };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            JsonElement status = await ServerCall.SendAsync(parsed.GetValue(server)!, HttpMethod.Get, StatusPath, cancellationToken);
            if (parsed.GetValue(json))
            {
                Console.WriteLine(status);
                return;
            }

            IAnsiConsole console = ResultConsole.Create();
            console.WriteLine(Summarize(status));
            console.Write(HoldersOf(status));
            if (status.GetProperty("lastError").GetString() is { } error)
            {
                console.WriteLine(error);
            }
        });
        return command;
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
            await ServerCall.SendAsync(parsed.GetValue(server)!, HttpMethod.Post, "api/v1/admin/tier/sync", Timeout.InfiniteTimeSpan, cancellationToken);
            Console.WriteLine(Summarize(await ServerCall.SendAsync(parsed.GetValue(server)!, HttpMethod.Get, StatusPath, cancellationToken)));
        });
        return command;
    }

    private static Command Forget()
    {
        Option<Uri?> server = ServerOption.CreateForAdmin();
        var holder = new Argument<string>("holder") { Description = "Holder id, as shown by tsdb tier status" };
        var command = new Command(
            "forget", "Drop the references of a data directory that is gone.\nThe blocks that only it needs are deleted after the grace period.")
        {
            holder,
            server,
        };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            string path = $"api/v1/admin/tier/forget?holder={Uri.EscapeDataString(parsed.GetValue(holder)!)}";
            await ServerCall.SendAsync(parsed.GetValue(server)!, HttpMethod.Post, path, cancellationToken);
            Console.WriteLine($"Forgot the holder {parsed.GetValue(holder)}.");
        });
        return command;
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
