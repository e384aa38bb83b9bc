using System.CommandLine;
using Tsdb.Embedded;
using Tsdb.Model.Objects;
using Tsdb.Storage;
using Tsdb.Storage.Files;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Tool.Backups;
using Tsdb.Tool.Tests.Inspecting;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.Backups;

/// <summary>Which backups the verbs delete and restore, on real directories. Each test starts with a data directory and one backup of it.</summary>
public sealed class BackupKeepTests
{
    private TemporaryDirectory _directory = null!;
    private string _first = "";
    private int _writes;

    private string Store => _directory["store"];

    private string[] Names => [.. Directory.GetFiles(_directory["store/backups"]).Select(path => Path.GetFileName(path)[..^5]).Order(StringComparer.Ordinal)];

    [SetUp]
    public async Task CreateAsync()
    {
        _directory = new TemporaryDirectory();
        await WriteAsync("data");
        _first = await KeepOneAsync("data");
    }

    [TearDown]
    public void Delete() => _directory.Dispose();

    [Test]
    [Platform(Exclude = "Win", Reason = "Symbolic links need a privilege.")]
    public async Task Keep_SameDirectoryByAnyPath_ContinuesSourceAtEachDestination()
    {
        Directory.CreateSymbolicLink(_directory["link"], ".");
        foreach (string path in (string[])["data/", "link/data", "data"])
        {
            await WriteAsync("data");
            Assert.That(await RunAsync("backup", _directory[path], _directory["second"], "--keep", "1"), Is.Zero);
            AssertBackups(await KeepOneAsync(path));
        }

        Assert.That(Directory.GetFiles(_directory["second/backups"]), Has.Length.EqualTo(1));
        Assert.That(Directory.GetFiles(_directory["data"], "BACKED_UP-*"), Has.Length.EqualTo(2));
    }

    [Test]
    public async Task Keep_AnotherDirectory_DeletesOnlyItsOwn([Values("unrelated", "copy", "restored")] string kind)
    {
        await (kind switch
        {
            "copy" => Task.Run(() => Copy("data", kind)),
            "restored" => RunAsync("restore", Store, _directory[kind]),
            _ => WriteAsync(kind),
        });

        await KeepOneAsync(kind);
        string other = await KeepOneAsync(kind);

        AssertBackups(_first, other);
        AssertBackups(other, await KeepOneAsync("data"));
    }

    [Test]
    [Platform(Exclude = "Win", Reason = "NTFS gives a name that is reused within 15 s its old creation time.")]
    public async Task Keep_DataDeletedButReceiptLeft_StartsNewSource()
    {
        Array.ForEach(Directory.GetDirectories(_directory["data"]), path => Directory.Delete(path, recursive: true));
        Directory.GetFiles(_directory["data"]).Except(Directory.GetFiles(_directory["data"], "BACKED_UP-*")).ToList().ForEach(File.Delete);
        await WriteAsync("data");

        AssertBackups(_first, await KeepOneAsync("data"));
    }

    [Test]
    public async Task Keep_DiskRevertedInPlace_KeepsTheLaterBackup()
    {
        Copy("data", "image");
        await WriteAsync("data");
        string later = await KeepOneAsync("data");
        Array.ForEach(Directory.GetFiles(_directory["data"], "*", SearchOption.AllDirectories), File.Delete);
        Copy("image", "data");

        await KeepOneAsync("data");

        AssertBackups(later, await KeepOneAsync("data"));
    }

    [Test]
    public async Task Keep_AfterRepairThatLostData_KeepsTheBackupThatHasIt([Values] bool isWholeBlockMissing)
    {
        string block = Directory.GetDirectories(_directory["data/blocks"]).Single();
        Array.ForEach(Directory.GetFiles(block), File.Delete);
        if (isWholeBlockMissing)
        {
            Directory.Delete(block);
        }

        Assert.That(await RunAsync("repair", _directory["data"]), Is.Zero);
        await KeepOneAsync("data");

        AssertBackups(_first, await KeepOneAsync("data"));
    }

