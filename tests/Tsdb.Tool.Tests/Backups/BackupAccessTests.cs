using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Objects;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Tool.Backups;

namespace Tsdb.Tool.Tests.Backups;

public sealed class BackupAccessTests
{
    private const string Tokens = $"{BackupHarness.DataPath}/{TokenFile.Name}";
    private const string Restored = "/restored";

    private static readonly AccessToken[] Issued =
    [
        new("admin", new string('a', 64), AccessRights.All, DateTimeOffset.UnixEpoch, null),
        new("agents", new string('b', 64), AccessRights.Write, DateTimeOffset.UnixEpoch, null) { Tenants = "shop" },
    ];

    private BackupHarness _harness = null!;

    [SetUp]
    public Task CreateDatabase()
    {
        _harness = new BackupHarness();
        return _harness.RunAsync(samples: 1);
    }

    [Test]
    public async Task Restore_TokensAndTenants_RestoresThemWithoutSignInKey()
    {
        byte[] tenants = TenantFile.Encode([new TenantEntry("shop")]);
        Write(Tokens, TokenFile.Encode(Issued, signInKey: "c2VjcmV0"));
        Write($"{BackupHarness.DataPath}/{TenantFile.Name}", tenants);

        await BackUpAndRestoreAsync();

        Assert.That(Read($"{Restored}/{TokenFile.Name}"), Is.EqualTo(TokenFile.Encode(Issued, signInKey: null)));
        Assert.That(Read($"{Restored}/{TenantFile.Name}"), Is.EqualTo(tenants));
        Assert.That(BackupAccess.DescribeRestored(_harness.Disk, Restored), Does.StartWith("Access tokens restored: 2."));
    }

    [Test]
    public async Task Restore_NoTokens_ReportsThatAuthenticationIsOff()
    {
        await BackUpAndRestoreAsync();
        Assert.That(BackupAccess.DescribeRestored(_harness.Disk, Restored), Does.Contain("no access tokens").And.Contain("does not require authentication"));
    }

    [Test]
    public async Task Restore_CorruptTokens_LeavesInvalidTokenFile()
    {
        Write(Tokens, TokenFile.Encode(Issued, signInKey: "c2VjcmV0").AsSpan(..^9).ToArray());

        await BackUpAndRestoreAsync();

        byte[] restored = Read($"{Restored}/{TokenFile.Name}");
        Assert.That(_harness.Corruptions, Has.Count.EqualTo(1));
        Assert.That(restored, Is.Empty);
        Assert.That(() => TokenFile.Decode(restored, ""), Throws.TypeOf<CorruptionException>());
        Assert.That(() => BackupAccess.DescribeRestored(_harness.Disk, Restored), Throws.TypeOf<CorruptionException>());
    }

    [Test]
    public async Task Snapshot_Tokens_AreCopied()
    {
        Write(Tokens, TokenFile.Encode(Issued, signInKey: null));
        await using TimeSeriesDatabase database = await _harness.OpenDatabaseAsync();

        string snapshot = await database.SnapshotAsync();

        Assert.That(Read($"{snapshot}/{TokenFile.Name}"), Is.EqualTo(Read(Tokens)));
    }

    private void Write(string path, byte[] content)
    {
        using IWritableFile file = _harness.Disk.CreateFile(path);
        file.Write(0, content);
    }

    private byte[] Read(string path)
    {
        using IReadableFile file = _harness.Disk.OpenForReading(path);
        byte[] content = new byte[file.LengthBytes];
        file.Read(0, content);
        return content;
    }

    private async Task BackUpAndRestoreAsync()
    {
        using IObjectStore store = _harness.OpenDirectoryStore();
        await _harness.BackUpAsync(store);
        await _harness.RestoreAsync(store, Restored);
    }
}
