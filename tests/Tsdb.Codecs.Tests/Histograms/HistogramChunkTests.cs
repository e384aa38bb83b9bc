using Tsdb.Codecs.Bits;
using Tsdb.Codecs.Chunks;
using Tsdb.Codecs.Compression;
using Tsdb.Codecs.Histograms;
using Tsdb.Codecs.Opaque;
using Tsdb.Model.Histograms;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;

namespace Tsdb.Codecs.Tests.Histograms;

public sealed class HistogramChunkTests
{
    // The example of docs/formats/chunks.md#histogram-columns: changes only with the format's version.
    private const string Golden =
        "10 10 03 0E 00 06 00 00 00 00 00 00 00 00 01 00 02 00 05 08 71 FA 01 05 0A 02 03 3F 20 " +
        "00 F1 53 65 82 02 20 90 C0 00 1B 30 20";
    private const long StepNs = 15_000_000_000;

    [Test]
    public void RoundTrip_HistogramsOfAService_GivesTheSameBytes([Values(0.05, 3, 2000)] double rate, [Values(1, 2, 3, 256)] int count)
    {
        OpaqueSamples written = Service(seed: 3, rate, count);

        AssertReadBack(written, TimeUnit.Seconds);
    }

    [FsCheck.NUnit.Property(MaxTest = 300)]
    public void RoundTrip_AnyHistogramsOfIntegers_GivesTheSameBytes(int seed)
    {
        var random = new Random(seed);
        var samples = new OpaqueSamples();
        long timestampNs = random.NextInt64(-1L << 60, 1L << 60);
        NativeHistogram histogram = Any(random);
        for (int i = random.Next(1, 40); i > 0; i--)
        {
            histogram = random.Next(3) == 0 ? Any(random) : histogram;
            samples.Add(timestampNs, HistogramCodec.Encode(histogram));
            timestampNs += random.NextInt64(1, 1L << random.Next(1, 50));
        }

        AssertReadBack(samples, TimeUnit.Nanoseconds);
    }

    [Test]
    public void Encode_AService_TakesLessThanHalfOfTheBytes()
    {
        OpaqueSamples samples = Service(seed: 5, rate: 20, count: 256);
        byte[] opaque = new byte[OpaqueChunk.MaxLengthOf(samples)];

        Assert.That(
            new HistogramChunkEncoder().Encode(samples, TimeUnit.Seconds).Length, Is.LessThan(OpaqueChunk.Write(samples, TimeUnit.Seconds, opaque) / 2));
    }

    [Test]
    public void Encode_HistogramsWithoutColumns_GivesNothing()
    {
        byte[] floats = HistogramCodec.Encode(new FloatHistogram { Schema = 0, Count = 5 });
        byte[] integers = HistogramCodec.Encode(new IntegerHistogram { Schema = 0, Count = 5 });
        byte[] longerForm = [.. integers[..18], 0x85, 0, .. integers[19..]]; // the count in two bytes
        byte[] manyBuckets = HistogramCodec.Encode(new IntegerHistogram
        {
            Schema = 8,
            Count = 0,
            PositiveSpans = new HistogramSpan[] { new(0, 5000) },
            PositiveCounts = new ulong[5000],
        });
        var encoder = new HistogramChunkEncoder();

        foreach (byte[] histogram in new byte[][] { floats, longerForm, manyBuckets, [], [1, 2, 3] })
        {
            Assert.That(encoder.Encode(SamplesOf([(0, histogram)]), TimeUnit.Seconds).Length, Is.Zero);
        }
    }

    [Test]
    public void Encode_TheDocumentedExample_GivesTheDocumentedBytes()
    {
        byte[] encoded = new HistogramChunkEncoder().Encode(Example(), TimeUnit.Seconds).ToArray();

        Assert.That(BitConverter.ToString(encoded).Replace('-', ' '), Is.EqualTo(Golden));
    }

    [FsCheck.NUnit.Property(MaxTest = 2000)]
    public bool TryRead_AnyBytes_IsReadOrRejected(byte[] bytes, byte unit, byte count)
    {
        var samples = new OpaqueSamples();
        return !HistogramChunk.TryRead(bytes, (TimeUnit)(unit % 6), count, samples) || samples.Count == count;
    }

    [FsCheck.NUnit.Property(MaxTest = 500)]
    public bool TryRead_AnyByteOfAChunkChanged_IsReadOrRejected(int seed)
    {
        var random = new Random(seed);
        byte[] bytes = new HistogramChunkEncoder().Encode(Service(seed, 2, 20), TimeUnit.Seconds).ToArray();
        bytes[random.Next(Math.Min(bytes.Length, random.Next(2) == 0 ? 40 : bytes.Length))] = (byte)random.Next(256);
        var samples = new OpaqueSamples();
        return !HistogramChunk.TryRead(bytes, TimeUnit.Seconds, 20, samples) || samples.Count == 20;
    }

    [Test]
    public void TryRead_FewBytesThatNameManyBuckets_TakesLittleMemory()
    {
        // A layout of 4,096 buckets, over and over: each takes 17 bytes before compression.
        byte[] run = [1, 15, 0, 6, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0x80, 0x20, 0];
        byte[] body = [.. Enumerable.Repeat(run, 50_000).SelectMany(bytes => bytes)];
        byte[] compressed = new byte[body.Length];
        int length = Lz4Block.Compress(body, compressed);
        byte[] chunk = new byte[10];
        int head = Varint.Write(chunk, (uint)body.Length);
        head += Varint.Write(chunk.AsSpan(head), (uint)length);
        chunk = [.. chunk[..head], .. compressed[..length], 2, 0];
        long before = GC.GetAllocatedBytesForCurrentThread();

        Assert.That(HistogramChunk.TryRead(chunk, TimeUnit.Seconds, 50_000, new OpaqueSamples()), Is.False);
        Assert.That(GC.GetAllocatedBytesForCurrentThread() - before, Is.LessThan(64 << 20));
    }

