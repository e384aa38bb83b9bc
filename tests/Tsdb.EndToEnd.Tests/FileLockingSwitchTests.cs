using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>The data directory is still locked when .NET's own file locking is disabled, as is done on file systems with slow locks.</summary>
[NonParallelizable] // any process that another test starts would inherit the variable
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
        using var directory = new TemporaryDirectory();
        await using ServerProcess first = await ServerProcess.StartAsync(directory["data"]);
        (int exitCode, string output) = await ServerProcess.RunAsync("--data-dir", directory["data"], "--listen", "http://127.0.0.1:0");
        Assert.That(exitCode, Is.EqualTo(1));

        // The output has the lines of both streams, in any order.
        Assert.That(output.Split('\n'), Has.One.EndWith(
            $"The data directory {directory["data"]} is in use by another process, or by another database of this one. "
            + "To look at its data, open it with the option ReadOnly, or run tsdb query --data-dir."));
    }
}
