using System.CommandLine;
using Tsdb.Metamorphic.Tests.Calls;
using Tsdb.Testing.Files;
using Tsdb.Tool.Verbs;

namespace Tsdb.Metamorphic.Tests.Deployments;

/// <summary>The programs that hold one database, and how its user reaches them. Without overrides, that is one node.</summary>
internal class Deployment(TemporaryDirectory directory) : IAsyncDisposable
{
    /// <summary>The outcome of a change that was not refused.</summary>
    public const string Accepted = "accepted";

    private static readonly SemaphoreSlim Tool = new(1); // it has one console

    private int _restores;

    /// <summary>The nodes that store data. The first may begin with a directory that has some.</summary>
    public List<Node> Nodes { get; } = [];

    protected TemporaryDirectory Directory => directory;

    public static Deployment Create(Layout layout, Tuning tuning)
    {
        var directory = new TemporaryDirectory();
        string data = directory["data"];
        return layout switch
        {
            Layout.Server => new Deployment(directory) { Nodes = { new ServerNode(data, tuning) } },
            Layout.Library => new Deployment(directory) { Nodes = { new LibraryNode(data, tuning) } },
            Layout.Replicas or Layout.ShardGroups => new ClusterDeployment(directory, tuning, isSharded: layout == Layout.ShardGroups),
            Layout.Tier => new Deployment(directory)
            {
                Nodes = { new ServerNode(data, tuning, "--storage-tier-url", System.IO.Directory.CreateDirectory(directory["tier"]).FullName) },
            },
            Layout.Tenant => new TenantDeployment(directory) { Nodes = { new ServerNode(data, tuning) } },
            Layout.Scope => new ScopedDeployment(directory) { Nodes = { new ServerNode(data, tuning) } },
            Layout.Forwarded => new ForwardedDeployment(directory, tuning),
            _ => new ReadOnlyDeployment(directory, tuning),
        };
    }

    public virtual async Task StartAsync()
    {
        foreach (Node node in Nodes)
        {
            await node.StartAsync();
        }

        await WaitUntilReadyAsync();
    }

    /// <summary>Returns the operator of a node.</summary>
    public virtual Caller OperatorOf(Node node) => node.Caller;

    /// <summary>Makes a change, and returns its outcome.</summary>
    /// <param name="change">Sends it.</param>
    /// <param name="onlyWrites">False if it deletes or defines something.</param>
    public virtual Task<string> ChangeAsync(Func<Caller, Task<string>> change, bool onlyWrites) => change(Nodes[0].Caller);

    /// <summary>Returns a user who sees all changes that have returned.</summary>
    public virtual Task<Caller> ReaderAsync() => Task.FromResult(Nodes[0].Caller);

    public virtual async Task RestartAsync(Node node, bool crashes)
    {
        await (crashes ? node.CrashAsync() : node.StopAsync());
        await node.StartAsync();
        await WaitUntilReadyAsync();
    }

    /// <summary>Replaces the data with its backup.</summary>
    public virtual async Task RestoreAsync(Node node) => await RestoreAsync(node, await SnapshotAsync(node));

    public virtual async ValueTask DisposeAsync()
    {
        await Task.WhenAll(Nodes.Select(node => node.StopAsync()));
        directory.Dispose();
    }

    protected virtual Task WaitUntilReadyAsync() =>
        Task.WhenAll(Nodes.OfType<ServerNode>().Select(node => node.Caller.RequireAsync(Request.Get("/-/ready"))));

    protected async Task<string> SnapshotAsync(Node node) =>
        Path.Combine(node.Directory, "snapshots", $"{(await OperatorOf(node).DataAsync(Request.Post("/api/v1/admin/tsdb/snapshot"))).GetProperty("name")}");

    protected async Task RestoreAsync(Node node, string snapshot)
    {
        await node.StopAsync();
        node.Directory = await BackUpAndRestoreAsync(snapshot);
        await node.StartAsync();
        await WaitUntilReadyAsync();
    }

    /// <summary>Returns the restored directory. All backups share a destination, so that they reuse the parts of earlier ones.</summary>
    protected async Task<string> BackUpAndRestoreAsync(string snapshot)
    {
        string name = $"restored{++_restores}";
        await RunToolAsync("backup", snapshot, directory["backups"], "--source", name);
        await RunToolAsync("restore", directory["backups"], directory[name], "--source", name);
        return directory[name];
    }

    private static async Task RunToolAsync(params string[] arguments)
    {
        await Tool.WaitAsync();
        try
        {
            var inProcess = new InvocationConfiguration { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null };
            if (await CommandTree.Create().Parse(arguments).InvokeAsync(inProcess) is not 0 and int exitCode)
            {
                throw new InvalidOperationException($"tsdb {arguments[0]} exited with {exitCode}.");
            }
        }
        finally
        {
            Tool.Release();
        }
    }
}
