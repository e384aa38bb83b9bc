using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Blocks.Repair;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Blocks;

/// <summary>A block without a description section. It must remain readable, although its <c>meta.json</c> cannot be rebuilt.</summary>
public sealed class EarlierBlockTests
{
    private const string Chunks = """
        0000  54 53 44 42 43 48 4e 4b 01 00 00 00 00 00 00 00 01 93 51 f3 b0 00 52 d8 d7 3e 11 94 e9 5b 5f 19
        0020  00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 3e e6 67 a4
        0040  01 00 01 00 00 00 00 00 00 00 00 00 00 00 00 00 01 00 00 00 00 00 00 03 e8 3f f0 00 00 00 00 00
        0060  00 c1 f4 6b 06 dc 63 16 87 01 00 00 00 00 00 00 03 e8 3f f0 00 00 00 00 00 00 c1 f4 61 33 ff c0
        0080  90 0d 4c e8 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00
        00c0  01 00 01 00 00 00 00 00 50 00 00 00 00 00 00 00 34 00 00 00 00 00 00 00 01 00 00 00 96 34 0a 94
        00e0  f0 00 00 00 00 00 00 00 54 53 44 42 43 48 4e 4b
        """;

    private const string Index = """
        0000  54 53 44 42 49 4e 44 58 01 00 00 00 00 00 00 00 01 93 51 f3 b0 00 52 d8 d7 3e 11 94 e9 5b 5f 19
        0020  00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 a8 1b 49 19
        0040  02 00 01 00 25 00 00 00 46 a9 f2 7f 00 00 00 00 05 00 00 00 08 00 00 00 0c 00 00 00 00 08 5f 5f
        0060  6e 61 6d 65 5f 5f 00 01 61 00 01 62 00 03 6a 6f 62 00 02 75 70 00 00 00 00 00 00 00 00 00 00 00
        0080  03 00 01 00 30 00 00 00 d8 12 9b 2f 00 00 00 00 02 00 00 00 03 00 00 00 00 00 00 00 00 00 00 00
        00a0  03 00 00 00 01 00 00 00 04 00 00 00 00 00 00 00 01 00 00 00 00 00 00 80 02 00 00 00 01 00 00 80
        00c0  04 00 01 00 13 00 00 00 dd c0 ec 9c 00 00 00 00 02 00 00 00 40 00 00 00 0c 00 00 00 00 02 00 02
        00e0  01 01 02 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00
        0100  05 00 01 00 02 00 00 00 79 8e 49 ac 00 00 00 00 05 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00
        0140  06 00 01 00 18 00 00 00 82 a1 f8 09 00 00 00 00 02 00 00 00 00 00 00 00 de 00 00 00 01 00 00 80
        0160  00 03 00 00 00 00 00 80 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00
        0180  07 00 01 00 24 00 00 00 d0 9b 80 be 00 00 00 00 01 00 00 00 00 00 00 00 e0 93 16 cc c7 76 ca b0
        01a0  e8 03 00 00 00 00 00 00 d0 07 00 00 00 00 00 00 02 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00
        01c0  08 00 01 00 34 00 00 00 35 51 b8 a2 00 00 00 00 02 00 00 00 10 00 00 00 02 00 00 00 00 00 00 00
        01e0  18 00 00 00 00 00 00 00 0d 01 50 40 01 00 14 11 14 09 05 00 1e 01 0d 01 69 40 01 00 16 10 02 04
        0200  00 02 08 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00 00
        0240  02 00 01 00 46 a9 f2 7f 50 00 00 00 00 00 00 00 25 00 00 00 00 00 00 00 03 00 01 00 d8 12 9b 2f
        0260  90 00 00 00 00 00 00 00 30 00 00 00 00 00 00 00 04 00 01 00 dd c0 ec 9c d0 00 00 00 00 00 00 00
        0280  13 00 00 00 00 00 00 00 05 00 01 00 79 8e 49 ac 10 01 00 00 00 00 00 00 02 00 00 00 00 00 00 00
        02a0  06 00 01 00 82 a1 f8 09 50 01 00 00 00 00 00 00 18 00 00 00 00 00 00 00 07 00 01 00 d0 9b 80 be
        02c0  90 01 00 00 00 00 00 00 24 00 00 00 00 00 00 00 08 00 01 00 35 51 b8 a2 d0 01 00 00 00 00 00 00
        02e0  34 00 00 00 00 00 00 00 07 00 00 00 56 b4 3c b6 00 03 00 00 00 00 00 00 54 53 44 42 49 4e 44 58
        """;

    private const string Meta = """
        {
          "formatVersion": 1,
          "id": "01JD8Z7C00ABCDEFGHJKMNPQRS",
          "tenant": 0,
          "level": 0,
          "minTimeNs": 1000,
          "maxTimeNs": 2000,
          "minSequence": 3,
          "maxSequence": 9,
          "series": 2,
          "chunks": 2,
          "samples": 4,
          "files": {
            "chunks.dat": {
              "lengthBytes": 240,
              "merkleSha256": "084b8ff7a44a311c11a60ec421139d039af3c0a7fd73f66a5460dc016cb0792a"
            },
            "index.dat": {
              "lengthBytes": 768,
              "merkleSha256": "8bcbe9498b6cbb059e99069491e16efa2cc9c641a72da2efa90037d74e8d4fee"
            }
          },
          "checksum": "b27e42ae"
        }

        """;

    [Test]
    public void Open_BlockWithoutDescription_ReturnsSamples()
    {
        Block block = Block.Open(Write(), TestBlock.DirectoryPath);

        TestBlock.Scrub(block);
        Assert.That(Enumerable.Range(0, 2).Select(row => TestBlock.SamplesOf(block, (uint)row).Count), Is.EqualTo(new[] { 2, 2 }));
    }

    [Test]
    public void TryRestore_BlockWithoutDescription_ChangesNothing()
    {
        InMemoryFileSystem files = Write();
        string path = Path.Combine(TestBlock.DirectoryPath, BlockNames.Meta);
        files.WriteAllBytes(path, [1, 2, 3]);

        Assert.That(BlockMetaRestorer.TryRestore(files, TestBlock.DirectoryPath, TestBlock.Id), Is.False);
        Assert.That(files.ReadAllBytes(path), Is.EqualTo(new byte[] { 1, 2, 3 }));
    }

    private static InMemoryFileSystem Write()
    {
        InMemoryFileSystem files = TestBlock.NewDisk();
        files.CreateDirectory(TestBlock.DirectoryPath);
        files.WriteAllBytes(Path.Combine(TestBlock.DirectoryPath, BlockNames.Chunks), HexDump.Read(Chunks));
        files.WriteAllBytes(Path.Combine(TestBlock.DirectoryPath, BlockNames.Index), HexDump.Read(Index));
        files.WriteAllBytes(Path.Combine(TestBlock.DirectoryPath, BlockNames.Meta), System.Text.Encoding.UTF8.GetBytes(Meta));
        return files;
    }
}
