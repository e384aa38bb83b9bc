using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Server.Access;
using Tsdb.Tool.Backups;

namespace Tsdb.Tool.Tests.Backups;

public sealed class BackupAccessTests
{
    private const string Tokens = $"{BackupBed.Folder}/{TokenFile.Name}";
    private const string Restored = "/restored";

    private static readonly AccessToken[] Issued =
    [
        new("admin", new string('a', 64), AccessRights.All, DateTimeOffset.UnixEpoch, null),
        new("agents", new string('b', 64), AccessRights.Write, DateTimeOffset.UnixEpoch, null) { Tenants = "shop" },
    ];

    private BackupBed _bed = null!;

    [SetUp]
    public Task WriteFolder()
    {
        _bed = new BackupBed();
        return _bed.RunAsync(samples: 1);
    }

    [Test]
    public async Task Restore_TokensAndTenants_AreBackWithoutTheSignInKey()
    {
        byte[] tenants = TenantFile.Encode([new TenantEntry("shop")]);
        Write(Tokens, TokenFile.Encode(Issued, signInKey: "c2VjcmV0"));
        Write($"{BackupBed.Folder}/{TenantFile.Name}", tenants);

        await BackUpAndRestoreAsync();

        Assert.That(Read($"{Restored}/{TokenFile.Name}"), Is.EqualTo(TokenFile.Encode(Issued, signInKey: null)));
        Assert.That(Read($"{Restored}/{TenantFile.Name}"), Is.EqualTo(tenants));
        Assert.That(BackupAccess.DescribeRestored(_bed.Disk, Restored), Does.StartWith("Access tokens restored: 2."));
    }

    [Test]
    public async Task Restore_NoTokens_SaysThatNoneIsRequired()
    {
        await BackUpAndRestoreAsync();
        Assert.That(BackupAccess.DescribeRestored(_bed.Disk, Restored), Does.Contain("no access tokens").And.Contain("does not require authentication"));
    }

    [Test]
    public async Task Restore_CorruptTokens_LeavesAFileThatNoServerAccepts()
    {
        Write(Tokens, TokenFile.Encode(Issued, signInKey: "c2VjcmV0").AsSpan(..^9).ToArray());

        await BackUpAndRestoreAsync();

        byte[] restored = Read($"{Restored}/{TokenFile.Name}");
        Assert.That(_bed.Damages, Has.Count.EqualTo(1));
        Assert.That(restored, Is.Empty);
        Assert.That(() => TokenFile.Decode(restored, ""), Throws.TypeOf<CorruptionException>());
        Assert.That(() => BackupAccess.DescribeRestored(_bed.Disk, Restored), Throws.TypeOf<CorruptionException>());
    }

    [Test]
    public async Task Snapshot_Tokens_AreCopied()
    {
        Write(Tokens, TokenFile.Encode(Issued, signInKey: null));
        await using TimeSeriesDatabase database = await _bed.OpenDatabaseAsync();

        string snapshot = await database.SnapshotAsync();

        Assert.That(Read($"{snapshot}/{TokenFile.Name}"), Is.EqualTo(Read(Tokens)));
    }

    private void Write(string path, byte[] content)
    {
        using IWritableFile file = _bed.Disk.CreateFile(path);
        file.Write(0, content);
    }

    private byte[] Read(string path)
    {
        using IReadableFile file = _bed.Disk.OpenForReading(path);
        byte[] content = new byte[file.LengthBytes];
        file.Read(0, content);
        return content;
    }

    private async Task BackUpAndRestoreAsync()
    {
        using IBackupStore store = _bed.OpenFolder();
        await _bed.BackUpAsync(store);
        await _bed.RestoreAsync(store, Restored);
    }
}
