using System.Collections.Concurrent;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Model.Objects;
using Tsdb.Testing.S3;
using Tsdb.Tool.Backups;

namespace Tsdb.Tool.Tests.Backups;

/// <summary>Backups restore bit for bit and upload each part once, both to a directory and to S3.</summary>
[TestFixture(true)]
[TestFixture(false)]
public sealed class BackupTests(bool isS3)
{
    private BackupHarness _harness = null!;
    private S3Server? _server;
    private IObjectStore _store = null!;

    [SetUp]
    public async Task WriteAndOpenStore()
    {
        _harness = new BackupHarness();
        _server = isS3 ? new S3Server { PageSize = 3 } : null;
        _store = _server is null ? _harness.OpenDirectoryStore() : BackupHarness.Open(_server);
        await _harness.RunAsync();
    }

    [TearDown]
    public void Close()
    {
        _store.Dispose();
        _server?.Dispose();
    }

    [Test]
    public async Task Restore_OpenedWithoutAShardCount_KeepsThatOfTheBackup()
    {
        await _harness.BackUpAsync(_store);
        await _harness.RestoreAsync(_store, "/restored");

        await using TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync("/restored", new() { FileSystem = _harness.Disk });

        Assert.That(database.Appender.ShardCount, Is.EqualTo(2));
    }

    [Test]
    public async Task Restore_NewDirectory_RestoresEverySampleBitForBit()
    {
        await _harness.BackUpAsync(_store);
        string[] before = await _harness.ReadAsync();

        TransferStats stats = await _harness.RestoreAsync(_store, "/restored");

        Assert.That(before, Has.Length.EqualTo(202));
        Assert.That(await _harness.ReadAsync("/restored"), Is.EqualTo(before));
        Assert.That((stats.DoneBytes, stats.TransferredBytes), Is.EqualTo((stats.TotalBytes, stats.TotalBytes)));
        Assert.That(_harness.Corruptions, Is.Empty);
    }

    [Test]
    public async Task BackUp_NoChanges_UploadsOnlyCatalog()
    {
        await _harness.BackUpAsync(_store);
        IReadOnlyList<StoredObject> parts = await _store.ListAsync(BackupCatalog.PartsDirectory, CancellationToken.None);

        (_, TransferStats stats) = await _harness.BackUpAsync(_store);

        Assert.That((stats.TransferredBytes, stats.DoneBytes), Is.EqualTo((0L, stats.TotalBytes)));
        Assert.That(await _store.ListAsync(BackupCatalog.PartsDirectory, CancellationToken.None), Is.EqualTo(parts));
        Assert.That(await BackupCatalog.ListAsync(_store, CancellationToken.None), Has.Count.EqualTo(2));
    }

    [Test]
    public async Task BackUp_AfterMoreWrites_UploadsNewPartsAndKeepsEarlierBackup()
    {
        string[] first = await _harness.ReadAsync();
        (BackupCatalog earlier, _) = await _harness.BackUpAsync(_store);
        string[] blocks = [.. _harness.Disk.List("/data/blocks")];
        await using (TimeSeriesDatabase database = await _harness.OpenDatabaseAsync())
        {
            database.WriteLineProtocol("new value=1 1\n"u8);
        }

        string[] second = await _harness.ReadAsync();
        (BackupCatalog later, TransferStats stats) = await _harness.BackUpAsync(_store);

        Assert.That(stats.TransferredBytes, Is.GreaterThan(0).And.LessThan(stats.TotalBytes));
        Assert.That(later.Files.Count(file => file.Path.Contains(blocks[0], StringComparison.Ordinal)), Is.EqualTo(4));
        await _harness.RestoreAsync(_store, "/first", earlier.Name);
        await _harness.RestoreAsync(_store, "/second");
        Assert.That(await _harness.ReadAsync("/first"), Is.EqualTo(first));
        Assert.That(await _harness.ReadAsync("/second"), Is.EqualTo(second).And.Length.EqualTo(first.Length + 1));
    }

