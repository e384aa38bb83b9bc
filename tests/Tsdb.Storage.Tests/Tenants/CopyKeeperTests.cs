using Tsdb.Model.Placement;
using Tsdb.Model.Schema;
using Tsdb.Model.Writing;
using Tsdb.Storage.Schema;
using Tsdb.Storage.Tenants;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Tenants;

public sealed class CopyKeeperTests
{
    [Test]
    public async Task Append_WideInteger_WaitsForAStringThatHasLookedForCopies()
    {
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem());
        TenantStore tenant = harness.Engine.Tenant(TenantId.Default);
        var fields = new SharingFields((SchemaView)tenant.Schema, tenant.Series, tenant.TypedSeries);
        var keeper = new CopyKeeper(harness.Engine.Stored.Appender, tenant.Labels, fields);
        Task integer = Task.CompletedTask;

        keeper.Append(BatchOf([OpaqueValue.TextTag]), _ =>
        {
            integer = Task.Run(() => keeper.Append(BatchOf(OpaqueValue.EncodeInteger(FieldValue.From(long.MaxValue))), _ => { }));
            Assert.That(integer.Wait(TimeSpan.FromMilliseconds(300)), Is.False);
        });

        await integer;
    }

    private static WriteBatch BatchOf(byte[] encoded)
    {
        var batch = new WriteBatch(shardCount: 1);
        batch.AddOpaque(default, 1, encoded);
        return batch;
    }
}
