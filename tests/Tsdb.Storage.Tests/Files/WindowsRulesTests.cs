using Tsdb.Model.Files;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Files;

/// <summary>The in-memory file system rejects exactly the operations on open files that Windows rejects.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class WindowsRulesTests
{
    private readonly InMemoryFileSystem _files = new();

    public WindowsRulesTests()
    {
        _files.CreateDirectory("/a/inner");
        _files.WriteAllBytes("/a/inner/f", "hello"u8);
        _files.WriteAllBytes("/a/other", "other"u8);
    }

    [Test]
    public void Rename_DirectoryWithNestedOpenFile_FailsUntilClosed([Values] bool isMapped)
    {
        using (IReadableFile file = _files.OpenForReading("/a/inner/f"))
        using (IMappedFile? mapping = isMapped ? file.Map() : null)
        {
            Assert.That(() => _files.Rename("/a", "/b"), Throws.InstanceOf<IOException>().With.Message.Contains("in use"));
        }

        _files.Rename("/a", "/b");
        Assert.That(_files.FileExists("/b/inner/f"));
    }

    [Test]
    public void Rename_DirectoryWithFileOpenViaOtherLink_Succeeds()
    {
        _files.CreateDirectory("/snapshot");
        _files.TryLink("/a/inner/f", "/snapshot/f");
        using IReadableFile file = _files.OpenForReading("/a/inner/f");
        using IMappedFile mapping = file.Map();

        _files.Rename("/snapshot", "/finished");

        Assert.That(_files.FileExists("/finished/f"));
    }

    [Test]
    public void Rename_OntoOpenFile_Fails()
    {
        using IReadableFile file = _files.OpenForReading("/a/inner/f");
        Assert.That(() => _files.Rename("/a/other", "/a/inner/f"), Throws.InstanceOf<IOException>());
        Assert.That(_files.ReadAllBytes("/a/inner/f"), Is.EqualTo("hello"u8.ToArray()));
    }

    [Test]
    public void Rename_OpenFile_Succeeds()
    {
        using IReadableFile file = _files.OpenForReading("/a/inner/f");
        _files.Rename("/a/inner/f", "/a/g");
        Assert.That(() => _files.Rename("/a", "/b"), Throws.InstanceOf<IOException>(), "the file is open in its new directory");
        Assert.That(() => _files.Rename("/a/inner", "/b"), Throws.Nothing);
    }

    [Test]
    public void Delete_MappedFile_FailsForLastLink()
    {
        _files.TryLink("/a/inner/f", "/a/g");
        using IReadableFile file = _files.OpenForReading("/a/inner/f");
        using IMappedFile mapping = file.Map();

        Assert.That(() => _files.DeleteFile("/a/g"), Throws.Nothing);
        Assert.That(() => _files.DeleteFile("/a/inner/f"), Throws.InstanceOf<IOException>());
    }

    [Test]
    public void DeleteDirectory_MappedFileInIt_DeletesTheOthers()
    {
        using (IReadableFile file = _files.OpenForReading("/a/inner/f"))
        using (IMappedFile mapping = file.Map())
        {
            Assert.That(() => _files.DeleteDirectory("/a"), Throws.InstanceOf<IOException>());
            Assert.That(_files.List("/a"), Is.EqualTo(new[] { "inner" }));
        }

        _files.DeleteDirectory("/a");
        Assert.That(_files.DirectoryExists("/a"), Is.False);
    }

    [Test]
    public void SetLength_MappedFile_MayGrowOnly()
    {
        using IReadableFile file = _files.OpenForReading("/a/inner/f");
        using IMappedFile mapping = file.Map();
        using IWritableFile writer = _files.OpenForWriting("/a/inner/f");
        Assert.That(() => writer.SetLength(4), Throws.InstanceOf<IOException>());
        Assert.That(() => writer.SetLength(6), Throws.Nothing);
    }

    [Test]
    public void Open_LockedFile_Fails()
    {
        using (_files.TryLock("/a/LOCK"))
        {
            Assert.That(() => _files.OpenForReading("/a/LOCK"), Throws.InstanceOf<IOException>());
            Assert.That(() => _files.DeleteDirectory("/a"), Throws.InstanceOf<IOException>());
        }

        Assert.That(() => _files.DeleteDirectory("/a"), Throws.Nothing);
    }

    [Test]
    public void Names_ThatDifferInCase_AreTheSame()
    {
        Assert.That(_files.FileExists("/A/Inner/F"));
        Assert.That(() => _files.CreateFile("/a/inner/F"), Throws.InstanceOf<IOException>());
    }
}
