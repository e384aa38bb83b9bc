using System.Collections.Immutable;
using Tsdb.Cluster.Following;
using Tsdb.Cluster.Groups;
using Tsdb.Cluster.Tests.Placement;
using Tsdb.Embedded;
using Tsdb.Model.Placement;
using Tsdb.Storage.Retention;
using Tsdb.Storage.State;
using Tsdb.Testing.Files;

namespace Tsdb.Cluster.Tests.Sharding;

/// <summary>The state records that stay in their shard group.</summary>
public sealed class GroupRecordsTests
{
    private static readonly string GoldenPath = Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Cluster.Tests", "Sharding", "STATE-1");

    [Test]
    public void GoldenFile_IsWrittenAndRead()
    {
        DateTimeOffset now = DateTimeOffset.FromUnixTimeSeconds(1_700_000_000);
        var limits = ImmutableDictionary<RetentionScope, RetentionLimit>.Empty.Add(new SamplesScope(), new RetentionLimit(TimeSpan.FromDays(7)));
        var decision = new RetentionDecision(RemovalPolicy.At(now, limits, []), new GracePeriods(TimeSpan.FromDays(1), null, null), now, 1000, 5);
        var held = new HeldShards(A.Shards("0-9"), A.Shards("0-9,700"), 3);
        byte[] golden = File.ReadAllBytes(GoldenPath);
        var read = new List<StateRecord>();

        Assert.That(StateFormat.General.Decode(golden, GoldenPath, read.AddRange), Is.Zero);
        Assert.That(Encode(held, decision), Is.EqualTo(golden));
        Assert.That(Encode(HeldShards.Decode(read[0].Value), RetentionDecision.Read(read[^1].Value!, read)), Is.EqualTo(golden));

        static byte[] Encode(HeldShards held, RetentionDecision decision) => StateFormat.General.Encode([held.Encode(), .. decision.ToRecords(null)]);
    }

    [Test]
    public async Task MergeOfATail_SkipsThemAndTheRecordsOfADeletedTenant()
    {
        await using TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync("/data", new() { FileSystem = new InMemoryFileSystem() });
        StateRecord kept = new(StateKind.RuleGroup, TenantId.OfName("kept"), [1], [1]);
        StateRecord deletion = new(StateKind.Incarnation, TenantId.OfName("deleted"), [], null);
        StateRecord[] tail = [kept, kept with { Tenant = deletion.Tenant }, new HeldShards(ShardSet.All, ShardSet.All, 1).Encode()];

        StateTail.Merge(database.Storage.Stored, tail, new([deletion], StateRecord.ByKey));

        Assert.That(database.Storage.Stored.State.List().Select(record => record.Tenant), Is.EqualTo([kept.Tenant]));
    }
}
