using System.Diagnostics;
using System.Text.Json.Nodes;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>Follows docs/dotnet/aspnetcore.md from <c>dotnet new web</c> to the application's own dashboard, with an empty NuGet cache.</summary>
public sealed class TwoLineTests
{
    private const string Page = "docs/dotnet/aspnetcore.md";
    private const string Project = "src/Tsdb.AspNetCore";

    [Test]
    public async Task NewWebApplication_WithTwoAddedLines_ShowsItsRequestRateAndLatency()
    {
        LongForm.Require();
        using var packed = new TemporaryDirectory();
        string configuration = new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name;
        await DotnetCommand.RunAsync(RepositoryPaths.Root, "pack", Project, "--no-build", "--configuration", configuration, "--output", packed[Project]);

        long start = Stopwatch.GetTimestamp();
        using var user = new PrintedCommands(packed.Path);
        foreach (string line in PrintedCommands.InstallLinesOf(Page))
        {
            await user.RunAsync(line);
        }

        string path = Path.Combine(user.WorkingDirectory, "Program.cs"), program = PrintedCommands.Blocks(Page, "csharp").First();
        string[] template = await File.ReadAllLinesAsync(path);
        Assert.That(program.Split('\n').Except(template).ToArray(), Has.Length.EqualTo(2).And.All.EndWith("// added"));
        Assert.That(PrintedCommands.Blocks($"{Project}/README.md", "csharp").Single(), Is.EqualTo(program));
        await File.WriteAllTextAsync(path, program);
        await user.RunAsync("dotnet build");

        using var client = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{PeerProcess.FreePort()}") };
        using Process app = Process.Start(new ProcessStartInfo("dotnet", ["bin/Debug/net11.0/shop.dll", "--urls", $"{client.BaseAddress}"])
        {
            WorkingDirectory = user.WorkingDirectory,
            Environment = { ["ASPNETCORE_ENVIRONMENT"] = "Development" }, // as the launch profile of dotnet run sets it
        })!;
        try
        {
            await Eventually.HoldsAsync(() => ShowsTrafficAsync(client), Eventually.MaxWait, () => "The application has no request rate and latency.");
            Assert.That(await client.GetStringAsync("/tsdb"), Does.Contain("<title>"));
            Assert.That(await client.GetStringAsync("/tsdb/api/v1/dashboards"), Does.Contain("ASP.NET Core"));
            await TestContext.Out.WriteLineAsync($"From dotnet new to request rate and latency: {Stopwatch.GetElapsedTime(start).TotalSeconds:F0} s");
        }
        finally
        {
            app.Kill();
            await app.WaitForExitAsync();
        }
    }

    private static async Task<bool> ShowsTrafficAsync(HttpClient client)
    {
        const string Query = "sum(rate(http_server_request_duration_seconds_count{job='shop', http_route='/'}[1m])) > 0 " +
            "and histogram_quantile(0.95, sum by (le) (rate(http_server_request_duration_seconds_bucket[1m]))) > 0";
        try
        {
            await client.GetStringAsync("/");
        }
        catch (HttpRequestException)
        {
            return false; // not listening yet
        }

        return JsonNode.Parse(await client.GetStringAsync($"/tsdb/api/v1/query?query={Uri.EscapeDataString(Query)}"))!["data"]!["result"]!.AsArray().Count > 0;
    }
}
