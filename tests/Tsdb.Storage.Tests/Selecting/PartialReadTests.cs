using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;
using Points = System.Collections.Generic.List<(long TimeNs, double Value)>;

namespace Tsdb.Storage.Tests.Selecting;

/// <summary>Reads of the ends and of narrow ranges of long series, and the statistics of runs, compared with a model of the writes.</summary>
public sealed class PartialReadTests
{
    private const long HourNs = 3600 * Timestamps.NsPerSecond;
    private const int Hosts = 3;

    private static readonly SeriesSelection Raw = new([], TimeRange.All) { AsWritten = true };

    [Test]
    public async Task Select_RandomHistory_MatchesTheWrites([Range(1, 6)] int seed, [Values] bool isTyped)
    {
        var random = new Random(seed);
        long stepNs = seed % 2 == 0 ? HourNs : 1_000_003; // with the first, there are hundreds of tiny chunks
        await using var data = new History(await History.OpenAsync(), isTyped);
        for (int round = 0; round < 6; round++)
        {
            // Some rounds overwrite earlier ones, and some samples arrive late, in lanes and leaves.
            int first = (round * 700) - (random.Next(2) * random.Next(900));
            await data.WriteAsync(
                from step in Enumerable.Range(first, 700)
                from host in Enumerable.Range(0, Hosts)
                where host < 2 || round % 3 == 0
                select (host, (step - (host == 1 && random.Next(8) == 0 ? random.Next(300) : 0)) * stepNs, (double)random.Next(1000)));
            if (random.Next(3) == 0)
            {
                await data.DeleteAsync(random.Next(Hosts), new TimeRange((first + random.Next(700)) * stepNs, (first + 500 + random.Next(400)) * stepNs));
            }

            await (random.Next(5) switch
            {
                0 => data.Engine.CompactAsync(CancellationToken.None),
                1 or 2 => data.Engine.FlushAsync(CancellationToken.None),
                _ => Task.CompletedTask,
            });
            for (int query = 0; query < 20; query++)
            {
                long fromNs = (random.Next(-900, first + 1600) * stepNs) + random.Next(-1, 2);
                TimeRange range = query % 4 == 0 ? TimeRange.All : new TimeRange(fromNs, fromNs + (random.Next(1 << random.Next(13)) * stepNs));
                Compare(data, Raw with { Range = range }, new SampleEnds(1 + random.Next(1 << random.Next(11)), random.Next(2) == 0));
            }
        }
    }

    [Test]
    public async Task Select_Ends_ReturnsNoMoreThanAFewChunks([Values] bool isTyped, [Values] bool fromEnd, [Values(0, 1, 2)] int stage)
    {
        await using var data = new History(await History.OpenAsync(), isTyped);
        for (int part = 0; part < 4; part++)
        {
            await data.WriteAsync(Enumerable.Range(part * 5000, 5000).Select(step => (0, (step - (step % 50 == 49 ? 20 : 0)) * 1000L, (double)step)));
            await (stage > 0 ? data.Engine.FlushAsync(CancellationToken.None) : Task.CompletedTask);
        }

        await (stage > 1 ? data.Engine.CompactAsync(CancellationToken.None) : Task.CompletedTask);

        // Floats are also trimmed within a chunk. Typed values may come as one whole chunk.
        Assert.That(data.Read(Raw with { Ends = new SampleEnds(10, fromEnd) })[0], Has.Count.InRange(10, isTyped ? 8192 : 1000));
    }

    [Test]
    public async Task Statistics_BlocksOverlapAtTheirEdges_DescribeTheOtherChunksForRawReadsOnly()
    {
        await using var data = new History(await History.OpenAsync(), isTyped: false);
        foreach (int first in (int[])[0, 4990])
        {
            await data.WriteAsync(Enumerable.Range(first, 5000).Select(step => (0, step * 1000L, (double)(step % 97))));
            await data.Engine.FlushAsync(CancellationToken.None);
        }

        data.Read(Raw with { AsWritten = false });
        Assert.That(data.Described, Is.Zero);
        Assert.That(data.Read(Raw)[0], Is.EqualTo(data.Expected(0, TimeRange.All)));
        Assert.That(data.Described, Is.InRange(9000, 9980));
    }

