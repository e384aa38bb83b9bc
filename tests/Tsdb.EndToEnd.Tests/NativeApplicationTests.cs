using System.Runtime.InteropServices;
using Tsdb.EndToEnd.Tests.Clients;
using Tsdb.Testing.Files;

namespace Tsdb.EndToEnd.Tests;

/// <summary>Publishes an application with the embedded database and its endpoints, native or trimmed, with trim warnings as errors, and runs it.</summary>
[Platform("Linux")]
public sealed class NativeApplicationTests
{
    private const string Program = """
        var builder = WebApplication.CreateSlimBuilder(args);
        builder.Logging.ClearProviders();
        builder.Configuration["Tsdb:Write:Durability"] = "interval";
        builder.Services.AddTimeSeriesDatabase(o => o.DataDirectory = "data").AddTsdbMetrics();
        await using var app = builder.Build();
        app.MapTsdb("/tsdb");
        await app.StartAsync();
        app.Services.GetRequiredService<Tsdb.Embedded.TimeSeriesDatabase>().WriteLineProtocol("room value=21.5 1700000000000000000"u8);
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new Uri(app.Urls.First() + "/tsdb/") };
        foreach (string path in new[] { "", "api/v1/query?query=room&time=1700000001", "query?db=tsdb&q=SHOW+MEASUREMENTS", "api/v1/dashboards" })
        {
            Console.WriteLine(await client.GetStringAsync(path));
        }

        await app.StopAsync();
        """;

    [TestCase("PublishAot")]
    [TestCase("PublishTrimmed")]
    public async Task Publish_ApplicationWithMapTsdb_HasNoWarningsAndServesQueries(string mode)
    {
        LongForm.Require();
        using var directory = new TemporaryDirectory();
        string server = Path.GetDirectoryName(RepositoryPaths.ProgramOf("src/Tsdb.Server", "Tsdb.Server.dll"))!;
        await File.WriteAllTextAsync(directory["Program.cs"], Program);
        await File.WriteAllTextAsync(directory["native.csproj"], $"""
            <Project Sdk="Microsoft.NET.Sdk.Web">
              <PropertyGroup>
                <TargetFramework>net10.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <InvariantGlobalization>true</InvariantGlobalization>
                <{mode}>true</{mode}>
                <TrimmerSingleWarn>false</TrimmerSingleWarn>
                <TreatWarningsAsErrors>true</TreatWarningsAsErrors>
                <NuGetAudit>false</NuGetAudit>
              </PropertyGroup>
              <ItemGroup>
                <Reference Include="{server}/*.dll" Exclude="{server}/Tsdb.Server.dll" />
              </ItemGroup>
            </Project>
            """);
        await DotnetCommand.RunAsync(directory.Path, "publish", "-r", RuntimeInformation.RuntimeIdentifier, "-o", directory["out"]);

        (int exitCode, string output) = await ClientProgram.RunAsync(
            directory.Path, "env", [directory["out/native"], "--urls", "http://127.0.0.1:0", "--environment", "Development"]);

        Assert.That(exitCode, Is.Zero, output);
        Assert.That(output, Does.Contain("</html>").And.Contain("\"21.5\"").And.Contain("[\"room\"]"));
    }
}
