using Tsdb.Cluster.Tests.Placement;
using Tsdb.Model.Errors;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Testing.Files;

namespace Tsdb.Cluster.Tests.Sharding;

public sealed class ShardsFileTests
{
    private static readonly string GoldenPath = Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Cluster.Tests", "Sharding", "SHARDS-1");
    private static readonly ShardsFile Golden = new("b", A.Shards("342-469,700"), LabelsDatabases: true);

    [Test]
    public void GoldenFile_IsWrittenAndRead_AndAChangedByteIsDetected()
    {
        var disk = new InMemoryFileSystem();
        disk.CreateDirectory("/data");
        Golden.Write(disk, "/data");
        byte[] bytes = disk.ReadAllBytes("/data/SHARDS");

        Assert.That(bytes, Is.EqualTo(File.ReadAllBytes(GoldenPath)));
        Assert.That(ShardsFile.TryRead(disk, "/data"), Is.EqualTo(Golden));
        bytes[Array.IndexOf(bytes, (byte)'7')] = (byte)'8';
        disk.WriteAllBytes("/data/SHARDS", bytes);
        Assert.That(() => ShardsFile.TryRead(disk, "/data"), Throws.TypeOf<CorruptionException>());
    }
}
