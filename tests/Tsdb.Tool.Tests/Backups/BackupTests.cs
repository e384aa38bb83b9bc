using System.Collections.Concurrent;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Testing.S3;
using Tsdb.Tool.Backups;

namespace Tsdb.Tool.Tests.Backups;

/// <summary>Backups restore bit for bit and upload each part once, both to a directory and to S3.</summary>
[TestFixture(true)]
[TestFixture(false)]
public sealed class BackupTests(bool isS3)
{
    private BackupBed _bed = null!;
    private S3Server? _server;
    private IBackupStore _store = null!;

    [SetUp]
    public async Task WriteAndOpenStore()
    {
        _bed = new BackupBed();
        _server = isS3 ? new S3Server { PageSize = 3 } : null;
        _store = _server is null ? _bed.OpenFolder() : BackupBed.Open(_server);
        await _bed.RunAsync();
    }

    [TearDown]
    public void Close()
    {
        _store.Dispose();
        _server?.Dispose();
    }

    [Test]
    public async Task Restore_NewFolder_HasEverySampleBitForBit()
    {
        await _bed.BackUpAsync(_store);
        string[] before = await _bed.ReadAsync();

        TransferStats tally = await _bed.RestoreAsync(_store, "/restored");

        Assert.That(before, Has.Length.EqualTo(202));
        Assert.That(await _bed.ReadAsync("/restored"), Is.EqualTo(before));
        Assert.That((tally.DoneBytes, tally.TransferredBytes), Is.EqualTo((tally.TotalBytes, tally.TotalBytes)));
        Assert.That(_bed.Damages, Is.Empty);
    }

    [Test]
    public async Task BackUp_NothingNew_SendsNothingButTheCatalog()
    {
        await _bed.BackUpAsync(_store);
        IReadOnlyList<StoredObject> parts = await _store.ListAsync(BackupCatalog.PartsDirectory, CancellationToken.None);

        (_, TransferStats tally) = await _bed.BackUpAsync(_store);

        Assert.That((tally.TransferredBytes, tally.DoneBytes), Is.EqualTo((0L, tally.TotalBytes)));
        Assert.That(await _store.ListAsync(BackupCatalog.PartsDirectory, CancellationToken.None), Is.EqualTo(parts));
        Assert.That(await BackupCatalog.ListAsync(_store, CancellationToken.None), Has.Count.EqualTo(2));
    }

    [Test]
    public async Task BackUp_AfterMoreWrites_SendsWhatIsNewAndKeepsTheEarlierOne()
    {
        string[] first = await _bed.ReadAsync();
        (BackupCatalog earlier, _) = await _bed.BackUpAsync(_store);
        string[] blocks = [.. _bed.Disk.List("/data/blocks")];
        await using (TimeSeriesDatabase database = await _bed.OpenDatabaseAsync())
        {
            database.WriteLineProtocol("new value=1 1\n"u8);
        }

        string[] second = await _bed.ReadAsync();
        (BackupCatalog later, TransferStats tally) = await _bed.BackUpAsync(_store);

        Assert.That(tally.TransferredBytes, Is.GreaterThan(0).And.LessThan(tally.TotalBytes));
        Assert.That(later.Files.Count(file => file.Path.Contains(blocks[0], StringComparison.Ordinal)), Is.EqualTo(4));
        await _bed.RestoreAsync(_store, "/first", earlier.Name);
        await _bed.RestoreAsync(_store, "/second");
        Assert.That(await _bed.ReadAsync("/first"), Is.EqualTo(first));
        Assert.That(await _bed.ReadAsync("/second"), Is.EqualTo(second).And.Length.EqualTo(first.Length + 1));
    }

    [Test]
    public async Task Restore_FolderInUseForSomethingElse_IsRefused()
    {
        await _bed.BackUpAsync(_store);
        _bed.Disk.CreateDirectory("/other");
        _bed.Disk.WriteAllBytes("/other/letter", "Dear"u8);
        string[] before = await _bed.ReadAsync();

        Assert.That(async () => await _bed.RestoreAsync(_store, "/other"), Throws.TypeOf<DataFolderException>().With.Message.Contains("/other is not empty"));
        Assert.That(async () => await _bed.RestoreAsync(_store, BackupBed.Folder), Throws.TypeOf<DataFolderException>());
        Assert.That(_bed.Disk.List("/other"), Is.EqualTo(new[] { "letter" }));
        Assert.That(await _bed.ReadAsync(), Is.EqualTo(before));
    }

