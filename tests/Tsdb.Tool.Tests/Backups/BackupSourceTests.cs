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
    private TemporaryDirectory _folder = null!;
    private TimeSeriesDatabase _database = null!;

    [SetUp]
    public async Task Open()
    {
        _folder = new TemporaryDirectory();
        _database = await TimeSeriesDatabase.OpenAsync(_folder["data"]);
        _database.WriteLineProtocol("up value=1 1\n"u8);
    }

    [TearDown]
    public async Task Close()
    {
        await _database.DisposeAsync();
        _folder.Dispose();
    }

    [Test]
    public async Task OpenAsync_FolderNobodyHasOpen_IsLockedMeanwhile()
    {
        await _database.DisposeAsync();
        using (BackupSource source = await OpenAsync(new Server(_database)))
        {
            Assert.That(source.DirectoryPath, Is.EqualTo(_folder["data"]));
            Assert.That(async () => await TimeSeriesDatabase.OpenAsync(_folder["data"]), Throws.TypeOf<DataFolderException>().With.Message.Contains("in use"));
        }

        await using TimeSeriesDatabase again = await TimeSeriesDatabase.OpenAsync(_folder["data"]);
        Assert.That(again.IsOpen);
    }

    [Test]
    public async Task OpenAsync_FolderInUse_IsASnapshotThatGoesAfterwards()
    {
        var backups = new DirectoryStore(PhysicalFileSystem.Instance, _folder["backups"]);
        using (backups)
        using (BackupSource source = await OpenAsync(new Server(_database)))
        {
            Assert.That(source.DirectoryPath, Does.StartWith(_folder["data/snapshots/"]));
            var writer = new BackupWriter(
                PhysicalFileSystem.Instance, source.DirectoryPath, backups, new TransferStats(), TimeProvider.System, damage => throw damage);
            await writer.WriteAsync("first", CancellationToken.None);
        }

        Assert.That(Directory.GetDirectories(_folder["data/snapshots"]), Is.Empty);
        BackupCatalog catalog = await BackupCatalog.ReadAsync(backups, "first", CancellationToken.None);
        await new BackupRestorer(PhysicalFileSystem.Instance, _folder["restored"], backups, new TransferStats()).RestoreAsync(catalog, CancellationToken.None);
        await using TimeSeriesDatabase restored = await TimeSeriesDatabase.OpenAsync(_folder["restored"]);
        Assert.That(restored.Statistics.HeadSamples, Is.EqualTo(1));
    }

    [Test]
    public async Task OpenAsync_SnapshotOfAKilledBackup_IsDeletedAndNoOther()
    {
        string own = await _database.SnapshotAsync();
        string killed = await _database.SnapshotAsync();
        File.WriteAllText(Path.Combine(killed, "BACKUP"), "");
        using (BackupSource underWay = await OpenAsync(new Server(_database)))
        using (BackupSource source = await OpenAsync(new Server(_database)))
        {
            Assert.That(Directory.GetDirectories(_folder["data/snapshots"]), Is.EquivalentTo(new[] { own, underWay.DirectoryPath, source.DirectoryPath }));
        }

        Assert.That(Directory.GetDirectories(_folder["data/snapshots"]), Is.EqualTo(new[] { own }));
    }

    [Test]
    public async Task OpenAsync_ServerOfAnotherFolder_IsRefused()
    {
        await using TimeSeriesDatabase other = await TimeSeriesDatabase.OpenAsync(_folder["other"]);
        Assert.That(async () => await OpenAsync(new Server(other)), Throws.TypeOf<DataFolderException>().With.Message.Contains("--server"));
    }

    [Test]
    public void OpenAsync_NoServer_SaysWhatToDo() => Assert.That(
        async () => await OpenAsync(new Server(null)),
        Throws.TypeOf<DataFolderException>().With.Message.Contains("is in use").And.Message.Contains("--server"));

    [Test]
    public void OpenAsync_ServerThatNeverAnswers_SaysSoInTheEnd()
    {
        using var client = new HttpClient(new SilentServer()) { BaseAddress = new Uri("http://server"), Timeout = TimeSpan.FromMilliseconds(1) };
        Assert.That(
            async () => await BackupSource.OpenAsync(PhysicalFileSystem.Instance, _folder["data"], client, allowsUnlocked: false, CancellationToken.None),
            Throws.TypeOf<DataFolderException>().With.Message.Contains("did not create a snapshot within"));
    }

    [Test]
    public void OpenAsync_NoDataFolder_SaysSo() => Assert.That(
        async () => await BackupSource.OpenAsync(PhysicalFileSystem.Instance, _folder.Path, new HttpClient(), allowsUnlocked: false, CancellationToken.None),
        Throws.TypeOf<DataFolderException>().With.Message.Contains("not a data directory"));

    private async Task<BackupSource> OpenAsync(Server server)
    {
        using var client = new HttpClient(server) { BaseAddress = new Uri("http://server") };
        return await BackupSource.OpenAsync(PhysicalFileSystem.Instance, _folder["data"], client, allowsUnlocked: false, CancellationToken.None);
    }

    /// <summary>A server that accepts requests and never responds.</summary>
    private sealed class SilentServer : HttpMessageHandler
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
            string folder = database is null
                ? throw new HttpRequestException("Connection refused")
                : await database.SnapshotAsync(cancellationToken: cancellationToken);
            string answer = """{"status":"success","data":{"name":"NAME"}}""".Replace("NAME", Path.GetFileName(folder), StringComparison.Ordinal);
            return new HttpResponseMessage(HttpStatusCode.OK) { Content = new StringContent(answer) };
        }
    }
}
