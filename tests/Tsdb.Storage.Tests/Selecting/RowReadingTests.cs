using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Storage.Tests.Schema;
using Tsdb.Storage.Tests.Tiering;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Selecting;

/// <summary>Random access, runs of strings and timestamps without values give what the sequential readers give.</summary>
public sealed class RowReadingTests
{
    private static readonly CancellationToken None = CancellationToken.None;

    [Test]
    public async Task Read_LateOverwrittenAndDeletedRows_EqualsTheSequentialRead([Range(1, 4)] int seed)
    {
        var random = new Random(seed);
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem(), options: new StorageOptions());
        long[] timesNs = Times(random, 20_000);
        await WriteAsync(harness, random, timesNs[..18_000]);
        await harness.Engine.CompactAsync(None);
        for (int step = 0; step < 9; step++)
        {
            for (int round = 0; round < 6; round++)
            {
                int from = random.Next(timesNs.Length);
                int to = Math.Min(from + random.Next(1 << (3 * round)) + 1, timesNs.Length - 1);
                AssertSame(harness, random, round == 0 ? TimeRange.All : new(timesNs[from] + random.Next(2), timesNs[to] - random.Next(2)));
            }

            int start = random.Next(timesNs.Length - 5000);
            int sparseness = 1 << random.Next(10);
            long[] lateNs = [.. timesNs.Skip(start).Take(5000).Where(_ => random.Next(sparseness) == 0).Select(timeNs => timeNs + random.Next(2))];
            await (step switch
            {
                1 or 6 => harness.Engine.FlushAsync(None),
                3 or 7 => TenantOf(harness).DeleteAsync([[TieredEngine.Host(0)]], new TimeRange(timesNs[start], timesNs[start + 1500]), None),
                4 => harness.Engine.CompactAsync(None),
                _ => WriteAsync(harness, random, lateNs),
            });
        }
    }

    [Test]
    public async Task MoveTo_TieredBlock_ReadsThoughNotEfficiently()
    {
        var random = new Random(1);
        await using var engine = new TieredEngine(new MemoryObjectStore());
        await engine.StartAsync();
        await WriteAsync(engine.Harness, random, Times(random, 3000));
        await engine.SyncAsync();

        AssertSame(engine.Harness, random, TimeRange.All, hasRandomAccess: false);
    }

    [Test]
    public async Task Runs_OneLateSample_OtherSegmentsKeepTheirDictionaries()
    {
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem(), options: new StorageOptions());
        LabelSet status = TypedSamples.Status(("host", "0"));
        await TenantOf(harness).WriteTextsAsync([.. Enumerable.Range(0, 4096).Select(i => (status, (long)i, $"{i % 3}"))]);
        await harness.Engine.CompactAsync(None);
        await TenantOf(harness).WriteTextsAsync((status, 2500, "late"));
        using ISeriesCursor cursor = TenantOf(harness).TypedSeries.Select(new SeriesSelection([], TimeRange.All), None);
        cursor.MoveTo(0);

        List<(long FirstNs, int Entries)> found = [];
        for (IOpaqueRunReader runs = cursor.Histograms.Runs!; runs.MoveNext(fromNs: 1100);)
        {
            found.Add((runs.TimestampsNs[0], runs.ReadValues().EntryCount));
        }

        Assert.That(found, Is.EqualTo([(1100L, 3), (2048L, 1024), (3072L, 3)]));
    }

    private static TenantStore TenantOf(EngineHarness harness) => harness.Engine.Tenant(TenantId.Default);

    private static long[] Times(Random random, int count)
    {
        long timeNs = 0;
        return [.. Enumerable.Range(0, count).Select(_ => timeNs += random.NextInt64(3, 2 * Timestamps.NsPerSecond))];
    }

    private static async Task WriteAsync(EngineHarness harness, Random random, long[] timesNs)
    {
        foreach (int host in (int[])[0, 1])
        {
            (LabelSet cpu, LabelSet status) = (TieredEngine.Cpu(host), TypedSamples.Status(("host", $"{host}")));
            await harness.WriteAsync([.. timesNs.Select(timeNs => (cpu, timeNs, (double)random.Next(1000)))]);
            await TenantOf(harness).WriteTextsAsync(
                [.. timesNs.Select(timeNs => (status, timeNs, random.GetHexString(host == 0 ? 16 : random.Next(3000) == 0 ? 150_000 : 1)))]);
        }
    }

    private static void AssertSame(EngineHarness harness, Random random, TimeRange range, bool hasRandomAccess = true)
    {
        var selection = new SeriesSelection([], range) { Ends = random.Next(5) == 0 ? new SampleEnds(random.Next(1, 2000), FromEnd: true) : null };
        var recent = new RecentTimestamps();
        foreach (ISeriesSource source in (ISeriesSource[])[TenantOf(harness).Series, TenantOf(harness).TypedSeries])
        {
            using ISeriesCursor expected = source.Select(selection, None);
            using ISeriesCursor cursor = source.Select(selection with { RecentTimestamps = recent }, None);
            using ISeriesCursor fork = cursor.Fork()!;
            Assert.That(fork.HasRandomAccess, Is.EqualTo(hasRandomAccess));
            for (int position = cursor.CountEstimate - 1; position >= 0; position--)
            {
                fork.MoveTo(position);
                expected.Seek(position);
                Assert.That(expected.MoveNext() && cursor.LabelsAt(position).SequenceEqual(expected.Labels) && fork.Labels.SequenceEqual(expected.Labels));
                AssertFloats(expected.Columns, fork.Columns, random);
                AssertStrings(expected.Histograms, fork.Histograms.Runs!, random);
            }
        }
    }

    private static void AssertFloats(IColumnReader expected, IColumnReader reader, Random random)
    {
        List<(long TimeNs, double Value)> samples = [];
        while (expected.MoveNext())
        {
            (long[] timesNs, double[] values) = (new long[expected.Current.Count], new double[expected.Current.Count]);
            expected.Read(timesNs, values);
            samples.AddRange(timesNs.Zip(values));
        }

        while (reader.MoveNext())
        {
            (long[] timesNs, double[] values) = (new long[reader.Current.Count], new double[reader.Current.Count]);
            bool hasTimestamps = reader.TryReadTimestamps(timesNs);
            if (!hasTimestamps || random.Next(4) > 0)
            {
                reader.Read(timesNs, values, hasTimestamps);
                Assert.That(values.SequenceEqual(samples[..values.Length].Select(sample => sample.Value)));
            }

            Assert.That(timesNs.SequenceEqual(samples[..values.Length].Select(sample => sample.TimeNs)));
            samples.RemoveRange(0, values.Length);
        }

        Assert.That(samples, Is.Empty);
    }

    private static void AssertStrings(IHistogramReader expected, IOpaqueRunReader runs, Random random)
    {
        long fromNs = long.MinValue;
        while (runs.MoveNext(fromNs))
        {
            bool readsValues = random.Next(4) > 0;
            bool isSame = true;
            for (int i = 0; isSame && i < runs.TimestampsNs.Length; i++)
            {
                isSame = MoveExpected() && expected.TimestampNs == runs.TimestampsNs[i]
                    && (!readsValues || expected.Encoded.SequenceEqual(runs.ReadValues().EntryAt((int)runs.ReadValues().Numbers[i])));
            }

            Assert.That(isSame, Is.True, $"the run from {runs.TimestampsNs[0]}");
            fromNs = random.Next(4) == 0 ? runs.TimestampsNs[^1] + (Timestamps.NsPerSecond << random.Next(15)) : fromNs;
        }

        Assert.That(MoveExpected(), Is.False);

        bool MoveExpected()
        {
            while (expected.MoveNext())
            {
                if (expected.TimestampNs >= fromNs)
                {
                    return true;
                }
            }

            return false;
        }
    }
}
