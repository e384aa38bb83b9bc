using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Clients;

/// <summary>Programs with OpenTelemetry's SDKs, and no setting anywhere, beside a server that has none either.</summary>
/// <remarks>
/// One server of a machine has the ports they send to, so these programs and their server have a network of their own. Where none can be made, the server asks
/// for the machine's ports, and the test is skipped when another program has them: the programs would send to that one.
/// </remarks>
public sealed class OpenTelemetryTests
{
    private readonly TemporaryDirectory _folder = new();
    private PrivateNetwork? _network;
    private ServerProcess _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _network = PrivateNetwork.TryCreate(1, out _);
        ServerPlace? place = _network is null ? null : new ServerPlace(_network.CommandOf(1), _folder["socket"]);
        _server = await ServerProcess.StartAsync(place, _folder["data"], "--otlp-listen", "127.0.0.1:4317");
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _server.DisposeAsync();
        _network?.Dispose();
        _folder.Dispose();
    }

    [Test]
    public async Task Run_ProgramOfDotnet_ItsMetricsAreThereWhenItEnds()
    {
        await RequirePortAsync("gRPC");
        await RunAsync("dotnet", RepositoryPaths.ProgramOf("tools/OpenTelemetrySample", "OpenTelemetrySample.dll"));
        Assert.That(await QueryAsync("shop_orders_total{job=\"shop\",drink=\"tea\"}"), Is.EqualTo(3));
        Assert.That(await QueryAsync("shop_wait_seconds_sum{job=\"shop\"}"), Is.EqualTo(0.7));
    }

    [Test]
    public async Task Run_ProgramOfNode_ItsMetricsAreThereWhenItEnds()
    {
        ClientProgram.Require("node", "npm");
        await RequirePortAsync("HTTP");
        await InstallAsync();
        await RunAsync("node", "program.mjs");
        Assert.That(await QueryAsync("till_orders_total{job=\"till\",drink=\"tea\"}"), Is.EqualTo(3));
        Assert.That(await QueryAsync("till_wait_seconds_sum{job=\"till\"}"), Is.EqualTo(0.7));
    }

    private Task<double> QueryAsync(string query) => _server.QueryNumberAsync(query, TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds() / 1000.0);

    // Skips the test unless the server has the default port. Its log says whether it does.
    private async Task RequirePortAsync(string protocol)
    {
        bool hasPort = false;
        await Eventually.HoldsAsync(
            () => Task.FromResult((hasPort = Says($"metrics are taken over {protocol} ")) || Says($"metrics are not taken over {protocol}")),
            Eventually.Patience,
            () => _server.Output);
        if (!hasPort)
        {
            throw new IgnoreException($"Another program has OpenTelemetry's port of {protocol}.");
        }

        bool Says(string text) => _server.Output.Contains(text, StringComparison.Ordinal);
    }

    // Installs what the program of Node needs, as its lock file says; skips the test where there is no registry to get it from.
    private async Task InstallAsync()
    {
        foreach (string file in Directory.GetFiles(Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.EndToEnd.Tests", "Clients", "Node")))
        {
            File.Copy(file, _folder[Path.GetFileName(file)]);
        }

        (int exitCode, string output) = await ClientProgram.RunAsync(
            _folder.Path, ClientProgram.PathOf("npm"), "ci", "--prefer-offline", "--ignore-scripts", "--no-audit", "--no-fund", "--fetch-retries=0");
        if (exitCode != 0)
        {
            throw new IgnoreException($"npm cannot install OpenTelemetry's SDK: {output}");
        }
    }

    private async Task RunAsync(params string[] command)
    {
        string[] all = [.. _network?.CommandOf(1) ?? [], .. command];
        Assert.That(await ClientProgram.RunAsync(_folder.Path, all[0], all[1..]), Is.EqualTo((0, "")));
    }
}
