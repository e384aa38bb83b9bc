using Snappier;
using Tsdb.Ingest.RemoteWrite;

namespace Tsdb.Ingest.Tests.Protobuf;

public sealed class SnappyBlockTests
{
    [FsCheck.NUnit.Property(MaxTest = 500)]
    public bool Decode_AnyBytesEncoded_GivesThemBack(byte[] bytes, byte repeats)
    {
        byte[] text = [.. Enumerable.Repeat(bytes, repeats % 50).SelectMany(part => part)];
        byte[] block = Snappy.CompressToArray(text);
        byte[] decoded = new byte[SnappyBlock.ReadDecodedLength(block)];
        SnappyBlock.Decode(block, decoded);
        return decoded.AsSpan().SequenceEqual(text) && block.Length <= SnappyBlock.MaxBlockBytes(text.Length);
    }

    [Test]
    public void ReadDecodedLength_MaximumRatio_IsAccepted()
    {
        byte[] block = Snappy.CompressToArray(new byte[1 << 20]);
        Assert.That(SnappyBlock.ReadDecodedLength(block), Is.EqualTo(1 << 20));
    }

    [TestCase(new byte[0], "invalid length prefix", TestName = "empty input")]
    [TestCase(new byte[] { 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0x01 }, "invalid length prefix", TestName = "a length beyond 32 bits")]
    [TestCase(new byte[] { 0xFF, 0xFF, 0xFF, 0x0F, 0x00 }, "cannot decode to the 33554431 bytes", TestName = "an implausibly large length")]
    public void ReadDecodedLength_InvalidBlock_Throws(byte[] block, string reason) =>
        Assert.That(() => SnappyBlock.ReadDecodedLength(block), Throws.TypeOf<MalformedMessageException>().With.Message.Contains(reason));

    [TestCase(new byte[] { 3, 3 << 2, 1, 2, 3, 4 }, TestName = "a literal beyond the declared length")]
    [TestCase(new byte[] { 3, 2 << 2, 1, 2, 3, 0, 4 }, TestName = "a further literal")]
    [TestCase(new byte[] { 3, 2 << 2, 1, 2, 3, 1, 1 }, TestName = "a further copy")]
    [TestCase(new byte[] { 0, 0, 1 }, TestName = "a literal in an empty block")]
    [TestCase(new byte[] { 3, 1 << 2, 1, 2 }, TestName = "too few bytes")]
    public void Decode_OtherLengthThanDeclared_Throws(byte[] block) =>
        Assert.That(() => SnappyBlock.Decode(block, new byte[block[0]]), Throws.TypeOf<MalformedMessageException>());

    [Test]
    public void Decode_EveryTruncationAndFlippedBit_IsDecodedOrRejected()
    {
        byte[] block = Snappy.CompressToArray([.. Enumerable.Range(0, 400).Select(i => (byte)(i % 7 * i))]);
        for (int i = 0; i < block.Length; i++)
        {
            DecodeOrRefuse(block[..i]);
            for (int bit = 0; bit < 8; bit++)
            {
                byte[] damaged = [.. block];
                damaged[i] ^= (byte)(1 << bit);
                DecodeOrRefuse(damaged);
            }
        }
    }

    [FsCheck.NUnit.Property(MaxTest = 500)]
    public void Decode_AnyBytes_AreDecodedOrRejected(byte[] bytes) => DecodeOrRefuse(bytes);

    private static void DecodeOrRefuse(byte[] block)
    {
        try
        {
            long length = SnappyBlock.ReadDecodedLength(block);
            Assert.That(length, Is.LessThanOrEqualTo(22L * block.Length));
            SnappyBlock.Decode(block, new byte[length]);
        }
        catch (MalformedMessageException)
        {
        }
    }
}
