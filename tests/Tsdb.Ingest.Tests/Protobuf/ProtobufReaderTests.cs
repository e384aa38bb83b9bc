using Tsdb.Ingest.Protobuf;

namespace Tsdb.Ingest.Tests.Protobuf;

public sealed class ProtobufReaderTests
{
    [TestCase("0800")]
    [TestCase("088001")]
    [TestCase("08FFFFFFFFFFFFFFFFFF01")]
    [TestCase("090102030405060708")]
    [TestCase("0A00")]
    [TestCase("0A020102")]
    [TestCase("0D01020304")]
    public void TrySkip_Field_SkipsAllOfItAndFailsIfTruncated(string hex)
    {
        byte[] field = Convert.FromHexString(hex);
        Assert.That(EndOfFirstField([.. field, 8, 0]), Is.EqualTo(field.Length));
        Assert.That(Enumerable.Range(0, field.Length).Select(length => EndOfFirstField(field[..length])), Is.All.Null);
    }

    [TestCase("0B00")]
    [TestCase("0C00")]
    [TestCase("08FFFFFFFFFFFFFFFFFFFF01")]
    public void TrySkip_GroupOrVarintOfMoreThanTenBytes_Fails(string hex) => Assert.That(EndOfFirstField(Convert.FromHexString(hex)), Is.Null);

    private static int? EndOfFirstField(byte[] message)
    {
        var reader = new ProtobufReader(message);
        return reader.TryReadTag(out uint tag) && reader.TrySkip(tag) ? reader.Position : null;
    }
}
