using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.Storage.Files;
using Tsdb.Testing.Files;

namespace Tsdb.Cluster.Tests;

/// <summary>Runs in-process nodes over real sockets, each with its own data directory. Disposal stops those still running.</summary>
internal sealed class ClusterFixture : IAsyncDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly List<ClusterNode> _nodes = [];

    /// <summary>Returns a node's data directory.</summary>
    public string DirectoryOf(string name) => _directory[name];

    /// <summary>Starts a node, on a free port by default.</summary>
    public async Task<ClusterNode> StartAsync(string name, Uri? follow = null, string? token = null, int port = 0, string? secret = null)
    {
        var options = new ClusterOptions
        {
            DataDirectory = DirectoryOf(name),
            Listen = new IPEndPoint(IPAddress.Loopback, port),
            Follow = follow,
            Token = token,
            JoinSecret = secret,
            Version = "1.2.3",
        };
        ClusterNode node = await ClusterNode.OpenAsync(options, PhysicalFileSystem.Instance, TimeProvider.System, NullLoggerFactory.Instance);
        _nodes.Add(node);
        node.Local.ClientAddress = new Uri("http://127.0.0.1:9201");
        await node.StartAsync();
        return node;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (ClusterNode node in Enumerable.Reverse(_nodes))
        {
            await node.DisposeAsync();
        }

        _directory.Dispose();
    }
}
