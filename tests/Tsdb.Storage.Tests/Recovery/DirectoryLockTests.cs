using Tsdb.Model.Errors;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;
using Tsdb.Testing.Logging;

namespace Tsdb.Storage.Tests.Recovery;

public sealed class DirectoryLockTests
{
    [Test]
    public void Open_LocksUnsupported_IsRejectedWithAdvice() => Assert.That(
        () => EngineHarness.OpenAsync(new FaultyFileSystem(new InMemoryFileSystem()) { HasLocks = false }),
        Throws.TypeOf<DataFolderException>().With.Message.Contains("cannot be locked").And.Message.Contains("AllowUnlockedFolder"));

    [Test]
    public void Open_UnreadableLockFile_IsRejectedWithAdvice([Values] bool allowsNone)
    {
        var disk = new BadSectorFileSystem(new InMemoryFileSystem());
        disk.Lose("/data/LOCK", 0);

        Assert.That(
            () => EngineHarness.OpenAsync(disk, options: new StorageOptions { AllowUnlockedFolder = allowsNone }),
            Throws.TypeOf<DataFolderException>().With.Message.Contains("/data/LOCK cannot be read").And.Message.Contains("delete or rename the file"));
    }

    [Test]
    public async Task Open_LocksUnsupportedButAllowed_OpensAndWarns()
    {
        var disk = new InMemoryFileSystem(OpenFileRules.Unix);
        var logging = new ListLoggerFactory();
        var options = new StorageOptions { AllowUnlockedFolder = true };
        await using EngineHarness harness = await EngineHarness.OpenAsync(new FaultyFileSystem(disk) { HasLocks = false }, options: options, logging: logging);
        Assert.That(logging.Logger.Messages.Select(entry => entry.Message), Has.One.StartsWith("/data is open without a lock"));

        disk.Rename("/data", "/elsewhere");
        Assert.That(harness.Engine.Outage, Is.Not.Null, "A missing directory must be detected without a lock, too.");
    }

    [Test]
    public async Task Open_LockedByAnotherProcess_IsRejectedEvenIfUnlockedIsAllowed()
    {
        var disk = new InMemoryFileSystem();
        await using EngineHarness first = await EngineHarness.OpenAsync(disk);
        Assert.That(
            () => EngineHarness.OpenAsync(disk, options: new StorageOptions { AllowUnlockedFolder = true }),
            Throws.TypeOf<DataFolderException>().With.Message.Contains("in use by another process"));
    }
}
