using Google.Protobuf;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Testing.RemoteWrite.V1;

namespace Tsdb.Ingest.Tests.RemoteWrite;

public sealed class SampleMessageTests
{
    [Test]
    public void TryRead_TimestampsOfEveryLength_ReturnsThem([Values(0, 1.5)] double value)
    {
        Random random = new(3);
        for (int i = 0; i < 64 * 20; i++)
        {
            var sample = new Sample { Value = value, Timestamp = random.NextInt64(long.MinValue, long.MaxValue) >>> (i % 64) };

            Assert.That(Read(sample.ToByteArray()), Is.EqualTo(sample));
        }
    }

    [Test]
    public void TryRead_TypicalSampleWithAnyBitFlipped_AgreesWithTheProtobufLibrary([Values(0, 1.5)] double value)
    {
        var sample = new Sample { Value = value, Timestamp = 1_700_000_123_456 };
        for (int bit = 0; bit < sample.CalculateSize() * 8; bit++)
        {
            byte[] message = sample.ToByteArray();
            message[bit / 8] ^= (byte)(1 << (bit % 8));

            Assert.That(Read(message), Is.EqualTo(ReadWithLibrary(message)), Convert.ToHexString(message));
        }
    }

    private static Sample? Read(byte[] message) =>
        SampleMessage.TryRead(message, out long timestampMs, out double value, out _) ? new Sample { Value = value, Timestamp = timestampMs } : null;

    private static Sample? ReadWithLibrary(byte[] message)
    {
        try
        {
            Sample parsed = Sample.Parser.ParseFrom(message);
            return new Sample { Value = parsed.Value, Timestamp = parsed.Timestamp }; // without unknown fields
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }
}
