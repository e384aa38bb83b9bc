using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Clients;

/// <summary>One server for all client tests that need no dedicated one. Each test uses its own metric names.</summary>
[SetUpFixture]
public sealed class SharedServer
{
    private static TemporaryDirectory? _directory;
    private static ServerProcess? _server;

    internal static ServerProcess Server => _server!;

    /// <summary>The server's URL, without a trailing slash.</summary>
    internal static string Address => Server.Client.BaseAddress!.GetLeftPart(UriPartial.Authority);

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _directory = new TemporaryDirectory();
        _server = await ServerProcess.StartAsync(_directory["data"]);
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _server!.DisposeAsync();
        _directory!.Dispose();
    }
}
