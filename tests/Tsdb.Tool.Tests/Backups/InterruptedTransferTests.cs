using Tsdb.Model.Objects;
using Tsdb.ObjectStorage;
using Tsdb.Testing.Processes;
using Tsdb.Testing.S3;
using Tsdb.Tool.Backups;

namespace Tsdb.Tool.Tests.Backups;

/// <summary>After a broken connection, a transfer resumes and completes without repeating the parts that were already transferred.</summary>
public sealed class InterruptedTransferTests
{
    private BackupHarness _harness = null!;
    private S3Server _server = null!;
    private IObjectStore _store = null!;

    [SetUp]
    public void Open()
    {
        _harness = new BackupHarness();
        _server = new S3Server();
        _store = BackupHarness.Open(_server);
    }

    [TearDown]
    public void Close()
    {
        _store.Dispose();
        _server.Dispose();
    }

    [Test]
    public async Task BackUp_NetworkFails_ResumesWithoutDuplicateUploads()
    {
        await _harness.RunAsync();
        int remaining = 5;
        _server.ShouldAbort = (method, key) => method == "PUT" && IsPart(key) && Interlocked.Decrement(ref remaining) < 0;
        Assert.That(
            async () => await _harness.BackUpAsync(_store),
            Throws.TypeOf<ObjectStoreException>()
                .With.Message.Contains("s3://backups/db/parts/").And.Message.Contains("run the command again to resume"));
        int uploaded = _server.Objects.Keys.Count(IsPart);
        Assert.That(await BackupCatalog.ListAsync(_store, CancellationToken.None), Is.Empty);

        _server.ShouldAbort = (_, _) => false;
        (BackupCatalog catalog, TransferStats stats) = await _harness.BackUpAsync(_store);

        Assert.That(uploaded, Is.EqualTo(5));
        Assert.That(stats.TransferredBytes, Is.LessThan(stats.TotalBytes));
        Assert.That(PutsByKey(), Has.All.EqualTo(1));
        Assert.That(PutsByKey().Count(), Is.EqualTo(catalog.Files.SelectMany(file => file.Parts).Distinct().Count()));
        await _harness.RestoreAsync(_store, "/restored");
        Assert.That(await _harness.ReadAsync("/restored"), Is.EqualTo(await _harness.ReadAsync()));
    }

    [Test]
    public async Task Transfer_EveryThirdConnectionFails_SucceedsWithRetries()
    {
        await _harness.RunAsync();
        int requests = 0;
        _server.ShouldAbort = (_, _) => Interlocked.Increment(ref requests) % 3 == 0;
        await _harness.BackUpAsync(_store);
        await _harness.RestoreAsync(_store, "/restored");
        Assert.That(await _harness.ReadAsync("/restored"), Is.EqualTo(await _harness.ReadAsync()));
    }

    [Test]
    public async Task Restore_InterruptedInMultipartFile_FetchesOnlyMissingParts()
    {
        await _harness.RunAsync();
        byte[] content = new byte[(2 * BackupFile.PartBytes) + 1];
        new Random(1).NextBytes(content);
        _harness.Disk.WriteAllBytes("/data/wal/0000/0000000099.log", content); // a backup copies segments without reading their records
        (BackupCatalog catalog, _) = await _harness.BackUpAsync(_store);
        BackupFile large = catalog.Files.First(file => file.Parts.Count > 1);
        _server.ShouldAbort = (method, key) => method == "GET" && key.EndsWith(large.Parts[1], StringComparison.Ordinal);
        Assert.That(async () => await _harness.RestoreAsync(_store, "/restored"), Throws.TypeOf<ObjectStoreException>().With.Message.Contains(large.Parts[1]));

        _server.ShouldAbort = (_, _) => false;
        TransferStats stats = await _harness.RestoreAsync(_store, "/restored");

        Assert.That(stats.TotalBytes - stats.TransferredBytes, Is.GreaterThanOrEqualTo(BackupFile.PartBytes));
        Assert.That(_server.Requests.Count(request => request == ("GET", $"db/parts/{large.Parts[0]}")), Is.EqualTo(1));
        Assert.That(_harness.Disk.ReadAllBytes("/restored/wal/0000/0000000099.log").AsSpan().SequenceEqual(content));
    }

    [Test]
    public async Task Prune_RecentParts_KeepsThemRegardlessOfLocalClock()
    {
        await _harness.RunAsync();
        string young = new('a', 64);
        await _store.WriteAsync(BackupCatalog.PathOfPart(young), "any"u8.ToArray(), CancellationToken.None); // uploaded by a release that writes no markers
        _harness.Clock.AdjustTime(_harness.Clock.GetUtcNow() + TimeSpan.FromDays(400));

        (BackupCatalog catalog, _) = await _harness.BackUpAsync(_store, keepCount: 1);

        Assert.That(_server.Objects.Keys, Does.Contain($"db/parts/{young}").And.Contain($"db/{BackupCatalog.PathOf(catalog.Name)}"));
    }

