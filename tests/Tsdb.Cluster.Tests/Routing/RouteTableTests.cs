using System.Buffers;
using Tsdb.Cluster.Routing;
using Tsdb.Model.Labels;

namespace Tsdb.Cluster.Tests.Routing;

public sealed class RouteTableTests
{
    [Test]
    public void Resolve_SeriesThatShareParts_NumbersEachOnceAndKeepsItsLabels()
    {
        LabelSet[] all =
        [
            .. from tags in ((string, string)[][])[[], [("host", "a")], [("host", "b"), ("zone", "a")], [("Host", "a")], [("host", "b")]]
               from name in (string[])["a", "b", "ab"]
               select LabelSet.OfMetric(name, tags),
        ];
        var table = new RouteTable(admission: null, TimeProvider.System);

        uint[] numbers = [.. all.Select(labels => table.Resolve(labels.Canonical))];

        Assert.That(numbers, Is.Unique);
        Assert.That(all.Select(labels => table.Resolve(labels.Canonical)), Is.EqualTo(numbers));
        Assert.That(numbers.Select(LabelsOf), Is.EqualTo(all));

        LabelSet LabelsOf(uint series)
        {
            var labels = new ArrayBufferWriter<byte>();
            table.GenerationOf(series).CopyLabels(series, labels);
            return LabelSet.FromTrusted(labels.WrittenSpan);
        }
    }
}
