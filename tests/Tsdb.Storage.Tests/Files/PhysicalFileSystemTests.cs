using System.Runtime.Versioning;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Files;

public sealed class PhysicalFileSystemTests
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    [TestCase(28, ExpectedResult = true)]
    [TestCase(122, ExpectedResult = true)]
    [TestCase(5, ExpectedResult = false)]
    [Platform("Linux")]
    public bool IsDiskFull_LinuxErrno_DistinguishesFullDiskFromOtherErrors(int errorNumber) =>
        PhysicalFileSystem.Instance.IsDiskFull(new IOException("", errorNumber));

    [Test]
    [Platform("Linux")]
    public void IsDiskFull_DeviceWithoutSpace_IsTrue()
    {
        using IWritableFile file = PhysicalFileSystem.Instance.OpenForWriting("/dev/full");
        IOException error = Assert.Throws<IOException>(() => file.Write(0, "hello"u8))!;
        Assert.That(PhysicalFileSystem.Instance.IsDiskFull(error));
    }

    [Test]
    [Platform("Linux")]
    public void TryLink_OtherFileSystem_IsFalse()
    {
        using var directory = new TemporaryDirectory();
        Assert.That(PhysicalFileSystem.Instance.TryLink("/proc/version", directory["version"]), Is.False);
    }

    [Test]
    public void Write_SmallWritesIntoReservedSpace_NeverZeroEarlierWrites()
    {
        using var directory = new TemporaryDirectory();
        byte[] expected = new byte[1 << 20];
        var random = new Random(1);
        using (IWritableFile file = PhysicalFileSystem.Instance.CreateFile(directory["file"]))
        {
            file.Reserve(expected.Length);
            for (int i = 0; i < 200; i++)
            {
                Span<byte> written = expected.AsSpan(random.Next(Math.Min(expected.Length - 5000, 10_000 * (i + 1))), random.Next(1, 5000));
                random.NextBytes(written);
                _ = expected.AsSpan().Overlaps(written, out int offset);
                file.Write(offset, written);
            }

            file.SetLength(expected.Length);
        }

        Assert.That(File.ReadAllBytes(directory["file"]).AsSpan().SequenceEqual(expected));
    }

    [Test]
    public void SyncDirectory_Missing_NamesThePath()
    {
        using var directory = new TemporaryDirectory();
        string missing = directory["missing"];
        IOException error = Assert.Throws<IOException>(() => DiskSync.SyncDirectory(missing))!;
        Assert.That(error.Message, Does.StartWith(missing + " cannot be synced to disk: "));
    }

    [Test]
    [Platform(Exclude = "Win")]
    [UnsupportedOSPlatform("windows")]
    public void CreatePrivateDirectory_New_ContentsAreOwnerOnly()
    {
        using var directory = new TemporaryDirectory();
        PhysicalFileSystem files = PhysicalFileSystem.Instance;
        files.CreatePrivateDirectory(directory["data"]);
        files.CreateDirectory(directory["data/wal/0000"]);
        files.CreateFile(directory["data/wal/0000/f"]).Dispose();
        files.TryLock(directory["data/LOCK"])!.Dispose();

        string[] all = [directory["data"], .. Directory.GetFileSystemEntries(directory["data"], "*", SearchOption.AllDirectories)];
        Assert.That(all.Select(path => (path[directory.Path.Length..], File.GetUnixFileMode(path))), Is.EquivalentTo(new[]
        {
            ("/data", OwnerOnly | UnixFileMode.UserExecute),
            ("/data/LOCK", OwnerOnly),
            ("/data/wal", OwnerOnly | UnixFileMode.UserExecute),
            ("/data/wal/0000", OwnerOnly | UnixFileMode.UserExecute),
            ("/data/wal/0000/f", OwnerOnly),
        }));
    }

    [Test]
    [Platform(Exclude = "Win")]
    [UnsupportedOSPlatform("windows")]
    public void Create_InAnOpenDirectory_LetsInOnlyItsGroup()
    {
        using var directory = new TemporaryDirectory();
        const UnixFileMode OfGroup = UnixFileMode.GroupRead | UnixFileMode.GroupExecute;
        const UnixFileMode Open = OwnerOnly | UnixFileMode.UserExecute | OfGroup | UnixFileMode.OtherRead | UnixFileMode.OtherExecute;
        File.SetUnixFileMode(directory.Path, Open);
        PhysicalFileSystem files = PhysicalFileSystem.Instance;

        files.CreatePrivateDirectory(directory.Path); // it exists
        files.CreateDirectory(directory["wal"]);
        files.CreateFile(directory["wal/f"]).Dispose();

        Assert.That(File.GetUnixFileMode(directory.Path), Is.EqualTo(Open));
        Assert.That(File.GetUnixFileMode(directory["wal"]), Is.EqualTo(OwnerOnly | UnixFileMode.UserExecute | OfGroup));
        Assert.That(File.GetUnixFileMode(directory["wal/f"]), Is.EqualTo(OwnerOnly | UnixFileMode.GroupRead));
    }
}
