using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Storage.Postings;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Postings;

public sealed class SeriesNamespaceTests
{
    private static readonly SeriesNamespace Shop = SeriesNamespace.Of(TenantId.OfName("shop"));

    [Test]
    public void Stored_Example_IsAsDocumented()
    {
        byte[] example = FormatDocument.Bytes("hex labels of a tenant");
        LabelSet up = LabelSet.OfMetric("up");

        Assert.That(Shop.Stored(up.Canonical, buffer: []).ToArray(), Is.EqualTo(example));
        Assert.That(LabelSet.FromTrusted(SeriesNamespace.AsWritten(example)), Is.EqualTo(up));
        Assert.That(SeriesNamespace.OwnerOf(example), Is.EqualTo(Shop.Tenant));
    }

    [Test]
    public void Stored_TypedExample_IsAsDocumented()
    {
        byte[] example = FormatDocument.Bytes("hex labels of a typed series");

        Assert.That(SeriesNamespace.Of(Shop.Tenant, isTyped: true).Stored(LabelSet.OfMetric("up").Canonical, buffer: []).ToArray(), Is.EqualTo(example));
        Assert.That((SeriesNamespace.OwnerOf(example), SeriesNamespace.KindOf(example)), Is.EqualTo((Shop.Tenant, NamespaceKind.Typed)));
        Assert.That(Shop.Contains(example), Is.False);
    }

    [Test]
    public void VirtualShard_FieldsOfOneLine_IsTheSame()
    {
        IEnumerable<VirtualShard> shards = Enumerable.Range(0, 20).Select(field =>
            SeriesPlacement.VirtualShardOf(Shop.Stored(LabelSet.OfMetric($"cpu_{field}", ("Zone", "b"), ("host", "a")).Canonical, buffer: [])));

        Assert.That(shards.Distinct().Count(), Is.EqualTo(1));
    }
}
