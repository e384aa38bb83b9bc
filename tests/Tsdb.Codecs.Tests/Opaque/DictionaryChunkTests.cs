using Tsdb.Codecs.Opaque;
using Tsdb.Testing.Files;

namespace Tsdb.Codecs.Tests.Opaque;

public sealed class DictionaryChunkTests
{
    private static readonly Dictionary<string, Func<Random, int, byte[]>> Shapes = new()
    {
        ["constant"] = (_, _) => Text("Living room"),
        ["runs"] = (_, i) => Text($"state {i / 300}"),
        ["switch"] = (random, _) => Text(random.Next(2) == 0 ? "on" : "off"),
        ["paths"] = (random, _) => Text($"/api/items/{(int)(1 / (random.NextDouble() + 0.001))}"),
        ["hex"] = (random, _) => Text(random.GetHexString(16, lowercase: true)),
        ["odd hex"] = (random, _) => Text($"{random.GetHexString(7)}."),
        ["long hex"] = (random, _) => Text($"{random.GetHexString(40)}-{random.GetHexString(16)}."),
        ["uuid"] = (random, _) => Text($"{new Guid(Bytes(random, 16))}"),
        ["17 symbols"] = (random, _) => Text(random.GetString("0123456789abcdefg", 12)),
        ["placeholders"] = (random, _) => [0x81, 0xFF, .. random.GetItems<byte>([0, 1, 0xFE, 0xFF], 9), 0xFF],
        ["hex or empty"] = (random, _) => Text(random.Next(700) == 0 ? "" : random.GetHexString(16)),
        ["no bytes"] = (_, _) => [],
        ["any bytes"] = (random, _) => Bytes(random, random.Next(4)),
        ["some long"] = (random, _) => Bytes(random, random.Next(400) == 0 ? 140_000 : random.Next(300)),
    };

    [TestCase("hex dictionary of text", "on", "off", "off", "on", "on")]
    [TestCase("hex dictionary of digits", "id-4f09c2e71ab3", "id-d86512fe0c97", "id-07be3a94d5c1", "id-b2a8f05e6413")]
    public void DocumentedExample_IsWrittenAndRead(string name, params string[] texts)
    {
        byte[][] values = [.. texts.Select(Text)];

        Assert.That(Convert.ToHexString(Encode(values)), Is.EqualTo(Convert.ToHexString(FormatDocument.Bytes(name))));
        Assert.That(Read(FormatDocument.Bytes(name), values.Length, 0, values.Length), Is.EqualTo(Hex(values)));
    }

    [TestCaseSource(nameof(ShapeNames))]
    public void RoundTrip_AnyRange_GivesTheSame(string shape)
    {
        var random = new Random(1);
        var encoder = new DictionaryChunkEncoder();
        foreach (int count in (int[])[1, 2, 3, 17, 128, 129, 1023, 1024, 1025, 2049, .. Enumerable.Range(0, 10).Select(_ => random.Next(1, 3000))])
        {
            int skipped = random.Next(3);
            byte[][] values = Generate(shape, random, skipped + count + 1);
            byte[] payload = encoder.Encode(SamplesOf(values), skipped, count).ToArray();
            string[] expected = Hex(values[skipped..^1]);
            int from = random.Next(count);
            int to = random.Next(from + 1, count + 1);

            Assert.That(Read(payload, count, 0, count)?.SequenceEqual(expected), Is.True, $"{count} values");
            Assert.That(Read(payload, count, from, to)?.SequenceEqual(expected.Take(from..to)), Is.True, $"{from} to {to} of {count} values");
        }
    }

    [TestCase("constant", 0.05)]
    [TestCase("runs", 0.1)]
    [TestCase("switch", 0.3)]
    [TestCase("paths", 1.2)]
    [TestCase("hex", 8.1)]
    [TestCase("uuid", 16.1)]
    public void Encode_TypicalValues_TakeFewBytesEach(string shape, double maxBytes) =>
        Assert.That(Encode(Generate(shape, new Random(2), 8192)).Length / 8192.0, Is.LessThan(maxBytes));

