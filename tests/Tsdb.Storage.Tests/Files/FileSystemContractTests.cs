using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Files;

/// <summary>The contract of all file system implementations, so that in-memory tests are representative of a real disk.</summary>
[TestFixture(FileSystemKind.Physical)]
[TestFixture(FileSystemKind.InMemory)]
[TestFixture(FileSystemKind.InMemoryWithoutRules)]
[TestFixture(FileSystemKind.FaultyWithoutFaults)]
public sealed class FileSystemContractTests(FileSystemContractTests.FileSystemKind kind)
{
    private TemporaryDirectory _directory = null!;
    private IFileSystem _files = null!;

    public enum FileSystemKind
    {
        Physical,
        InMemory,
        InMemoryWithoutRules,
        FaultyWithoutFaults,
    }

    [SetUp]
    public void CreateFileSystem()
    {
        _directory = new TemporaryDirectory();
        _files = kind switch
        {
            FileSystemKind.Physical => PhysicalFileSystem.Instance,
            FileSystemKind.InMemory => new InMemoryFileSystem(),
            FileSystemKind.InMemoryWithoutRules => new InMemoryFileSystem(OpenFileRules.Unix),
            _ => new FaultyFileSystem(PhysicalFileSystem.Instance),
        };
        _files.CreateDirectory(_directory.Path);
    }

    [TearDown]
    public void DeleteTemporaryDirectory() => _directory.Dispose();

    [Test]
    public void Write_ThenRead_ReturnsTheBytes()
    {
        using (IWritableFile file = _files.CreateFile(_directory["f"]))
        {
            file.Write(0, "hello"u8);
            file.Write(8, "world"u8);
            Assert.That(file.LengthBytes, Is.EqualTo(13));
            file.Sync();
        }

        Assert.That(ReadAll("f"), Is.EqualTo("hello\0\0\0world"u8.ToArray()));
    }

    [Test]
    public void OpenForWriting_Existing_KeepsContentAndLength()
    {
        Create("f", "hello"u8);
        using (IWritableFile file = _files.OpenForWriting(_directory["f"]))
        {
            Assert.That(file.LengthBytes, Is.EqualTo(5));
            file.Write(4, "!"u8);
        }

        Assert.That(ReadAll("f"), Is.EqualTo("hell!"u8.ToArray()));
    }

    [Test]
    public void SetLength_ShorterThenLonger_ReadsZeros()
    {
        Create("f", "hello"u8);
        using (IWritableFile file = _files.OpenForWriting(_directory["f"]))
        {
            file.SetLength(2);
            file.SetLength(4);
        }

        Assert.That(ReadAll("f"), Is.EqualTo("he\0\0"u8.ToArray()));
    }

    [Test]
    public void Read_PastEnd_ReturnsAvailableBytes()
    {
        Create("f", "hello"u8);
        using IReadableFile file = _files.OpenForReading(_directory["f"]);
        var bytes = new byte[10];
        Assert.That(file.Read(3, bytes), Is.EqualTo(2));
        Assert.That(file.Read(7, bytes), Is.Zero);
    }

    [Test]
    public unsafe void Map_AnyFile_ShowsItsBytes([Values(0, 5, 100_000)] int lengthBytes)
    {
        var bytes = new byte[lengthBytes];
        new Random(1).NextBytes(bytes);
        Create("f", bytes);
        using IReadableFile file = _files.OpenForReading(_directory["f"]);
        using IMappedFile mapping = file.Map();
        Assert.That(mapping.LengthBytes, Is.EqualTo(lengthBytes));
        Assert.That(new ReadOnlySpan<byte>(mapping.Pointer, lengthBytes).SequenceEqual(bytes));
    }

    [Test]
    public void CreateFile_Existing_Throws()
    {
        Create("f", "hello"u8);
        Assert.That(() => _files.CreateFile(_directory["f"]), Throws.InstanceOf<IOException>());
        Assert.That(ReadAll("f"), Is.EqualTo("hello"u8.ToArray()));
    }

    [Test]
    public void Open_Missing_Throws()
    {
        Assert.That(() => _files.OpenForReading(_directory["f"]), Throws.InstanceOf<FileNotFoundException>());
        Assert.That(() => _files.OpenForWriting(_directory["f"]), Throws.InstanceOf<FileNotFoundException>());
        Assert.That(() => _files.CreateFile(_directory["missing/f"]), Throws.InstanceOf<DirectoryNotFoundException>());
    }

    [Test]
    public void List_FilesAndDirectories_ReturnsNamesInOrdinalOrder()
    {
        Create("c", []);
        Create("B", []);
        _files.CreateDirectory(_directory["a/inner"]);
        Assert.That(_files.List(_directory.Path), Is.EqualTo(new[] { "B", "a", "c" }));
    }

    [Test]
    public void TryLink_File_IsTheSameBytesUnderBothNames()
    {
        Create("f", "hello"u8);
        _files.CreateDirectory(_directory["a"]);
        Assert.That(_files.TryLink(_directory["f"], _directory["a/g"]));
        using (IWritableFile file = _files.OpenForWriting(_directory["f"]))
        {
            file.Write(0, "J"u8);
        }

        _files.DeleteFile(_directory["f"]);
        Assert.That(ReadAll("a/g"), Is.EqualTo("Jello"u8.ToArray()));
    }

