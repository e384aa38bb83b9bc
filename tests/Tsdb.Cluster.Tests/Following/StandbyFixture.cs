using System.Runtime.CompilerServices;
using Tsdb.Testing.Files;
using Tsdb.Testing.Logging;
using Tsdb.Testing.Processes;

namespace Tsdb.Cluster.Tests.Following;

/// <summary>Starts a primary before each test, and stops it and its standbys afterwards.</summary>
public abstract class StandbyFixture
{
    private readonly List<TestServer> _servers = [];

    private protected TemporaryDirectory Root { get; private set; } = null!;

    private protected ListLoggerFactory Log { get; private set; } = null!;

    private protected TestServer First { get; set; } = null!;

    [SetUp]
    public async Task StartFirst()
    {
        Root = new TemporaryDirectory();
        Log = new ListLoggerFactory();
        First = await StartAsync("first");
    }

    [TearDown]
    public async Task Stop()
    {
        foreach (TestServer server in Enumerable.Reverse(_servers))
        {
            await server.DisposeAsync();
        }

        _servers.Clear();
        Root.Dispose();
        Log.Dispose();
    }

    private protected static Task UntilAsync(Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string text = "") =>
        Eventually.HoldsAsync(() => Task.FromResult(condition()), Eventually.MaxWait, () => text);

    private protected string[] Logged(string text) =>
        [.. Log.Logger.Messages.Select(entry => entry.Message).Where(message => message.Contains(text, StringComparison.Ordinal))];

    private protected Task<TestServer> StartSecondAsync() => StartAsync("second", First.Address, First.Node.CreateToken());

    private protected async Task<TestServer> StartAsync(string name, Uri? follow = null, string? token = null, int port = 0)
    {
        TestServer server = await TestServer.StartAsync(Root[name], Log, follow, token, port);
        _servers.Add(server);
        return server;
    }

    private protected async Task StopAsync(TestServer server)
    {
        _servers.Remove(server);
        await server.DisposeAsync();
    }

    private protected async Task<TestServer> StartCaughtUpAsync()
    {
        await First.WriteAsync("cpu", 0, 10);
        TestServer second = await StartSecondAsync();
        await UntilAsync(() => second.Standby.StaleReason is null);
        return second;
    }

    private protected async Task RestartFirstAsync(Action? whileStopped = null)
    {
        await StopAsync(First);
        whileStopped?.Invoke();
        First = await StartAsync("first");
    }

    private protected async Task<TestServer> ResyncAsync(TestServer server, string name, TestServer primary)
    {
        await server.Standby.WhenRestartNeeded.WaitAsync(Eventually.MaxWait);
        await StopAsync(server);
        return await StartAsync(name, primary.Address);
    }

    private protected async Task AssertConvergedAsync(TestServer primary, TestServer standby, params double[] expected)
    {
        await UntilAsync(() => standby.Standby.StaleReason is null);
        Assert.That(await primary.ReadAsync("cpu"), Is.EquivalentTo(expected));
        Assert.That(await standby.ReadAsync("cpu"), Is.EquivalentTo(expected));
        Assert.That(Logged("Full resync: copying"), Has.Length.EqualTo(1));
    }
}