    [TestCaseSource(nameof(ShapeNames))]
    public void TryRead_CorruptBytes_AreReadOrRejected(string shape)
    {
        var random = new Random(3);
        var samples = new OpaqueSamples();
        int rejected = 0;
        foreach (int count in (int[])[5, 200, 1100])
        {
            byte[] intact = Encode(Generate(shape, random, count));
            long[] timestampsNs = new long[count];
            for (int round = 0; round < 1500; round++)
            {
                byte[] payload = [.. intact];
                for (int changes = random.Next(1, 4); changes > 0; changes--)
                {
                    payload[random.Next(Math.Min(payload.Length, 8 << random.Next(12)))] = (byte)(random.Next(4) == 0 ? 0xFF : random.Next(256));
                }

                bool isRead = DictionaryChunk.TryRead(payload, timestampsNs, random.Next(count), count, samples);
                Assert.That(!isRead || samples.Count is > 0 and <= DictionaryChunk.MaxSegmentSamples);
                rejected += isRead ? 0 : 1;
            }
        }

        Assert.That(rejected, Is.Positive);
    }

    [Test]
    public void TryRead_TruncatedOrWrongCount_IsRejected([Values("switch", "paths", "hex")] string shape)
    {
        byte[] payload = Encode(Generate(shape, new Random(4), 40));

        Assert.That(Enumerable.Range(0, payload.Length).Select(length => Read(payload[..length], 40, 0, 40)), Is.All.Null);
        Assert.That(Read(payload, 39, 0, 39), Is.Null);
        Assert.That(Read(payload, 41, 0, 41), Is.Null);
    }

    [Test]
    public void TryRead_OneEntryRepeatedBeyondTheLimit_IsRejected()
    {
        byte[] payload = Encode([new byte[100_000]]);
        byte[] repeated = [0x80, 0x08, .. payload[1..]]; // 1,024 samples

        Assert.That(Read(repeated, 1024, 0, 2), Has.Length.EqualTo(2));
        Assert.That(Read(repeated, 1024, 0, 1024), Is.Null);
    }

    private static IEnumerable<string> ShapeNames() => Shapes.Keys;

    private static byte[] Text(string text) => [0x80, .. System.Text.Encoding.UTF8.GetBytes(text)];

    private static byte[] Bytes(Random random, int count)
    {
        byte[] bytes = new byte[count];
        random.NextBytes(bytes);
        return bytes;
    }

    private static byte[][] Generate(string shape, Random random, int count) => [.. Enumerable.Range(0, count).Select(i => Shapes[shape](random, i))];

    private static string[] Hex(byte[][] values) => [.. values.Select(value => Convert.ToHexString(value))];

    private static OpaqueSamples SamplesOf(byte[][] values)
    {
        var samples = new OpaqueSamples();
        Array.ForEach(values, value => samples.Add(samples.Count, value));
        return samples;
    }

    private static byte[] Encode(byte[][] values) => new DictionaryChunkEncoder().Encode(SamplesOf(values), 0, values.Length).ToArray();

    private static string[]? Read(byte[] payload, int count, int from, int to)
    {
        long[] timestampsNs = [.. Enumerable.Range(0, count).Select(i => (long)i)];
        var samples = new OpaqueSamples();
        var values = new List<string>();
        for (; from < to; from += samples.Count)
        {
            if (!DictionaryChunk.TryRead(payload, timestampsNs, from, to, samples))
            {
                return null;
            }

            Assert.That(samples.TimestampsNs.SequenceEqual(timestampsNs.AsSpan(from, samples.Count)));
            values.AddRange(Enumerable.Range(0, samples.Count).Select(i => Convert.ToHexString(samples.ValueAt(i))));
        }

        return [.. values];
    }
}
