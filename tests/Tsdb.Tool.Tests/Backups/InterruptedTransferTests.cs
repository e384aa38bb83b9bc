using Tsdb.Testing.Processes;
using Tsdb.Testing.S3;
using Tsdb.Tool.Backups;

namespace Tsdb.Tool.Tests.Backups;

/// <summary>After a broken connection, a transfer resumes and completes without repeating the parts that were already transferred.</summary>
public sealed class InterruptedTransferTests
{
    private BackupBed _bed = null!;
    private S3Server _server = null!;
    private IBackupStore _store = null!;

    [SetUp]
    public void Open()
    {
        _bed = new BackupBed();
        _server = new S3Server();
        _store = BackupBed.Open(_server);
    }

    [TearDown]
    public void Close()
    {
        _store.Dispose();
        _server.Dispose();
    }

    [Test]
    public async Task BackUp_NetworkBreaks_GoesOnWithoutSendingAnythingTwice()
    {
        await _bed.RunAsync();
        int left = 5;
        _server.ShouldAbort = (method, key) => method == "PUT" && IsPart(key) && Interlocked.Decrement(ref left) < 0;
        Assert.That(
            async () => await _bed.BackUpAsync(_store),
            Throws.TypeOf<BackupStoreException>()
                .With.Message.Contains("s3://backups/db/parts/").And.Message.Contains("run the command again to resume"));
        int arrived = _server.Objects.Keys.Count(IsPart);
        Assert.That(await BackupCatalog.ListAsync(_store, CancellationToken.None), Is.Empty);

        _server.ShouldAbort = (_, _) => false;
        (BackupCatalog catalog, TransferStats tally) = await _bed.BackUpAsync(_store);

        Assert.That(arrived, Is.EqualTo(5));
        Assert.That(tally.TransferredBytes, Is.LessThan(tally.TotalBytes));
        Assert.That(PutsByKey(), Has.All.EqualTo(1));
        Assert.That(PutsByKey().Count(), Is.EqualTo(catalog.Files.SelectMany(file => file.Parts).Distinct().Count()));
        await _bed.RestoreAsync(_store, "/restored");
        Assert.That(await _bed.ReadAsync("/restored"), Is.EqualTo(await _bed.ReadAsync()));
    }

    [Test]
    public async Task Transfer_EveryThirdConnectionBreaks_SucceedsByTryingAgain()
    {
        await _bed.RunAsync();
        int requests = 0;
        _server.ShouldAbort = (_, _) => Interlocked.Increment(ref requests) % 3 == 0;
        await _bed.BackUpAsync(_store);
        await _bed.RestoreAsync(_store, "/restored");
        Assert.That(await _bed.ReadAsync("/restored"), Is.EqualTo(await _bed.ReadAsync()));
    }

    [Test]
    public async Task Restore_InterruptedWithinAFileOfSeveralParts_FetchesOnlyWhatIsMissing()
    {
        await _bed.RunAsync();
        byte[] content = new byte[(2 * BackupFile.PartBytes) + 1];
        new Random(1).NextBytes(content);
        _bed.Disk.WriteAllBytes("/data/wal/0000/0000000099.log", content); // a backup copies segments without reading their records
        (BackupCatalog catalog, _) = await _bed.BackUpAsync(_store);
        BackupFile large = catalog.Files.First(file => file.Parts.Count > 1);
        _server.ShouldAbort = (method, key) => method == "GET" && key.EndsWith(large.Parts[1], StringComparison.Ordinal);
        Assert.That(async () => await _bed.RestoreAsync(_store, "/restored"), Throws.TypeOf<BackupStoreException>().With.Message.Contains(large.Parts[1]));

        _server.ShouldAbort = (_, _) => false;
        TransferStats tally = await _bed.RestoreAsync(_store, "/restored");

        Assert.That(tally.TotalBytes - tally.TransferredBytes, Is.GreaterThanOrEqualTo(BackupFile.PartBytes));
        Assert.That(_server.Requests.Count(request => request == ("GET", $"db/parts/{large.Parts[0]}")), Is.EqualTo(1));
        Assert.That(_bed.Disk.ReadAllBytes("/restored/wal/0000/0000000099.log").AsSpan().SequenceEqual(content));
    }

    [Test]
    public async Task Prune_YoungParts_StayWhateverTheClockSays()
    {
        await _bed.RunAsync();
        await _store.WriteAsync(BackupCatalog.PathOfPart("young"), "any"u8.ToArray(), CancellationToken.None); // uploaded by a release that writes no markers
        _bed.Clock.AdjustTime(_bed.Clock.GetUtcNow() + TimeSpan.FromDays(400));

        (BackupCatalog catalog, _) = await _bed.BackUpAsync(_store, kept: 1);

        Assert.That(_server.Objects.Keys, Does.Contain("db/parts/young").And.Contain($"db/{BackupCatalog.PathOf(catalog.Name)}"));
    }

