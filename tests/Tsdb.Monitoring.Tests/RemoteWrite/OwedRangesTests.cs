using Tsdb.Embedded.Forwarding;
using Tsdb.Model.Labels;
using Tsdb.Model.Time;
using Tsdb.Monitoring.RemoteWrite;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Sending;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;

namespace Tsdb.Monitoring.Tests.RemoteWrite;

/// <summary>The owed ranges that remote write and forwarding share, and their files.</summary>
public sealed class OwedRangesTests
{
    private static readonly byte[] Golden = System.Text.Encoding.UTF8.GetBytes(FormatDocument.Fenced("```json FORWARD\n"));

    [Test]
    public void ForwardFile_DocumentedExample_RoundTrips()
    {
        var file = ForwardFile.Decode(Golden, "example");

        Assert.That(file.Position.Owed.Items.Single().Series.Labels["device"], Is.EqualTo(["a", "b"]));
        Assert.That((file.Deliveries!.Receipt, file.Withheld.Hull.MinTimeNs), Is.EqualTo((12, 1_699_999_900_000_000_000)));
        Assert.That(file.Encode(), Is.EqualTo(Golden));
    }

    [Test]
    public void ForwardFile_OfVersion1_KeepsItsNamesAlsoWhenItIsWrittenAgain()
    {
        byte[] second = File.ReadAllBytes(Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Monitoring.Tests", "RemoteWrite", "forward-2.json"));
        string text = System.Text.Encoding.UTF8.GetString(second).Replace("\"version\": 2", "\"version\": 1", StringComparison.Ordinal);
        byte[] released = System.Text.Encoding.UTF8.GetBytes($"{text[..text.LastIndexOf(':')]}: \"d03f3a9e\"\n}}\n");

        var file = ForwardFile.Decode(released, "example");

        Assert.That((file.KeepsNames, ForwardFile.Decode(second, "example").KeepsNames), Is.EqualTo((true, false)));
        Assert.That((file.Deliveries, file.Loss!.Values), Is.EqualTo((default(Deliveries), 3)));
        Assert.That(ForwardFile.Decode((file with { Deliveries = Deliveries.Create() }).Encode(), "example").KeepsNames, Is.True);
    }

    [Test]
    public void PositionFile_WithTheOwedRangesOfThatExample_HasVersion2()
    {
        byte[] bytes = PositionFile.Encode(new Dictionary<string, SendPosition> { ["central"] = ForwardFile.Decode(Golden, "example").Position });

        Assert.That(System.Text.Encoding.UTF8.GetString(bytes), Does.Contain("\"version\": 3"));
        Assert.That(
            PositionFile.Decode(bytes, "example")["central"].Owed.Hull, Is.EqualTo(new TimeRange(1_700_000_000_000_000_000, 1_700_003_590_000_000_000)));
    }

    [Test]
    public void WithAndWithout_RandomFootprints_CoverEveryUnsentSample([Values(1L << 38, 1L << 50, long.MaxValue)] long spanNs)
    {
        var random = new Random(TestSize.Seed);
        LabelSet[] series = [.. Enumerable.Range(0, 40).Select(i => LabelSet.OfMetric($"m{i % 3}", i % 7 == 0 ? [] : [("device", $"{i}")]))];
        var unsent = new List<(LabelSet Series, long TimeNs)>();
        OwedRanges owed = OwedRanges.None;
        for (int round = 0; round < 60; round++)
        {
            var footprint = new SampleFootprint(OwedRanges.MaxValues);
            for (int i = round == 30 ? 6000 : random.Next(30); i > 0; i--)
            {
                unsent.Add((series[random.Next(series.Length)], random.NextInt64(-spanNs, spanNs)));
                footprint.Add(unsent[^1].Series, unsent[^1].TimeNs);
            }

            var sent = new TimeRange(random.NextInt64(-spanNs, spanNs), random.NextInt64(-spanNs, spanNs));
            owed = owed.With(footprint.ToRanges()).Without(sent);
            unsent.RemoveAll(sample => sent.Contains(sample.TimeNs));

            Assert.That(OwedRanges.Of([.. owed.Items]).Items, Has.Count.AtMost(SampleFootprint.MaxRanges + 1));
            Assert.That(owed.Within(sent), Is.Empty);
            Assert.That(unsent.Where(sample => !owed.Within(new(sample.TimeNs, sample.TimeNs)).Any(part => part.Series.Includes(sample.Series))), Is.Empty);
        }
    }
}
