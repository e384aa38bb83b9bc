using Google.Protobuf;
using Tsdb.Cluster.Groups;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;

namespace Tsdb.Cluster.Tests.Groups;

public sealed class PackedLabelsTests
{
    [Test]
    public void Read_RandomEditsOfThePrevious_ReturnsWhatWasAdded()
    {
        (var random, var packer) = (new Random(1), new PackedLabels());
        for (int list = 0; list < 20; list++)
        {
            List<byte[]> added = [random.GetItems<byte>([0, 1], 200)];
            while (added.Count < 50)
            {
                int start = random.Next(added[^1].Length + 1);
                added.Add([.. added[^1][..start], .. random.GetItems<byte>([0, 1], random.Next(60)), .. added[^1][random.Next(start, added[^1].Length + 1)..]]);
            }

            added.ForEach(labels => packer.Add(labels));

            Assert.That(PackedLabels.Read(packer.Take()).Select(labels => Convert.ToHexString(labels.Span)), Is.EqualTo(added.Select(Convert.ToHexString)));
        }
    }

    [Test]
    public void Add_AnotherMetricOfTheSameTarget_TakesOnlyTheDifference()
    {
        var packer = new PackedLabels();
        packer.Add(LabelSet.OfMetric("cpu_user", ("host", new string('a', 100))).Canonical);
        int first = packer.SizeBytes;

        packer.Add(LabelSet.OfMetric("cpu_idle", ("host", new string('a', 100))).Canonical);

        Assert.That(packer.SizeBytes - first, Is.EqualTo(3 + "idle".Length));
    }

    [TestCase(new byte[] { 0, 0 })]
    [TestCase(new byte[] { 1, 0, 0 })]
    [TestCase(new byte[] { 0, 1, 0 })]
    [TestCase(new byte[] { 0, 0, 2, 7 })]
    public void Read_Malformed_Throws(byte[] packed) =>
        Assert.That(() => PackedLabels.Read(ByteString.CopyFrom(packed)).Count(), Throws.TypeOf<CorruptionException>());
}
