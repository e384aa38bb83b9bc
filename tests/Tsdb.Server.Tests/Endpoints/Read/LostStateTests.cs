using Tsdb.Embedded;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Endpoints.Read;

public sealed class LostStateTests
{
    private static readonly (string File, string Path, bool InBody)[] Reads =
    [
        ("STATE", "/config/v1/rules", false),
        ("STATE", "/config/v1/rules/lost/group", false),
        ("STATE", "/api/v1/rules", true),
        ("STATE", "/api/v1/alerts", true),
        ("STATE", "/api/v1/query?query=push_time_seconds", true),
        ("EXEMPLARS", "/api/v1/query_exemplars?query=up", true),
        ("METADATA", "/api/v1/metadata", true),
        ("SCHEMA", "/api/v1/dashboards", true),
        ("SCHEMA", "/api/v1/dashboards/lost", false),
        ("DATABASES", "/api/v2/buckets", false),
    ];

    [Test]
    public async Task Read_DamagedCheckpoint_WarnsOnlyIfAffected([Values("STATE", "EXEMPLARS", "METADATA", "SCHEMA", "DATABASES")] string name)
    {
        using var directory = new TemporaryDirectory();
        await (await TimeSeriesDatabase.OpenAsync(directory.Path)).DisposeAsync();
        await File.WriteAllTextAsync(directory[name], "not the header of a checkpoint");
        await using RunningServer server = await RunningServer.StartAsync(("DataDirectory", directory.Path), ("Rules:Api", "true"));

        foreach ((string file, string path, bool inBody) in Reads)
        {
            Response response = await server.GetAsync(path);
            Assert.That((Warns(response.Header("Warning")), Warns(response.Text)), Is.EqualTo(file == name ? (true, inBody) : (false, false)), path);
        }

        bool Warns(string? text) => text?.Contains($"{name} was corrupt or missing", StringComparison.Ordinal) == true;
    }

    [Test]
    public async Task Export_AfterALoss_FailsBeforeItsFirstByte([Values("SCHEMA", "wal/0001")] string name)
    {
        using var directory = new TemporaryDirectory();
        await using (RunningServer first = await RunningServer.StartInAsync(directory.Path, "--storage-shard-count", "2"))
        {
            await first.WriteAsync("/write", string.Concat(Enumerable.Range(0, 20).Select(i => $"m,id={i} v=1\n")));
        }

        Array.ForEach(Directory.Exists(directory[name]) ? Directory.GetFiles(directory[name]) : [directory[name]], File.Delete);
        await using RunningServer server = await RunningServer.StartInAsync(directory.Path, "--storage-shard-count", "2");

        foreach (string path in (string[])["export?format=lp", "export?match[]=m_v", "export/csv?match[]=m_v"])
        {
            Response response = await server.GetAsync($"/api/v1/{path}");
            Assert.That($"{response.Status} {response.Text}", Does.StartWith("422 ").And.Contain("tsdb repair"), path);
        }
    }
}
