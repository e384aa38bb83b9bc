using Tsdb.Model.Errors;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Repair;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;

namespace Tsdb.Storage.Tests.Blocks.Repair;

public sealed class BlockRepairerTests
{
    private const string Folder = "/block";

    private static readonly int[] Lengths = [300_000, 70_001, 700]; // of chunks.dat, index.dat, meta.json: 93 pages

    private InMemoryFileSystem _files = null!;
    private Dictionary<string, byte[]> _written = null!;

    [SetUp]
    public void WriteFiles()
    {
        var random = new Random(3);
        _files = new InMemoryFileSystem();
        _files.CreateDirectory(Folder);
        _written = [];
        for (int i = 0; i < Lengths.Length; i++)
        {
            byte[] bytes = new byte[Lengths[i]];
            random.NextBytes(bytes);
            _written[Path.Combine(Folder, ParityFile.Covered[i])] = bytes;
            _files.WriteAllBytes(Path.Combine(Folder, ParityFile.Covered[i]), bytes);
        }
    }

    [Test]
    public void Mend_AnyPageChanged_RestoresIt()
    {
        WriteParity(parityPages: 1);
        foreach ((string path, byte[] written) in _written)
        {
            for (int offset = 0; offset < written.Length; offset += ParityFile.PageBytes)
            {
                BlockCorruptor.Flip(_files, path, Math.Min(offset + 17, written.Length - 1));

                IReadOnlyList<CorruptionException> restored = BlockRepairer.Repair(_files, Folder);

                Assert.That(restored.Select(damage => (damage.Path, damage.OffsetBytes)), Is.EqualTo(new[] { (path, (long)offset) }));
                Assert.That(Sequences.Difference(_files.ReadAllBytes(path), written), Is.Null);
            }
        }

        Assert.That(BlockRepairer.Repair(_files, Folder), Is.Empty);
    }

    [Test]
    public void Mend_Neighbours_RestoresAsManyAsThereAreParityPages()
    {
        WriteParity(parityPages: 3);
        string path = Path.Combine(Folder, BlockNames.Chunks);
        foreach (int page in (int[])[10, 11, 12])
        {
            BlockCorruptor.Flip(_files, path, page * ParityFile.PageBytes);
        }

        Assert.That(BlockRepairer.Repair(_files, Folder), Has.Count.EqualTo(3));
        Assert.That(_files.ReadAllBytes(path), Is.EqualTo(_written[path]));

        BlockCorruptor.Flip(_files, path, 10 * ParityFile.PageBytes);
        BlockCorruptor.Flip(_files, path, 11 * ParityFile.PageBytes);
        BlockCorruptor.Flip(_files, path, 13 * ParityFile.PageBytes);
        Assert.That(
            BlockRepairer.Repair(_files, Folder).Select(damage => damage.OffsetBytes), Is.EqualTo(new[] { 11L * ParityFile.PageBytes }),
            "two pages are in the same parity group");
    }

    [Test]
    public void Mend_DamagedParity_ChangesNothing()
    {
        WriteParity(parityPages: 1);
        BlockCorruptor.Flip(_files, Path.Combine(Folder, BlockNames.Parity), 100);
        BlockCorruptor.Flip(_files, Path.Combine(Folder, BlockNames.Index), 100);
        byte[] damaged = _files.ReadAllBytes(Path.Combine(Folder, BlockNames.Index));

        Assert.That(BlockRepairer.Repair(_files, Folder), Is.Empty);
        Assert.That(_files.ReadAllBytes(Path.Combine(Folder, BlockNames.Index)), Is.EqualTo(damaged));
    }

    private void WriteParity(int parityPages)
    {
        var parity = new ParityFile([.. Lengths.Select(length => (long)length)], parityPages);
        parity.Build(_files, Folder);
        _files.WriteAllBytes(Path.Combine(Folder, BlockNames.Parity), parity.Encode());
    }
}
