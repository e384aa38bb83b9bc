using System.Runtime.Versioning;
using Tsdb.Embedded;
using Tsdb.Testing.Files;
using Tsdb.Tool.Tests.Released;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.Backups;

/// <summary>No other account reads a data directory or a backup, even in a place that is open to all.</summary>
[Platform(Exclude = "Win")]
[UnsupportedOSPlatform("windows")]
public sealed class PrivateFilesTests
{
    private const UnixFileMode OpenFile = (UnixFileMode)0b110_100_100;
    private const UnixFileMode OpenDirectory = (UnixFileMode)0b111_101_101;

    [Test]
    public async Task BackupAndRestore_IntoOpenDirectories_ArePrivate([Values] bool exists)
    {
        using var directory = new TemporaryDirectory();
        await WriteAsync(directory["data"]);
        string[] places = [directory["mnt/backups"], directory["mnt/restored"]];
        Array.ForEach(exists ? places : [directory["mnt"]], place => Directory.CreateDirectory(place));
        OpenToAll(directory["mnt"]);

        Assert.That(await BackupVerb.Create().Parse([directory["data"], places[0]]).InvokeAsync(), Is.Zero);
        Assert.That(await RestoreVerb.Create().Parse(places).InvokeAsync(), Is.Zero);

        Assert.That(places.Select(Directory.GetFileSystemEntries), Has.None.Empty);
        Assert.That(ReadableByAll(directory["mnt"]), Is.Empty);
    }

    [Test]
    public async Task OpenAndBackup_OpenFilesOfARelease_AreClosed_AndForeignOnesStay()
    {
        using var directory = new TemporaryDirectory();
        var release = new ReleasedData("0.6.0");
        release.Unpack("folder", directory["data"]);
        release.Unpack("backups", directory["backups"]);
        await File.WriteAllTextAsync(directory["data/notes.txt"], "not ours");
        OpenToAll(directory.Path);

        await WriteAsync(directory["data"]);
        Assert.That(await BackupVerb.Create().Parse([directory["data"], directory["backups"]]).InvokeAsync(), Is.Zero);

        Assert.That(ReadableByAll(directory.Path), Is.EqualTo([directory["data/notes.txt"]]));
        Assert.That(File.GetUnixFileMode(directory["data"]), Is.EqualTo(OpenDirectory));
    }

    private static async Task WriteAsync(string path)
    {
        await using TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync(path);
        database.Write("door_open", 1);
        await database.CompactAsync();
    }

    private static void OpenToAll(string root)
    {
        foreach (string path in Directory.GetFileSystemEntries(root, "*", SearchOption.AllDirectories).Append(root))
        {
            File.SetUnixFileMode(path, Directory.Exists(path) ? OpenDirectory : OpenFile);
        }
    }

    private static IEnumerable<string> ReadableByAll(string directory) => File.GetUnixFileMode(directory).HasFlag(UnixFileMode.OtherExecute)
        ? Directory.GetFiles(directory).Where(file => File.GetUnixFileMode(file).HasFlag(UnixFileMode.OtherRead))
            .Concat(Directory.GetDirectories(directory).SelectMany(ReadableByAll))
        : [];
}
