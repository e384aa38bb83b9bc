using Tsdb.Testing.Files;
using Tsdb.Testing.Influx;

namespace Tsdb.Server.Tests.Conformance;

/// <summary>The responses recorded from InfluxDB. Cases that change data get a flush or a restart before each of their steps.</summary>
public sealed class InfluxQLConformanceTests
{
    [TestCaseSource(typeof(BatchSizes), nameof(BatchSizes.Of), new object[] { 1 })]
    public Task RecordedCases_FromMemtables_Match(int batchRows) => LoadAndAssertAsync(fromBlocks: false, batchRows);

    [TestCaseSource(typeof(BatchSizes), nameof(BatchSizes.Of), new object[] { 3 })]
    public Task RecordedCases_FromBlocks_Match(int batchRows) => LoadAndAssertAsync(fromBlocks: true, batchRows);

    [TestCaseSource(typeof(BatchSizes), nameof(BatchSizes.Of), new object[] { 4096 })]
    public async Task RecordedCases_AfterRestart_Match(int batchRows)
    {
        var cases = new RecordedInfluxCases();
        using var directory = new TemporaryDirectory();
        RunningServer server = await RunningServer.StartAsync(("DataDirectory", directory["data"]), Setting(batchRows));
        try
        {
            await cases.LoadAsync(server.Client);
            await AssertAllMatchAsync(cases, async () =>
            {
                await server.DisposeAsync();
                server = await RunningServer.StartAsync(("DataDirectory", directory["data"]), Setting(batchRows));
                return server.Client;
            });
        }
        finally
        {
            await server.DisposeAsync();
        }
    }

    [TestCaseSource(typeof(BatchSizes), nameof(BatchSizes.Of), new object[] { 3 })]
    public async Task RecordedCases_ExportedAndImported_Match(int batchRows)
    {
        var cases = new RecordedInfluxCases();
        await using RunningServer source = await RunningServer.StartAsync(Setting(batchRows));
        await using RunningServer target = await RunningServer.StartAsync(Setting(batchRows));
        await cases.LoadAsync(source.Client);

        Response export = await source.GetAsync("/api/v1/export?format=lp");
        Response import = await target.WriteAsync("/write", export.Text);

        Assert.That((export.Status, import.Status), Is.EqualTo((200, 204)), import.Text);
        await AssertAllMatchAsync(cases, () => Task.FromResult(target.Client));
    }

    private static (string Key, string Value) Setting(int batchRows) => ("Query:BatchRows", $"{batchRows}");

    private static async Task LoadAndAssertAsync(bool fromBlocks, int batchRows)
    {
        var cases = new RecordedInfluxCases();
        await using RunningServer server = await RunningServer.StartAsync(Setting(batchRows));
        await cases.LoadAsync(server.Client);

        await AssertAllMatchAsync(cases, async () =>
        {
            if (fromBlocks)
            {
                Assert.That((await server.PostFormAsync("/api/v1/admin/tsdb/compact")).Status, Is.EqualTo(204));
            }

            Assert.That((await server.GetAsync("/api/v1/status/storage")).Data.GetProperty("blocks").GetArrayLength() > 0, Is.EqualTo(fromBlocks));
            return server.Client;
        });
    }

    private static async Task AssertAllMatchAsync(RecordedInfluxCases cases, Func<Task<HttpClient>> beginRound)
    {
        string differences = await cases.RunAsync(beginRound);
        Assert.That(differences.Length, Is.Zero, differences);
    }
}
