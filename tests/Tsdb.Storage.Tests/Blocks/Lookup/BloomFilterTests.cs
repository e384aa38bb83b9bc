using Tsdb.Model.Files;
using Tsdb.Model.Labels;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Lookup;
using Tsdb.Storage.Blocks.Writing.Files;
using Tsdb.Storage.Blocks.Writing.Lookup;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Blocks.Lookup;

public sealed class BloomFilterTests
{
    [TestCase(0)]
    [TestCase(1)]
    [TestCase(51)]
    [TestCase(20_000)]
    public void MayContain_AddedPairs_HasNoFalseNegatives(int count) =>
        Assert.That(Matches(count, first: 0, asked: count), Is.EqualTo(count));

    [Test]
    public void MayContain_OtherPairs_HasFewFalsePositives() =>
        Assert.That(Matches(20_000, first: 20_000, asked: 20_000), Is.LessThan(20_000 * 0.025));

    [Test]
    public void MayContain_LongValue_IsFound()
    {
        string value = new('x', 5000);

        Assert.That(Matches([LabelSet.Of(("pod", value)).Canonical.ToArray()], [value]), Is.EqualTo(1));
    }

    private static int Matches(int count, int first, int asked) => Matches(
        [.. Enumerable.Range(0, count).Select(i => LabelSet.Of(("pod", $"pod-{i}")).Canonical.ToArray())],
        [.. Enumerable.Range(first, asked).Select(i => $"pod-{i}")]);

    private static int Matches(byte[][] pairs, string[] asked)
    {
        var disk = new InMemoryFileSystem();
        using (var writer = new BlockFileWriter(disk, "/index", BlockFileFormat.IndexMagic, TestBlock.Id))
        {
            using var scratch = new ScratchSpace(disk, "/");
            var builder = new BloomFilterBuilder(scratch);
            Array.ForEach(pairs, pair => builder.Add(pair));
            builder.Write(writer);
            writer.Finish();
        }

        using IReadableFile file = disk.OpenForReading("/index");
        using BlockFile index = BlockFile.Open(disk, "/index", BlockFileFormat.IndexMagic, TestBlock.Id, file.LengthBytes);
        var filter = new BloomFilter(index.SectionOf(SectionType.BloomFilter));
        return asked.Count(value => filter.MayContain("pod"u8, System.Text.Encoding.UTF8.GetBytes(value)));
    }
}
