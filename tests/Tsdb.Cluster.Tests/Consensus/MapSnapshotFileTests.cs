using Tsdb.Cluster.Consensus;
using Tsdb.Model.Errors;
using Tsdb.Testing.Files;

namespace Tsdb.Cluster.Tests.Consensus;

public sealed class MapSnapshotFileTests
{
    private static readonly MapSnapshot First = new(7, 2, [1, 2, 3]);
    private static readonly MapSnapshot Second = new(9, 3, [4, 5, 6, 7]);

    private InMemoryFileSystem _files = null!;

    [SetUp]
    public void CreateFileSystem()
    {
        _files = new InMemoryFileSystem();
        _files.CreateDirectory("/voter");
    }

    [Test]
    public void Read_NoFile_ReturnsNull() => Assert.That(new MapSnapshotFile("/voter", _files).Read(), Is.Null);

    [Test]
    public void GoldenFile_IsReadAndWritten()
    {
        string tests = Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Cluster.Tests");
        byte[] golden = File.ReadAllBytes(Path.Combine(tests, "Consensus", "map-1.bin"));
        _files.WriteAllBytes("/voter/MAP", golden);
        var file = new MapSnapshotFile("/voter", _files);

        MapSnapshot read = file.Read()!;
        _files.DeleteFile("/voter/MAP");
        file.Write(read);

        Assert.That((read.Index, read.Term), Is.EqualTo((7, 2)));
        Assert.That(read.Map, Is.EqualTo(File.ReadAllBytes(Path.Combine(tests, "Placement", "shard-map-3.bin"))));
        Assert.That(_files.ReadAllBytes("/voter/MAP"), Is.EqualTo(golden));
    }

    [Test]
    public void Read_AfterTwoWrites_ReturnsLatest()
    {
        var file = new MapSnapshotFile("/voter", _files);
        file.Write(First);
        file.Write(Second);

        MapSnapshot read = file.Read()!;

        Assert.That((read.Index, read.Term), Is.EqualTo((9, 3)));
        Assert.That(read.Map, Is.EqualTo(Second.Map));
    }

    [Test]
    public void Read_AnyFlippedBit_Throws()
    {
        var file = new MapSnapshotFile("/voter", _files);
        file.Write(First);
        byte[] bytes = _files.ReadAllBytes("/voter/MAP");
        for (int i = 0; i < bytes.Length; i++)
        {
            bytes[i] ^= 1;
            _files.WriteAllBytes("/voter/MAP", bytes);
            Assert.That(file.Read, Throws.TypeOf<CorruptionException>());
            bytes[i] ^= 1;
        }
    }

    [Test]
    public void Write_PowerLossAtAnyCall_LeavesOldOrNewSnapshot([Values] CrashSurvivors survivors)
    {
        var file = new MapSnapshotFile("/voter", _files);
        file.Write(First);
        List<InMemoryFileSystem> images = [];
        _files.BeforeCall = (_, _) => images.Add(_files.Crash(survivors, seed: images.Count));

        file.Write(Second);

        Assert.That(images, Has.Count.GreaterThan(4));
        Assert.That(images.Select(image => new MapSnapshotFile("/voter", image).Read()!.Index), Has.All.AnyOf(First.Index, Second.Index));
        Assert.That(new MapSnapshotFile("/voter", _files.Crash(survivors)).Read()!.Index, Is.EqualTo(Second.Index), "written");
    }
}
