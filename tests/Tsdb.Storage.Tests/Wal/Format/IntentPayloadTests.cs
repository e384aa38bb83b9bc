using Tsdb.Model.Labels;
using Tsdb.Model.Samples;
using Tsdb.Model.Schema;
using Tsdb.Storage.Wal.Format;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Wal.Format;

public sealed class IntentPayloadTests
{
    private static readonly byte[] Series = LabelSet.OfMetric("m_v").Canonical.ToArray();

    [Test]
    public void ToMark_Example_IsAsDocumented()
    {
        byte[] example = FormatDocument.Bytes("hex an intent");
        WideSample first = new(Series, 1, WideSample.FloatTag, BitConverter.DoubleToUInt64Bits(1L << 60));
        byte[] body = IntentPayload.Encode([first, first with { TimestampNs = 3 }]).Single();
        MarkPayload mark = new IntentPayload(new SequenceNumber(5), default, 2, body).ToMark();
        byte[] written = new byte[mark.Length];
        mark.Write(written);

        Assert.That(written, Is.EqualTo(example));
        Assert.That(IntentPayload.TryRead(example)!.TryDecode()!.Select(sample => (sample.TimestampNs, sample.Rounded)), Is.EqualTo(new[]
        {
            (1L, (double)(1L << 60)), (3L, (double)(1L << 60)),
        }));
    }

    [Test]
    public void Encode_LongIntent_ContinuesInBodiesThatDecodeAlone()
    {
        WideSample[] samples =
        [
            .. Enumerable.Range(0, 120_000)
                .Select(i => new WideSample(Series, i % 2 == 0 ? long.MinValue + i : long.MaxValue - i, OpaqueValue.UnsignedTag, (ulong)i)),
        ];

        List<byte[]> bodies = IntentPayload.Encode(samples);

        Assert.That(bodies, Has.Count.GreaterThan(1));
        Assert.That(bodies.SelectMany(body => new IntentPayload(default, default, 0, body).TryDecode()!).Select(sample => sample with { Labels = Series })
            .SequenceEqual(samples));
    }

    [Test]
    public void TryDecode_TruncatedWithinASample_ReturnsNull()
    {
        byte[] body = IntentPayload.Encode([new WideSample(Series, 1, OpaqueValue.SignedTag, 7)]).Single();

        Assert.That(Enumerable.Range(1, body.Length - 1).Select(end => new IntentPayload(default, default, 0, body.AsMemory(0, end)).TryDecode()), Is.All.Null);
    }
}