    [Test]
    public async Task Prune_BesideABackup_LeavesThePartsThatItReuses()
    {
        await _bed.RunAsync();
        (BackupCatalog first, _) = await _bed.BackUpAsync(_store);
        _server.Now += TimeSpan.FromDays(30);
        string data = BackupBed.Folder;
        _bed.Disk.Rename(data, "/same");
        await _bed.RunAsync(samples: 10); // another database

        // During the second backup of the first database, a backup of the other one prunes the only catalog that references the first one's parts.
        bool isBeside = false;
        _server.ShouldAbort = (method, key) =>
        {
            if (method == "GET" && key == $"db/{BackupCatalog.PathOf(first.Name)}" && !isBeside)
            {
                isBeside = true;
                _bed.BackUpAsync(_store, kept: 1).GetAwaiter().GetResult();
            }

            return false;
        };
        var writer = new BackupWriter(_bed.Disk, "/same", _store, new TransferStats(), _bed.Clock, damage => throw damage);
        BackupCatalog again = await writer.WriteAsync("again", CancellationToken.None);

        Assert.That(isBeside);
        Assert.That(await BackupCatalog.ListAsync(_store, CancellationToken.None), Does.Contain("again").And.Not.Contain(first.Name));
        Assert.That(_server.Objects.Keys, Is.SupersetOf(again.Files.SelectMany(file => file.Parts).Select(part => $"db/{BackupCatalog.PathOfPart(part)}")));
        await _bed.RestoreAsync(_store, "/restored", "again");
        Assert.That(await _bed.ReadAsync("/restored"), Is.EqualTo(await _bed.ReadAsync("/same")));
    }

    [Test]
    public async Task BackUp_WhilePartsAreDeleted_BeginsAfterwards()
    {
        var deletion = new BackupMarkers(_store, _bed.Clock);
        Assert.That(await deletion.TryBeginDeletionAsync("one", [], CancellationToken.None), Is.EqualTo(_server.Now));

        Task begin = new BackupMarkers(_store, _bed.Clock).BeginBackupAsync("other", CancellationToken.None);
        await Eventually.HoldsAsync(() => Task.FromResult(_server.Requests.Contains(("PUT", "db/running/other"))), TimeSpan.FromMinutes(1), () => "no marker");
        Assert.That(begin.IsCompleted, Is.False);
        await deletion.EndDeletionAsync("one", CancellationToken.None);
        while (!begin.IsCompleted)
        {
            _bed.Clock.Advance(TimeSpan.FromSeconds(2));
            await Task.Yield();
        }

        Assert.That(begin.IsCompletedSuccessfully);
        Assert.That(await deletion.TryBeginDeletionAsync("one", [], CancellationToken.None), Is.Null);
    }

    [TestCase("PUT")]
    [TestCase("GET")]
    public async Task BackUp_StorageFallsSilent_SaysSo(string silent)
    {
        await _bed.RunAsync();
        _server.ShouldHang = (method, _) => method == silent;
        using IBackupStore store = BackupBed.Open(_server, options: new S3Options { IdleTimeout = TimeSpan.FromMilliseconds(500), Retries = 0 });
        Assert.That(
            async () => await _bed.BackUpAsync(store),
            Throws.TypeOf<BackupStoreException>().With.Message.Contains("idle for 0.5 s").And.Message.Contains("run the command again"));
    }

    [Test]
    public async Task BackUp_StorageIsSilentOnce_SucceedsByTryingAgain()
    {
        await _bed.RunAsync();
        int requests = 0;
        _server.ShouldHang = (_, _) => Interlocked.Increment(ref requests) == 5;
        using IBackupStore store = BackupBed.Open(_server, options: new S3Options { IdleTimeout = TimeSpan.FromSeconds(2) });
        await _bed.BackUpAsync(store);
        await _bed.RestoreAsync(store, "/restored");
        Assert.That(await _bed.ReadAsync("/restored"), Is.EqualTo(await _bed.ReadAsync()));
    }

    [Test]
    public async Task BackUp_PartsDeletedMeanwhile_IsNoBackup()
    {
        await _bed.RunAsync();
        (BackupCatalog first, _) = await _bed.BackUpAsync(_store);
        string part = $"db/{BackupCatalog.PathOfPart(first.Files[0].Parts[0])}";
        _server.ShouldAbort = (method, key) => method == "GET" && key.StartsWith("db/backups/", StringComparison.Ordinal) && _server.Objects.TryRemove(part, out _);

        Assert.That(async () => await _bed.BackUpAsync(_store), Throws.TypeOf<BackupStoreException>().With.Message.Contains("deleted during the backup"));

        await _bed.BackUpAsync(_store);
        Assert.That(_server.Objects.Keys, Does.Contain(part));
    }

    [TestCase(S3Server.Bucket, "wrong", "SignatureDoesNotMatch", "AWS_SECRET_ACCESS_KEY")]
    [TestCase("missing", S3Server.SecretKey, "s3://missing/db/", "Create the bucket")]
    public async Task BackUp_Refused_SaysWhereAndWhatToDo(string bucket, string secretKey, string what, string advice)
    {
        await _bed.RunAsync();
        using IBackupStore store = BackupBed.Open(_server, secretKey: secretKey, bucket: bucket);
        Assert.That(async () => await _bed.BackUpAsync(store), Throws.TypeOf<BackupStoreException>().With.Message.Contains(what).And.Message.Contains(advice));
        Assert.That(_server.Objects, Is.Empty);
    }

    private static bool IsPart(string key) => key.StartsWith("db/parts/", StringComparison.Ordinal);

    private IEnumerable<int> PutsByKey() => _server.Requests
        .Where(request => request.Method == "PUT" && IsPart(request.Key))
        .CountBy(request => request.Key)
        .Select(count => count.Value);
}
