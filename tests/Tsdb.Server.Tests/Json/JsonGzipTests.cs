using System.Buffers;
using System.Buffers.Binary;
using System.IO.Compression;
using System.IO.Hashing;
using Tsdb.AspNetCore.Json;

namespace Tsdb.Server.Tests.Json;

public sealed class JsonGzipTests
{
    [FsCheck.NUnit.Property(MaxTest = 200)]
    public bool Write_AnyBytesInAnyParts_RoundTrip(int seed, byte parts)
    {
        var random = new Random(seed);
        byte[][] texts = [.. Enumerable.Range(0, 1 + (parts % 3)).Select(_ => TextOf(random, random.Next(1 << random.Next(19))))];
        return Decompress(Compress(texts)).AsSpan().SequenceEqual([.. texts.SelectMany(text => text)]);
    }

    [FsCheck.NUnit.Property(MaxTest = 200)]
    public bool Write_FragmentsAtAnyOffsets_RoundTrip(int seed)
    {
        var random = new Random(seed);
        (List<byte> text, List<byte> expected, List<(int, GzipFragment)> inserted) = ([], [], []);
        for (int count = random.Next(20); count > 0; count--)
        {
            byte[] next = TextOf(random, random.Next(1 << random.Next(14)));
            expected.AddRange(next);
            if (random.Next(2) == 0)
            {
                text.AddRange(next);
            }
            else
            {
                inserted.Add((text.Count, JsonGzip.CompressFragment(next)));
            }
        }

        var output = new ArrayBufferWriter<byte>();
        new JsonGzip().Write([.. text], [.. inserted], isLast: true, output);
        return Decompress(output.WrittenSpan.ToArray()).SequenceEqual(expected)
            && BinaryPrimitives.ReadUInt64LittleEndian(output.WrittenSpan[^8..]) == (((ulong)expected.Count << 32) | Crc32.HashToUInt32([.. expected]));
    }

    [Test]
    public void Write_RangeResult_IsAboutAsSmallAsWithZlib([Values(0, 2, 15)] int decimals)
    {
        var random = new Random(1);
        byte[] text = System.Text.Encoding.UTF8.GetBytes(string.Concat(Enumerable.Range(0, 20).Select(host =>
            $$"""{"metric":{"instance":"host-{{host}}:9100","job":"node"},"values":["""
            + string.Join(',', Enumerable.Range(0, 200).Select(step => $"[{1_700_000_000 + (step * 15)},\"{Math.Round(random.NextDouble(), decimals)}\"]")))));
        using var zlib = new MemoryStream();
        using (var stream = new GZipStream(zlib, CompressionLevel.Fastest, leaveOpen: true))
        {
            stream.Write(text);
        }

        Assert.That(Compress([text]), Has.Length.LessThan(zlib.Length * 1.3));
    }

    // Random bytes, and repetitions of every length and distance, most of which start at a quotation mark.
    private static byte[] TextOf(Random random, int length)
    {
        byte[] text = new byte[length];
        random.NextBytes(text);
        for (int at = 0; at < length; at += random.Next(1, 40))
        {
            int from = at - Math.Min(at, random.Next(1 << random.Next(18)));
            text[from] = (byte)'"';
            for (int end = Math.Min(length, at + random.Next(1 << random.Next(10))); at < end; at++)
            {
                text[at] = text[from++];
            }
        }

        return text;
    }

    private static byte[] Compress(byte[][] texts)
    {
        var gzip = new JsonGzip();
        var all = new List<byte>();
        for (int i = 0; i < texts.Length; i++)
        {
            var output = new ArrayBufferWriter<byte>();
            gzip.Write(texts[i], inserted: [], isLast: i == texts.Length - 1, output);
            all.AddRange(output.WrittenSpan);
        }

        return [.. all];
    }

    private static byte[] Decompress(byte[] bytes)
    {
        using var stream = new GZipStream(new MemoryStream(bytes), CompressionMode.Decompress);
        using var text = new MemoryStream();
        stream.CopyTo(text);
        return text.ToArray();
    }
}