    [Test]
    public async Task Keep_Snapshots_ContinueTheSourceUnlessOutdatedOrOpened()
    {
        string outdated = await SnapshotAsync();
        string current = await KeepOneAsync(await SnapshotAsync());
        AssertBackups(current);

        string opened = await SnapshotAsync();
        await WriteAsync(opened);

        AssertBackups(current, await KeepOneAsync(outdated), await KeepOneAsync(opened));
    }

    [Test]
    public async Task Keep_NightlyCopies_ContinueOneSourceUntilTheOriginalIsReverted([Values] bool isSamePath)
    {
        Copy("data", "image");
        string last = "";
        for (int night = 0; night < 3; night++)
        {
            last = await BackUpCopyAsync();
            AssertBackups(_first, last);
        }

        Array.ForEach(Directory.GetFiles(_directory["data"], "*", SearchOption.AllDirectories), File.Delete);
        Copy("image", "data");
        for (int run = 0; run < 4; run++)
        {
            await WriteAsync("data");
        }

        AssertBackups(_first, last, await BackUpCopyAsync());

        async Task<string> BackUpCopyAsync()
        {
            await WriteAsync("data");
            string copy = isSamePath ? "copy" : $"copy{_writes}";
            Copy("data", copy);
            string name = await KeepOneAsync(copy);
            Directory.Delete(_directory[copy], recursive: true);
            return name;
        }
    }

    [Test]
    [Platform(Exclude = "Win", Reason = "The files of an open database cannot be copied.")]
    public async Task Keep_ImageThatLacksUnflushedWrites_KeepsTheLaterBackup([Values] bool isOpened)
    {
        await using (TimeSeriesDatabase database = await OpenAsync("data"))
        {
            Copy("data", "image");
            database.Write("late", 1);
        }

        Copy("data", "copy");
        string later = await KeepOneAsync("copy");
        Directory.Delete(_directory["copy"], recursive: true);
        Copy("image", "copy");
        await (isOpened ? WriteAsync("copy") : Task.CompletedTask);

        AssertBackups(_first, later, await KeepOneAsync("copy"));
    }

    [Test]
    public async Task Restore_AfterEarlierRestores_ChoosesTheNewest([Values] bool isSamePath)
    {
        string data = "data";
        for (int loss = 0; loss < 3; loss++)
        {
            string[] expected = await ReadAsync(data);
            Directory.Delete(_directory[data], recursive: true);
            data = isSamePath ? data : $"data{loss}";
            Assert.That(await RunAsync("restore", Store, _directory[data]), Is.Zero);
            Assert.That(await ReadAsync(data), Is.EqualTo(expected));
            await KeepOneAsync(data);
            await WriteAsync(data);
            await KeepOneAsync(data);
        }

        Assert.That(Names, Has.Length.EqualTo(isSamePath ? 1 : 4));
    }

    [Test]
    public async Task Restore_OriginalAndRestoredBothContinue_NeedsAChoice()
    {
        await RunAsync("restore", Store, _directory["staging"]);
        await KeepOneAsync("staging");
        await KeepOneAsync("data");

        await AssertRejectedAsync("several sources", "restore", Store, _directory["restored"]);
    }

    [Test]
    public async Task Keep_ReadOnlyVolume_ContinuesItsSource()
    {
        using SmallDisk disk = SmallDisk.TryMount(_directory["volume"], mebibytes: 64) ?? throw new IgnoreException("Mounting a tmpfs is not permitted.");
        Copy("data", "volume");
        Assert.That(disk.TryMakeReadOnly(), Is.True);

        await KeepOneAsync("volume");

        AssertBackups(_first, await KeepOneAsync("volume"));
    }

    [Test]
    public async Task Keep_NamedSource_SpansDirectories()
    {
        await WriteAsync("other");
        await KeepOneAsync("data", "--source", "plant");

        AssertBackups(_first, await KeepOneAsync("other", "--source", "plant"));
    }

