using System.Text.Json;
using Tsdb.Client;
using Tsdb.Model.Errors;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>A corrupt block or tombstone file produces a log message, a metric, and warnings on partial results. Intact data is still served.</summary>
public sealed class CorruptBlockTests
{
    private TemporaryDirectory _directory = null!;

    [SetUp]
    public void CreateDirectory() => _directory = new TemporaryDirectory();

    [TearDown]
    public void DeleteDirectory() => _directory.Dispose();

    [Test]
    public async Task Query_CorruptChunk_FailsOrReturnsIntactSeriesWithWarning()
    {
        string block = await WriteBlockAsync();
        Flip(Path.Combine(block, "chunks.dat"), 94); // the first series' values; the timestamps before them are shared by all series

        await using ServerProcess server = await ServerProcess.StartAsync(_directory["data"]);
        JsonElement body = await GetAsync(server, "/api/v1/query?query=count_over_time(kept[1m])&time=10&partial=allow");
        Assert.That(body.GetProperty("data").GetProperty("result").GetArrayLength(), Is.EqualTo(3));
        Assert.That(
            body.GetProperty("warnings")[0].GetString(), Does.Match(" samples are missing: up to 5 samples of kept{i=\"0\"} from .* is corrupt$"));
        await server.WaitForLogAsync($"{Path.Combine(block, "chunks.dat")} is corrupt at byte ");
        Assert.That(
            await server.Client.GetStringAsync("/metrics"), Does.Match($"(?m)^storage_damaged_samples{{.*block=\"{Path.GetFileName(block)}\".*}} 5$"));

        await using ITsdb strict = new TsdbClient(new TsdbClientOptions { Endpoints = [server.Client.BaseAddress!] });
        await using ITsdb lenient = new TsdbClient(new TsdbClientOptions { Endpoints = [server.Client.BaseAddress!], AllowPartialResults = true });
        Func<ITsdb, Task<IReadOnlyList<string>>>[] reads =
        [
            async db => (await db.QueryAsync("kept", DateTimeOffset.UnixEpoch.AddSeconds(10))).Warnings,
            async db => (await db.QueryInfluxQLAsync("SELECT value FROM kept")).Warnings,
            async db => (await db.QuerySqlAsync("SELECT value FROM kept")).Warnings,
        ];
        foreach (Func<ITsdb, Task<IReadOnlyList<string>>> read in reads)
        {
            Assert.That((await Assert.CatchAsync<TsdbException>(() => read(strict)))!.ErrorCode, Is.EqualTo(TsdbErrorCode.CorruptData));
            Assert.That(await read(lenient), Has.One.Contain("samples are missing"));
        }

        body = await GetAsync(server, "/api/v1/series?match[]=kept");
        Assert.That(body.GetProperty("data").GetArrayLength(), Is.EqualTo(4), "no chunk is read");
        body = await GetAsync(server, "/api/v1/label/i/values");
        Assert.That(body.GetProperty("data").GetArrayLength(), Is.EqualTo(4), "the index is intact");
    }

    // Linux reports a page beyond the end of a mapped file like a bad sector, with SIGBUS.
    [Test]
    [Platform("Linux")]
    public async Task Query_UnreadablePage_WarnsAndTheProcessSurvives()
    {
        string block = await WriteBlockAsync();
        await using ServerProcess server = await ServerProcess.StartAsync(_directory["data"]);
        await new FileStream(Path.Combine(block, "chunks.dat"), FileMode.Truncate, FileAccess.Write, FileShare.ReadWrite).DisposeAsync();

        JsonElement body = await GetAsync(server, "/api/v1/query?query=kept[1m]&time=10&partial=allow");

        Assert.That(body.GetProperty("warnings")[0].GetString(), Does.Contain("samples are missing"));
        Assert.That(await server.WriteAsync("later value=1"), Is.EqualTo(204));
    }

    [Test]
    public async Task Start_CorruptTombstones_KeepsDeletionsAndLogsCorruption()
    {
        await WriteBlockAsync();
        await using (ServerProcess server = await ServerProcess.StartAsync(_directory["data"]))
        {
            using HttpResponseMessage response = await server.Client.PostAsync("/api/v1/admin/tsdb/delete_series?match[]=kept{i=\"2\"}", null);
            response.EnsureSuccessStatusCode();
            await server.KillAsync();
        }

        string tombstones = Path.Combine(_directory["data"], "TOMBSTONES");
        Flip(tombstones, 30);

        await using ServerProcess again = await ServerProcess.StartAsync(_directory["data"]);
        Assert.That(await again.QueryNumberAsync("sum(count_over_time(kept[1m]))", 10), Is.EqualTo(15));
        await again.WaitForLogAsync($"{tombstones} is corrupt at byte 16");
        Assert.That(await again.Client.GetStringAsync("/metrics"), Does.Match("(?m)^storage_tombstone_repairs(_total)?({.*})? 1( |$)"));
    }

    private static async Task<JsonElement> GetAsync(ServerProcess server, string path)
    {
        using HttpResponseMessage response = await server.Client.GetAsync(path);
        string text = await response.Content.ReadAsStringAsync();
        Assert.That(response.IsSuccessStatusCode, Is.True, text);
        return JsonElement.Parse(text);
    }

    private static void Flip(string path, int offset)
    {
        byte[] bytes = File.ReadAllBytes(path);
        bytes[offset] ^= 0x10;
        File.WriteAllBytes(path, bytes);
    }

    // Writes 4 series of 5 samples each to one compacted block, and returns its directory.
    private async Task<string> WriteBlockAsync()
    {
        await using ServerProcess server = await ServerProcess.StartAsync(_directory["data"]);
        for (int second = 0; second < 5; second++)
        {
            string lines = string.Join('\n', Enumerable.Range(0, 4).Select(i => $"kept,i={i} value={i * second} {second}000000000"));
            Assert.That(await server.WriteAsync(lines), Is.EqualTo(204));
        }

        using HttpResponseMessage response = await server.Client.PostAsync("/api/v1/admin/tsdb/compact", null);
        response.EnsureSuccessStatusCode();
        await server.TerminateAsync();
        await server.WaitForExitAsync();
        return Directory.GetDirectories(Path.Combine(_directory["data"], "blocks")).Single();
    }
}
