using System.Text.Json;

namespace Tsdb.Server.Tests.Endpoints.Status;

public sealed class StorageStatusTests
{
    [Test]
    public async Task Get_BeforeAndAfterCompaction_ReportsWalThenBlock()
    {
        await using RunningServer server = await RunningServer.StartAsync();
        await server.WriteAsync("/write?precision=ms", "kept value=1 1000\nkept value=2 2500");
        JsonElement before = (await server.GetAsync("/api/v1/status/storage")).Data;
        Assert.That(before.GetProperty("logBytes").GetInt64(), Is.Positive);
        Assert.That(before.GetProperty("freeBytes").GetInt64(), Is.Positive);

        await server.PostFormAsync("/api/v1/admin/tsdb/compact");
        Directory.CreateDirectory(Path.Combine(server.DataDirectory, "blocks", "tmp-01ARZ3NDEKTSV4RRFFQ69G5FAV"));
        Directory.CreateDirectory(Path.Combine(server.DataDirectory, "blocks", "01ARZ3NDEKTSV4RRFFQ69G5FAW")); // simulates a partially deleted block
        Assert.That(
            (await server.GetAsync("/api/v1/status/storage")).Text,
            Does.Contain("\"minTime\":1000,\"maxTime\":2500,\"series\":1,\"samples\":2,").And.Contain("\"blockCount\":1,\"blocksBeingWritten\":1,"));
    }
}
