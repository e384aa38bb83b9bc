using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Spectre.Console;
using Tsdb.Tool.Display;
using Tsdb.Tool.Http;

namespace Tsdb.Tool.Verbs;

/// <summary><c>tsdb tenant</c>: manages tenants and their limits, and shows their usage.</summary>
internal static class TenantVerb
{
    private const string Path = "api/v1/admin/tenants";

    private static readonly (string Option, string Description)[] Limits =
    [
        ("--samples-per-second", "Maximum average ingestion rate"),
        ("--series", "Maximum number of series in memory"),
        ("--bytes", "Maximum stored size, such as 10GiB"),
        ("--queries", "Maximum number of concurrent queries"),
        ("--query-bytes", "Maximum total query memory, such as 512MiB"),
        ("--retention", "Maximum retention, such as 30d"),
        ("--rule-groups", "Maximum number of groups in the ruler API"),
        ("--rules-per-group", "Maximum number of rules in such a group"),
        ("--rule-interval", "Minimum interval of such a group, such as 10s"),
    ];

    public static Command Create() => new("tenant", "Manage tenants and their limits.")
    {
        Change("create", "Create a tenant.", HttpMethod.Post), Change("set", "Change the limits of a tenant, effective immediately.", HttpMethod.Put),
        Defaults(), List(), Delete(),
    };

    private static Command Change(string verb, string description, HttpMethod method)
    {
        Option<Uri?> server = ServerOption.CreateForAdmin();
        Argument<string> name = Name();
        var command = new Command(verb, description) { name, server };
        Func<ParseResult, string> limits = AddLimits(command);
        command.SetAction((parsed, cancellationToken) =>
            ServerConnection.SendAsync(parsed.GetValue(server)!, method, PathOf(parsed.GetValue(name)!) + limits(parsed), cancellationToken));
        return command;
    }

    private static Command Defaults()
    {
        Option<Uri?> server = ServerOption.CreateForAdmin();
        var command = new Command("defaults", "Show or change the default tenant limits.") { server };
        Func<ParseResult, string> limits = AddLimits(command);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            if (limits(parsed) is { Length: > 0 } changed)
            {
                await ServerConnection.SendAsync(parsed.GetValue(server)!, HttpMethod.Put, PathOf("*") + changed, cancellationToken);
            }

            Console.WriteLine(Describe(await ServerConnection.SendAsync(parsed.GetValue(server)!, HttpMethod.Get, $"{Path}/defaults", cancellationToken)));
        });
        return command;
    }

    private static Command List() => StatusCommand.Create(
        "list", "List tenants with their usage and limits.", ServerOption.CreateForAdmin(), Path, ShowTenants);

    private static void ShowTenants(JsonElement data)
    {
        Table table = new Table().AddColumns("name", "samples", "series", "bytes", "queries", "query seconds", "limits");
        foreach (JsonElement tenant in data.EnumerateArray())
        {
            JsonElement usage = tenant.GetProperty("usage");
            table.AddRow(
                Markup.Escape(tenant.GetProperty("name").GetString()!),
                Number(usage.GetProperty("samples")),
                Number(usage.GetProperty("series")),
                Number(usage.GetProperty("bytes")),
                Number(usage.GetProperty("queries")),
                Number(usage.GetProperty("querySeconds")),
                tenant.GetProperty("isBeingDeleted").GetBoolean() ? "being deleted" : Describe(tenant.GetProperty("limits")));
        }

        ResultConsole.Create().Write(table);
    }

    private static Command Delete()
    {
        Option<Uri?> server = ServerOption.CreateForAdmin();
        Argument<string> name = Name();
        var command = new Command("delete", "Permanently delete a tenant, its data and its tokens, and reclaim the disk space.") { name, server };
        command.SetAction((parsed, cancellationToken) => ServerConnection.SendAsync(
            parsed.GetValue(server)!, HttpMethod.Delete, PathOf(parsed.GetValue(name)!), Timeout.InfiniteTimeSpan, cancellationToken));
        return command;
    }

    // Returns what makes parameters of the limits that were given.
    private static Func<ParseResult, string> AddLimits(Command command)
    {
        Option<string?>[] options =
            [.. Limits.Select(limit => new Option<string?>(limit.Option) { Description = limit.Description, HelpName = "value|none|default" })];
        Array.ForEach(options, command.Add);
        return parsed => string.Concat(
            from option in options
            let value = parsed.GetValue(option)
            where value is not null
            select $"&{option.Name[2..].Replace('-', '_')}={Uri.EscapeDataString(value)}");
    }

    private static string Describe(JsonElement limits) => string.Join('\n', limits.EnumerateObject()
        .Select(limit => $"{JsonNamingPolicy.KebabCaseLower.ConvertName(limit.Name)} {Number(limit.Value)}").DefaultIfEmpty("none"));

    private static string Number(JsonElement value) =>
        value.ValueKind == JsonValueKind.Number ? value.GetDecimal().ToString("#,0.###", CultureInfo.InvariantCulture) : value.ToString();

    private static string PathOf(string name) => $"{Path}?name={Uri.EscapeDataString(name)}";

    private static Argument<string> Name() => new("name") { Description = "Tenant name" };
}
