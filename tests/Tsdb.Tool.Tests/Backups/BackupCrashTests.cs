using Tsdb.Model.Objects;
using Tsdb.Testing.Files;
using Tsdb.Tool.Backups;

namespace Tsdb.Tool.Tests.Backups;

/// <summary>Simulates power loss before every file system write: the operation must be resumable, and a partial result must never appear complete.</summary>
public sealed class BackupCrashTests
{
    [Test]
    public async Task BackUp_PowerLossAtAnyCall_LeavesOnlyCompleteBackups([Values] CrashSurvivors survivors)
    {
        var harness = new BackupHarness();
        await harness.RunAsync(samples: 10);
        string[] samples = await harness.ReadAsync();
        var backups = new InMemoryFileSystem(); // only this separate backup disk loses power
        var images = new List<(string Call, InMemoryFileSystem Disk)>();
        backups.BeforeCall = (call, path) => images.Add(($"{call} {path}", backups.Crash(survivors, images.Count)));
        using (IObjectStore original = harness.OpenDirectoryStore(backups))
        {
            await harness.BackUpAsync(original);
            await harness.BackUpAsync(original);
        }

        backups.BeforeCall = null;

        Assert.That(images, Has.Count.GreaterThan(30));
        foreach ((string call, InMemoryFileSystem image) in images)
        {
            using IObjectStore store = harness.OpenDirectoryStore(image);
            foreach (string backup in await BackupCatalog.ListAsync(store, CancellationToken.None))
            {
                await RestoreAndCompareAsync(store, backup, call);
            }

            (BackupCatalog next, _) = await harness.BackUpAsync(store);
            await RestoreAndCompareAsync(store, next.Name, call);
        }

        async Task RestoreAndCompareAsync(IObjectStore store, string backup, string call)
        {
            var disk = new InMemoryFileSystem();
            await harness.RestoreAsync(store, "/restored", backup, disk);
            Assert.That(await BackupHarness.ReadAsync(disk, "/restored"), Is.EqualTo(samples), $"{backup} after a crash before: {call}");
        }
    }

    [Test]
    public async Task Restore_PowerLossAtAnyCall_ResumesAndNeverExposesPartialData([Values] CrashSurvivors survivors)
    {
        var harness = new BackupHarness();
        await harness.RunAsync(samples: 10);
        string[] samples = await harness.ReadAsync();
        using IObjectStore store = harness.OpenDirectoryStore();
        await harness.BackUpAsync(store);
        var images = new List<(string Call, InMemoryFileSystem Disk)>();
        var disk = new InMemoryFileSystem();
        disk.BeforeCall = (call, path) => images.Add(($"{call} {path}", disk.Crash(survivors, images.Count)));
        await harness.RestoreAsync(store, "/restored", disk: disk);
        disk.BeforeCall = null;

        Assert.That(images, Has.Count.GreaterThan(30));
        foreach ((string call, InMemoryFileSystem image) in images)
        {
            if (image.FileExists("/restored/MANIFEST"))
            {
                Assert.That(await BackupHarness.ReadAsync(image.Crash(), "/restored"), Is.EqualTo(samples), $"opened after a crash before: {call}");
                if (!image.FileExists("/restored/RESTORE"))
                {
                    continue; // the restore had completed
                }
            }

            await harness.RestoreAsync(store, "/restored", disk: image);
            Assert.That(await BackupHarness.ReadAsync(image, "/restored"), Is.EqualTo(samples), $"restored after a crash before: {call}");
        }
    }
}
