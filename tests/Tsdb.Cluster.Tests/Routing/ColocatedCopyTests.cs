using Tsdb.Cluster.Routing;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Schema;
using Tsdb.Storage.Postings;
using Tsdb.Testing.Files;

namespace Tsdb.Cluster.Tests.Routing;

public sealed class ColocatedCopyTests
{
    [Test]
    public void ColocatedWith_Example_IsAsDocumented() => Assert.That(
        Convert.ToHexStringLower(WideIntegers.ColocatedWith(LabelSet.OfMetric("up").Canonical)),
        Is.EqualTo(Convert.ToHexStringLower(FormatDocument.Bytes("hex labels of a colocated copy"))));

    [Test]
    public void ColocatedWith_RandomSeries_HasTheirVirtualShardAndLabels([Values(0u, 7u)] uint tenant)
    {
        var random = new Random(1);
        for (int i = 0; i < 200; i++)
        {
            var labels = LabelSet.OfMetric("m", (random.GetString("Aaz_é", 3), $"{i}"), (SchemaNames.FieldLabel, i % 2 == 0 ? "" : "f"));
            byte[] stored = SeriesNamespace.Of(new TenantId(tenant)).Stored(labels.Canonical, []).ToArray();

            byte[] copy = WideIntegers.ColocatedWith(stored);

            Assert.That(SeriesPlacement.VirtualShardOf(copy), Is.EqualTo(SeriesPlacement.VirtualShardOf(stored)));
            Assert.That((SeriesNamespace.IsColocated(copy), SeriesNamespace.IsColocated(stored)), Is.EqualTo((true, false)));
            Assert.That((SeriesNamespace.OwnerOf(copy).Value, ColocatedCopies.FloatOf(SeriesNamespace.AsWritten(copy))), Is.EqualTo((tenant, labels)));
        }
    }
}