    [Test]
    public async Task Restore_NewVolumes_CountAsEmpty()
    {
        await _harness.BackUpAsync(_store);
        Array.ForEach(["/new/lost+found", "/new/blocks/lost+found", "/new/wal/lost+found"], _harness.Disk.CreateDirectory);

        await _harness.RestoreAsync(_store, "/new");

        Assert.That(await _harness.ReadAsync("/new"), Is.EqualTo(await _harness.ReadAsync()));
        Assert.That(_harness.Disk.DirectoryExists("/new/blocks/lost+found"));
    }

    [Test]
    public async Task Restore_DirectoryWithDatabaseFiles_IsRejected()
    {
        await _harness.BackUpAsync(_store);
        _harness.Disk.CreateDirectory("/other");
        _harness.Disk.WriteAllBytes("/other/TOKENS", "Dear"u8);
        string[] before = await _harness.ReadAsync();

        Assert.That(
            async () => await _harness.RestoreAsync(_store, "/other"), Throws.TypeOf<DataFolderException>().With.Message.Contains("/other is not empty"));
        Assert.That(async () => await _harness.RestoreAsync(_store, BackupHarness.DataPath), Throws.TypeOf<DataFolderException>());
        Assert.That(_harness.Disk.List("/other"), Is.EqualTo(new[] { "TOKENS" }));
        Assert.That(await _harness.ReadAsync(), Is.EqualTo(before));
    }

    [Test]
    public async Task Restore_UnknownBackup_ReportsNewestName()
    {
        Assert.That(
            async () => await _harness.RestoreAsync(_store, "/restored"),
            Throws.TypeOf<ObjectStoreException>().With.Message.Contains("No backups found at"));
        (BackupCatalog catalog, _) = await _harness.BackUpAsync(_store);
        Assert.That(
            async () => await _harness.RestoreAsync(_store, "/restored", "yesterday's"),
            Throws.TypeOf<ObjectStoreException>().With.Message.Contains($"the newest is {catalog.Name}"));
    }

    [Test]
    public async Task Restore_CorruptPart_ReportsItAndLeavesDirectoryUnopenable()
    {
        (BackupCatalog catalog, _) = await _harness.BackUpAsync(_store);
        string part = BackupCatalog.PathOfPart(catalog.Files[0].Parts[0]);
        using StoredBytes stored = await _store.ReadAsync(part, CancellationToken.None);
        byte[] bytes = stored.Memory.ToArray();
        bytes[^1] ^= 1;
        await _store.WriteAsync(part, bytes, CancellationToken.None);

        Assert.That(async () => await _harness.RestoreAsync(_store, "/restored"), Throws.TypeOf<CorruptionException>().With.Message.Contains(part));
        Assert.That(async () => await _harness.ReadAsync("/restored"), Throws.TypeOf<DataFolderException>().With.Message.Contains("tsdb restore"));

        // The restore resumes once the corrupt part has been replaced.
        await _harness.BackUpAsync(_store);
        await _harness.RestoreAsync(_store, "/restored", catalog.Name);
        Assert.That(await _harness.ReadAsync("/restored"), Is.EqualTo(await _harness.ReadAsync()));
    }

    [Test]
    public async Task Verify_CorruptAndMissingParts_ReportsEachOnceWithBackupName()
    {
        (BackupCatalog catalog, _) = await _harness.BackUpAsync(_store);
        await _harness.BackUpAsync(_store);
        Assert.That(await VerifyAsync(), Is.Empty);
        string corrupt = BackupCatalog.PathOfPart(catalog.Files[0].Parts[0]);
        string missing = BackupCatalog.PathOfPart(catalog.Files[1].Parts[0]);
        await _store.WriteAsync(corrupt, "any"u8.ToArray(), CancellationToken.None);
        await _store.DeleteAsync(missing, CancellationToken.None);

        string[] found = await VerifyAsync();

        Assert.That(found, Has.Length.EqualTo(2).And.All.StartsWith(catalog.Name));
        Assert.That(found, Has.One.Contains(corrupt).And.One.Contains(missing));
    }

