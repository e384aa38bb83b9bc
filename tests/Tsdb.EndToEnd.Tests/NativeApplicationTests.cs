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
        builder.Services.AddTimeSeriesDatabase(o => o.DataDirectory = "data")
            .AddTsdbMetrics(o => (o.Interval, o.ConfigureProvider) = (TimeSpan.FromMilliseconds(100), _ => { }));
        await using var app = builder.Build();
        app.MapTsdb("/tsdb").AllowAnonymous();
        await app.StartAsync();
        app.Services.GetRequiredService<Tsdb.Embedded.TimeSeriesDatabase>().WriteLineProtocol("room value=21.5 1700000000000000000"u8);
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new Uri(app.Urls.First() + "/tsdb/") };
        foreach (string path in new[] { "", "api/v1/query?query=room&time=1700000001", "query?db=tsdb&q=SHOW+MEASUREMENTS", "api/v1/dashboards" })
        {
            Console.WriteLine(await client.GetStringAsync(path));
        }

        var db = app.Services.GetRequiredService<Tsdb.ITsdb>();
        db.WriteRecord(new Trade("ACME", DateTimeOffset.UtcNow, 9007199254740993, null));
        await foreach (Trade trade in db.QueryRecordsAsync<Trade>("SELECT * FROM trade"))
        {
            Console.WriteLine($"{trade.Symbol} {trade.Id} {trade.Price is null}");
        }

        var parameters = Tsdb.TsdbParameters.From(new { symbol = "ACME" });
        Console.WriteLine($"SQL {(await db.QuerySqlAsync<Trade>("SELECT * FROM trade WHERE symbol = $symbol", parameters).SingleAsync()).Id}");

        using var meter = new System.Diagnostics.Metrics.Meter("Shop");
        meter.CreateHistogram<double>("pay", "s").Record(0.02);
        while ((await db.QueryAsync("pay_seconds_count")).Series.Count == 0)
        {
            await Task.Delay(100);
        }

        Console.WriteLine(await db.QueryAsync("pay_seconds_bucket{le='0.025'}"));
        await app.StopAsync();

        record struct Trade([property: Tsdb.TsdbTag] string Symbol, DateTimeOffset Time, long Id, double? Price);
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
                <TargetFramework>net11.0</TargetFramework>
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
        Assert.That(output, Does.Contain("ACME 9007199254740993 True").And.Contain("SQL 9007199254740993").And.Contain("le=\"0.025\""));
    }
}
