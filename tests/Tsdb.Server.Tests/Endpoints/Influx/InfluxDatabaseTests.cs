using Tsdb.Embedded;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Endpoints.Influx;

/// <summary>How the database or bucket of a write is stored.</summary>
public sealed class InfluxDatabaseTests
{
    [Test]
    public async Task Post_SameLineToTwoDatabases_KeepsBothAcrossRestart()
    {
        using var directory = new TemporaryDirectory();
        for (int start = 0; start < 2; start++)
        {
            await using RunningServer server = await RunningServer.StartAsync(("DataDirectory", directory["data"]));
            await server.WriteAsync("/write?db=plant1", $"kiln temp={start}0 {start}000000000");
            await server.WriteAsync("/api/v2/write?bucket=plant2", $"kiln temp={start}1 {start}000000000");
            await server.WriteAsync("/write", $"kiln temp={start}2 {start}000000000");

            Assert.That(
                (await server.GetAsync($"/api/v1/query?query=sort(kiln_temp)&time={start}")).Result,
                Is.EqualTo(
                    $$"""[{"metric":{"__name__":"kiln_temp","db":"plant1"},"value":[{{start}},"{{start * 10}}"]},""" +
                    $$"""{"metric":{"__name__":"kiln_temp","db":"plant2"},"value":[{{start}},"{{(start * 10) + 1}}"]},""" +
                    $$"""{"metric":{"__name__":"kiln_temp"},"value":[{{start}},"{{(start * 10) + 2}}"]}]"""));
        }
    }

    [TestCase("true", true, """["plant1","plant2"]""")]
    [TestCase("auto", true, "[]")]
    [TestCase("false", false, "[]")]
    [TestCase("auto", false, """["plant1","plant2"]""")]
    public async Task Post_OldOrNewDataDirectory_KeepsItsLabelModeUnlessOverridden(string setting, bool isOld, string labels)
    {
        using var directory = new TemporaryDirectory();
        if (isOld)
        {
            // Simulates a data directory that predates Write:AddDatabaseLabel.
            await using TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync(
                directory["data"], new() { Storage = new() { LabelsDatabasesWhenNew = false } });
        }

        await using RunningServer server = await RunningServer.StartAsync(("DataDirectory", directory["data"]), ("Write:AddDatabaseLabel", setting));
        await server.WriteAsync("/write?db=plant1", "m value=1 1000000000");
        await server.WriteAsync("/api/v2/write?bucket=plant2", "m value=1 1000000000");

        Assert.That((await server.GetAsync("/api/v1/label/db/values")).Data.GetRawText(), Is.EqualTo(labels));
    }

    [TestCase("auto")]
    [TestCase("false")]
    public async Task ShowDatabases_AfterRestart_ListsWrittenAndCreatedDatabases(string setting)
    {
        using var directory = new TemporaryDirectory();
        (string, string)[] settings = [("DataDirectory", directory["data"]), ("Write:AddDatabaseLabel", setting)];
        await using (RunningServer server = await RunningServer.StartAsync(settings))
        {
            await server.WriteAsync("/write?db=written", "m value=1");
            await server.WriteAsync("/api/v2/write?bucket=bucket", "m value=1");
            await server.WriteAsync("/write?db=rejected", "nonsense");
            await server.PostFormAsync("/query", ("q", "CREATE DATABASE \"my;\\\"own\\\"\"; CREATE DATABASE created"));
        }

        await using RunningServer again = await RunningServer.StartAsync(settings);
        Response response = await again.GetAsync("/query?q=SHOW%20DATABASES");
        Assert.That(response.Json.GetProperty("results")[0].GetProperty("series")[0].GetProperty("values").GetRawText(), Is.EqualTo(
            """[["bucket"],["created"],["my;\"own\""],["tsdb"],["written"]]"""));
    }

    [Test]
    public async Task Post_ExportOfTwoDatabases_KeepsThemSeparateUnlessRequestSetsDb()
    {
        const string export = "# DML\n# CONTEXT-DATABASE:first\n# CONTEXT-RETENTION-POLICY:autogen\nm v=1 1\n# CONTEXT-DATABASE: second one\r\nm v=2 1\n";
        await using RunningServer server = await RunningServer.StartAsync();

        Assert.That((await server.WriteAsync("/write", export)).Status, Is.EqualTo(204));
        Assert.That((await server.WriteAsync("/write?db=third", export)).Status, Is.EqualTo(204));

        Assert.That((await server.GetAsync("/api/v1/label/db/values")).Data.GetRawText(), Is.EqualTo("""["first","second one","third"]"""));
        Assert.That((await server.GetAsync("/query?q=SHOW%20DATABASES")).Text, Does.Contain("""["first"],["second one"],["third"]"""));
    }
}
