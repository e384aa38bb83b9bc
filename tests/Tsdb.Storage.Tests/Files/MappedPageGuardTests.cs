using System.Runtime.InteropServices;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Files;

/// <summary>Simulates unreadable pages by truncating a mapped file, which Linux reports in the same way as a bad sector.</summary>
public sealed unsafe class MappedPageGuardTests
{
    private const int Pages = 4;

    private static readonly int PageBytes = Environment.SystemPageSize;

    private TemporaryDirectory _directory = null!;

    [SetUp]
    public void CreateTemporaryDirectory() => _directory = new TemporaryDirectory();

    [TearDown]
    public void DeleteTemporaryDirectory() => _directory.Dispose();

    [Test]
    public void UnavailableReason_LinuxOnX64OrArm64_IsNull()
    {
        bool isExpected = OperatingSystem.IsLinux() && RuntimeInformation.ProcessArchitecture is Architecture.X64 or Architecture.Arm64;
        Assert.That(MappedPageGuard.UnavailableReason is null, Is.EqualTo(isExpected), MappedPageGuard.UnavailableReason);
    }

    [Test]
    public void Read_LostPages_AreZerosAndCounted([Values] bool wereRead)
    {
        if (MappedPageGuard.UnavailableReason is not null)
        {
            Assert.That(MappedPageGuard.Register(null, 0), Is.Negative, "without the guard, such a read terminates the process");
            throw new IgnoreException($"The guard is unavailable: {MappedPageGuard.UnavailableReason}");
        }

        using IMappedFile other = Map("other");
        using IMappedFile mapping = Map("cut");
        if (wereRead)
        {
            Assert.That(mapping.Pointer[2 * PageBytes], Is.EqualTo(3));
            mapping.ReleasePages(); // as under memory pressure: the next read faults again
        }

        long before = LostPages.Count;

        using (IWritableFile file = PhysicalFileSystem.Instance.OpenForWriting(_directory["cut"]))
        {
            file.SetLength(PageBytes);
        }

        byte[] read = new byte[Pages * PageBytes];
        new ReadOnlySpan<byte>(mapping.Pointer, read.Length).CopyTo(read);
        Assert.That(read.AsSpan(0, PageBytes).ContainsAnyExcept((byte)1), Is.False);
        Assert.That(read.AsSpan(PageBytes).ContainsAnyExcept((byte)0), Is.False);
        Assert.That(mapping.LostPages, Is.EqualTo(Pages - 1));
        Assert.That(LostPages.Count, Is.GreaterThanOrEqualTo(before + Pages - 1));
        Assert.That(other.LostPages, Is.Zero);
        Assert.That(other.Pointer[3 * PageBytes], Is.EqualTo(4));
    }

    [Test]
    public void Dispose_ThenAnotherMapping_CountsItsOwnPages()
    {
        Map("first").Dispose();
        using IMappedFile second = Map("second");
        Assert.That(second.LostPages, Is.Zero);
        Assert.That(second.Pointer[0], Is.EqualTo(1));
    }

    // Each page is filled with its 1-based number.
    private IMappedFile Map(string name)
    {
        using (IWritableFile file = PhysicalFileSystem.Instance.CreateFile(_directory[name]))
        {
            for (int page = 0; page < Pages; page++)
            {
                file.Write(page * PageBytes, [.. Enumerable.Repeat((byte)(page + 1), PageBytes)]);
            }
        }

        using IReadableFile written = PhysicalFileSystem.Instance.OpenForReading(_directory[name]);
        return written.Map();
    }
}
