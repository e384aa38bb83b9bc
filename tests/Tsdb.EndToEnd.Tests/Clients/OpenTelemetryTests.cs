using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Clients;

/// <summary>Programs that use the OpenTelemetry SDKs with default settings export to a server on the default OTLP ports.</summary>
/// <remarks>
/// Only one process can bind the default ports, so the server and the programs run in a private network namespace. If none can be created, the server binds the
/// host's ports, and the test is skipped if they are in use: the programs would export to the other process.
/// </remarks>
public sealed class OpenTelemetryTests
{
    private readonly TemporaryDirectory _directory = new();
    private PrivateNetwork? _network;
    private ServerProcess _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _network = PrivateNetwork.TryCreate(1, out _);
        ServerEnvironment? environment = _network is null ? null : new ServerEnvironment(_network.CommandOf(1), _directory["socket"]);
        _server = await ServerProcess.StartAsync(environment, _directory["data"], "--otlp-listen", "127.0.0.1:4317");
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _server.DisposeAsync();
        _network?.Dispose();
        _directory.Dispose();
    }

    [Test]
    public async Task Export_DotnetSdk_MetricsAreStoredAtExit()
    {
        await RequirePortAsync("gRPC");
        await RunAsync("dotnet", RepositoryPaths.ProgramOf("tools/OpenTelemetrySample", "OpenTelemetrySample.dll"));
        Assert.That(await QueryAsync("shop_orders_total{job=\"shop\",drink=\"tea\"}"), Is.EqualTo(3));
        Assert.That(await QueryAsync("shop_wait_seconds_sum{job=\"shop\"}"), Is.EqualTo(0.7));
    }

    [Test]
    public async Task Export_NodeSdk_MetricsAreStoredAtExit()
    {
        LongForm.Require();
        ClientProgram.Require("node", "npm");
        await RequirePortAsync("HTTP");
        await ClientProgram.InstallNodeAsync("Node", _directory.Path);
        await RunAsync("node", "program.mjs");
        Assert.That(await QueryAsync("till_orders_total{job=\"till\",drink=\"tea\"}"), Is.EqualTo(3));
        Assert.That(await QueryAsync("till_wait_seconds_sum{job=\"till\"}"), Is.EqualTo(0.7));
    }

    private Task<double> QueryAsync(string query) => _server.QueryNumberAsync(query, TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds() / 1000.0);

    // Skips the test unless the server log shows that the default port was bound.
    private async Task RequirePortAsync(string protocol)
    {
        bool hasPort = false;
        await Eventually.HoldsAsync(
            () => Task.FromResult((hasPort = Logged($"Listening for OTLP/{protocol} metrics")) || Logged($"OTLP/{protocol} receiver disabled")),
            Eventually.MaxWait,
            () => _server.Output);
        if (!hasPort)
        {
            throw new IgnoreException($"The default OTLP/{protocol} port is in use by another process.");
        }

        bool Logged(string text) => _server.Output.Contains(text, StringComparison.Ordinal);
    }

    private async Task RunAsync(params string[] command)
    {
        string[] all = [.. _network?.CommandOf(1) ?? [], .. command];
        Assert.That(await ClientProgram.RunAsync(_directory.Path, all[0], all[1..]), Is.EqualTo((0, "")));
    }
}
