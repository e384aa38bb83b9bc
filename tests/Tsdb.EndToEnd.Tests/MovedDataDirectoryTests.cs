using System.Net;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>The data directory is moved away while the server has it open.</summary>
[Platform(Exclude = "Win", Reason = "Windows cannot move a directory that contains an open file")]
[Category(DrawnMachines.Off)]
public sealed class MovedDataDirectoryTests
{
    [TestCase("always")]
    [TestCase("interval")]
    [TestCase("os")]
    public async Task Write_DirectoryMoved_Returns503UntilRestoredAndShutdownWarns(string durability)
    {
        using var directory = new TemporaryDirectory();
        await using ServerProcess server = await ServerProcess.StartAsync(directory["data"], "--write-durability", durability);
        Assert.That(await server.WriteAsync("up value=1 1000000000"), Is.EqualTo(204));

        Directory.Move(directory["data"], directory["elsewhere"]);
        Assert.That(await server.WriteOnceAsync("up value=2 2000000000"), Is.EqualTo(503));
        using (HttpResponseMessage ready = await server.Client.GetAsync("/-/ready"))
        {
            Assert.That(ready.StatusCode, Is.EqualTo(HttpStatusCode.ServiceUnavailable));
            Assert.That(await ready.Content.ReadAsStringAsync(), Does.StartWith($"{directory["data"]} was deleted, moved, replaced or hidden by a mount"));
        }

        Directory.Move(directory["elsewhere"], directory["data"]);
        await Eventually.HoldsAsync(
            async () => await server.WriteOnceAsync("up value=3 3000000000") == 204, Eventually.MaxWait, () => $"Writes are still rejected: {server.Output}");

        Directory.Move(directory["data"], directory["elsewhere"]);
        Directory.CreateDirectory(directory["data"]);
        await server.TerminateAsync();
        Assert.That(await server.WaitForExitAsync(), Is.Zero);
        Assert.That(server.Output, Does.Contain("the last writes may not be on disk").And.Not.Contain("everything is on disk"));
        Assert.That(Directory.GetFileSystemEntries(directory["data"]), Is.Empty);
    }
}