    [Test]
    public void TryRead_TruncatedOrWrongCount_IsRejected()
    {
        byte[] bytes = new HistogramChunkEncoder().Encode(Service(9, 2, 20), TimeUnit.Seconds).ToArray();

        for (int length = 0; length < bytes.Length; length++)
        {
            Assert.That(ChunkDecoder.TryDecode(ChunkCodec.HistogramColumns, bytes.AsSpan(0, length), TimeUnit.Seconds, 20, new OpaqueSamples()), Is.False);
        }

        foreach (int count in new[] { 0, 19, 21, int.MaxValue })
        {
            Assert.That(HistogramChunk.TryRead(bytes, TimeUnit.Seconds, count, new OpaqueSamples()), Is.False);
        }
    }

    private static void AssertReadBack(OpaqueSamples written, TimeUnit unit)
    {
        byte[] payload = new HistogramChunkEncoder().Encode(written, unit).ToArray();
        var read = new OpaqueSamples();

        Assert.That(payload, Is.Not.Empty);
        Assert.That(ChunkDecoder.TryDecode(ChunkCodec.HistogramColumns, payload, unit, written.Count, read), Is.True);
        Assert.That(read.TimestampsNs.SequenceEqual(written.TimestampsNs), Is.True);
        Assert.That(read.Bytes.SequenceEqual(written.Bytes), Is.True);
    }

    // The latencies of a service with the given number of requests per scrape interval and one restart.
    private static OpaqueSamples Service(int seed, double rate, int count)
    {
        var random = new Random(seed);
        var samples = new OpaqueSamples();
        var buckets = new SortedDictionary<int, ulong>();
        double sum = 0;
        for (int i = 0; i < count; i++)
        {
            if (i == 150)
            {
                buckets.Clear();
                sum = 0;
            }

            for (double events = rate + random.NextDouble(); events >= 1; events--)
            {
                int bucket = -20 + (int)(random.NextDouble() * random.NextDouble() * 30);
                buckets[bucket] = buckets.GetValueOrDefault(bucket) + 1;
                sum += random.NextDouble();
            }

            samples.Add(i * StepNs, HistogramCodec.Encode(Histogram(buckets, sum)));
        }

        return samples;
    }

    private static IntegerHistogram Histogram(SortedDictionary<int, ulong> buckets, double sum)
    {
        var spans = new List<HistogramSpan>();
        int next = 0;
        foreach (int bucket in buckets.Keys)
        {
            spans.Add(new HistogramSpan(bucket - next, 1));
            next = bucket + 1;
        }

        return new IntegerHistogram
        {
            Schema = 3,
            ZeroThreshold = 1e-128,
            Sum = sum,
            Count = buckets.Values.Aggregate(0ul, static (left, right) => left + right),
            PositiveSpans = spans.ToArray(),
            PositiveCounts = buckets.Values.ToArray(),
        };
    }

    private static IntegerHistogram Any(Random random)
    {
        ulong Number() => (ulong)random.NextInt64() >> random.Next(1, 64) << random.Next(3);
        int positives = random.Next(6), negatives = random.Next(3);
        bool hasBounds = random.Next(5) == 0;
        return new IntegerHistogram
        {
            Schema = random.Next(-4, 9),
            ResetHint = (CounterResetHint)random.Next(4),
            ZeroThreshold = random.NextDouble(),
            Sum = random.Next(10) == 0 ? StalenessMarker.Value : BitConverter.Int64BitsToDouble(random.NextInt64(long.MinValue, long.MaxValue)),
            Count = Number(),
            ZeroCount = Number(),
            PositiveSpans = new HistogramSpan[] { new(random.Next(-99, 99), (uint)positives), new(random.Next(9), 1) },
            PositiveCounts = Enumerable.Range(0, positives + 1).Select(_ => Number()).ToArray(),
            NegativeSpans = negatives == 0 ? default : new HistogramSpan[] { new(random.Next(-99, 99), (uint)negatives) },
            NegativeCounts = Enumerable.Range(0, negatives).Select(_ => Number()).ToArray(),
            CustomBounds = hasBounds ? new[] { 1, random.NextDouble() } : default,
        };
    }

    private static OpaqueSamples Example() => SamplesOf(
    [
        (1_700_000_000_000_000_000, Histogram(12.5, 1, 4)),
        (1_700_000_010_000_000_000, Histogram(13, 1, 5)),
        (1_700_000_020_000_000_000, Histogram(15.5, 3, 5)),
    ]);

    private static byte[] Histogram(double sum, ulong first, ulong second) => HistogramCodec.Encode(new IntegerHistogram
    {
        Schema = 3,
        Sum = sum,
        Count = 1 + first + second,
        ZeroCount = 1,
        PositiveSpans = new HistogramSpan[] { new(0, 2) },
        PositiveCounts = new[] { first, second },
    });

    private static OpaqueSamples SamplesOf((long TimestampNs, byte[] Value)[] samples)
    {
        var opaque = new OpaqueSamples();
        foreach ((long timestampNs, byte[] value) in samples)
        {
            opaque.Add(timestampNs, value);
        }

        return opaque;
    }
}