    [Test]
    public async Task Restore_NoSuchBackup_NamesTheNewest()
    {
        Assert.That(
            async () => await _bed.RestoreAsync(_store, "/restored"),
            Throws.TypeOf<BackupStoreException>().With.Message.Contains("No backups found at"));
        (BackupCatalog catalog, _) = await _bed.BackUpAsync(_store);
        Assert.That(
            async () => await _bed.RestoreAsync(_store, "/restored", "yesterday's"),
            Throws.TypeOf<BackupStoreException>().With.Message.Contains($"the newest is {catalog.Name}"));
    }

    [Test]
    public async Task Restore_DamagedPart_IsNamedAndMakesNoDataFolder()
    {
        (BackupCatalog catalog, _) = await _bed.BackUpAsync(_store);
        string part = BackupCatalog.PathOfPart(catalog.Files[0].Parts[0]);
        using StoredBytes stored = await _store.ReadAsync(part, CancellationToken.None);
        byte[] bytes = stored.Memory.ToArray();
        bytes[^1] ^= 1;
        await _store.WriteAsync(part, bytes, CancellationToken.None);

        Assert.That(async () => await _bed.RestoreAsync(_store, "/restored"), Throws.TypeOf<CorruptionException>().With.Message.Contains(part));
        Assert.That(async () => await _bed.ReadAsync("/restored"), Throws.TypeOf<DataFolderException>().With.Message.Contains("tsdb restore"));

        // The restore resumes once the corrupt part has been replaced.
        await _store.DeleteAsync(part, CancellationToken.None);
        await _bed.BackUpAsync(_store);
        await _bed.RestoreAsync(_store, "/restored", catalog.Name);
        Assert.That(await _bed.ReadAsync("/restored"), Is.EqualTo(await _bed.ReadAsync()));
    }

    [Test]
    public async Task Verify_DamagedAndMissingParts_AreNamedOnceWithABackup()
    {
        (BackupCatalog catalog, _) = await _bed.BackUpAsync(_store);
        await _bed.BackUpAsync(_store);
        Assert.That(await VerifyAsync(), Is.Empty);
        string damaged = BackupCatalog.PathOfPart(catalog.Files[0].Parts[0]);
        string missing = BackupCatalog.PathOfPart(catalog.Files[1].Parts[0]);
        await _store.WriteAsync(damaged, "any"u8.ToArray(), CancellationToken.None);
        await _store.DeleteAsync(missing, CancellationToken.None);

        string[] found = await VerifyAsync();

        Assert.That(found, Has.Length.EqualTo(2).And.All.StartsWith(catalog.Name));
        Assert.That(found, Has.One.Contains(damaged).And.One.Contains(missing));
    }

    [Test]
    public async Task Prune_KeepingOne_DeletesWhatOnlyOthersNeed()
    {
        await _bed.BackUpAsync(_store);
        await _bed.RunAsync();
        await _bed.BackUpAsync(_store);
        await _store.WriteAsync(BackupCatalog.PathOfPart("unreferenced"), "any"u8.ToArray(), CancellationToken.None);
        PassDays(2);

        (BackupCatalog last, _) = await _bed.BackUpAsync(_store, kept: 1);

        Assert.That(await PartsAsync(), Is.EquivalentTo(last.Files.SelectMany(file => file.Parts).Distinct()));
        Assert.That(await BackupCatalog.ListAsync(_store, CancellationToken.None), Is.EqualTo(new[] { last.Name }));
        Assert.That(await _store.ListAsync(BackupMarkers.Directory, CancellationToken.None), Is.Empty);
        await _bed.RestoreAsync(_store, "/restored");
        Assert.That(await _bed.ReadAsync("/restored"), Is.EqualTo(await _bed.ReadAsync()));
    }

    [Test]
    public async Task Prune_ClockBehind_KeepsTheBackupJustMade()
    {
        await _bed.BackUpAsync(_store);
        await _bed.RunAsync();
        _bed.Clock.AdjustTime(_bed.Clock.GetUtcNow() - TimeSpan.FromDays(4000));

        (BackupCatalog last, _) = await _bed.BackUpAsync(_store, kept: 1);

        Assert.That(await BackupCatalog.ListAsync(_store, CancellationToken.None), Is.EqualTo(new[] { last.Name }));
        Assert.That(last.Name, Does.Contain("-20150119T"), "the name includes the actual clock time");
        await _bed.RestoreAsync(_store, "/restored");
        Assert.That(await _bed.ReadAsync("/restored"), Is.EqualTo(await _bed.ReadAsync()));
    }

