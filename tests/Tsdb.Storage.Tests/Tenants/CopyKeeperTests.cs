using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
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
        var schema = (SchemaView)tenant.Schema;
        var fields = new SharingFields(schema, tenant.Series, tenant.TypedSeries);
        var keeper = new CopyKeeper(harness.Engine.Stored.Appender, tenant.Labels, fields, new WideDays(schema, tenant.Series, () => 0));
        Task integer = Task.CompletedTask;

        keeper.Append(BatchOf([OpaqueValue.TextTag]), _ =>
        {
            integer = Task.Run(() => keeper.Append(BatchOf(OpaqueValue.EncodeInteger(FieldValue.From(long.MaxValue))), _ => { }));
            Assert.That(integer.Wait(TimeSpan.FromMilliseconds(300)), Is.False);
        });

        await integer;
    }

    [Test]
    public async Task Append_StringOverAnIntegerFromAnotherNode_OnADayThatHadNone_KeepsItsCopy()
    {
        (LabelSet floats, LabelSet typed) = (LabelSet.OfMetric("m_v"), LabelSet.OfMetric("m_v", (SchemaNames.FieldLabel, "v")));
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem());
        TenantStore tenant = harness.Engine.Tenant(TenantId.Default);
        tenant.Schema.Register("", "m", "v", FieldType.Signed64);
        tenant.Schema.Register("", "m", "v", FieldType.Text);
        var batch = new WriteBatch(tenant.Appender.ShardCount);
        WriteString();
        batch.Add(tenant.Appender.Resolve(floats.Canonical), 1, long.MaxValue);
        batch.AddOpaque(tenant.TypedAppender.Resolve(typed.Canonical), 1, OpaqueValue.EncodeInteger(FieldValue.From(long.MaxValue)));
        harness.Engine.Stored.Appender.Append(batch);

        WriteString();

        var colocated = new SeriesSelection([ColocatedCopies.Only], TimeRange.All);
        FieldValue kept = SamplesAt.Values(tenant.TypedSeries, [(floats, 1)], colocated, CancellationToken.None).Values.FirstOrDefault();
        Assert.That(kept, Is.EqualTo(FieldValue.From(long.MaxValue)));

        void WriteString()
        {
            batch.AddOpaque(tenant.TypedAppender.Resolve(typed.Canonical), 1, [OpaqueValue.TextTag]);
            tenant.TypedAppender.Append(batch);
        }
    }

    private static WriteBatch BatchOf(byte[] encoded)
    {
        var batch = new WriteBatch(shardCount: 1);
        batch.AddOpaque(default, 1, encoded);
        return batch;
    }
}
