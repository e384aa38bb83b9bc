using Google.Protobuf;
using Tsdb.Cluster.Following;
using Tsdb.Cluster.Protocol;
using Tsdb.Embedded;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Postings;
using Tsdb.Testing.Files;
using Tsdb.Testing.Logging;

namespace Tsdb.Cluster.Tests.Following;

/// <summary>A deletion's shard set is replicated, and no replica can mistake it for a deletion of all shards.</summary>
public sealed class ShardDeletionTests
{
    private static readonly ShardSet Lower = ShardSet.Of(Enumerable.Range(0, 512).Select(shard => new VirtualShard((ushort)shard)));

    [Test]
    public void ToMessage_ShardSet_HasAnEmptyRangeInTheFieldsOfOlderReleases()
    {
        var range = new TimeRange(-5, 7);

        Deletion message = Deletion.Parser.ParseFrom(Messages.ToMessage(new SeriesSelection([], range) { Shards = Lower }).ToByteArray());

        Assert.That(new TimeRange(message.MinTimeNs, message.MaxTimeNs).IsEmpty, Is.True);
        Assert.That((Messages.ToRange(message), Messages.ToShards(message)), Is.EqualTo((range, Lower)));
    }

    [Test]
    public void ToMessage_AllShards_IsUnchanged() =>
        Assert.That(Messages.ToMessage(new SeriesSelection([], new TimeRange(-5, 7))), Is.EqualTo(new Deletion { MinTimeNs = -5, MaxTimeNs = 7 }));

    [Test]
    public async Task Standby_ShardDeletion_KeepsTheOtherShards()
    {
        using var directory = new TemporaryDirectory();
        using var log = new ListLoggerFactory();
        await using TestServer primary = await TestServer.StartAsync(directory["primary"], log);
        await using TestServer replica = await TestServer.StartAsync(directory["replica"], log, primary.Address, primary.Node.CreateToken());
        var batch = new SampleBatch();
        var kept = new List<double>();
        for (int i = 0; i < 40; i++)
        {
            var series = LabelSet.OfMetric("up", ("host", $"h{i}"));
            batch.Add(series, 1_000_000_000L, i);
            if (!ShardFilter.Includes(Lower, series.Canonical))
            {
                kept.Add(i);
            }
        }

        await primary.Database.WriteAsync(batch);
        await primary.Database.Storage.DeleteStoredAsync([[]], TimeRange.All, Lower, CancellationToken.None);
        await primary.WriteAsync("later", 0, 1);

        await replica.WaitForSamplesAsync("later", 1);
        Assert.That(await replica.ReadAsync("up"), Is.EquivalentTo(kept).And.Not.Empty);
    }
}
