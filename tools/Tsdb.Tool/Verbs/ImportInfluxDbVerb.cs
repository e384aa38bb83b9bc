using System.CommandLine;
using System.Net.Http.Headers;
using Spectre.Console;
using Tsdb.Tool.Display;
using Tsdb.Tool.Http;
using Tsdb.Tool.Migrating;
using Tsdb.Tool.Sending;

namespace Tsdb.Tool.Verbs;

/// <summary><c>tsdb import-influxdb</c>: copies a running InfluxDB 1.x.</summary>
internal static class ImportInfluxDbVerb
{
    private const string UserVariable = "INFLUX_USERNAME", PasswordVariable = "INFLUX_PASSWORD"; // those of InfluxDB's own client

    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromMinutes(15); // a count reads a whole shard before it responds

    public static Command Create()
    {
        var url = new Argument<string>("url") { Description = "URL of InfluxDB, such as http://127.0.0.1:8086" };
        Option<Uri?> to = ServerOption.Create("--to", "Server to send to", new Uri("http://127.0.0.1:9201"));
        var user = new Option<string?>("--username") { Description = $"Admin user of InfluxDB, if it requires authentication [default: {UserVariable}]" };
        var password = new Option<string?>("--password") { Description = $"Password of that user [default: {PasswordVariable}]" };
        var databases = new Option<string[]>("--db") { Description = "Database to copy; may be repeated [default: all but _internal]" };
        var since = new Option<string?>("--since") { Description = "Copy only points from this time on: RFC 3339, Unix seconds, or an offset such as -1h" };
        var until = new Option<string?>("--until") { Description = "Copy only points before this time, and no continuous queries" };
        var extra = new Option<bool>("--allow-extra") { Description = "Accept that the target has more values than the source" };
        var again = new Option<bool>("--again") { Description = "Start over instead of resuming an interrupted import" };
        Option<int> connections = SendOptions.Positive("--connections", 4, "Number of concurrent requests to each server");
        var command = new Command(
            "import-influxdb",
            "Copy a running InfluxDB 1.x.\nCopies databases, retention policies, points and continuous queries, and compares the counts of each field.\n"
            + "Importing is idempotent, and resumes after an interruption. Exits with 1 if anything was not copied or a count differs.")
        {
            url, to, user, password, databases, since, until, extra, again, connections,
        };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            DateTimeOffset now = TimeProvider.System.GetUtcNow();
            DateTimeOffset? TimeOf(Option<string?> time) => parsed.GetValue(time) is { } text ? TimeText.ParseTime(text, now) : null;
            var options = new MigrationOptions(parsed.GetValue(databases)!, TimeOf(since), TimeOf(until), parsed.GetValue(connections), parsed.GetValue(extra));
            if (options.Since >= options.Until)
            {
                throw new FormatException("--since must be before --until.");
            }

            using HttpClient source = ConnectSource(parsed.GetValue(url)!, parsed.GetValue(user), parsed.GetValue(password));
            using HttpClient target = ServerConnection.Open(parsed.GetValue(to)!, ResponseTimeout);
            string selection = string.Join('\n', [parsed.GetValue(since), parsed.GetValue(until), .. options.Databases]);
            var copied = new CopiedSlices(
                ImportProgress.DefaultDirectory(), $"{source.BaseAddress}\n{target.BaseAddress}\n{ServerConnection.Caller}\n{selection}");
            if (parsed.GetValue(again))
            {
                copied.Clear();
            }

            return await RunAsync(source, target, options, copied, cancellationToken);
        });
        return command;
    }

    private static async Task<int> RunAsync(
        HttpClient source, HttpClient target, MigrationOptions options, CopiedSlices copied, CancellationToken cancellationToken)
    {
        var log = new MigrationLog(message => LoadProgress.Console.MarkupLineInterpolated($"[yellow]{message}[/]"));
        var migration = new InfluxMigration(new QueryClient(source, log), new QueryClient(target, log), Connect, options, log);
        Console.WriteLine(await migration.RunAsync(copied, cancellationToken));
        return log.ErrorCount == 0 ? 0 : 1;

        HttpTarget Connect(Policy policy, SendStats stats)
        {
            var uri = new Uri(target.BaseAddress!, $"write?db={Uri.EscapeDataString(policy.Database)}&rp={Uri.EscapeDataString(policy.Name)}");
            return new HttpTarget(target, uri, connections: 1, stats) { OwnsClient = false };
        }
    }

    private static HttpClient ConnectSource(string url, string? user, string? password)
    {
        if (!Uri.TryCreate(url, UriKind.Absolute, out Uri? uri) || uri.Scheme is not ("http" or "https") || uri.Query.Length > 0)
        {
            throw new FormatException("The source must be a URL without parameters, such as http://127.0.0.1:8086.");
        }

        // Messages show the address, so it must not hold the password.
        HttpClient client = ServerConnection.Open(new Uri(uri.GetComponents(UriComponents.HttpRequestUrl, UriFormat.UriEscaped)), ResponseTimeout);
        client.DefaultRequestHeaders.Clear(); // the access token and the tenant are the target's
        string[] inUrl = uri.UserInfo.Length > 0 ? [.. uri.UserInfo.Split(':', 2).Select(Uri.UnescapeDataString)] : [];
        user ??= inUrl.ElementAtOrDefault(0) ?? Environment.GetEnvironmentVariable(UserVariable);
        password ??= inUrl.ElementAtOrDefault(1) ?? Environment.GetEnvironmentVariable(PasswordVariable);
        if (user is { Length: > 0 })
        {
            byte[] credentials = System.Text.Encoding.UTF8.GetBytes($"{user}:{password}");
            client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Basic", Convert.ToBase64String(credentials));
        }

        return client;
    }
}
