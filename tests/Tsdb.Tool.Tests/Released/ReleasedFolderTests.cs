using Tsdb.Embedded;
using Tsdb.Testing.Files;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.Released;

/// <summary>The data of every release must open without loss: bit-exact samples, histograms, metadata and rollups, and no deleted samples.</summary>
[TestFixtureSource(typeof(ReleasedFolder), nameof(ReleasedFolder.All))]
public sealed class ReleasedFolderTests(ReleasedFolder release)
{
    private TemporaryDirectory _folder = null!;

    [SetUp]
    public void CreateFolder() => _folder = new TemporaryDirectory();

    [TearDown]
    public void DeleteFolder() => _folder.Dispose();

    [Test]
    public async Task Open_FolderAfterAKill_HasEverything()
    {
        release.Unpack("folder", _folder["data"]);

        Assert.That(await DescribeAsync(), Is.EqualTo(release.Content));
        Assert.That(await DescribeAsync(), Is.EqualTo(release.Content), "opened again");
    }

    [Test]
    public async Task Compact_Folder_KeepsEverything()
    {
        release.Unpack("folder", _folder["data"]);
        await using (TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync(_folder["data"]))
        {
            await database.CompactAsync();
            await database.ReclaimAsync();
        }

        Assert.That(await DescribeAsync(), Is.EqualTo(release.Content));
    }

    [Test]
    public async Task Restore_Backup_HasEverything()
    {
        release.Unpack("backups", _folder["backups"]);

        Assert.That(await RestoreVerb.Create().Parse([_folder["backups"], _folder["data"]]).InvokeAsync(), Is.Zero);
        Assert.That(await DescribeAsync(), Is.EqualTo(release.Content));
    }

    [Test]
    public async Task Verify_Folder_FindsNoDamage()
    {
        release.Unpack("folder", _folder["data"]);

        Assert.That(await VerifyVerb.Create().Parse([_folder["data"]]).InvokeAsync(), Is.Zero);
    }

    private async Task<string> DescribeAsync()
    {
        await using TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync(_folder["data"]);
        return await ReleasedFolder.DescribeAsync(database);
    }
}
