using Tsdb.Model.Time;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Head.Memtable;
using Tsdb.Testing.Processes;

namespace Tsdb.Storage.Tests.Head.Memtable;

/// <summary>Deletion removes a memtable's existing samples, but not later writes at any timestamp.</summary>
public sealed class ShardMemtableDeleteTests
{
    private const uint Slot = 700;

    [FsCheck.NUnit.Property(MaxTest = 300)]
    public bool Delete_AmongAnyAppends_AgreesWithADictionary(int seed)
    {
        var random = new Random(seed);
        var memtable = new ShardMemtable();
        var expected = new SortedDictionary<long, long>();
        long newestNs = 0;
        bool agrees = true;
        for (int i = 0; i < 1500 && agrees; i++)
        {
            if (random.Next(60) == 0)
            {
                TimeRange deleted = AnyRange(random, newestNs);
                memtable.Delete(Slot, deleted);
                expected.Keys.Where(deleted.Contains).ToList().ForEach(timestampNs => expected.Remove(timestampNs));
                agrees = MemtableContent.Read(memtable, Slot, TimeRange.All).SequenceEqual(expected);
            }

            // Few values and timestamps, so that a deleted sample is often rewritten identically.
            long timestampNs = newestNs + (random.Next(3) == 0 ? -random.Next(200) : random.Next(2));
            double value = random.Next(3);
            newestNs = Math.Max(newestNs, timestampNs);
            memtable.Append(Slot, timestampNs, value);
            expected[timestampNs] = BitConverter.DoubleToInt64Bits(value);
        }

        TimeRange asked = AnyRange(random, newestNs);
        agrees &= MemtableContent.Read(memtable, Slot, TimeRange.All).SequenceEqual(expected)
            && MemtableContent.Read(memtable, Slot, asked).SequenceEqual(expected.Where(sample => asked.Contains(sample.Key)));
        memtable.Release();
        return agrees;
    }

    [Test]
    public void Delete_Everything_LeavesNoChunks([Values] bool hasLateSamples)
    {
        var memtable = new ShardMemtable();
        for (int i = 0; i < 1000; i++)
        {
            memtable.Append(Slot, hasLateSamples ? i * 7919 % 1000 : i, i);
        }

        memtable.Delete(Slot, TimeRange.All);

        var chunks = new List<ChunkSlice>();
        memtable.CollectChunks(Slot, TimeRange.All, 0, chunks);
        Assert.That(chunks, Is.Empty);
        memtable.Release();
    }

    [Test]
    public void Delete_TheNewestSample_TheSameAgainIsNoDuplicate([Values(0, 1, 2, 3)] int lanesTaken)
    {
        var memtable = new ShardMemtable();
        for (int i = 0; i <= lanesTaken; i++)
        {
            memtable.Append(Slot, 5, i);
        }

        memtable.Delete(Slot, TimeRange.All);

        Assert.That(memtable.Append(Slot, 5, lanesTaken), Is.EqualTo(AppendStatus.Late));
        Assert.That(MemtableContent.Read(memtable, Slot, TimeRange.All), Has.Count.EqualTo(1));
        memtable.Release();
    }

    [Test]
    public void Delete_OtherSeries_AreLeftAlone()
    {
        var memtable = new ShardMemtable();
        memtable.Append([Slot, Slot + 1, Slot + 64], [1, 1, 1], [1, 2, 3]);

        memtable.Delete(Slot, TimeRange.All);
        memtable.Delete(Slot + 5000, TimeRange.All);

        Assert.That(
            new[] { Slot, Slot + 1, Slot + 64 }.Select(slot => MemtableContent.Read(memtable, slot, TimeRange.All).Count), Is.EqualTo(new[] { 0, 1, 1 }));
        memtable.Release();
    }

    // Each timestamp has an old value that a later lane or a leaf overwrites. During the deletion, readers may miss samples but must never see the old value.
    [Test]
    public void Collect_WhileDeleted_NeverShowsReplacedValues()
    {
        var memtable = new ShardMemtable();
        int phase = 0; // odd while every old value is replaced
        bool isDone = false;
        Task[] readers = [.. Enumerable.Range(0, 2).Select(_ => Task.Run(() =>
        {
            while (!Volatile.Read(ref isDone))
            {
                int before = Volatile.Read(ref phase);
                memtable.TryAcquire();
                SortedDictionary<long, long> seen = MemtableContent.Read(memtable, Slot, TimeRange.All);
                memtable.Release();
                if (before % 2 == 1 && before == Volatile.Read(ref phase) && seen.ContainsValue(BitConverter.DoubleToInt64Bits(-1)))
                {
                    throw new AssertionException("an overwritten value is visible");
                }
            }
        }))];

        for (int round = 0; round < 300; round++)
        {
            long startNs = round * 100L;
            for (int i = 0; i < 200; i++)
            {
                memtable.Append(Slot, startNs + (i % 100), i < 100 ? -1 : round);
            }

            Volatile.Write(ref phase, phase + 1);
            memtable.Delete(Slot, TimeRange.All);
            Volatile.Write(ref phase, phase + 1);
        }

        Volatile.Write(ref isDone, true);
        Assert.That(Task.WaitAll(readers, Eventually.MaxWait), Is.True);
        memtable.Release();
    }

    private static TimeRange AnyRange(Random random, long newestNs)
    {
        long fromNs = random.Next(5) == 0 ? long.MinValue : newestNs - random.Next(300);
        return new TimeRange(fromNs, random.Next(5) == 0 ? long.MaxValue : Math.Max(fromNs, newestNs - random.Next(300)));
    }
}