    [Test]
    public async Task Prune_KeepOne_DeletesUnreferencedParts()
    {
        await _harness.BackUpAsync(_store);
        await _harness.RunAsync();
        await _harness.BackUpAsync(_store);
        await _store.WriteAsync(BackupCatalog.PathOfPart(new string('a', 64)), "any"u8.ToArray(), CancellationToken.None);
        AdvanceDays(2);

        (BackupCatalog last, _) = await _harness.BackUpAsync(_store, keepCount: 1);

        Assert.That(await PartsAsync(), Is.EquivalentTo(last.Files.SelectMany(file => file.Parts).Distinct()));
        Assert.That(await BackupCatalog.ListAsync(_store, CancellationToken.None), Is.EqualTo(new[] { last.Name }));
        Assert.That(await _store.ListAsync(BackupMarkers.Directory, CancellationToken.None), Is.Empty);
        await _harness.RestoreAsync(_store, "/restored");
        Assert.That(await _harness.ReadAsync("/restored"), Is.EqualTo(await _harness.ReadAsync()));
    }

    [Test]
    public async Task Prune_ClockBehind_KeepsNewBackup()
    {
        await _harness.BackUpAsync(_store);
        await _harness.RunAsync();
        _harness.Clock.AdjustTime(_harness.Clock.GetUtcNow() - TimeSpan.FromDays(4000));

        (BackupCatalog last, _) = await _harness.BackUpAsync(_store, keepCount: 1);

        Assert.That(await BackupCatalog.ListAsync(_store, CancellationToken.None), Is.EqualTo(new[] { last.Name }));
        Assert.That(last.Name, Does.Contain("-20150119T"), "the name includes the actual clock time");
        await _harness.RestoreAsync(_store, "/restored");
        Assert.That(await _harness.ReadAsync("/restored"), Is.EqualTo(await _harness.ReadAsync()));
    }

    [Test]
    public async Task Prune_ConcurrentBackup_KeepsIt()
    {
        IReadOnlyList<ListedBackup> earlier = await ListedBackup.ReadAllAsync(_store, onCatalog: null, CancellationToken.None);
        (BackupCatalog own, _) = await _harness.BackUpAsync(_store);
        (BackupCatalog others, _) = await _harness.BackUpAsync(_store);

        await new BackupPruner(_store, _harness.Clock, _ => { })
            .PruneAsync(own.Name, BackupHarness.Source, earlier, keepCount: 1, new StoredParts(_store), CancellationToken.None);

        Assert.That(await BackupCatalog.ListAsync(_store, CancellationToken.None), Is.EqualTo(new[] { own.Name, others.Name }));
    }

    [Test]
    public async Task Prune_InterruptedBackup_KeepsItsPartsUntilMarkerExpires()
    {
        await new BackupMarkers(_store, _harness.Clock).BeginBackupAsync("20260101T000000.000Z-00000001", CancellationToken.None);
        await _store.WriteAsync(BackupCatalog.PathOfPart(new string('b', 64)), "any"u8.ToArray(), CancellationToken.None);

        await _harness.BackUpAsync(_store, keepCount: 1);
        Assert.That(await PartsAsync(), Does.Contain(new string('b', 64)));

        AdvanceDays(2);
        await _harness.BackUpAsync(_store, keepCount: 1);
        await _harness.BackUpAsync(_store, keepCount: 1);
        Assert.That(await PartsAsync(), Does.Not.Contain(new string('b', 64)), "the interrupted backup was never resumed");
    }

    [Test]
    public async Task BackUp_NewestCatalogCorrupt_ReusesParts()
    {
        (BackupCatalog first, _) = await _harness.BackUpAsync(_store);
        await _store.WriteAsync(BackupCatalog.PathOf(first.Name), "{}"u8.ToArray(), CancellationToken.None);

        (BackupCatalog second, TransferStats stats) = await _harness.BackUpAsync(_store);

        Assert.That(stats.TransferredBytes, Is.Zero);
        await _harness.RestoreAsync(_store, "/restored", second.Name);
    }

    [Test]
    public async Task BackUp_EveryStoredPartIsCorrupt_ReplacesThem([Values] bool isTruncated)
    {
        (BackupCatalog first, _) = await _harness.BackUpAsync(_store);
        foreach (string part in first.Parts.Distinct().Select(BackupCatalog.PathOfPart))
        {
            using StoredBytes stored = await _store.ReadAsync(part, CancellationToken.None);
            stored.Memory.Span[^1] ^= 1;
            await _store.WriteAsync(part, isTruncated ? stored.Memory[..^1] : stored.Memory, CancellationToken.None);
        }

        await _harness.BackUpAsync(_store);

        Assert.That(await VerifyAsync(), Is.Empty);
    }

