using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Time;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Storage.Wal.Format;
using Tsdb.Testing.Files;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO also has a MatchType

namespace Tsdb.Storage.Tests.Replication;

/// <summary>A paused primary may have been replaced. What it cannot find may exist on its successor, so it must not acknowledge its removal.</summary>
[TestFixture]
public sealed class DeposedPrimaryTests
{
    [Test]
    public async Task DeleteAsync_MatchesNothing_IsNotAcknowledged()
    {
        await using EngineHarness primary = await OpenDeposedAsync();
        LabelMatcher absent = new(MatchType.Equal, "__name__", "written_to_the_successor");

        Assert.That(() => primary.Engine.DeleteAsync([[absent]], TimeRange.All, CancellationToken.None), Throws.TypeOf<UnavailableException>());
    }

    [Test]
    public async Task RemoveDatabase_UnknownName_IsNotAcknowledged()
    {
        await using EngineHarness primary = await OpenDeposedAsync();

        Assert.That(() => primary.Engine.Databases.RemoveAsync("created_on_the_successor").AsTask(), Throws.TypeOf<UnavailableException>());
    }

    private static async Task<EngineHarness> OpenDeposedAsync()
    {
        EngineHarness primary = await EngineHarness.OpenAsync(new InMemoryFileSystem());
        await primary.WriteAsync((LabelSet.OfMetric("a"), 1, 1));
        await primary.Engine.SyncAsync(CancellationToken.None);
        primary.Engine.Replicas = new DepartedReplicas(primary.Engine.Log);
        return primary;
    }

    // They have acknowledged the WAL as it is now, and follow another node since.
    private sealed class DepartedReplicas(WalSource wal) : IWriteQuorum
    {
        private readonly WalPosition[] _acknowledged = wal.Ends;

        public void ThrowIfTooFew()
        {
        }

        public Task WaitAsync(CancellationToken cancellationToken) => wal.Ends.SequenceEqual(_acknowledged)
            ? Task.CompletedTask
            : Task.FromException(new UnavailableException("This node is no longer the primary.", TimeSpan.FromSeconds(1)));
    }
}