    [Test]
    public void Find_ClonedDisk_ContinuesOnlyOnTheSameMachine([Values] bool isSameMachine)
    {
        var disk = new InMemoryFileSystem();
        disk.CreateDirectory("/data");
        disk.CreateDirectory("/etc");
        disk.WriteAllBytes("/etc/machine-id", "a"u8);
        var original = BackupLineage.Find(disk, "/data", [], DateTimeOffset.UnixEpoch);
        original.Record(_first);
        disk.WriteAllBytes("/etc/machine-id", isSameMachine ? "a"u8 : "b"u8);

        var next = BackupLineage.Find(disk, "/data", [new(_first, original.Origin with { Location = "old-name:/data" }, false, null)], DateTimeOffset.MaxValue);

        Assert.That(next.Origin.Source == original.Origin.Source, Is.EqualTo(isSameMachine));
    }

    [Test]
    public async Task Keep_CorruptFile_FailsAndIsNotCountedLater([Values("SCHEMA", "*.log", "chunks.dat", "meta.json")] string pattern, [Values] bool isMissing)
    {
        string path = Directory.GetFiles(_directory["data"], pattern, SearchOption.AllDirectories).Order(StringComparer.Ordinal).First();
        byte[] intact = await File.ReadAllBytesAsync(path);
        SmallDatabase.Flip(path, 30);
        if (isMissing)
        {
            File.Delete(path);
        }

        Assert.That(await RunAsync("backup", _directory["data"], Store, "--keep", "1"), Is.EqualTo(1));
        Assert.That(await RunAsync("backups", Store, "--verify"), Is.EqualTo(1));
        bool isReused = pattern == "chunks.dat" && !isMissing;
        Assert.That(await RunAsync("restore", Store, _directory["named"], "--backup", Names[^1]), Is.EqualTo(isReused ? 0 : 1));
        await AssertRejectedAsync($"lacks the later writes, use --backup {_first}.", "restore", Store, _directory["restored"]);
        Assert.That(await RunAsync("restore", Store, _directory["restored"], "--backup", _first), Is.Zero);
        Assert.That(Lineage.TryRead(PhysicalFileSystem.Instance, _directory["restored"])!.Runs[0].Id, Is.EqualTo(_first));

        await File.WriteAllBytesAsync(path, intact);
        Assert.That(await RunAsync("backup", _directory["data"], Store, "--keep", "2"), Is.Zero);
        Assert.That(Names, Has.Length.EqualTo(3).And.Contains(_first));
        AssertBackups(await KeepOneAsync("data"));
    }

    [Test]
    public async Task Restore_SourceHasOnlyCorruptBackups_NeedsAChoice()
    {
        File.Delete(_directory["data/SCHEMA"]);
        Assert.That(await RunAsync("backup", _directory["data"], Store, "--source", "plant"), Is.EqualTo(1));

        await AssertRejectedAsync("(corrupt)", "restore", Store, _directory["restored"]);
        await AssertRejectedAsync("no intact backup", "restore", Store, _directory["restored"], "--source", "plant");
        Assert.That(_directory["restored"], Does.Not.Exist);
    }

    [Test]
    public async Task Keep_ServerRunning_ContinuesSourceAndFailsOnCorruption()
    {
        await using ServerProcess server = await ServerProcess.StartAsync(_directory["data"], "--storage-shard-count", "1");
        string address = server.Client.BaseAddress!.AbsoluteUri;
        string online = await KeepOneAsync("data", "--server", address);
        AssertBackups(online);

        // The snapshot's MANIFEST is written from memory, so only the data directory shows that one.
        foreach (string path in (string[])[_directory["data/MANIFEST"], _directory["data/SCHEMA"]])
        {
            await FlipAsync(path);
            Assert.That(await RunAsync("backup", _directory["data"], Store, "--keep", "1", "--server", address), Is.EqualTo(1), path);
            await FlipAsync(path);
        }

        Assert.That(Names, Does.Contain(online));

        static async Task FlipAsync(string path)
        {
            await using var file = new FileStream(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite) { Position = 25 };
            int value = file.ReadByte();
            file.Position--;
            file.WriteByte((byte)(value ^ 1));
        }
    }

