using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Tsdb.Cluster.Security;
using Tsdb.Model.Errors;
using Tsdb.Storage.Files;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;

namespace Tsdb.Cluster.Tests.Security;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class NodeIdentityTests
{
    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2026, 12, 20, 12, 0, 0, TimeSpan.Zero));
    private readonly ClusterDirectory _directory = new(new InMemoryFileSystem(), "data");

    [Test]
    public void Certificate_NearExpiry_IsRenewedAndSaved()
    {
        using NodeIdentity identity = Found();
        string former = identity.Certificate.Thumbprint;
        _time.Advance(TimeSpan.FromDays(59));
        Assert.That(identity.Certificate.Thumbprint, Is.EqualTo(former));
        _time.Advance(TimeSpan.FromDays(2));

        X509Certificate2 renewed = identity.Certificate;

        Assert.That(renewed.NotAfter.ToUniversalTime(), Is.EqualTo(_time.GetUtcNow().UtcDateTime.AddDays(90)));
        Assert.That(identity.Authenticate(renewed), Is.EqualTo(identity.Id));
        using NodeIdentity again = Open()!;
        Assert.That(again.Certificate.Thumbprint, Is.EqualTo(renewed.Thumbprint));
    }

    [TestCase(365)]
    [TestCase(-365)]
    public void Certificate_ClockMovedByAYear_IsRenewed(int days)
    {
        using NodeIdentity identity = Found();
        string former = identity.Certificate.Thumbprint;
        _time.AdjustTime(_time.GetUtcNow().AddDays(days));
        using NodeIdentity again = Open()!;

        Assert.That(again.Certificate.Thumbprint, Is.Not.EqualTo(former));
        Assert.That(again.Certificate.NotBefore.ToUniversalTime(), Is.LessThan(_time.GetUtcNow().UtcDateTime));
    }

    [Test]
    public void Authenticate_ExpiredOrForeignCertificate_ReturnsNull()
    {
        using NodeIdentity identity = Found();
        X509Certificate2 former = identity.Certificate;
        using var other = NodeIdentity.Found(new ClusterDirectory(new InMemoryFileSystem(), "other"), _time, NullLogger.Instance);
        Assert.That(identity.Authenticate(other.Certificate), Is.Null);
        _time.Advance(TimeSpan.FromDays(91));

        Assert.That(identity.Authenticate(former), Is.Null);
    }

    [Test]
    public void TryOpen_TruncatedFile_NamesIt([Values("authority.pem", "node.pem")] string name)
    {
        Found().Dispose();
        string whole = _directory.TryRead(name)!;
        for (int length = 0; length < whole.TrimEnd().Length; length += TestSize.Of(quick: 61, full: 7))
        {
            _directory.Write(name, whole[..length]);
            Assert.That(Open, Throws.TypeOf<DataFolderException>().With.Message.Contain($"{_directory.PathOf(name)} is corrupt"), $"cut to {length} bytes");
        }
    }

    [Test]
    public void TryOpen_FilesOfTwoClusters_Throws()
    {
        Found().Dispose();
        string other = _directory.TryRead("node.pem")!;
        Found().Dispose();
        _directory.Write("node.pem", other);

        Assert.That(Open, Throws.TypeOf<DataFolderException>().With.Message.Contain("is not signed by authority.pem"));
    }

    [Test]
    public void TryOpen_EmptyDirectory_ReturnsNull() => Assert.That(Open(), Is.Null);

    [Test]
    public void Files_AreAccessibleOnlyToOwner()
    {
        if (OperatingSystem.IsWindows())
        {
            throw new IgnoreException("Windows has no Unix file modes.");
        }

        using var directory = new TemporaryDirectory();
        Directory.CreateDirectory(directory["data"]); // an existing data directory that others can read
        var clusterDirectory = new ClusterDirectory(PhysicalFileSystem.Instance, directory["data"]);
        NodeIdentity.Found(clusterDirectory, _time, NullLogger.Instance).Dispose();

        const UnixFileMode owner = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        Assert.That(File.GetUnixFileMode(clusterDirectory.Path), Is.EqualTo(owner | UnixFileMode.UserExecute));
        Assert.That(Directory.GetFiles(clusterDirectory.Path).Select(File.GetUnixFileMode), Is.All.EqualTo(owner));
    }

    private NodeIdentity Found() => NodeIdentity.Found(_directory, _time, NullLogger.Instance);

    private NodeIdentity? Open() => NodeIdentity.TryOpen(_directory, _time, NullLogger.Instance);
}
