using System.Globalization;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Samples;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Rollups;
using Tsdb.Storage.Tests.Blocks;
using Tsdb.Storage.Tests.Compaction;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Storage.Tests.Rollups;

/// <summary>Golden test for the Rollups example in docs/formats/blocks.md.</summary>
public sealed class RollupFormatTests
{
    private const long SecondNs = 1_000_000_000;
    private static readonly RollupRule EveryMinute = new([new LabelMatcher(MatchType.Equal, "job", "a")], TimeSpan.FromMinutes(1), null);

    [Test]
    public void Rows_Example_AreInTheDocument()
    {
        using var harness = new CompactionHarness();
        Block samples = harness.Write(
            [
                new TestSeries(
                    LabelSet.OfMetric("up", ("job", "a")),
                    [new Sample(10 * SecondNs, 1), new Sample(20 * SecondNs, 3), new Sample(60 * SecondNs, 2), new Sample(70 * SecondNs, 5)]),
                new TestSeries(LabelSet.OfMetric("up", ("job", "b")), [new Sample(10 * SecondNs, 1)]),
            ],
            sequence: 9);

        Block rollups = harness.RollUp(samples, EveryMinute);

        string document = FormatDocument.Text;
        Assert.That(
            document, Does.Contain($"```text rollups\n{string.Concat(Enumerable.Range(0, rollups.SeriesCount).Select(row => LineOf(rollups, (uint)row)))}```"));
        Assert.That((rollups.Meta.RollupNs, rollups.Meta.FormatVersion), Is.EqualTo((60 * SecondNs, BlockMeta.RollupFormatVersion)));
        Assert.That(EveryMinute.Name, Is.EqualTo("1m {job=\"a\"}"));
    }

    private static string LineOf(Block block, uint row)
    {
        LabelSet labels = TestBlock.LabelsOf(block, row);
        LabelSet series = LabelSet.Of(
            [.. labels.Where(label => !label.Name.StartsWith(RollupLabel.Name, StringComparison.Ordinal)).Select(label => (label.Name, label.Value))]);
        IEnumerable<string> values = TestBlock.SamplesOf(block, row)
            .Select(sample => string.Create(CultureInfo.InvariantCulture, $"{sample.TimestampNs / SecondNs}={sample.Value}"));
        return $"{series} {labels[RollupLabel.Name]} {string.Join(' ', values)}\n";
    }
}
