using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>
/// After a failed fsync the state of the disk is unknown, so writes are rejected until a restart. Queries continue, and no acknowledged write is lost.
/// </summary>
public sealed class FailingSyncTests
{
    private TemporaryDirectory _directory = null!;

    [SetUp]
    public void CreateDirectory() => _directory = new TemporaryDirectory();

    [TearDown]
    public void DeleteDirectory() => _directory.Dispose();

    [Test]
    public async Task Write_FsyncFails_Returns503UntilRestartAndLosesNothing()
    {
        var writer = new BallastWriter();
        await using (ServerProcess server = await ServerProcess.StartAsync(_directory["data"], "--storage-shard-count", "1"))
        {
            await writer.WriteAsync(server, requests: 5);
            using (SyncFault? fault = await SyncFault.TryStartAsync(server))
            {
                if (fault is null)
                {
                    throw new IgnoreException("strace is not installed, or has no permission to trace the server.");
                }

                await writer.WriteUntilRejectedAsync(server, "check the disk, then restart");
            }

            // The disk works again, but the outcome of the last write is still unknown.
            await writer.WriteUntilRejectedAsync(server, "could not be written or synced");
            await writer.CheckAsync(server);
            Assert.That(writer.Acknowledged, Is.EqualTo(5));
            await server.KillAsync();
        }

        await using (ServerProcess again = await ServerProcess.StartAsync(_directory["data"], "--storage-shard-count", "1"))
        {
            await writer.CheckAsync(again);
            await writer.WriteAsync(again, requests: 1);
        }
    }
}
