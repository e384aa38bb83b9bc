using Tsdb.Cluster.Tests.Following;
using Tsdb.Cluster.Transport;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Time;
using Tsdb.Storage;
using Tsdb.Storage.Retention;
using Tsdb.Storage.Schema;
using Tsdb.Storage.State;
using Tsdb.Storage.Tenants;
using Tsdb.Testing.Files;

namespace Tsdb.Cluster.Tests.Simulation;

[NonParallelizable]
public sealed class RetentionTests
{
    [Test]
    public void Replicas_ExpireOnlyWithThePrimary_AlsoAfterAnAbsence()
    {
        using var cluster = new SimulatedCluster(3, seed: 1, storage: new StorageOptions { RetentionGrace = TimeSpan.Zero });
        SimulatedServer replica = cluster.Servers.First(server => server != cluster.Primary);
        var samples = new Embedded.SampleBatch();
        samples.Add(LabelSet.OfMetric("m"), Timestamps.FromDateTimeOffset(cluster.Time.GetUtcNow().AddDays(-2)), 1);
        cluster.RunUntil(cluster.Primary.Running!.TryChangeAsync(database => database.WriteAsync(samples).AsTask()), "a write hangs");

        StorageOf(replica).Tenant(TenantId.Default).Retention = TimeSpan.FromDays(1);
        cluster.RunUntil(
            Task.WhenAll(cluster.Servers.Select(async server => { await server.Running!.Database!.CompactAsync(); return true; })), "a compaction hangs");
        Assert.That(cluster.Servers.Select(Stored), Has.All.EqualTo(1));

        replica.Crash(CrashSurvivors.Everything, seed: 1);
        StorageOf(cluster.Primary).Tenant(TenantId.Default).Retention = TimeSpan.FromDays(1);
        cluster.RunUntil(() => Stored(cluster.Primary) == 0, "the primary expires nothing");
        cluster.Heal();
        cluster.RunUntil(() => cluster.Servers.Sum(Stored) == 0, "a replica expires nothing");

        static long Stored(SimulatedServer server) => StorageOf(server).Statistics.BlockSamples;
    }

    [Test]
    public void Policies_RevertedInTheirGroup_AreNotEnforcedInAnotherUntilConfirmed()
    {
        using var cluster = new SimulatedCluster(4, seed: 1, isSharded: true, new StorageOptions { EnforceRetentionPolicies = true });
        (StateLog home, StorageEngine other) = (StorageOf(cluster.Primary).Stored.State, StorageOf(cluster.Servers[3]));
        Assert.That(DaysAfter(() => home.Write(Policy(1))), Is.EqualTo(1));
        StateRecord[] backup = [.. home.List()];
        Assert.That(DaysAfter(() => home.Write(Policy(30))), Is.EqualTo(30));

        Assert.That(DaysAfter(() => home.Write(backup)), Is.Null);
        Assert.That(DaysAfter(() => home.Write(Policy(2))), Is.Null);
        Assert.That(DaysAfter(() => home.Write(Policy(3))), Is.Null);
        Assert.That(DaysAfter(() => PolicyRevisions.Record(other.Stored.State, seen: null)), Is.EqualTo(3));

        int? DaysAfter(Action change)
        {
            change();
            cluster.Run(TimeSpan.FromSeconds(3));
            return other.Stored.Policies.ShortestOf(TenantId.Default)?.Days;
        }

        static StateRecord Policy(int days) => SchemaFile.RecordOf(new(TenantId.Default, TypedData.Policy("raw", days * 86_400_000_000_000)));
    }

    [Test]
    public void Policies_WithDefaultSettings_ApplyInAnotherGroupOnceConfirmed()
    {
        using var cluster = new SimulatedCluster(4, seed: 1, isSharded: true);
        (StoredData home, StorageEngine other) = (StorageOf(cluster.Primary).Stored, StorageOf(cluster.Servers[3]));
        var edit = new SchemaEdit(TenantId.Default, TypedData.Policy("raw", 86_400_000_000_000));

        Assert.That(DaysAfter(edit), Is.Null);
        Assert.That(DaysAfter(ConfirmedDurations.Confirm(edit)), Is.EqualTo(1));

        int? DaysAfter(SchemaEdit change)
        {
            home.State.Write(Catalog.RecordsOf(Catalog.PartsOf([change]).Single(), home));
            cluster.Run(TimeSpan.FromSeconds(3));
            return other.Stored.Policies.ShortestOf(TenantId.Default)?.Days;
        }
    }

    private static StorageEngine StorageOf(SimulatedServer server) => server.Running!.Database!.Storage;
}
