using System.Runtime.CompilerServices;
using Tsdb.Model.Time;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Chunks.Reading;
using Tsdb.Storage.Head.Memtable;
using Tsdb.Testing.Processes;

namespace Tsdb.Storage.Tests.Head.Memtable;

/// <summary>Reads return the same samples with and without the decoded cache.</summary>
public sealed class DecodedColumnsTests
{
    private const int ReadsUntilKept = 3;

    [FsCheck.NUnit.Property(MaxTest = 200)]
    public bool Collect_AmongAnyWrites_AgreesWithTheChunks(int seed)
    {
        var random = new Random(seed);
        var memtable = new ShardMemtable(random.Next(4) == 0 ? 1 << 20 : ShardMemtable.DefaultLimitBytes); // the small one cannot cache all series
        long newestNs = 0;
        int latePercent = random.Next(3) * 3;
        bool agrees = true;
        for (int round = 0; round < 60 && agrees; round++)
        {
            for (int i = random.Next(100); i >= 0; i--)
            {
                long timestampNs = newestNs + (random.Next(100) < latePercent ? -random.Next(500) : 1 + random.Next(2));
                newestNs = Math.Max(newestNs, timestampNs);
                memtable.Append((uint)random.Next(3), timestampNs, random.Next(5));
            }

            if (random.Next(40) == 0)
            {
                memtable.Delete((uint)random.Next(3), AnyRange(random, newestNs));
            }

            for (uint slot = 0; slot < 3 && agrees; slot++)
            {
                TimeRange range = random.Next(2) == 0 ? TimeRange.All : AnyRange(random, newestNs);
                agrees = ReadColumns(memtable, slot, range).SequenceEqual(ReadChunks(memtable, slot, range));
            }
        }

        memtable.Release();
        return agrees;
    }

    [Test]
    public void Collect_RepeatedReads_AreServedFromTheCache()
    {
        var memtable = new ShardMemtable();
        for (int i = 0; i < 1000; i++)
        {
            memtable.Append(7, i, i);
        }

        bool[] isDecoded = [.. Enumerable.Range(0, ReadsUntilKept).Select(_ => Collect(memtable, 7).TrueForAll(chunk => chunk.Sealed is not null))];

        Assert.That(isDecoded, Is.EqualTo(new[] { false, true, true }));
        memtable.Release();
    }

    [Test]
    public void Collect_SeriesWrittenTogether_ShareTheirTimestampColumn()
    {
        var memtable = new ShardMemtable();
        for (int i = 0; i < 1000; i++)
        {
            memtable.Append([1, 2, 3], [i, i, i == 500 ? -i : i], [i, -i, i]);
        }

        uint[] reads = [.. Enumerable.Repeat<uint[]>([1, 2, 3], ReadsUntilKept).SelectMany(slots => slots)];
        ulong[] ids = [.. reads.Select(slot => Collect(memtable, slot)[0].TimestampColumnId)];

        Assert.That(ids[^3], Is.EqualTo(ids[^2]).And.Not.Zero.And.Not.EqualTo(ids[^1]));
        memtable.Release();
    }

    [Test]
    public void Collect_WhileWritten_ShowsEverySampleUpToTheNewest()
    {
        const int count = 200_000;
        var memtable = new ShardMemtable();
        memtable.Append(0, 0, 0);
        Assert.That(memtable.TryAcquire(), Is.True); // for the reader: without a reference, the writer reuses the memory that it reads
        Task reader = Task.Run(() =>
        {
            for (int seen = 0; seen < count;)
            {
                List<(long TimestampNs, long Bits)> samples = ReadColumns(memtable, 0, TimeRange.All);
                bool isWhole = samples.Count >= seen && samples[^1].TimestampNs == samples.Count - 1;
                seen = isWhole ? samples.Count : throw new AssertionException("a sample is missing");
            }

            memtable.Release();
        });
        for (int i = 1; i < count; i++)
        {
            memtable.Append(0, i, i);
        }

        Assert.That(reader.Wait(Eventually.MaxWait), Is.True);
        memtable.Release();
    }

    [Test]
    public unsafe void Collect_WriterPausedBeforeLinkingAChunk_ShowsItsSampleAfterwards()
    {
        var memtable = new ShardMemtable();
        for (int i = 1; i <= ChunkAppender.MaxSamples + 1; i++)
        {
            memtable.Append(0, i, i);
        }

        SkipList list = InOrderLaneOf(memtable).List;
        uint closed = list.First(0), open = list.After(closed);
        ChunkNode.SetNext(list.At(closed), 0, 0);
        for (int read = 0; read < ReadsUntilKept; read++)
        {
            Assert.That(ReadColumns(memtable, 0, TimeRange.All), Has.Count.EqualTo(ChunkAppender.MaxSamples));
        }

        ChunkNode.SetNext(list.At(closed), 0, open);

        Assert.That(ReadColumns(memtable, 0, TimeRange.All), Has.Count.EqualTo(ChunkAppender.MaxSamples + 1));
        memtable.Release();
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_inOrder")]
    private static extern ref ChunkLane InOrderLaneOf(ShardMemtable memtable);

    private static List<ChunkSlice> Collect(ShardMemtable memtable, uint slot)
    {
        var chunks = new List<ChunkSlice>();
        memtable.CollectColumns(slot, TimeRange.All, 0, chunks);
        return chunks;
    }

    private static List<(long TimestampNs, long Bits)> ReadColumns(ShardMemtable memtable, uint slot, TimeRange range)
    {
        var chunks = new List<ChunkSlice>();
        memtable.CollectColumns(slot, range, 5, chunks);
        return Read(chunks, range);
    }

    private static List<(long TimestampNs, long Bits)> ReadChunks(ShardMemtable memtable, uint slot, TimeRange range)
    {
        var chunks = new List<ChunkSlice>();
        memtable.CollectChunks(slot, range, 5, chunks);
        return Read(chunks, range);
    }

    private static List<(long TimestampNs, long Bits)> Read(List<ChunkSlice> chunks, TimeRange range)
    {
        var samples = new List<(long, long)>();
        using var reader = new MergedColumnReader();
        reader.Reset(chunks, range);
        while (reader.MoveNext())
        {
            long[] timestampsNs = new long[reader.Current.Count];
            double[] values = new double[reader.Current.Count];
            reader.Read(timestampsNs, values);
            samples.AddRange(timestampsNs.Zip(values, (timestampNs, value) => (timestampNs, BitConverter.DoubleToInt64Bits(value))));
        }

        return samples;
    }

    private static TimeRange AnyRange(Random random, long newestNs)
    {
        long fromNs = newestNs - random.Next(3000);
        return new TimeRange(fromNs, fromNs + random.Next(3000));
    }
}
