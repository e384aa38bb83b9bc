using Tsdb.Model.Errors;
using Tsdb.Testing.Files;
using Tsdb.Tool.PrometheusData;

namespace Tsdb.Tool.Tests.PrometheusData;

/// <summary>Intact data in an unsupported format fails the import, instead of being skipped as corrupt.</summary>
public sealed class NewerFormatTests
{
    [TestCase(4, "an XOR2 chunk")]
    [TestCase(5, "a chunk of encoding 5")]
    public void Block_FailsTheImport(byte encoding, string what)
    {
        var disk = new InMemoryFileSystem();
        PrometheusBlockFiles.Write(disk, "/p/01MA96XH9HZYV69PKVM4H495AS", seriesCount: 1, encoding);
        AssertFails(disk, $"000001 has {what} at byte 8");
    }

    [TestCase(0x04)]
    [TestCase(0x84)] // out of order
    public void HeadChunk_FailsTheImport(byte encoding)
    {
        byte[] chunk = [.. new byte[24], encoding, 3, 0, 0, 0];
        AssertFails(DiskWith("chunks_head", [0x01, 0x30, 0xBC, 0x91, 1, 0, 0, 0, .. chunk, .. PrometheusBlockFiles.Crc(chunk)]), "an XOR2 chunk at byte 8");
    }

    [TestCase("wal")]
    [TestCase("wbl")]
    public void LastRecordOfALog_FailsTheImport(string log) =>
        AssertFails(DiskWith(log, [1, 0, 1, .. PrometheusBlockFiles.Crc([99]), 99]), "a WAL record of type 99 at byte 0");

    private static InMemoryFileSystem DiskWith(string directory, byte[] file)
    {
        var disk = new InMemoryFileSystem();
        disk.CreateDirectory("/p/wal");
        disk.CreateDirectory($"/p/{directory}");
        disk.WriteAllBytes($"/p/{directory}/000001", file);
        return disk;
    }

    private static void AssertFails(InMemoryFileSystem disk, string message)
    {
        var damages = new DamageLog(isStrict: false, _ => { });
        Assert.That(
            () =>
            {
                using PrometheusFolder folder = PrometheusFolder.Open(disk, "/p", damages, CancellationToken.None);
                return folder.MoveNext();
            },
            Throws.TypeOf<DataFolderException>().With.Message.Contains(message));
        Assert.That(damages.Count, Is.Zero);
    }
}
