using Microsoft.Extensions.DependencyInjection;
using Tsdb.AspNetCore.Queries;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Queries;

/// <summary>Reads that evaluate no expression need a query slot too.</summary>
public sealed class ReadAdmissionTests
{
    [TestCase("/api/v1/export?match[]=m")]
    [TestCase("/api/v1/export?format=lp")]
    [TestCase("/api/v1/export/csv?match[]=m")]
    [TestCase("/api/v1/query_exemplars?query=m")]
    public async Task Read_OnlySlotIsTaken_WaitsForIt(string path)
    {
        await using RunningServer server = await RunningServer.StartAsync(("Query:MaxConcurrency", "1"));
        await server.WriteAsync("/write?db=d", "m value=1");
        ActiveQueries active = server.Services.GetRequiredService<ActiveQueries>();
        using var release = new ManualResetEventSlim();
        Task<int> holder = QueryHarness.RunAsync(server.Services.GetRequiredService<QueryGate>(), Hold, timeout: null, CancellationToken.None);

        Task<Response> read = server.GetAsync(path);
        await Eventually.HoldsAsync(
            () => Task.FromResult(read.IsCompleted || active.List() is [_, { State: QueryState.Waiting }]), Eventually.MaxWait, () => "It is not listed.");
        bool hasWaited = !read.IsCompleted;
        release.Set();
        await holder;

        Assert.That((hasWaited, (await read).Status), Is.EqualTo((true, 200)));

        int Hold(CancellationToken stop)
        {
            release.Wait(stop);
            return 0;
        }
    }
}
