using System.Globalization;
using System.Text.Json;
using Tsdb.Differential.Tests.Data;
using Tsdb.Differential.Tests.Querying;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Differential.Tests;

/// <summary>TsdbServer and Prometheus 3.5, loaded with the same data.</summary>
internal sealed class DatabasePair : IAsyncDisposable
{
    private const string Version = "3.5";

    private readonly TemporaryDirectory _directory;
    private readonly ServerProcess _server;
    private readonly PeerProcess _prometheus;

    private DatabasePair(TemporaryDirectory directory, ServerProcess server, PeerProcess prometheus)
    {
        _directory = directory;
        _server = server;
        _prometheus = prometheus;
    }

    /// <summary>Starts both and writes the data to both. Skips the current test if there is no Prometheus 3.5.</summary>
    public static Task<DatabasePair> StartAsync(IReadOnlyList<DataSeries> data) => StartAsync(RemoteWriteSender.MessagesOf(data));

    /// <summary>Starts both servers and sends each remote write 1.0 message to both, in order.</summary>
    public static async Task<DatabasePair> StartAsync(IEnumerable<byte[]> messages)
    {
        if (!PeerProcess.TryFind("prometheus", out string? path))
        {
            throw new IgnoreException("prometheus was not found on the PATH or in TSDB_PEERS_DIR. See tests/README.md to install it.");
        }

        var directory = new TemporaryDirectory();
        await File.WriteAllTextAsync(directory["prometheus.yml"], "global: {}\n");
        int port = PeerProcess.FreePort();
        PeerProcess prometheus = await PeerProcess.StartAsync(
            path, port, "/-/ready",
            $"--config.file={directory["prometheus.yml"]}", $"--storage.tsdb.path={directory["prometheus"]}", "--storage.tsdb.retention.time=100y",
            string.Create(CultureInfo.InvariantCulture, $"--web.listen-address=127.0.0.1:{port}"),
            "--enable-feature=promql-experimental-functions,native-histograms", "--web.enable-remote-write-receiver");
        var pair = new DatabasePair(directory, await ServerProcess.StartAsync(directory["server"]), prometheus);
        if (await pair.PrometheusVersionAsync() is var version && !version.StartsWith($"{Version}.", StringComparison.Ordinal))
        {
            await pair.DisposeAsync();
            throw new IgnoreException($"Found prometheus {version}, but these tests require {Version}.");
        }

        await RemoteWriteSender.SendAsync(messages, pair._server.Client, prometheus.Client);
        return pair;
    }

    /// <summary>Sends a query to both servers.</summary>
    public async Task<(QueryResponse Ours, QueryResponse Theirs)> QueryAsync(QueryRequest request)
    {
        Task<QueryResponse> theirs = request.SendAsync(_prometheus.Client);
        return (await request.SendAsync(_server.Client), await theirs);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        await _prometheus.DisposeAsync();
        _directory.Dispose();
    }

    private async Task<string> PrometheusVersionAsync()
    {
        using JsonDocument build = JsonDocument.Parse(await _prometheus.Client.GetStringAsync("/api/v1/status/buildinfo"));
        return build.RootElement.GetProperty("data").GetProperty("version").GetString()!;
    }
}
