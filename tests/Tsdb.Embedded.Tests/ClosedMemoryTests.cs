using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Embedded.Tests;

public sealed class ClosedMemoryTests
{
    [Test]
    public async Task Dispose_AfterWrites_LetsTheDatabasesBeCollected()
    {
        List<WeakReference> disks = [];
        while (disks.Count < 5)
        {
            disks.Add(await WriteAndCloseAsync());
        }

        // The last ones may still be on the stack of the thread that has closed them.
        await Eventually.HoldsAsync(
            () =>
            {
                GC.Collect();
                GC.WaitForPendingFinalizers();
                return Task.FromResult(!disks[0].IsAlive);
            },
            TimeSpan.FromSeconds(15),
            () => "a closed database is still in memory");
    }

    private static async Task<WeakReference> WriteAndCloseAsync()
    {
        var disk = new InMemoryFileSystem();
        await using TimeSeriesDatabase db = await TimeSeriesDatabase.OpenAsync("/data", new() { FileSystem = disk, Storage = new() { ShardCount = 1 } });
        await db.WriteLineProtocolAsync(new MemoryStream("m v=1 1"u8.ToArray()));
        return new WeakReference(disk);
    }
}
