using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Testing.Files;
using Tsdb.Testing.Logging;

namespace Tsdb.Storage.Tests.Engine;

/// <summary>The data directory is removed while open: no write is acknowledged that would be lost, and a replacement directory is not modified.</summary>
public sealed class MissingDirectoryTests
{
    private static readonly LabelSet Cpu = LabelSet.OfMetric("cpu");

    private readonly ListLoggerFactory _logging = new();
    private InMemoryFileSystem _files = new(OpenFileRules.Unix); // Windows cannot move a directory with open files

    [SetUp]
    public void CreateDisk() => _files = new InMemoryFileSystem(OpenFileRules.Unix);

    [TestCase(Durability.Always)]
    [TestCase(Durability.Interval)]
    [TestCase(Durability.Os)]
    public async Task Write_DirectoryMovedAway_IsRejectedUntilItIsBack(Durability durability)
    {
        await using (EngineHarness harness = await OpenAsync())
        {
            await harness.WriteAsync(durability, (Cpu, 1, 1));
            Assert.That(harness.Engine.Outage, Is.Null);

            _files.Rename("/data", "/elsewhere");
            UnavailableException rejected = (await Assert.ThrowsAsync<UnavailableException>(() => harness.WriteAsync(durability, (Cpu, 2, 2))))!;
            Assert.That(rejected.Message, Does.StartWith("/data was deleted, moved, replaced or hidden"));
            Assert.That(harness.Engine.Outage?.Message, Is.EqualTo(rejected.Message));

            _files.Rename("/elsewhere", "/data");
            await WriteWithRetryAsync(harness, durability);
            Assert.That(harness.Engine.Outage, Is.Null);
        }

        await using EngineHarness again = await EngineHarness.OpenAsync(_files.Crash(), shards: 1);
        Assert.That(again.ReadAll()[Cpu].Select(sample => sample.TimestampNs), Is.SupersetOf(new long[] { 1, 3 }));
    }

    [TestCase("/data/wal")]
    [TestCase("/data")]
    public async Task Write_DirectoryDeleted_IsRejected(string deleted)
    {
        await using EngineHarness harness = await OpenAsync();
        await harness.WriteAsync((Cpu, 1, 1));
        _files.DeleteDirectory(deleted);

        await Assert.ThrowsAsync<UnavailableException>(() => harness.WriteAsync((Cpu, 2, 2)));
        Assert.That(harness.Engine.Outage?.Message, Does.Contain("was deleted, moved, replaced or hidden"));
    }

    [Test]
    public async Task AllWrites_DirectoryReplaced_FailAndLeaveItUnchanged()
    {
        await (await OpenAsync()).DisposeAsync();
        EngineHarness harness = await OpenAsync();
        await harness.WriteAsync((Cpu, 1, 1));
        await harness.Engine.CompactAsync(CancellationToken.None);
        await harness.WriteAsync((Cpu, 2, 2));
        _files.Rename("/data", "/elsewhere");
        await (await EngineHarness.OpenAsync(_files, shards: 1)).DisposeAsync(); // as if restored from a backup
        string[] restored = Everything("/data");
        _files.BeforeCall = (call, path) =>
            Assert.That(path.StartsWith("/data", StringComparison.Ordinal) && call is not FileCall.Write and not FileCall.Sync, Is.False, $"{call} {path}");

        await Assert.ThrowsAsync<UnavailableException>(() => harness.Engine.CompactAsync(CancellationToken.None));
        await Assert.ThrowsAsync<UnavailableException>(
            () => harness.Engine.DeleteAsync([[new(Model.Matching.MatchType.Equal, "__name__", "cpu")]], TimeRange.All, CancellationToken.None));
        await Assert.ThrowsAsync<UnavailableException>(() => harness.Engine.SnapshotAsync(withMemory: true, CancellationToken.None));
        await harness.DisposeAsync();

        _files.BeforeCall = null;
        Assert.That(Everything("/data"), Is.EqualTo(restored));
        Assert.That(harness.Engine.Outage?.Message, Does.StartWith("/data was deleted, moved, replaced or hidden"));
        Assert.That(_logging.Logger.Messages.Select(entry => entry.Message), Has.None.Contains("no data is lost").IgnoreCase);
    }

    private static async Task WriteWithRetryAsync(EngineHarness harness, Durability durability)
    {
        while (true)
        {
            try
            {
                await harness.WriteAsync(durability, (Cpu, 3, 3));
                return;
            }
            catch (UnavailableException)
            {
                await Task.Delay(1); // the client's retry delay
            }
        }
    }

    private Task<EngineHarness> OpenAsync() => EngineHarness.OpenAsync(_files, shards: 1, logging: _logging);

    private string[] Everything(string folder) =>
    [
        .. _files.List(folder).Select(name => $"{folder}/{name}").SelectMany(path => _files.DirectoryExists(path)
            ? Everything(path).Prepend(path)
            : [$"{path} {Convert.ToHexString(_files.ReadAllBytes(path))}"]),
    ];
}
