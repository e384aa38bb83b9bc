using System.Diagnostics;
using System.Net;
using System.Net.Http.Headers;
using Tsdb.Testing.Files;
using Tsdb.Testing.Influx;
using Tsdb.Testing.Processes;
using Tsdb.Testing.S3;

namespace Tsdb.Tool.Tests.Migrating;

/// <summary>A real InfluxDB with authentication and a row limit, a server, and the tool as a process.</summary>
internal sealed class MigrationHarness(TemporaryDirectory directory, PeerProcess influx, ServerProcess server) : IAsyncDisposable
{
    private const string Password = "p@ss:word";

    public HttpClient Source => influx.Client;

    public HttpClient Target => server.Client;

    /// <summary>The highest resident memory of the tool so far.</summary>
    public long PeakMemoryBytes { get; private set; }

    public static async Task<MigrationHarness> StartAsync(int maxRows)
    {
        string path = PeerProcess.TryFind("influxd", out string? found) ? found : throw new IgnoreException(InfluxProcess.Missing);
        var directory = new TemporaryDirectory();
        PeerProcess influx = await InfluxProcess.StartAsync(path, directory["influx"], $"auth-enabled = true\nmax-row-limit = {maxRows}");
        await QueryAsync(influx.Client, "", $"CREATE USER root WITH PASSWORD '{Password}' WITH ALL PRIVILEGES");
        influx.Client.DefaultRequestHeaders.Authorization =
            new AuthenticationHeaderValue("Basic", Convert.ToBase64String(System.Text.Encoding.UTF8.GetBytes($"root:{Password}")));
        return new MigrationHarness(directory, influx, await ServerProcess.StartAsync(directory["data"]));
    }

    public static async Task<InfluxResponse> QueryAsync(HttpClient client, string database, string statement)
    {
        InfluxResponse response = await InfluxResponse.OfAsync(client, Uri.EscapeDataString(database), statement, "ns");
        Assert.That(response.Text, Does.Not.Contain("\"error\":"), statement);

        // InfluxDB also marks a complete series of more than 10,000 rows. A truncated one differs in its rows.
        return response with { Text = response.Text.Replace(",\"partial\":true", "", StringComparison.Ordinal) };
    }

    public static async Task WriteAsync(HttpClient client, string database, string lines, string policy = "", System.Text.Encoding? encoding = null)
    {
        using var content = new StringContent(lines, encoding);
        using HttpResponseMessage response = await client.PostAsync($"/write?precision=ns&db={Uri.EscapeDataString(database)}&rp={policy}", content);
        Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.NoContent), await response.Content.ReadAsStringAsync());
    }

    /// <summary>Checks that both servers return the same rows, and at least one.</summary>
    public async Task AssertEqualAsync(string database, params string[] statements)
    {
        foreach (string statement in statements)
        {
            InfluxResponse[] both = await Task.WhenAll(QueryAsync(Source, database, statement), QueryAsync(Target, database, statement));
            Assert.That(both[0].HasRows, statement);
            Assert.That(both[0] == both[1] ? null : both[1].DifferenceFrom(both[0], tolerance: 0), Is.Null, statement);
        }
    }

    /// <summary>Starts a proxy of InfluxDB that passes each response with points through <paramref name="onPoints"/>.</summary>
    /// <param name="onPoints">Returns the body to send.</param>
    /// <param name="lacking">Statements that get the error of InfluxDB 2 for those that it lacks.</param>
    public RawHttpServer Proxy(Func<byte[], Task<byte[]>> onPoints, params string[] lacking) => new(async exchange =>
    {
        string form = System.Text.Encoding.UTF8.GetString(exchange.Body);
        if (Array.Find(lacking, statement => WebUtility.UrlDecode(form) == $"q={statement}") is { } lacked)
        {
            byte[] error = System.Text.Encoding.UTF8.GetBytes($"not implemented: {lacked}");
            byte[] result = [0x81, 0xA7, .. "results"u8, 0x91, 0x81, 0xA5, .. "error"u8, 0xD9, (byte)error.Length, .. error];
            await exchange.RespondAsync(HttpStatusCode.OK, result, header: "Content-Type: application/x-msgpack");
            return;
        }

        using var request = new HttpRequestMessage(HttpMethod.Post, exchange.Target);
        request.Content = new StringContent(form, null, "application/x-www-form-urlencoded");
        request.Headers.Accept.ParseAdd("application/x-msgpack");
        using HttpResponseMessage response = await Source.SendAsync(request);
        byte[] body = await response.Content.ReadAsByteArrayAsync();
        body = form.Contains("GROUP+BY", StringComparison.Ordinal) ? await onPoints(body) : body;
        await exchange.RespondAsync(response.StatusCode, body, header: $"Content-Type: {response.Content.Headers.ContentType}");
    });

    /// <summary>Runs the verb, checks its exit code, and returns its output.</summary>
    /// <param name="exitCode">Null if it is killed.</param>
    /// <param name="options">Separated by spaces.</param>
    /// <param name="source">Null for InfluxDB itself.</param>
    /// <param name="kill">Completes when the process is to be killed.</param>
    public async Task<string> ImportAsync(int? exitCode, string options, Uri? source = null, Task? kill = null)
    {
        string[] verb = [RepositoryPaths.ProgramOf("tools/Tsdb.Tool", "tsdb.dll"), "import-influxdb", $"{source ?? Source.BaseAddress}"];
        var start = new ProcessStartInfo("dotnet", [.. verb, "--to", $"{Target.BaseAddress}", .. options.Split(' ', StringSplitOptions.RemoveEmptyEntries)])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["XDG_DATA_HOME"] = directory["state"], ["INFLUX_USERNAME"] = "root", ["INFLUX_PASSWORD"] = Password },
        };
        using Process tool = Process.Start(start)!;
        Task<string[]> streams = Task.WhenAll(tool.StandardError.ReadToEndAsync(), tool.StandardOutput.ReadToEndAsync());
        while (!await streams.EndsWithinAsync(TimeSpan.FromMilliseconds(50)))
        {
            try
            {
                PeakMemoryBytes = Math.Max(PeakMemoryBytes, HostOs.PeakMemoryBytes(tool));
            }
            catch (Exception exited) when (exited is IOException or InvalidOperationException)
            {
                // The process has just exited.
            }

            if (kill is { IsCompleted: true })
            {
                tool.Kill();
            }
        }

        await tool.WaitForExitAsync();
        string output = string.Concat(await streams);
        Assert.That(tool.ExitCode is 0 or 1 ? tool.ExitCode : (int?)null, Is.EqualTo(exitCode), output);
        return output;
    }

    public async ValueTask DisposeAsync()
    {
        await server.DisposeAsync();
        await influx.DisposeAsync();
        directory.Dispose();
    }
}
