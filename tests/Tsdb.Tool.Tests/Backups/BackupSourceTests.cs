using System.Net;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Storage.Files;
using Tsdb.Testing.Files;
using Tsdb.Tool.Backups;

namespace Tsdb.Tool.Tests.Backups;

/// <summary>A data directory is backed up directly if it is not in use, and otherwise from a snapshot created by its server.</summary>
public sealed class BackupSourceTests
{
    private TemporaryDirectory _directory = null!;
    private TimeSeriesDatabase _database = null!;

    [SetUp]
    public async Task Open()
    {
        _directory = new TemporaryDirectory();
        _database = await TimeSeriesDatabase.OpenAsync(_directory["data"]);
        _database.WriteLineProtocol("up value=1 1\n"u8);
    }

    [TearDown]
    public async Task Close()
    {
        await _database.DisposeAsync();
        _directory.Dispose();
    }

    [Test]
    public async Task OpenAsync_DirectoryNotInUse_LocksItUntilDisposed()
    {
        await _database.DisposeAsync();
        using (BackupSource source = await OpenAsync(new Server(_database)))
        {
            Assert.That(source.DirectoryPath, Is.EqualTo(_directory["data"]));
            Assert.That(
                async () => await TimeSeriesDatabase.OpenAsync(_directory["data"]), Throws.TypeOf<DataFolderException>().With.Message.Contains("in use"));
        }

        await using TimeSeriesDatabase again = await TimeSeriesDatabase.OpenAsync(_directory["data"]);
        Assert.That(again.IsOpen);
    }

    [Test]
    public async Task OpenAsync_DirectoryInUse_UsesTemporarySnapshot()
    {
        var backups = new LockedDirectoryStore(PhysicalFileSystem.Instance, _directory["backups"]);
        using (backups)
        using (BackupSource source = await OpenAsync(new Server(_database)))
        {
            Assert.That(source.DirectoryPath, Does.StartWith(_directory["data/snapshots/"]));
            var writer = new BackupWriter(
                PhysicalFileSystem.Instance, source.DirectoryPath, backups, new TransferStats(), TimeProvider.System, corruption => throw corruption);
            await BackupHarness.WriteAsync(writer, "first");
        }

        Assert.That(Directory.GetDirectories(_directory["data/snapshots"]), Is.Empty);
        BackupCatalog catalog = await BackupCatalog.ReadAsync(backups, "first", CancellationToken.None);
        await new BackupRestorer(PhysicalFileSystem.Instance, _directory["restored"], backups, new TransferStats())
            .RestoreAsync(catalog, CancellationToken.None);
        await using TimeSeriesDatabase restored = await TimeSeriesDatabase.OpenAsync(_directory["restored"]);
        Assert.That(restored.Statistics.HeadSamples, Is.EqualTo(1));
    }

    [Test]
    public async Task OpenAsync_BesideOtherSnapshots_DeletesOnlyItsOwn()
    {
        string own = await _database.SnapshotAsync();
        using (BackupSource inProgress = await OpenAsync(new Server(_database)))
        using (BackupSource source = await OpenAsync(new Server(_database)))
        {
            Assert.That(Directory.GetDirectories(_directory["data/snapshots"]), Is.EquivalentTo(new[] { own, inProgress.DirectoryPath, source.DirectoryPath }));
        }

        Assert.That(Directory.GetDirectories(_directory["data/snapshots"]), Is.EqualTo(new[] { own }));
    }

    [Test]
    public async Task OpenAsync_ServerUsesAnotherDirectory_Throws()
    {
        await using TimeSeriesDatabase other = await TimeSeriesDatabase.OpenAsync(_directory["other"]);
        Assert.That(async () => await OpenAsync(new Server(other)), Throws.TypeOf<DataFolderException>().With.Message.Contains("--server"));
    }

    [Test]
    public void OpenAsync_NoServer_SuggestsServerOption() => Assert.That(
        async () => await OpenAsync(new Server(null)),
        Throws.TypeOf<DataFolderException>().With.Message.Contains("is in use").And.Message.Contains("--server"));

    [Test]
    public void OpenAsync_ServerNeverResponds_TimesOut()
    {
        using var client = new HttpClient(new UnresponsiveServer()) { BaseAddress = new Uri("http://server"), Timeout = TimeSpan.FromMilliseconds(1) };
        Assert.That(
            async () => await BackupSource.OpenAsync(PhysicalFileSystem.Instance, _directory["data"], client, allowsUnlocked: false, CancellationToken.None),
            Throws.TypeOf<DataFolderException>().With.Message.Contains("did not create a snapshot within"));
    }

    [Test]
    public void OpenAsync_NotADataDirectory_Throws() => Assert.That(
        async () => await BackupSource.OpenAsync(PhysicalFileSystem.Instance, _directory.Path, new HttpClient(), allowsUnlocked: false, CancellationToken.None),
        Throws.TypeOf<DataFolderException>().With.Message.Contains("not a data directory"));

    private async Task<BackupSource> OpenAsync(Server server)
    {
        using var client = new HttpClient(server) { BaseAddress = new Uri("http://server") };
        return await BackupSource.OpenAsync(PhysicalFileSystem.Instance, _directory["data"], client, allowsUnlocked: false, CancellationToken.None);
    }

    /// <summary>A server that accepts requests and never responds.</summary>
    private sealed class UnresponsiveServer : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            await Task.Delay(Timeout.Infinite, cancellationToken);
            throw new System.Diagnostics.UnreachableException();
        }
    }

    /// <summary>Implements the snapshot endpoint. Without a database, it simulates a refused connection.</summary>
    private sealed class Server(TimeSeriesDatabase? database) : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Assert.That((request.Method, request.RequestUri!.AbsolutePath), Is.EqualTo((HttpMethod.Post, "/api/v1/admin/tsdb/snapshot")));
            string directory = database is null
                ? throw new HttpRequestException("Connection refused")
                : await database.Storage.SnapshotAsync(withMemory: true, isForTransfer: true, cancellationToken);
            string body = """{"status":"success","data":{"name":"NAME"}}""".Replace("NAME", Path.GetFileName(directory), StringComparison.Ordinal);
            return new HttpResponseMessage(HttpStatusCode.OK) { Content = new StringContent(body) };
        }
    }
}
