using Tsdb.Embedded;
using Tsdb.Testing.Files;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.Released;

/// <summary>The data of every release must open without loss: bit-exact samples, histograms, metadata and rollups, and no deleted samples.</summary>
[TestFixtureSource(typeof(ReleasedData), nameof(ReleasedData.All))]
public sealed class ReleasedDataTests(ReleasedData release)
{
    private TemporaryDirectory _directory = null!;

    [SetUp]
    public void CreateTempDirectory() => _directory = new TemporaryDirectory();

    [TearDown]
    public void DeleteTempDirectory() => _directory.Dispose();

    [Test]
    public async Task Open_DirectoryAfterKill_HasAllData()
    {
        release.Unpack("folder", _directory["data"]);

        Assert.That(await DescribeAsync(), Is.EqualTo(release.Content));
        Assert.That(await DescribeAsync(), Is.EqualTo(release.Content), "opened again");
    }

    [Test]
    public async Task Compact_ReleasedDirectory_KeepsAllData()
    {
        release.Unpack("folder", _directory["data"]);
        await using (TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync(_directory["data"]))
        {
            await database.CompactAsync();
            await database.ReclaimAsync();
        }

        Assert.That(await DescribeAsync(), Is.EqualTo(release.Content));
    }

    [Test]
    public async Task Restore_ReleasedBackup_HasAllData()
    {
        release.Unpack("backups", _directory["backups"]);

        Assert.That(await RestoreVerb.Create().Parse([_directory["backups"], _directory["data"]]).InvokeAsync(), Is.Zero);
        Assert.That(await DescribeAsync(), Is.EqualTo(release.Content));
    }

    [Test]
    public async Task Keep_AfterUpgrade_LeavesReleasedBackupAndRestoresTheNewOne()
    {
        release.Unpack("backups", _directory["backups"]);
        string old = Path.GetFileNameWithoutExtension(Directory.GetFiles(_directory["backups/backups"]).Single());
        await (await TimeSeriesDatabase.OpenAsync(_directory["other"])).DisposeAsync();

        Assert.That(await BackupVerb.Create().Parse([_directory["other"], _directory["backups"], "--keep", "1"]).InvokeAsync(), Is.Zero);

        // Since 0.4.0 a backup has a source, so that of an unrelated directory needs a choice.
        string[] catalogs = [.. Directory.GetFiles(_directory["backups/backups"]).Order(StringComparer.Ordinal)];
        bool hasSource = File.ReadAllText(catalogs[0]).Contains("\"source\"", StringComparison.Ordinal);
        string[] choice = hasSource ? ["--backup", Path.GetFileNameWithoutExtension(catalogs[1])] : [];
        Assert.That(await RestoreVerb.Create().Parse([_directory["backups"], _directory["new"], .. choice]).InvokeAsync(), Is.Zero);
        Assert.That(File.ReadAllBytes(_directory["new/MANIFEST"]), Is.EqualTo(File.ReadAllBytes(_directory["other/MANIFEST"])));
        Assert.That(await RestoreVerb.Create().Parse([_directory["backups"], _directory["data"], "--backup", old]).InvokeAsync(), Is.Zero);
        Assert.That(await DescribeAsync(), Is.EqualTo(release.Content));
    }

    [Test]
    public async Task Verify_ReleasedDirectory_FindsNoCorruption()
    {
        release.Unpack("folder", _directory["data"]);

        Assert.That(await VerifyVerb.Create().Parse([_directory["data"]]).InvokeAsync(), Is.Zero);
    }

    private async Task<string> DescribeAsync()
    {
        await using TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync(_directory["data"]);
        return await ReleasedData.DescribeAsync(database);
    }
}