    [Test]
    public async Task Prune_DuringBackup_KeepsPartsThatBackupReuses()
    {
        await _harness.RunAsync();
        (BackupCatalog first, _) = await _harness.BackUpAsync(_store);
        _server.Now += TimeSpan.FromDays(30);
        string data = BackupHarness.DataPath;
        _harness.Disk.Rename(data, "/same");
        await _harness.RunAsync(samples: 10); // another database

        // During the second backup of the first database, a backup of the other one prunes the only catalog that references the first one's parts.
        bool ranConcurrently = false;
        _server.ShouldAbort = (method, key) =>
        {
            if (method == "GET" && key == $"db/{BackupCatalog.PathOf(first.Name)}" && !ranConcurrently)
            {
                ranConcurrently = true;
                _harness.BackUpAsync(_store, keepCount: 1).GetAwaiter().GetResult();
            }

            return false;
        };
        var writer = new BackupWriter(_harness.Disk, "/same", _store, new TransferStats(), _harness.Clock, error => throw error) { Previous = first.Name };
        BackupCatalog again = await BackupHarness.WriteAsync(writer, "again");

        Assert.That(ranConcurrently);
        Assert.That(await BackupCatalog.ListAsync(_store, CancellationToken.None), Does.Contain("again").And.Not.Contain(first.Name));
        Assert.That(_server.Objects.Keys, Is.SupersetOf(again.Files.SelectMany(file => file.Parts).Distinct()
            .Select(part => $"db/{BackupCatalog.PathOfPart(part)}")));
        await _harness.RestoreAsync(_store, "/restored", "again");
        Assert.That(await _harness.ReadAsync("/restored"), Is.EqualTo(await _harness.ReadAsync("/same")));
    }

    [Test]
    public async Task BackUp_DuringPartDeletion_WaitsForDeletion()
    {
        const string Other = "20260101T000000.000Z-00000001";
        var deletion = new BackupMarkers(_store, _harness.Clock);
        Assert.That(await deletion.TryBeginDeletionAsync("one", [], CancellationToken.None), Is.EqualTo(_server.Now));

        Task begin = new BackupMarkers(_store, _harness.Clock).BeginBackupAsync(Other, CancellationToken.None);
        await Eventually.HoldsAsync(
            () => Task.FromResult(_server.Requests.Contains(("PUT", $"db/running/{Other}"))), TimeSpan.FromMinutes(1), () => "no marker");
        Assert.That(begin.IsCompleted, Is.False);
        await deletion.EndDeletionAsync("one", CancellationToken.None);
        while (!begin.IsCompleted)
        {
            _harness.Clock.Advance(TimeSpan.FromSeconds(2));
            await Task.Yield();
        }

        Assert.That(begin.IsCompletedSuccessfully);
        Assert.That(await deletion.TryBeginDeletionAsync("one", [], CancellationToken.None), Is.Null);
    }

    [TestCase("PUT")]
    [TestCase("GET")]
    public async Task BackUp_StorageStalls_ReportsIdleTimeout(string stalledMethod)
    {
        await _harness.RunAsync();
        _server.ShouldHang = (method, _) => method == stalledMethod;
        using IObjectStore store = BackupHarness.Open(_server, options: new S3Options { IdleTimeout = TimeSpan.FromMilliseconds(500), Retries = 0 });
        Assert.That(
            async () => await _harness.BackUpAsync(store),
            Throws.TypeOf<ObjectStoreException>().With.Message.Contains("idle for 0.5 s").And.Message.Contains("run the command again"));
    }

    [Test]
    public async Task BackUp_StorageStallsOnce_SucceedsWithRetry()
    {
        await _harness.RunAsync();
        int requests = 0;
        _server.ShouldHang = (_, _) => Interlocked.Increment(ref requests) == 5;
        using IObjectStore store = BackupHarness.Open(_server, options: new S3Options { IdleTimeout = TimeSpan.FromSeconds(2) });
        await _harness.BackUpAsync(store);
        await _harness.RestoreAsync(store, "/restored");
        Assert.That(await _harness.ReadAsync("/restored"), Is.EqualTo(await _harness.ReadAsync()));
    }

    [Test]
    public async Task BackUp_PartsDeletedConcurrently_Fails()
    {
        await _harness.RunAsync();
        (BackupCatalog first, _) = await _harness.BackUpAsync(_store);
        string part = $"db/{BackupCatalog.PathOfPart(first.Files[0].Parts[0])}";
        var writer = new BackupWriter(_harness.Disk, BackupHarness.DataPath, _store, new TransferStats(), _harness.Clock, corruption => throw corruption);
        BackupCatalog second = await writer.UploadAsync("second", CancellationToken.None);
        _server.Objects.TryRemove(part, out _);

        await Assert.ThatAsync(
            () => writer.CommitAsync(second, CancellationToken.None), Throws.TypeOf<ObjectStoreException>().With.Message.Contains("deleted during the backup"));

        await _harness.BackUpAsync(_store);
        Assert.That(_server.Objects.Keys, Does.Contain(part));
    }

    [TestCase(S3Server.Bucket, "wrong", "SignatureDoesNotMatch", "AWS_SECRET_ACCESS_KEY")]
    [TestCase("missing", S3Server.SecretKey, "s3://missing/db/", "Create the bucket")]
    public async Task BackUp_RequestRejected_ReportsCauseAndRemedy(string bucket, string secretKey, string cause, string hint)
    {
        await _harness.RunAsync();
        using IObjectStore store = BackupHarness.Open(_server, secretKey: secretKey, bucket: bucket);
        Assert.That(
            async () => await _harness.BackUpAsync(store), Throws.TypeOf<ObjectStoreException>().With.Message.Contains(cause).And.Message.Contains(hint));
        Assert.That(_server.Objects, Is.Empty);
    }

    private static bool IsPart(string key) => key.StartsWith("db/parts/", StringComparison.Ordinal);

    private IEnumerable<int> PutsByKey() => _server.Requests
        .Where(request => request.Method == "PUT" && IsPart(request.Key))
        .CountBy(request => request.Key)
        .Select(count => count.Value);
}
