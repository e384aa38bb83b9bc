using Tsdb.Model.Errors;
using Tsdb.Storage.Blocks.Writing.Files;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Blocks.Writing.Files;

public sealed class ScratchFileTests
{
    private const string DirectoryPath = "/data/tmp-block";
    private const int ManyBytes = 1 << 20; // exceeds the in-memory buffer

    private InMemoryFileSystem _disk = new();

    [SetUp]
    public void CreateScratchDirectory()
    {
        _disk = new InMemoryFileSystem();
        _disk.CreateDirectory(DirectoryPath);
    }

    [TestCase(0)]
    [TestCase(1)]
    [TestCase(ScratchFile.PageBytes)]
    [TestCase(ScratchFile.PageBytes + 1)]
    [TestCase(ManyBytes + 17)]
    public void Read_WrittenInPieces_RoundTrips(int lengthBytes)
    {
        var random = new Random(lengthBytes);
        byte[] bytes = new byte[lengthBytes];
        random.NextBytes(bytes);
        using var scratch = new ScratchSpace(_disk, DirectoryPath);
        ScratchFile file = Write(scratch, bytes, random);

        Assert.That(ReadAll(new ScratchReader(file), random), Is.EqualTo(bytes));
        int start = random.Next(lengthBytes + 1);
        int end = random.Next(start, lengthBytes + 1);
        Assert.That(ReadAll(new ScratchReader(file, start, end), random), Is.EqualTo(bytes[start..end]), $"from {start} to {end}");
    }

    [Test]
    public void Read_NumbersAcrossPages_RoundTrip()
    {
        ulong[] numbers = [.. Enumerable.Range(0, 40_000).Select(i => ulong.MaxValue >> (i % 64))];
        using var scratch = new ScratchSpace(_disk, DirectoryPath);
        ScratchFile file = scratch.Create();
        foreach (ulong number in numbers)
        {
            file.WriteVarint(number);
            file.WriteUInt32((uint)number);
            file.WriteUInt64(number);
        }

        var reader = new ScratchReader(file);
        foreach (ulong number in numbers)
        {
            Assert.That((reader.ReadVarint(), reader.ReadUInt32(), reader.ReadUInt64()), Is.EqualTo((number, (uint)number, number)));
        }

        Assert.That(reader.Remaining, Is.Zero);
    }

    [Test]
    public void Write_FewBytes_CreatesNoFile()
    {
        using var scratch = new ScratchSpace(_disk, DirectoryPath);
        scratch.Create().Write(new byte[10_000]);

        Assert.That(_disk.List(DirectoryPath), Is.Empty);
    }

    [Test]
    public void Clear_AfterManyBytes_LeavesNoFile()
    {
        using var scratch = new ScratchSpace(_disk, DirectoryPath);
        scratch.Create().Write(new byte[ManyBytes]);
        Assert.That(_disk.List(DirectoryPath), Has.Count.EqualTo(1));

        scratch.Clear();

        Assert.That(_disk.List(DirectoryPath), Is.Empty);
    }

    [Test]
    public void Read_AfterABitWasFlipped_Throws()
    {
        using var scratch = new ScratchSpace(_disk, DirectoryPath);
        ScratchFile file = scratch.Create();
        file.Write(new byte[ManyBytes]);
        string path = Path.Combine(DirectoryPath, _disk.List(DirectoryPath)[0]);
        byte[] bytes = _disk.ReadAllBytes(path);
        bytes[70_000] ^= 4;
        _disk.WriteAllBytes(path, bytes);

        var reader = new ScratchReader(file);
        Assert.That(() => ReadAll(reader, new Random(1)), Throws.TypeOf<CorruptionException>().With.Message.Contains(path));
    }

    private static ScratchFile Write(ScratchSpace scratch, ReadOnlySpan<byte> bytes, Random random)
    {
        ScratchFile file = scratch.Create();
        while (!bytes.IsEmpty)
        {
            int length = Math.Min(bytes.Length, random.Next(1, 9_000));
            file.Write(bytes[..length]);
            bytes = bytes[length..];
        }

        return file;
    }

    private static byte[] ReadAll(ScratchReader reader, Random random)
    {
        var read = new List<byte>();
        while (reader.Remaining > 0)
        {
            int atMost = random.Next(1, 40_000);
            read.AddRange(random.Next(2) == 0 ? reader.ReadSome(atMost) : reader.Read((int)Math.Min(atMost, reader.Remaining)));
        }

        return [.. read];
    }
}
