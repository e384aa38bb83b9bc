using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>The runtime's own file locks can be switched off, for file systems where they are slow; the server's cannot.</summary>
[NonParallelizable] // every process that any test starts meanwhile inherits the variable
public sealed class FileLockingSwitchTests
{
    private const string Switch = "DOTNET_SYSTEM_IO_DISABLEFILELOCKING";

    [SetUp]
    public void DisableLocking() => Environment.SetEnvironmentVariable(Switch, "1");

    [TearDown]
    public void EnableLocking() => Environment.SetEnvironmentVariable(Switch, null);

    [Test]
    public async Task Start_DirectoryInUseAndRuntimeLockingDisabled_Exits()
    {
        using var folder = new TemporaryDirectory();
        await using ServerProcess first = await ServerProcess.StartAsync(folder["data"]);
        (int exitCode, string output) = await ServerProcess.RunAsync("--data-dir", folder["data"], "--listen", "http://127.0.0.1:0");
        Assert.That(exitCode, Is.EqualTo(1));
        Assert.That(output, Does.EndWith($"The data folder {folder["data"]} is in use by another process."));
    }
}