    [Test]
    public async Task Prune_NewerBackupIsNotIntact_DoesNotCountIt([Values] bool isPartMissing)
    {
        await _harness.BackUpAsync(_store);
        (BackupCatalog intact, _) = await _harness.BackUpAsync(_store);
        await _harness.RunAsync();
        (BackupCatalog broken, _) = await _harness.BackUpAsync(_store);
        await _harness.RunAsync();
        string manifest = BackupCatalog.PathOfPart(broken.Parts.Last());
        await (isPartMissing
            ? _store.DeleteAsync(manifest, CancellationToken.None)
            : _store.WriteAsync(manifest, new byte[broken.Files[^1].Digest.LengthBytes], CancellationToken.None));

        (BackupCatalog last, _) = await _harness.BackUpAsync(_store, keepCount: 2);

        Assert.That(await BackupCatalog.ListAsync(_store, CancellationToken.None), Is.EqualTo(new[] { intact.Name, broken.Name, last.Name }));
    }

    [Test]
    public async Task Prune_UnreadableCatalog_KeepsItAndItsParts()
    {
        (BackupCatalog first, _) = await _harness.BackUpAsync(_store);
        await _store.WriteAsync(BackupCatalog.PathOf(first.Name), "{}"u8.ToArray(), CancellationToken.None);
        await _harness.RunAsync();
        AdvanceDays(2);

        await Assert.ThatAsync(() => _harness.BackUpAsync(_store, keepCount: 1), Throws.TypeOf<ObjectStoreException>().With.Message.Contains(first.Name));

        Assert.That(await BackupCatalog.ListAsync(_store, CancellationToken.None), Does.Contain(first.Name));
        Assert.That(await PartsAsync(), Is.SupersetOf(first.Parts.Distinct()));
        Assert.That(await _store.ListAsync(BackupMarkers.Directory, CancellationToken.None), Is.Empty, "a marker would delay other backups");
    }

    [Test]
    public async Task BackUp_MissingBlockFile_ReportsItAndBacksUpOtherFiles()
    {
        string index = $"/data/blocks/{_harness.Disk.List("/data/blocks")[0]}/index.dat";
        _harness.Disk.DeleteFile(index);

        (BackupCatalog catalog, _) = await _harness.BackUpAsync(_store);

        Assert.That(_harness.Corruptions.Select(corruption => corruption.Path), Is.EqualTo(new[] { index }));
        Assert.That(catalog.Files.Select(file => Path.GetFileName(file.Path)), Does.Contain("chunks.dat").And.Contain("MANIFEST").And.Not.Contain("index.dat"));
    }

    [Test]
    public async Task BackUp_CorruptBlock_ReportsItAndCopiesItUnchanged()
    {
        string chunks = $"/data/blocks/{_harness.Disk.List("/data/blocks")[0]}/chunks.dat";
        byte[] bytes = _harness.Disk.ReadAllBytes(chunks);
        bytes[^1] ^= 1;
        _harness.Disk.WriteAllBytes(chunks, bytes);

        await _harness.BackUpAsync(_store);
        await _harness.RestoreAsync(_store, "/restored");

        Assert.That(_harness.Corruptions.Select(corruption => corruption.Path), Is.EqualTo(new[] { chunks }));
        Assert.That(_harness.Disk.ReadAllBytes(chunks.Replace("/data/", "/restored/", StringComparison.Ordinal)), Is.EqualTo(bytes));
    }

    private async Task<string[]> PartsAsync() => [.. (await _store.ListAsync(BackupCatalog.PartsDirectory, CancellationToken.None)).Select(part => part.Name)];

    private void AdvanceDays(int days)
    {
        if (_server is not null)
        {
            _server.Now += TimeSpan.FromDays(days);
        }
    }

    private async Task<string[]> VerifyAsync()
    {
        var found = new ConcurrentBag<string>();
        await new BackupVerifier(_store, new TransferStats(), (backup, corruption) => found.Add($"{backup}: {corruption.Message}"))
            .VerifyAsync(CancellationToken.None);
        return [.. found];
    }
}
