using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Schema;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;
using static Tsdb.Storage.Tests.Schema.TypedSamples;

namespace Tsdb.Storage.Tests.Schema;

/// <summary>The typed namespace of a tenant.</summary>
public sealed class TypedSeriesTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    [TestCase(0u)]
    [TestCase(0xF000_0001u)]
    public async Task Strings_SurviveTheWalACheckpointAFlushAndCompaction(uint number)
    {
        var id = new TenantId(number);
        var disk = new InMemoryFileSystem();
        (LabelSet, long, string)[] written =
            [.. from host in "ab" from i in Enumerable.Range(0, 600) select (Status(("host", $"{host}")), i * 1_000_000_000L, i % 7 == 0 ? "" : $"état {i / 50}")];
        InMemoryFileSystem crashed;
        await using (EngineHarness harness = await EngineHarness.OpenAsync(disk))
        {
            harness.Engine.Tenant(id).Schema.Register("db", "m", "status", FieldType.Text);
            await harness.Engine.Tenant(id).WriteTextsAsync(written[..300]);
            await harness.Engine.FlushAsync(None);
            await harness.Engine.Tenant(id).WriteTextsAsync(written[300..]);
            crashed = disk.Crash(CrashSurvivors.SyncedOnly, 0);
        }

        foreach (InMemoryFileSystem image in (InMemoryFileSystem[])[crashed, disk])
        {
            await using EngineHarness harness = await EngineHarness.OpenAsync(image);
            TenantStore tenant = harness.Engine.Tenant(id);
            Assert.That(tenant.ReadTexts(), Is.EqualTo(written));
            await harness.Engine.CompactAsync(None);
            Assert.That(tenant.ReadTexts(), Is.EqualTo(written));
            Assert.That(tenant.Schema.Fields(), Is.EqualTo((string[])["m.status:Text"]));
        }
    }
}
