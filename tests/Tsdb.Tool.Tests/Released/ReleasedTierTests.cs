using Tsdb.Embedded;
using Tsdb.Testing.Files;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.Released;

/// <summary>The tiered directory of every release, its bucket and its backup must open without loss.</summary>
[TestFixtureSource(typeof(ReleasedData), nameof(ReleasedData.Tiered))]
public sealed class ReleasedTierTests(ReleasedData release)
{
    [Test]
    public async Task Open_AfterSync_HasAllData([Values] bool isBucketMoved)
    {
        using var directory = new TemporaryDirectory();
        release.Unpack("tiered", directory.Path);

        for (int run = 0; run < 2; run++)
        {
            await using TimeSeriesDatabase database = await ReleasedData.OpenTieredAsync(directory.Path, isBucketMoved ? directory["bucket"] : null);
            await database.Storage.Tiering!.SyncAsync(CancellationToken.None);
            Assert.That(await ReleasedData.DescribeAsync(database), Is.EqualTo(release.Content));
        }

        if (isBucketMoved)
        {
            Assert.That(await VerifyVerb.Create().Parse([directory["data"], "--tier"]).InvokeAsync(), Is.Zero);
        }
    }

    [Test]
    public async Task Restore_BackupOfTieredDirectory_HasAllData()
    {
        using var directory = new TemporaryDirectory();
        release.Unpack("tiered", directory.Path);

        Assert.That(await RestoreVerb.Create().Parse([directory["backups"], directory["restored"]]).InvokeAsync(), Is.Zero);

        await using TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync(directory["restored"]);
        Assert.That(await ReleasedData.DescribeAsync(database), Is.EqualTo(release.Content));
    }
}