    [Test]
    public async Task Restore_SeveralSources_NeedsAChoice()
    {
        await WriteAsync("other");
        string other = await KeepOneAsync("other", "--source", "office");
        await KeepOneAsync("data");

        await AssertRejectedAsync(other, "restore", Store, _directory["restored"]);
        await AssertRejectedAsync("for source plant", "restore", Store, _directory["restored"], "--source", "plant");
        await AssertRejectedAsync("not of source plant", "restore", Store, _directory["restored"], "--source", "plant", "--backup", other);
        Assert.That(await RunAsync("restore", Store, _directory["restored"], "--source", "office"), Is.Zero);
        Assert.That(await ReadAsync("restored"), Is.EqualTo(await ReadAsync("other")));
    }

    [Test]
    public async Task Restore_NewestHasUnknownSource_NeedsAChoiceUntilItIsDeleted([Values] bool isUnreadable)
    {
        await File.WriteAllBytesAsync(_directory["store/backups/newest.json"], isUnreadable ? [] : BackupCatalogFile.Encode(new BackupCatalog("newest", [])));

        await AssertRejectedAsync("--backup", "restore", Store, _directory["restored"]);
        Assert.That(await RunAsync("backups", Store), Is.EqualTo(isUnreadable ? 1 : 0));
        Assert.That(await RunAsync("backups", Store, "--delete", "newest"), Is.Zero);
        Assert.That(await RunAsync("restore", Store, _directory["restored"]), Is.Zero);
    }

    [Test]
    public async Task Delete_NamedBackup_ReclaimsOnlyItsParts()
    {
        string[] parts = Directory.GetFiles(_directory["store/parts"]);
        await WriteAsync("other");
        string other = await KeepOneAsync("other");

        await AssertRejectedAsync("nothing was deleted", "backups", Store, "--delete", _first, "typo");
        Assert.That(await RunAsync("backups", Store, "--delete", other), Is.Zero);

        AssertBackups(_first);
        Assert.That(Directory.GetFiles(_directory["store/parts"]), Is.EquivalentTo(parts));
    }

    private static Task<int> RunAsync(params string[] arguments) =>
        CommandTree.Create().Parse(arguments).InvokeAsync(new InvocationConfiguration { EnableDefaultExceptionHandler = false });

    private static Task AssertRejectedAsync(string message, params string[] arguments) =>
        Assert.ThatAsync(() => RunAsync(arguments), Throws.TypeOf<ObjectStoreException>().With.Message.Contains(message));

    private void AssertBackups(params string[] expected) => Assert.That(Names, Is.EqualTo(expected));

    private async Task<string> KeepOneAsync(string data, params string[] options)
    {
        Assert.That(await RunAsync(["backup", _directory[data], Store, "--keep", "1", .. options]), Is.Zero);
        return Names[^1];
    }

    private Task<string[]> ReadAsync(string data) => BackupHarness.ReadAsync(PhysicalFileSystem.Instance, _directory[data]);

    private Task<TimeSeriesDatabase> OpenAsync(string data) =>
        TimeSeriesDatabase.OpenAsync(_directory[data], new TimeSeriesDatabaseOptions { Storage = new StorageOptions { ShardCount = 1 } });

    private async Task WriteAsync(string data)
    {
        await using TimeSeriesDatabase database = await OpenAsync(data);
        database.WriteLineProtocol(System.Text.Encoding.UTF8.GetBytes($"pump speed=3i {++_writes}\n"));
        await database.CompactAsync();
        database.WriteLineProtocol(System.Text.Encoding.UTF8.GetBytes($"pump speed=4i {++_writes}\n"));
    }

    private async Task<string> SnapshotAsync()
    {
        await WriteAsync("data");
        await using TimeSeriesDatabase database = await OpenAsync("data");
        return Path.GetRelativePath(_directory.Path, await database.SnapshotAsync());
    }

    private void Copy(string from, string to)
    {
        foreach (string path in Directory.GetFiles(_directory[from], "*", SearchOption.AllDirectories).Where(path => Path.GetFileName(path) != "LOCK"))
        {
            string copy = Path.Combine(_directory[to], Path.GetRelativePath(_directory[from], path));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(path, copy);
        }
    }
}
