using System.CommandLine;
using Tsdb.Model.Objects;
using Tsdb.ObjectStorage;
using Tsdb.Testing.Files;
using Tsdb.Testing.S3;
using Tsdb.Tool.Backups;
using Tsdb.Tool.Tests.Inspecting;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.Verbs;

public sealed class BackupVerbTests
{
    private SmallDatabase _database = null!;
    private TemporaryDirectory _directory = null!;

    [SetUp]
    public async Task CreateDatabase()
    {
        _database = new SmallDatabase();
        _directory = new TemporaryDirectory();
        await _database.RunAsync(flushes: true);
    }

    [TearDown]
    public void Delete()
    {
        _database.Dispose();
        _directory.Dispose();
    }

    [Test]
    public async Task Invoke_BackupThenRestore_ReproducesFiles()
    {
        Dictionary<string, string> before = _database.ReadFiles();
        Assert.That(await RunAsync(BackupVerb.Create(), _database.DataPath, _directory["backups"]), Is.Zero);
        Assert.That(await RunAsync(RestoreVerb.Create(), _directory["backups"], _directory["restored"]), Is.Zero);
        foreach ((string path, string content) in before.Where(file => IsBackedUp(file.Key)))
        {
            string restored = Path.Combine(_directory["restored"], Path.GetRelativePath(_database.DataPath, path));
            Assert.That(Convert.ToHexString(File.ReadAllBytes(restored)), Is.EqualTo(content), restored);
        }
    }

    [Test]
    public async Task Invoke_S3WithEnvironmentCredentials_BacksUpAndRestores()
    {
        using var server = new S3Server();
        using var environment = new EnvironmentVariables(
            ("AWS_ACCESS_KEY_ID", S3Server.AccessKey), ("AWS_SECRET_ACCESS_KEY", S3Server.SecretKey), ("AWS_ENDPOINT_URL", server.Address.AbsoluteUri),
            ("AWS_EC2_METADATA_DISABLED", "true"));
        string address = $"s3://{S3Server.Bucket}/some/folder";
        Assert.That(await RunAsync(BackupVerb.Create(), _database.DataPath, address), Is.Zero);
        Assert.That(await RunAsync(RestoreVerb.Create(), address, _directory["restored"]), Is.Zero);
        Assert.That(server.Objects.Keys, Has.All.StartsWith("some/folder/"));
        Assert.That(File.ReadAllBytes(_directory["restored/MANIFEST"]), Is.EqualTo(File.ReadAllBytes(Path.Combine(_database.DataPath, "MANIFEST"))));
    }

    [Test]
    public async Task Invoke_KeepTwo_ListsTwoBackups()
    {
        for (int i = 0; i < 3; i++)
        {
            Assert.That(await RunAsync(BackupVerb.Create(), _database.DataPath, _directory["backups"], "--keep", "2"), Is.Zero);
        }

        var console = new TextConsole();
        using var store = new LockedDirectoryStore(Storage.Files.PhysicalFileSystem.Instance, _directory["backups"]);
        await BackupsVerb.ShowAsync(store, console.Console, CancellationToken.None);
        Assert.That(console.Rows.Skip(1).Select(row => row.Split('|')[^2]), Is.EqualTo(new[] { "0.0", "0.0" }));
        Assert.That(console.Rows.Skip(1), Has.All.EndsWith(_database.DataPath));
    }

    [TestCase("s3:/x")]
    [TestCase("s3:x")]
    [TestCase("gs://bucket/x")]
    [TestCase("http://127.0.0.1:9/bucket")]
    [TestCase("nas:/volume")]
    [TestCase("file://elsewhere/x")]
    public void Invoke_UnsupportedScheme_IsRejectedByAllVerbs(string address)
    {
        Assert.That(
            async () => await RunAsync(BackupVerb.Create(), _database.DataPath, address),
            Throws.TypeOf<FormatException>().With.Message.StartsWith(address));
        Assert.That(async () => await RunAsync(BackupsVerb.Create(), address), Throws.TypeOf<FormatException>());
        Assert.That(async () => await RunAsync(RestoreVerb.Create(), address, _directory["restored"]), Throws.TypeOf<FormatException>());
        Assert.That(async () => await RunAsync(BackupVerb.Create(), address, _directory["backups"]), Throws.TypeOf<FormatException>());
        Assert.That(Directory.Exists(address.Split('/')[0]), Is.False);
    }

    [Test]
    public async Task Invoke_FileUrl_UsesLocalDirectory()
    {
        Assert.That(await RunAsync(BackupVerb.Create(), _database.DataPath, new Uri(_directory["some backups"]).AbsoluteUri), Is.Zero);
        Assert.That(await RunAsync(BackupsVerb.Create(), _directory["some backups"], "--verify"), Is.Zero);
    }

    [TestCase(@"C:\backups")]
    [TestCase("C:/backups")]
    [TestCase("c:backups")]
    [TestCase("./s3:/x")]
    [TestCase("backups/a:b")]
    public void LocalDirectory_PathWithColon_IsAccepted(string path) => Assert.That(LocalDirectory.Parse(path), Is.EqualTo(Path.GetFullPath(path)));

    [Test]
    public void Invoke_ListDirectoryWithoutBackups_Fails()
    {
        foreach (string directory in new[] { _directory["missing"], _directory.Path })
        {
            Assert.That(
                async () => await RunAsync(BackupsVerb.Create(), directory),
                Throws.TypeOf<ObjectStoreException>().With.Message.Contains($"No backups found at {directory}"));
        }

        Assert.That(Directory.Exists(_directory["missing"]), Is.False);
    }

    // The lock file, clock markers and space reservation files are not backed up; the database recreates them when it opens the directory.
    private static bool IsBackedUp(string path) =>
        Path.GetFileName(path) is not ("LOCK" or "LINEAGE") && !Path.GetFileName(path).StartsWith("CLOCK-", StringComparison.Ordinal)
        && Path.GetExtension(path) != ".reserve";

    private static Task<int> RunAsync(Command verb, params string[] arguments) =>
        verb.Parse(arguments).InvokeAsync(new InvocationConfiguration { EnableDefaultExceptionHandler = false });

    /// <summary>Sets environment variables of this process until disposed.</summary>
    private sealed class EnvironmentVariables : IDisposable
    {
        private readonly (string Name, string? Before)[] _before;

        public EnvironmentVariables(params (string Name, string Value)[] variables)
        {
            _before = [.. variables.Select(variable => (variable.Name, Environment.GetEnvironmentVariable(variable.Name)))];
            Array.ForEach(variables, variable => Environment.SetEnvironmentVariable(variable.Name, variable.Value));
        }

        public void Dispose() => Array.ForEach(_before, variable => Environment.SetEnvironmentVariable(variable.Name, variable.Before));
    }
}
