using Microsoft.Extensions.DependencyInjection;
using Tsdb.Model.Files;
using Tsdb.Server.Clustering;
using Tsdb.Server.Hosting;
using Tsdb.Server.Push;
using Tsdb.Server.Tenants;
using Tsdb.Storage.Files;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Clustering;

/// <summary>An in-process server with a real cluster port and a <see cref="ScriptedRole"/>. Nothing is replicated.</summary>
internal sealed record ScriptedNode(RunningServer Server, ScriptedRole Role, FaultyFileSystem Disk) : IAsyncDisposable
{
    /// <summary>The node's cluster address.</summary>
    public Uri Address => Runtime.Node.Local.ClusterAddress!;

    public NodeRuntime Runtime => Server.Services.GetRequiredService<NodeRuntime>();

    /// <summary>The sample count in the default tenant's usage on this node.</summary>
    public long CountedSamples => Server.Services.GetRequiredService<TenantTable>().Default.Usage.Samples;

    /// <summary>Starts the first node, as the primary.</summary>
    public static Task<ScriptedNode> StartAsync(params (string, string)[] settings) =>
        StartAsync(new ScriptedRole(hasSamples: true), [("Cluster:Init", "true"), .. settings]);

    /// <summary>Starts another node, whose primary is this one.</summary>
    public Task<ScriptedNode> AddAsync(bool hasSamples, params (string, string)[] settings)
    {
        Uri primary = Address;
        return StartAsync(
            new ScriptedRole(hasSamples) { FindPrimary = () => primary },
            [("Cluster:Join", primary.Authority), ("Cluster:Token", Runtime.Node.CreateToken()), .. settings]);
    }

    /// <summary>Returns the timestamps of a metric's samples on this node, in milliseconds.</summary>
    public async Task<long[]> TimestampsAsync(string metric) =>
        [.. (await Server.GetAsync($"/api/v1/export/csv?match[]={metric}&format=__timestamp__:unix_ms")).Text
            .Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(long.Parse)];

    /// <summary>Waits for several more primary lookups, which show that a request is being retried.</summary>
    public Task AwaitRetriesAsync()
    {
        int enough = Role.Lookups + 4;
        return Eventually.HoldsAsync(() => Task.FromResult(Role.Lookups >= enough), Eventually.MaxWait, () => "The request is not retried.");
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        Disk.IsFull = false;
        return Server.DisposeAsync();
    }

    private static async Task<ScriptedNode> StartAsync(ScriptedRole role, (string, string)[] settings)
    {
        var disk = new FaultyFileSystem(PhysicalFileSystem.Instance);
        RunningServer server = await RunningServer.StartAsync(
            services => services.AddSingleton<IFileSystem>(disk)
                .Remove(services.Single(service => service.ImplementationType == typeof(PushRepeater))), // it also looks up the primary
            services => services.GetRequiredService<NodeRuntime>().StartAsync(_ => role),
            [("Cluster:Listen", "127.0.0.1:0"), .. settings]);
        await server.Services.GetRequiredService<DatabaseHost>().WhenReady;
        return new ScriptedNode(server, role, disk);
    }
}
