using Tsdb.Cluster.Tests.Placement;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Testing.Files;

namespace Tsdb.Cluster.Tests.Sharding;

public sealed class ShardsFileTests
{
    [Test]
    public void GoldenFile_IsWrittenAndRead_AndAChangedByteIsDetected([Values(1, 2, 3)] int version)
    {
        string goldenPath = Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Cluster.Tests", "Sharding", $"SHARDS-{version}");
        ShardSet shards = A.Shards("342-469,700").In(version == 3 ? RowPlacement.ByRow : RowPlacement.BySeries);
        var golden = new ShardsFile("b", shards, LabelsDatabases: true, UnifiesDefault: version >= 2);
        var disk = new InMemoryFileSystem();
        disk.CreateDirectory("/data");
        golden.Write(disk, "/data");
        byte[] bytes = disk.ReadAllBytes("/data/SHARDS");

        Assert.That(bytes, Is.EqualTo(File.ReadAllBytes(goldenPath)));
        Assert.That(ShardsFile.TryRead(disk, "/data"), Is.EqualTo(golden));
        bytes[Array.IndexOf(bytes, (byte)'7')] = (byte)'8';
        disk.WriteAllBytes("/data/SHARDS", bytes);
        Assert.That(() => ShardsFile.TryRead(disk, "/data"), Throws.TypeOf<CorruptionException>());
    }
}
