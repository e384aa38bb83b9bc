using Tsdb.Embedded;
using Tsdb.Testing.Files;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.Released;

/// <summary>
/// Three sources that descend from each other, recorded since 0.5.0: a directory, its read-only copy, and a restored directory, which is recorded with its
/// LINEAGE. Without a choice, a restore works only if each source's predecessor is known.
/// </summary>
public sealed class ReleasedLineageTests
{
    private static IEnumerable<ReleasedData> Releases => ReleasedData.With("lineage");

    [TestCaseSource(nameof(Releases))]
    public async Task Restore_EachBackupOrTheDefault_HasItsSamples(ReleasedData release)
    {
        using var directory = new TemporaryDirectory();
        release.Unpack("lineage", directory.Path);
        List<int> counts = [];

        foreach (string name in CatalogsOf(directory).Select(path => Path.GetFileNameWithoutExtension(path)))
        {
            counts.Add(await RestoreAsync(directory, name, "--backup", name));
        }

        Assert.That(counts, Is.EqualTo([1, 1, 2]));
        Assert.That(await RestoreAsync(directory, "default"), Is.EqualTo(2));
    }

    [TestCaseSource(nameof(Releases))]
    public async Task Backup_OfTheMovedDirectory_SucceedsItsLastBackup(ReleasedData release)
    {
        using var directory = new TemporaryDirectory();
        release.Unpack("lineage", directory.Path);
        await WriteAsync(directory["data"], day: 2);

        await BackUpAsync(directory["data"], directory);

        Assert.That(await RestoreAsync(directory, "default"), Is.EqualTo(3));
    }

    /// <summary>Records this build as release <c>TSDB_RELEASE</c>.</summary>
    [Test]
    [Explicit]
    public async Task RecordFolderWithLineage()
    {
        using var directory = new TemporaryDirectory();
        using var others = new TemporaryDirectory();
        await WriteAsync(others["first"], day: 0);
        await BackUpAsync(others["first"], directory);
        using (SmallDisk disk = SmallDisk.TryMount(others["copy"], mebibytes: 64) ?? throw new InvalidOperationException("Mounting a tmpfs is not permitted."))
        {
            TemporaryDirectory.Copy(others["first"], others["copy"]);
            Assert.That(disk.TryMakeReadOnly(), Is.True);
            await BackUpAsync(others["copy"], directory);
        }

        await RestoreAsync(directory, "data");
        await WriteAsync(directory["data"], day: 1);
        await BackUpAsync(directory["data"], directory);

        string catalogs = string.Concat(CatalogsOf(directory).Select(File.ReadAllText));
        string[] members = ["run", "sequence", "fingerprint", "copy", "predecessor", "lacksReceipt"];
        Assert.That(members.Where(member => !catalogs.Contains($"\"{member}\"", StringComparison.Ordinal)), Is.Empty);
        ReleasedData.ToRecord().Pack("lineage", directory.Path);
    }

    private static IEnumerable<string> CatalogsOf(TemporaryDirectory directory) =>
        Directory.GetFiles(directory["backups/backups"]).Order(StringComparer.Ordinal);

    private static Task<TimeSeriesDatabase> OpenAsync(string path) =>
        TimeSeriesDatabase.OpenAsync(path, new TimeSeriesDatabaseOptions { Storage = ReleasedDataRecorder.Options });

    private static async Task WriteAsync(string path, int day)
    {
        await using TimeSeriesDatabase database = await OpenAsync(path);
        database.Write("pump_on", ReleasedDataRecorder.Start.AddDays(day), 1);
    }

    private static async Task BackUpAsync(string path, TemporaryDirectory directory) =>
        Assert.That(await BackupVerb.Create().Parse([path, directory["backups"]]).InvokeAsync(), Is.Zero);

    // Returns the number of samples.
    private static async Task<int> RestoreAsync(TemporaryDirectory directory, string target, params string[] options)
    {
        Assert.That(await RestoreVerb.Create().Parse([directory["backups"], directory[target], .. options]).InvokeAsync(), Is.Zero);
        await using TimeSeriesDatabase database = await OpenAsync(directory[target]);
        return (await database.SelectAsync("pump_on").SingleAsync()).Samples.Count;
    }
}