    private static void Compare(History data, SeriesSelection selection, SampleEnds ends)
    {
        Points[] all = data.Read(selection);
        Points[] some = data.Read(selection with { Ends = ends });
        Points[] latest = data.Read(selection with { LatestOnly = true });
        IReadOnlyList<string> listed = data.Source.LabelValues("host", selection, CancellationToken.None);
        int[] present = data.HostsWithSamples(selection);
        for (int host = 0; host < Hosts; host++)
        {
            Points expected = data.Expected(host, selection.Range);
            int count = Math.Max(some[host].Count, Math.Min(ends.Count, expected.Count));
            string context = $"host {host}, {selection.Range}, {ends}";
            Assert.That(all[host].SequenceEqual(expected), context);
            Assert.That(some[host].SequenceEqual(ends.FromEnd ? expected.TakeLast(count) : expected.Take(count)), context);
            Assert.That(latest[host].TakeLast(1).SequenceEqual(expected.TakeLast(1)), context);
            Assert.That(expected.Count == 0 || listed.Contains($"{host}"), context);
            Assert.That(present.Contains(host), Is.EqualTo(expected.Count > 0), context);
        }
    }

    /// <summary>An engine and a model of its series. A typed series stores each number as 8 bytes of text.</summary>
    private sealed class History(EngineHarness harness, bool isTyped) : IAsyncDisposable
    {
        private readonly SortedDictionary<long, double>[] _model = [.. Enumerable.Range(0, Hosts).Select(_ => new SortedDictionary<long, double>())];
        private readonly TenantStore _tenant = harness.Engine.Tenant(TenantId.Default);

        public StorageEngine Engine => harness.Engine;

        public ISeriesSource Source => isTyped ? _tenant.TypedSeries : _tenant.Series;

        /// <summary>The samples that were read in runs with statistics.</summary>
        public int Described { get; private set; }

        public static Task<EngineHarness> OpenAsync() =>
            EngineHarness.OpenAsync(new InMemoryFileSystem(), options: new StorageOptions { MemtableBytes = 16 << 20, WalSegmentBytes = 1 << 20 });

        public async Task WriteAsync(IEnumerable<(int Host, long TimeNs, double Value)> samples)
        {
            IAppender appender = isTyped ? _tenant.TypedAppender : _tenant.Appender;
            var batch = new WriteBatch(appender.ShardCount);
            SeriesHandle[] series = [.. Enumerable.Range(0, Hosts).Select(host => appender.Resolve(LabelSet.OfMetric("m", ("host", $"{host}")).Canonical))];
            foreach ((int host, long timeNs, double value) in samples)
            {
                _model[host][timeNs] = value;
                if (isTyped)
                {
                    batch.AddOpaque(series[host], timeNs, [OpaqueValue.TextTag, .. BitConverter.GetBytes(value)]);
                }
                else
                {
                    batch.Add(series[host], timeNs, value);
                }
            }

            appender.Append(batch);
            await appender.WaitAsync(batch, Durability.Always, CancellationToken.None);
        }

        public Task DeleteAsync(int host, TimeRange range)
        {
            Expected(host, range).ForEach(point => _model[host].Remove(point.TimeNs));
            return range.IsEmpty
                ? Task.CompletedTask
                : _tenant.DeleteAsync([[new LabelMatcher(Model.Matching.MatchType.Equal, "host", $"{host}")]], range, CancellationToken.None);
        }

        public Points Expected(int host, TimeRange range) =>
            [.. _model[host].Where(point => range.Contains(point.Key)).Select(point => (point.Key, point.Value))];

        public int[] HostsWithSamples(SeriesSelection selection)
        {
            var hosts = new List<int>();
            using ISeriesCursor cursor = Source.Select(selection with { LabelsOnly = true }, CancellationToken.None);
            while (cursor.MoveNext())
            {
                hosts.Add(HostOf(cursor));
            }

            return [.. hosts];
        }

        public Points[] Read(SeriesSelection selection)
        {
            Points[] found = [.. Enumerable.Range(0, Hosts).Select(_ => new Points())];
            using ISeriesCursor cursor = Source.Select(selection, CancellationToken.None);
            while (cursor.MoveNext())
            {
                Points points = found[HostOf(cursor)];
                while (cursor.Columns.MoveNext())
                {
                    ReadRun(cursor.Columns, points);
                }

                while (cursor.Histograms.MoveNext())
                {
                    points.Add((cursor.Histograms.TimestampNs, BitConverter.ToDouble(cursor.Histograms.Encoded[1..])));
                }
            }

            return found;
        }

        public ValueTask DisposeAsync() => harness.DisposeAsync();

        private static int HostOf(ISeriesCursor cursor) => LabelSet.FromTrusted(cursor.Labels)["host"][0] - '0';

        private void ReadRun(IColumnReader column, Points points)
        {
            (long[] timesNs, double[] values) = (new long[column.Current.Count], new double[column.Current.Count]);
            column.Read(timesNs, values);
            points.AddRange(timesNs.Zip(values));
            if (column.Current.Statistics is { } known)
            {
                Assert.That((known.Min, known.Max, known.Sum), Is.EqualTo((values.Min(), values.Max(), values.Sum())));
                Described += values.Length;
            }
        }
    }
}
