using System.Buffers.Binary;
using K4os.Compression.LZ4;
using Tsdb.Import.Columnar.Decoding;

namespace Tsdb.Ingest.Tests.Importing.Columnar;

/// <summary>The codecs that pyarrow does not write.</summary>
public sealed class PageCodecsTests
{
    private static readonly byte[] Page = [.. Enumerable.Range(0, 1000).Select(i => (byte)(i / 7))];

    [TestCase(1000, 1000)]
    [TestCase(300, 300)]
    [TestCase(600, 250)]
    public void Decompress_HadoopLz4_JoinsFramesAndBlocks(int frameBytes, int blockBytes) =>
        Assert.That(PageCodecs.Decompress(CompressionCodec.LZ4, Framed(frameBytes, blockBytes), Page.Length).ToArray(), Is.EqualTo(Page));

    [Test]
    public void Decompress_TruncatedHadoopLz4_IsRejected()
    {
        byte[] stored = Framed(frameBytes: 600, blockBytes: 250);
        for (int length = 0; length < stored.Length; length++)
        {
            Assert.That(() => PageCodecs.Decompress(CompressionCodec.LZ4, stored.AsMemory(0, length), Page.Length), Throws.TypeOf<FormatException>());
        }
    }

    [Test]
    public void Decompress_Lzo_NamesTheCodec() =>
        Assert.That(() => PageCodecs.Decompress(CompressionCodec.LZO, Page, Page.Length), Throws.TypeOf<NotSupportedException>().With.Message.Contains("LZO"));

    private static byte[] Framed(int frameBytes, int blockBytes) =>
        [.. Page.Chunk(frameBytes).SelectMany(frame => Length(frame.Length).Concat(frame.Chunk(blockBytes).SelectMany(Block)))];

    private static byte[] Block(byte[] bytes)
    {
        byte[] block = new byte[LZ4Codec.MaximumOutputSize(bytes.Length)];
        int length = LZ4Codec.Encode(bytes, block);
        return [.. Length(length), .. block[..length]];
    }

    private static byte[] Length(int length)
    {
        byte[] bytes = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(bytes, length);
        return bytes;
    }
}
