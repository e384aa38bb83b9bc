using Tsdb.Model.Labels;
using Tsdb.Storage.Wal.Format;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Wal.Format;

public sealed class IntentPayloadTests
{
    private const int FirstSampleBytes = 25;

    private static IntentPayload Example => IntentPayload.TryRead(FormatDocument.Bytes("hex an intent"))!;

    [Test]
    public void TryRead_Example_IsAsDocumented()
    {
        (LabelSet series, ulong bits) = (LabelSet.OfMetric("m_v"), BitConverter.DoubleToUInt64Bits(1L << 60));

        Assert.That((Example.Sequence.Value, Example.DurableThrough.Value, Example.PartCount), Is.EqualTo((5UL, 0UL, 2)));
        Assert.That(
            Example.TryDecode()!.Select(sample => (LabelSet.FromTrusted(sample.Labels), sample.TimestampNs, sample.Tag, sample.Bits)),
            Is.EqualTo(new[] { (series, 1L, WideSample.FloatTag, bits), (series, 3L, WideSample.FloatTag, bits) }));
    }

    [Test]
    public void TryDecode_TruncatedWithinASample_ReturnsNull() =>
        Assert.That(Enumerable.Range(1, FirstSampleBytes - 1).Select(end => (Example with { Body = Example.Body[..end] }).TryDecode()), Is.All.Null);
}
