using Tsdb.Storage.Files;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Files;

public sealed class DiskSpaceTests
{
    [Test]
    public void Of_WalOnItsOwnMount_ListsEachVolumeOnce()
    {
        using var temporary = new TemporaryDirectory();
        var directory = new DataDirectory(temporary.Path);
        Directory.CreateDirectory(directory.Blocks);
        using SmallDisk wal = SmallDisk.TryMount(directory.Wal, mebibytes: 2) ?? throw new IgnoreException("Needs the permission to mount.");
        File.WriteAllBytes(Path.Combine(directory.Wal, "half"), new byte[1 << 20]);

        DiskSpace[] volumes = [.. DiskSpace.Of(PhysicalFileSystem.Instance, directory)];

        Assert.That(volumes, Has.Length.EqualTo(2));
        Assert.That((volumes[0].Name, volumes[1]), Is.EqualTo(("data", new DiskSpace("wal", 1 << 20, 2 << 20))));
    }
}