    [Test]
    public async Task Prune_BackupMadeMeanwhile_Stays()
    {
        IReadOnlyList<string> earlier = await BackupCatalog.ListAsync(_store, CancellationToken.None);
        (BackupCatalog own, _) = await _bed.BackUpAsync(_store);
        (BackupCatalog others, _) = await _bed.BackUpAsync(_store);

        await new BackupPruner(_store, _bed.Clock).PruneAsync(own.Name, earlier, keepCount: 1, CancellationToken.None);

        Assert.That(await BackupCatalog.ListAsync(_store, CancellationToken.None), Is.EqualTo(new[] { own.Name, others.Name }));
    }

    [Test]
    public async Task Prune_PartsOfAnInterruptedBackup_AreThereWhenItGoesOn()
    {
        await new BackupMarkers(_store, _bed.Clock).BeginBackupAsync("interrupted", CancellationToken.None);
        await _store.WriteAsync(BackupCatalog.PathOfPart("sent"), "any"u8.ToArray(), CancellationToken.None);

        await _bed.BackUpAsync(_store, kept: 1);
        Assert.That(await PartsAsync(), Does.Contain("sent"));

        PassDays(2);
        await _bed.BackUpAsync(_store, kept: 1);
        await _bed.BackUpAsync(_store, kept: 1);
        Assert.That(await PartsAsync(), Does.Not.Contain("sent"), "the interrupted backup was never resumed");
    }

    [Test]
    public async Task BackUp_NewestCatalogDamaged_IsToldAndCostsNothingElse()
    {
        (BackupCatalog first, _) = await _bed.BackUpAsync(_store);
        await _store.WriteAsync(BackupCatalog.PathOf(first.Name), "{}"u8.ToArray(), CancellationToken.None);

        (BackupCatalog second, TransferStats tally) = await _bed.BackUpAsync(_store);

        Assert.That(_bed.Damages.Select(damage => damage.Path), Is.EqualTo(new[] { $"{_store.Address}/{BackupCatalog.PathOf(first.Name)}" }));
        Assert.That(tally.TransferredBytes, Is.Zero);
        await _bed.RestoreAsync(_store, "/restored", second.Name);
    }

    [Test]
    public async Task BackUp_MissingFileOfABlock_IsToldAndCostsNoOther()
    {
        string index = $"/data/blocks/{_bed.Disk.List("/data/blocks")[0]}/index.dat";
        _bed.Disk.DeleteFile(index);

        (BackupCatalog catalog, _) = await _bed.BackUpAsync(_store);

        Assert.That(_bed.Damages.Select(damage => damage.Path), Is.EqualTo(new[] { index }));
        Assert.That(catalog.Files.Select(file => Path.GetFileName(file.Path)), Does.Contain("chunks.dat").And.Contain("MANIFEST").And.Not.Contain("index.dat"));
    }

    [Test]
    public async Task BackUp_DamagedBlock_IsToldAndKeptAsItIs()
    {
        string chunks = $"/data/blocks/{_bed.Disk.List("/data/blocks")[0]}/chunks.dat";
        byte[] bytes = _bed.Disk.ReadAllBytes(chunks);
        bytes[^1] ^= 1;
        _bed.Disk.WriteAllBytes(chunks, bytes);

        await _bed.BackUpAsync(_store);
        await _bed.RestoreAsync(_store, "/restored");

        Assert.That(_bed.Damages.Select(damage => damage.Path), Is.EqualTo(new[] { chunks }));
        Assert.That(_bed.Disk.ReadAllBytes(chunks.Replace("/data/", "/restored/", StringComparison.Ordinal)), Is.EqualTo(bytes));
    }

    private async Task<string[]> PartsAsync() => [.. (await _store.ListAsync(BackupCatalog.PartsDirectory, CancellationToken.None)).Select(part => part.Name)];

    private void PassDays(int days)
    {
        if (_server is not null)
        {
            _server.Now += TimeSpan.FromDays(days);
        }
    }

    private async Task<string[]> VerifyAsync()
    {
        var found = new ConcurrentBag<string>();
        await new BackupVerifier(_store, new TransferStats(), (backup, damage) => found.Add($"{backup}: {damage.Message}")).VerifyAsync(CancellationToken.None);
        return [.. found];
    }
}
