using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;

namespace Tsdb.Storage.Tests.Engine;

/// <summary>A string keeps the exact integer at its time, wherever the two meet.</summary>
public sealed class ShadowedIntegerTests
{
    private const long Wide = (1L << 53) + 1;
    private const int Times = 120;

    [Test]
    public void Join_Example_IsAsDocumented() => Assert.That(
        ShadowedIntegers.Join(FieldValues.Encode(Wide), FieldValues.Encode("on")), Is.EqualTo(FormatDocument.Bytes("hex a shadowed integer")));

    [Test]
    public async Task Flush_WithAPair_WritesAVersionThatEarlierReleasesReject([Values] bool hasPair)
    {
        var disk = new InMemoryFileSystem();
        await using EngineHarness harness = await EngineHarness.OpenAsync(disk, shards: 1);
        string longest = new('x', OpaqueValue.MaxLengthBytes - 1);
        await harness.WriteValuesAsync((1, FieldValues.Encode(Wide)), (hasPair ? 1 : 2, FieldValues.Encode(longest)));

        await harness.Engine.FlushAsync(CancellationToken.None);

        string block = disk.List("/data/blocks").Single(name => disk.DirectoryExists($"/data/blocks/{name}"));
        Assert.That(BlockMetaFile.Read(disk, $"/data/blocks/{block}/meta.json").FormatVersion >= BlockMeta.PackedFormatVersion, Is.EqualTo(hasPair));
        Assert.That(harness.ReadValues()[0].Slot == new TypedSlot(Wide, hasPair ? longest : null), Is.True);
    }

    [Test]
    public async Task RandomWrites_AcrossMemtablesBlocksAndRestarts_ReadAsTheModel()
    {
        var random = new Random(TestSize.Seed);
        for (int round = 0; round < TestSize.Of(quick: 8, full: 400); round++)
        {
            var disk = new InMemoryFileSystem();
            SortedDictionary<long, TypedSlot> model = [];
            for (int start = 0; start < 3; start++)
            {
                await using EngineHarness harness = await EngineHarness.OpenAsync(disk);
                for (int step = 0; step < 8; step++)
                {
                    await WriteAsync(harness, model, random);
                    await MaintainAsync(harness, model, random);
                    AssertReads(harness, model);
                }

                disk = random.Next(2) == 0 ? disk.Crash() : disk; // a clean shutdown writes a checkpoint
            }
        }
    }

    private static Task WriteAsync(EngineHarness harness, SortedDictionary<long, TypedSlot> model, Random random)
    {
        List<(long, byte[])> samples = [];
        int integerShare = random.Next(4);
        for (int count = random.Next(1, Times); count > 0; count--)
        {
            long timeNs = random.Next(Times);
            TypedSlot slot = random.Next(4) < integerShare
                ? new TypedSlot(Wide + random.Next(), Text: null)
                : model.GetValueOrDefault(timeNs) with { Text = $"s{random.Next(5)}" };
            model[timeNs] = slot;
            samples.Add((timeNs, slot.Text is null ? FieldValues.Encode(slot.Integer!.Value) : FieldValues.Encode(slot.Text)));
        }

        return harness.WriteValuesAsync([.. samples]);
    }

    private static Task MaintainAsync(EngineHarness harness, SortedDictionary<long, TypedSlot> model, Random random)
    {
        switch (random.Next(8))
        {
            case 0:
                return harness.Engine.CompactAsync(CancellationToken.None);
            case 1:
                int first = random.Next(Times);
                Enumerable.Range(first, 10).ToList().ForEach(timeNs => model.Remove(timeNs));
                LabelMatcher[] selector = [LabelMatcher.OneOf(LabelNames.MetricName, ["m_v"])];
                return harness.Engine.DeleteAsync([selector], new TimeRange(first, first + 9), CancellationToken.None);
            case < 6:
                return harness.Engine.FlushAsync(CancellationToken.None);
            default:
                return Task.CompletedTask;
        }
    }

    private static void AssertReads(EngineHarness harness, SortedDictionary<long, TypedSlot> model)
    {
        List<(long TimeNs, TypedSlot Slot)> expected = [.. model.Select(one => (one.Key, one.Value))];
        var all = new SeriesSelection([], TimeRange.All);
        Assert.That(harness.ReadValues(), Is.EqualTo(expected));
        Assert.That(harness.ReadValues(inRuns: true), Is.EqualTo(expected));
        Assert.That(harness.ReadValues(all with { LatestOnly = true }).TakeLast(1), Is.EqualTo(expected.TakeLast(1)));
        Assert.That(harness.ReadValues(all with { Ends = new SampleEnds(3, FromEnd: false) }, inRuns: true).Take(3), Is.EqualTo(expected.Take(3)));
        Assert.That(
            harness.ReadValues(all with { ValueFilter = new ValueFilter([], [FieldValues.Encode("s1")]) }).Where(one => one.Slot.Text == "s1"),
            Is.EqualTo(expected.Where(one => one.Slot.Text == "s1")));
    }
}
