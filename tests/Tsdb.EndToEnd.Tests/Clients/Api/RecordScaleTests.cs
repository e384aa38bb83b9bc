using InfluxDB.Client;
using InfluxDB.Client.Core;
using Tsdb.Client;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using WritePrecision = InfluxDB.Client.Api.Domain.WritePrecision;

namespace Tsdb.EndToEnd.Tests.Clients.Api;

/// <summary>The CPU time of writing records, and the memory of reading them.</summary>
[NonParallelizable]
public sealed class RecordScaleTests
{
    private const int Records = 200_000;
    private const int InfluxBatch = 5000; // the size that InfluxDB recommends
    private const int WarmUpRounds = 4;
    private const int Rounds = 5;

    private const string ReadingProgram = """
        using Tsdb;

        await using ITsdb db = args[0].StartsWith("http") ? new Tsdb.Client.TsdbClient(args[0]) : await Tsdb.Embedded.TimeSeriesDatabase.OpenAsync(args[0]);
        string[] names = [.. Enumerable.Range(0, 100).Select(i => $"name-{i}")];
        var start = new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
        for (int i = 0; i < 10_000_000; i++)
        {
            db.WriteRecord(RecordAt(i));
            if (i % 100_000 == 0) await db.SyncAsync();
        }

        int count = 0;
        await foreach (Reading reading in db.QueryRecordsAsync<Reading>("SELECT * FROM reading"))
        {
            if (reading != RecordAt(count++)) throw new InvalidDataException($"{reading}");
        }

        Console.WriteLine($"{count} records, heap limit {GC.GetGCMemoryInfo().TotalAvailableMemoryBytes >> 20} MiB");

        Reading RecordAt(int i) => new(names[i % 100], start.AddMilliseconds(i), i / 4.0, i, i % 3 == 0, names[i % 7]);

        record Reading([property: TsdbTag] string Host, DateTimeOffset Time, double Load, long Count, bool IsUp, string State);
        """;

    [Test]
    public async Task WriteRecord_BesideInfluxDbClient_IsFiveTimesAsEfficient()
    {
        LongForm.Require();
        var start = new DateTime(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc);
        string[] hosts = [.. Enumerable.Range(0, 1000).Select(i => $"host-{i}")];
        Reading[] readings =
        [
            .. Enumerable.Range(0, Records).Select(i => new Reading(
                hosts[i % hosts.Length], "eu-west", start.AddSeconds(i / hosts.Length), i % 2 == 0 ? Math.Sin(i) * 1000 : i / 100.0, i, i % 3 == 0, "running")),
        ];
        await using var client = new TsdbClient(SharedServer.Address);
        using var influx = new InfluxDBClient(SharedServer.Address, "any token");
        List<double> ours = [], theirs = [];
        for (int round = 0; round < WarmUpRounds + Rounds; round++)
        {
            ours.Add(await MeasureAsync(client, $"typed_ours_{round}", async database =>
            {
                Array.ForEach(readings, reading => client.WriteRecord(reading, database));
                await client.SyncAsync();
            }));
            theirs.Add(await MeasureAsync(client, $"typed_theirs_{round}", async database =>
            {
                foreach (Reading[] batch in readings.Chunk(InfluxBatch))
                {
                    await influx.GetWriteApiAsync().WriteMeasurementsAsync(batch, WritePrecision.Ns, database, "home");
                }
            }));
        }

        TestContext.Out.WriteLine(
            $"Records per client CPU second: Tsdb.Client {Median(ours):N0}; InfluxDB.Client {Median(theirs):N0} ({Median(ours) / Median(theirs):F1} times).");
        Assert.That(Median(ours) / Median(theirs), Is.GreaterThanOrEqualTo(5));

        static double Median(List<double> rates) => rates.Skip(WarmUpRounds).Order().ElementAt(Rounds / 2);
    }

    [TestCase("embedded")]
    [TestCase("client")]
    public async Task QueryRecords_TenMillion_FitIn256MiB(string implementation)
    {
        LongForm.Require();
        using var directory = new TemporaryDirectory();
        Directory.CreateDirectory(directory["program"]);
        await File.WriteAllTextAsync(Path.Combine(directory["program"], "Program.cs"), ReadingProgram);
        await File.WriteAllTextAsync(Path.Combine(directory["program"], "reader.csproj"), $"""
            <Project Sdk="Microsoft.NET.Sdk.Web">
              <PropertyGroup>
                <TargetFramework>net11.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <InvariantGlobalization>true</InvariantGlobalization>
                <ServerGarbageCollection>false</ServerGarbageCollection>
                <GenerateDependencyFile>false</GenerateDependencyFile>
              </PropertyGroup>
              <ItemGroup>
                <Reference Include="{typeof(TsdbClient).Assembly.Location};{typeof(Embedded.TimeSeriesDatabase).Assembly.Location}" />
                <Reference Include="{typeof(ITsdb).Assembly.Location}" />
              </ItemGroup>
            </Project>
            """);
        await DotnetCommand.RunAsync(directory["program"], "build", "-c", "Release", "-o", directory["out"]);
        await using ServerProcess? server = implementation == "client" ? await ServerProcess.StartAsync(directory["data"], "--query-timeout", "30m") : null;

        string output = await DotnetCommand.RunAsync(
            directory["out"], new Dictionary<string, string> { ["DOTNET_GCHeapHardLimit"] = "0x10000000" },
            "reader.dll", server?.Client.BaseAddress!.ToString() ?? directory["data"]);

        Assert.That(output.Trim(), Is.EqualTo("10000000 records, heap limit 256 MiB"));
    }

    private static async Task<double> MeasureAsync(TsdbClient client, string database, Func<string, Task> write)
    {
        GC.Collect();
        TimeSpan before = Environment.CpuUsage.TotalTime;
        await write(database);
        double rate = Records / (Environment.CpuUsage.TotalTime - before).TotalSeconds;
        TsdbTableResult counts = await client.QueryInfluxQLAsync("SELECT count(*) FROM reading", database: database);
        Assert.That(counts.Tables.Single().Rows.Single().Skip(1), Is.EqualTo(Enumerable.Repeat(Records, 4)));
        return rate;
    }

    [Measurement("reading")]
    public sealed record Reading(
        [property: TsdbTag, Column("host", IsTag = true)] string Host,
        [property: TsdbTag, Column("region", IsTag = true)] string Region,
        [property: Column(IsTimestamp = true)] DateTime Time,
        [property: Column("load")] double Load,
        [property: Column("count")] long Count,
        [property: Column("is_up")] bool IsUp,
        [property: Column("state")] string State);
}
