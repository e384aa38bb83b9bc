using Tsdb.EndToEnd.Tests.Sharding;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>A mistyped retention, as an operator sees it.</summary>
public sealed class RetentionGraceTests
{
    private const string Export = "GET /api/v1/export?match[]=power";

    [Test]
    public async Task ShortenedRetention_IsReportedAndCanBeUndone_UntilItIsApplied()
    {
        using var directory = new TemporaryDirectory();
        await using (ServerProcess first = await ServerProcess.StartAsync(directory["data"], "--storage-retention", "5y"))
        {
            long old = TimeProvider.System.GetUtcNow().AddDays(-400).ToUnixTimeSeconds();
            using var lines = new StringContent($"power value=1 {old}\npower value=2 {old + 1}\n");
            await first.SendAsync("POST /write?precision=s", lines);
        }

        await using (ServerProcess typo = await ServerProcess.StartAsync(directory["data"], "--storage-retention", "5d"))
        {
            await typo.SendAsync("POST /api/v1/admin/tsdb/compact");
            Assert.That(await typo.SendAsync(Export), Is.Empty);
            Assert.That(await ToolAsync("status", typo), Does.Contain("affects about 2 samples").And.Contain("the retention or its rules"));
            Assert.That(await typo.SendAsync("GET /metrics"), Does.Match(@"\nstorage_retention_grace_samples\S* 2\b"));
        }

        await using ServerProcess server = await ServerProcess.StartAsync(directory["data"], "--storage-retention", "5y");
        Assert.That(await server.SendAsync(Export), Does.Contain("[1,2]"));

        await server.SendAsync("PUT /api/v1/admin/tenants?name=default&retention=5d");
        Assert.That(await ToolAsync("apply", server), Does.Contain("about 2 samples"));
        await server.SendAsync("PUT /api/v1/admin/tenants?name=default&retention=none");
        Assert.That(await server.SendAsync(Export), Is.Empty);

        using var line = new StringContent("sold value=1 1700000000");
        await server.SendAsync("POST /api/v1/admin/tenants?name=shop");
        await server.SendAsync("POST /write?precision=s&tenant=shop", line);
        await server.SendAsync("PUT /api/v1/admin/tenants?name=shop&retention=5d");
        Assert.That(await server.SendAsync("GET /api/v1/status/retention"), Does.Contain("the retention of tenant shop"));

        Task<string> ToolAsync(string verb, ServerProcess target) => DotnetCommand.RunAsync(
            directory.Path, [RepositoryPaths.ProgramOf("tools/Tsdb.Tool", "tsdb.dll"), "retention", verb, "--server", $"{target.Client.BaseAddress}"]);
    }
}
