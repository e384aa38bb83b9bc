using System.CommandLine;
using System.Text.Json;
using Spectre.Console;
using Tsdb.Tool.Display;
using Tsdb.Tool.Http;

namespace Tsdb.Tool.Verbs;

/// <summary><c>tsdb token</c>: manages access tokens.</summary>
internal static class TokenVerb
{
    private const string Path = "api/v1/admin/tokens";

    public static Command Create() => new("token", "Manage access tokens.") { New().ForTenant(), List(), Revoke(), TokenResetVerb.Create() };

    private static Command New()
    {
        Option<Uri?> server = ServerOption.CreateForAdmin();
        Argument<string> name = Name();
        var allow = new Option<string>("--allow") { Description = "Comma-separated permissions: read, ingest, write, admin, rules", Required = true };
        var expires = new Option<string?>("--expires") { Description = "Lifetime, such as 90d [default: no expiry]" };
        var databases = new Option<string[]>("--db") { Description = "Limit it to a database; may be repeated [default: all databases]" };
        var labels = new Option<string[]>("--label") { Description = "Limit it to the series with a label, such as site=a; may be repeated" };
        var command = new Command(
            "create",
            "Create an access token and print its secret, once.\n--tenant sets its tenants: one name, a comma-separated list, or *.")
        {
            name, allow, expires, databases, labels, server,
        };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            string lifetime = parsed.GetValue(expires) is { } given ? $"&expires={Uri.EscapeDataString(given)}" : "";
            string path = $"{Path}?name={Uri.EscapeDataString(parsed.GetValue(name)!)}&allow={Uri.EscapeDataString(parsed.GetValue(allow)!)}{lifetime}";
            path += (parsed.GetValue(ServerOption.Tenant) ?? ServerConnection.SelectedTenant) is { } tenants ? $"&tenant={Uri.EscapeDataString(tenants)}" : "";
            string scope = Repeat("db", parsed.GetValue(databases)) + Repeat("label", parsed.GetValue(labels));
            JsonElement data = await TokenCreation.RequestAsync(parsed.GetValue(server)!, path + scope, cancellationToken);
            ResultConsole.Create().WriteLine(data.GetProperty("secret").GetString()!);
            foreach (JsonElement client in data.GetProperty("withoutToken").EnumerateArray())
            {
                LoadProgress.Console.MarkupLineInterpolated($"[yellow]This client now needs a token: {client.GetString() ?? ""}[/]");
            }
        });
        return command;
    }

    private static Command List()
    {
        Option<Uri?> server = ServerOption.CreateForAdmin();
        var command = new Command("list", "List access tokens, without their secrets.") { server };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            JsonElement data = await ServerConnection.SendAsync(parsed.GetValue(server)!, HttpMethod.Get, Path, cancellationToken);
            Table table = new Table().AddColumns("name", "permissions", "tenants", "scope", "created", "expires", "last used");
            foreach (JsonElement token in data.EnumerateArray())
            {
                string until = token.TryGetProperty("expires", out JsonElement expires) ? expires.GetString()! : "never";
                string allow = token.GetProperty("allow").GetString()!;
                table.AddRow(
                    Markup.Escape(token.GetProperty("name").GetString()!),
                    allow,
                    token.TryGetProperty("tenants", out JsonElement tenants) ? string.Join(',', tenants.EnumerateArray())
                        : allow.Contains("admin", StringComparison.Ordinal) ? "*"
                        : "default",
                    Markup.Escape(token.TryGetProperty("scope", out JsonElement scope) ? DescribeScope(scope) : "all data"),
                    token.GetProperty("created").GetString()!,
                    token.TryGetProperty("isExpired", out _) ? $"{until} (expired)" : until,
                    token.TryGetProperty("lastUsed", out JsonElement lastUsed) ? lastUsed.GetString()! : "-");
            }

            ResultConsole.Create().Write(table);
        });
        return command;
    }

    private static Command Revoke()
    {
        Option<Uri?> server = ServerOption.CreateForAdmin();
        Argument<string> name = Name();
        var command = new Command("revoke", "Revoke an access token immediately.") { name, server };
        command.SetAction((parsed, cancellationToken) => ServerConnection.SendAsync(
            parsed.GetValue(server)!, HttpMethod.Delete, $"{Path}?name={Uri.EscapeDataString(parsed.GetValue(name)!)}", cancellationToken));
        return command;
    }

    private static string Repeat(string parameter, string[]? values) =>
        string.Concat((values ?? []).Select(value => $"&{parameter}={Uri.EscapeDataString(value)}"));

    private static string DescribeScope(JsonElement scope)
    {
        IEnumerable<string> databases = scope.GetProperty("databases").EnumerateArray().Select(name => $"db={name}");
        return string.Join(", ", databases.Concat(scope.GetProperty("labels").EnumerateArray().Select(label => $"{label}")));
    }

    private static Argument<string> Name() => new("name") { Description = "Token name" };
}
