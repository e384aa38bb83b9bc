using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Writing.Columns;
using Tsdb.Storage.Blocks.Writing.Files;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Blocks.Writing.Columns;

public sealed class TimestampColumnsBuilderTests
{
    [Test]
    public void Add_MoreColumnsThanCached_ReturnsCorrectIndexes([Values(1, 2)] int version)
    {
        var disk = new InMemoryFileSystem();
        using var scratch = new ScratchSpace(disk, "/");
        var builder = new TimestampColumnsBuilder(scratch, version, maxCached: 8);
        TimestampColumn[] wanted = [.. Enumerable.Range(0, 200).Select(i => TimestampColumn.Of([i % 3 == 0 ? 1 : i, 1_000]))];
        var numbers = new List<int>();
        foreach (TimestampColumn column in wanted)
        {
            int number = builder.Add(column);
            if (builder.NeedsFrame(number))
            {
                builder.SetFrame(number, 64 + column.MinTimeNs, lengthBytes: 5);
            }

            numbers.Add(number);
        }

        using BlockFile file = Write(builder, disk);
        var columns = new TimestampColumns(file.SectionOf(SectionType.TimestampColumns), version);
        Assert.That(numbers.Select(columns.At), Is.EqualTo(wanted));
        Assert.That(columns.Count, Is.EqualTo(numbers.Distinct().Count()).And.LessThan(wanted.Length), "recent columns are deduplicated");
        if (version > 1)
        {
            Assert.That(numbers.Select(columns.FrameOf), Is.EqualTo(wanted.Select(column => (64 + column.MinTimeNs, 5))));
        }
    }

    private static BlockFile Write(TimestampColumnsBuilder builder, InMemoryFileSystem disk)
    {
        long lengthBytes;
        using (var writer = new BlockFileWriter(disk, "/index", BlockFileFormat.IndexMagic, TestBlock.Id))
        {
            builder.Write(writer);
            lengthBytes = writer.Finish().LengthBytes;
        }

        return BlockFile.Open(disk, "/index", BlockFileFormat.IndexMagic, TestBlock.Id, lengthBytes);
    }
}
