using Tsdb.Model.Labels;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Writing.Files;
using Tsdb.Storage.Blocks.Writing.Lookup;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Blocks.Writing.Lookup;

public sealed class LookupBuilderTests
{
    private static readonly string[] Names = ["__name__", "a", "ab", "b", "zone", "ä"];

    [Test]
    public void Write_AnyRunLength_ProducesSameBytes([Values(1, 7, 100, 1_000)] int maxLabels, [Range(1, 5)] int seed)
    {
        LabelSet[] series = SeriesOf(new Random(seed));

        Assert.That(Write(series, maxLabels), Is.EqualTo(Write(series, int.MaxValue)));
    }

    private static LabelSet[] SeriesOf(Random random) =>
    [
        .. Enumerable.Range(0, 1_000)
            .Select(_ => LabelSet.Of([.. Names.Where(_ => random.Next(3) > 0).Select(name => (name, ValueOf(random)))]))
            .Distinct()
            .Order(),
    ];

    // Includes values shared by many series, and values equal to label names.
    private static string ValueOf(Random random) => random.Next(4) switch
    {
        0 => Names[random.Next(Names.Length)],
        1 => $"{random.Next(1_000)}",
        _ => $"{random.Next(5)}",
    };

    private static byte[] Write(LabelSet[] series, int maxLabels)
    {
        var disk = new InMemoryFileSystem();
        using var scratch = new ScratchSpace(disk, "/");
        var builder = new LookupBuilder(scratch, new SeriesRun(maxLabels));
        foreach (LabelSet labels in series)
        {
            builder.Add(labels.Canonical);
        }

        using (var file = new BlockFileWriter(disk, "/index", BlockFileFormat.IndexMagic, TestBlock.Id))
        {
            var filter = new BloomFilterBuilder(scratch);
            builder.Write(file, filter);
            filter.Write(file);
            file.Finish();
        }

        return disk.ReadAllBytes("/index");
    }
}
