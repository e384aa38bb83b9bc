using Tsdb.Model.Labels;
using Tsdb.Storage;
using Tsdb.Storage.Files;
using Tsdb.Storage.Retention;
using Tsdb.Storage.StateFiles;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Testing.Files;

namespace Tsdb.Embedded.Tests;

/// <summary>Releases before 0.7.0 did not record their size limit in RETENTION. The directories of these tests have about 3 MiB of blocks.</summary>
public sealed class UpgradedSizeLimitTests
{
    private const long MiB = 1 << 20;

    // Only servers of 0.6.0 have SETTINGS. RETENTION exists since 0.4.0, and only with a limit of time.
    [Test]
    public async Task UnchangedLimit_HasNoGracePeriod([Values("4MiB", null)] string? stored, [Values] bool hasRetentionFile)
    {
        using var directory = new TemporaryDirectory();
        await CreateAsync(directory.Path, stored, hasRetentionFile);

        Assert.That(await FormerLimitsAsync(directory.Path, 4 * MiB), Is.Empty);
        Assert.That(await FormerLimitsAsync(directory.Path, 4 * MiB), Is.Empty, "after a restart");
    }

    [TestCase("unlimited", 4 * MiB, long.MaxValue)]
    [TestCase("8MiB", 4 * MiB, 8 * MiB)]
    [TestCase(null, MiB, long.MaxValue)]
    [TestCase("1MiB", MiB, long.MaxValue)] // a member stores its cluster's new limit before that applies
    public async Task NewOrLoweredLimit_HasItsGracePeriod(string? stored, long limit, long former)
    {
        using var directory = new TemporaryDirectory();
        await CreateAsync(directory.Path, stored, hasRetentionFile: false);

        Assert.That(await FormerLimitsAsync(directory.Path, limit), Is.EqualTo([former]));
    }

    [Test]
    public async Task LimitThatIsSetAfterTheUpgrade_HasItsGracePeriod()
    {
        using var directory = new TemporaryDirectory();
        await CreateAsync(directory.Path, stored: null, hasRetentionFile: false);
        await FormerLimitsAsync(directory.Path, limit: null);

        Assert.That(await FormerLimitsAsync(directory.Path, 4 * MiB), Is.EqualTo([long.MaxValue]));
    }

    private static async Task CreateAsync(string directory, string? stored, bool hasRetentionFile)
    {
        await using (TimeSeriesDatabase database = await OpenAsync(directory, limit: null))
        {
            var (batch, random, labels) = (new SampleBatch(), new Random(1), LabelSet.OfMetric("noise"));
            for (long second = 0; second < 400_000; second++)
            {
                batch.Add(labels, (1_700_000_000 + second) * 1_000_000_000, random.NextDouble());
            }

            await database.WriteAsync(batch);
            await database.CompactAsync();
            Assert.That(database.Storage.Statistics.BlockBytes, Is.InRange(2 * MiB, 4 * MiB));
        }

        // The engine has written the file, but an earlier release would not have.
        File.Delete(Path.Combine(directory, RetentionFile.Name));
        Array.ForEach(Directory.GetFiles(directory, "INVENTORY*"), File.Delete);
        if (hasRetentionFile)
        {
            byte[] content = new RetentionFile(TimeProvider.System.GetUtcNow(), [], []).Encode();
            await File.WriteAllBytesAsync(Path.Combine(directory, RetentionFile.Name), content);
        }

        if (stored is not null)
        {
            var settings = new SettingsFile([new StoredSetting("Storage:RetentionBytes", [stored], [])]);
            StateFileTable.Settings.Replace(PhysicalFileSystem.Instance, directory, settings.Encode());
        }
    }

    private static async Task<long[]> FormerLimitsAsync(string directory, long? limit)
    {
        await using TimeSeriesDatabase database = await OpenAsync(directory, limit);
        return [.. database.Storage.Compaction.Grace.History.Policy.FormerSizes.Select(former => former.Limit.MaxBytes)];
    }

    private static Task<TimeSeriesDatabase> OpenAsync(string directory, long? limit) => TimeSeriesDatabase.OpenAsync(
        directory, new TimeSeriesDatabaseOptions { Storage = new StorageOptions { RetentionBytes = limit, UnifiesDefaultWhenNew = false } });
}