    [Test]
    public void TryLink_TargetExistsOrSourceMissing_Throws()
    {
        Create("f", "hello"u8);
        Create("g", "world"u8);
        Assert.That(() => _files.TryLink(_directory["f"], _directory["g"]), Throws.InstanceOf<IOException>());
        Assert.That(() => _files.TryLink(_directory["missing"], _directory["h"]), Throws.InstanceOf<FileNotFoundException>());
        Assert.That(ReadAll("g"), Is.EqualTo("world"u8.ToArray()));
    }

    [Test]
    public void Rename_OntoAFile_ReplacesIt()
    {
        Create("old", "new content"u8);
        Create("name", "old content"u8);
        _files.Rename(_directory["old"], _directory["name"]);
        _files.SyncDirectory(_directory.Path);
        Assert.That(ReadAll("name"), Is.EqualTo("new content"u8.ToArray()));
        Assert.That(_files.FileExists(_directory["old"]), Is.False);
    }

    [Test]
    public void Rename_Directory_MovesItsContents()
    {
        _files.CreateDirectory(_directory["tmp"]);
        Create("tmp/f", "hello"u8);
        _files.Rename(_directory["tmp"], _directory["block"]);
        Assert.That(_files.DirectoryExists(_directory["tmp"]), Is.False);
        Assert.That(ReadAll("block/f"), Is.EqualTo("hello"u8.ToArray()));
    }

    [Test]
    public void DeleteFile_OpenReader_KeepsReading()
    {
        Create("f", "hello"u8);
        using IReadableFile file = _files.OpenForReading(_directory["f"]);
        _files.DeleteFile(_directory["f"]);
        var bytes = new byte[5];
        Assert.That(file.Read(0, bytes), Is.EqualTo(5));
        Assert.That(_files.FileExists(_directory["f"]), Is.False);
    }

    [Test]
    public void Delete_Missing_DoesNothing()
    {
        Assert.That(() => _files.DeleteFile(_directory["missing/f"]), Throws.Nothing);
        Assert.That(() => _files.DeleteFile(_directory["f"]), Throws.Nothing);
        Assert.That(() => _files.DeleteDirectory(_directory["missing"]), Throws.Nothing);
    }

    [Test]
    public void DeleteDirectory_WithContent_RemovesAll()
    {
        _files.CreateDirectory(_directory["a/b"]);
        Create("a/b/f", "hello"u8);
        _files.DeleteDirectory(_directory["a"]);
        Assert.That(_files.DirectoryExists(_directory["a"]), Is.False);
    }

    [Test]
    public void TryLock_Held_IsNullUntilReleased()
    {
        using (IDisposable? held = _files.TryLock(_directory["LOCK"]))
        {
            Assert.That(held, Is.Not.Null);
            Assert.That(_files.TryLock(_directory["LOCK"]), Is.Null);
        }

        using IDisposable? again = _files.TryLock(_directory["LOCK"]);
        Assert.That(again, Is.Not.Null);
    }

    [TestCase("a/f", false, true)]
    [TestCase("a", false, false)]
    [TestCase("other", true, true)]
    public void IsInPlace_MovedAndPathReused_IsFalseForMovedFiles(string moved, bool isFileInPlace, bool isLockInPlace)
    {
        _files = kind == FileSystemKind.InMemory ? new InMemoryFileSystem(OpenFileRules.Unix) : _files; // Windows cannot move directories with open files
        _files.CreateDirectory(_directory["a"]);
        Create("other", "x"u8);
        using IWritableFile file = _files.CreateFile(_directory["a/f"]);
        using var held = (IFileLock)_files.TryLock(_directory["a/LOCK"])!;
        Assert.That((file.IsInPlace, held.IsInPlace), Is.EqualTo((true, true)));

        _files.Rename(_directory[moved], _directory["elsewhere"]);
        Assert.That((file.IsInPlace, held.IsInPlace), Is.EqualTo((isFileInPlace, isLockInPlace)));

        _files.CreateDirectory(_directory["a"]);
        foreach (string name in (string[])["a/f", "a/LOCK", "other"])
        {
            if (!_files.FileExists(_directory[name]))
            {
                Create(name, "x"u8);
            }
        }

        Assert.That((file.IsInPlace, held.IsInPlace), Is.EqualTo((isFileInPlace, isLockInPlace)));
    }

    private void Create(string name, ReadOnlySpan<byte> bytes)
    {
        using IWritableFile file = _files.CreateFile(_directory[name]);
        file.Write(0, bytes);
    }

    private byte[] ReadAll(string name)
    {
        using IReadableFile file = _files.OpenForReading(_directory[name]);
        var bytes = new byte[file.LengthBytes];
        Assert.That(file.Read(0, bytes), Is.EqualTo(bytes.Length));
        return bytes;
    }
}
