using System.Collections.Immutable;
using Tsdb.Cluster.Following;
using Tsdb.Cluster.Groups;
using Tsdb.Cluster.Tests.Placement;
using Tsdb.Embedded;
using Tsdb.Model.Placement;
using Tsdb.Storage.Retention;
using Tsdb.Storage.State;
using Tsdb.Storage.Tenants;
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
    public async Task GoldenBytes_OfIncarnationsAndPolicyRevisions_AreWrittenAndRead()
    {
        const string Golden = "0ad383c0ec080000090201000000000000"
            + "0c0001071163757272656e7400000000000000010c73a1e8a2cb4ce5"
            + "0c000004117365656e00000000000000010c73a1e8a2cb4ce5";
        await using TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync(
            "/data", new() { FileSystem = new InMemoryFileSystem(), Storage = new() { LabelsDatabasesWhenNew = false } }); // the hash is of a shared policy
        await database.QueryInfluxQLAsync("CREATE DATABASE d WITH DURATION 1h NAME p");
        (StateLog written, StateLog read) = (new(), new());
        Register(written, 258).Record(adoptsNewer: false);
        PolicyRevisions.Record(written, PolicyRevisions.Advance(written, database.Storage.Stored.Schema.State));

        Assert.That(Convert.ToHexStringLower(StateCodec.Encode([.. written.List()]).Single()), Is.EqualTo(Golden));
        read.Apply(StateCodec.Decode(Convert.FromHexString(Golden)));
        Assert.That((Register(read, 258).Deleted.Count, Register(read, 259).Deleted.Count), Is.EqualTo((0, 1)));
        Assert.That(PolicyRevisions.Advance(read, database.Storage.Stored.Schema.State), Is.EqualTo(PolicyRevisions.LastSeen(read)));

        static TenantIncarnations Register(StateLog state, long incarnation)
        {
            var incarnations = new TenantIncarnations(state);
            incarnations.Register([new("shop") { Incarnation = incarnation }]);
            return incarnations;
        }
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
