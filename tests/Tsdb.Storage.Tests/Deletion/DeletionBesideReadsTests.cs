using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Query;
using Tsdb.Query.Results;
using Tsdb.Storage.Packing;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Storage.Tests.Packing;
using Tsdb.Storage.Tests.Replication;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;

namespace Tsdb.Storage.Tests.Deletion;

/// <summary>A reader sees a deletion whole or not at all.</summary>
public sealed class DeletionBesideReadsTests
{
    private const int Times = 12;
    private const int Vehicles = 6;

    private static readonly CancellationToken None = CancellationToken.None;
    private static readonly LabelSet[] Series =
        [.. from name in (string[])["a", "b"] from id in Enumerable.Range(0, 8) select LabelSet.OfMetric(name, ("id", $"{id}"))];

    public enum Stored
    {
        InMemory,
        InBlocks,
        Overwritten,
    }

    [Test]
    public async Task RandomHistory_AtAnEarlierReadPoint_HasTheRowsOfThatMoment()
    {
        foreach (int seed in Enumerable.Range(TestSize.Seed, TestSize.Of(quick: 10, full: 400, "TSDB_DELETION_READS")))
        {
            var random = new Random(seed);
            var options = new StorageOptions { Packing = new PackingOptions { MinTagSets = 1, GroupRows = random.Next(1, 30) } };
            await using EngineHarness bed = await EngineHarness.OpenAsync(new InMemoryFileSystem(), random.Next(1, 4), options);
            TenantStore tenant = bed.Tenant();
            Dictionary<(string Id, long TimeNs), (FleetRow Row, bool IsInMemory)> model = [];
            List<(IReadPoint Point, List<FleetRow> Rows)> points = [];
            FleetRow kept = new("kept", "", 0, 0, "0");
            await tenant.WriteRowsAsync([kept]);
            for (int step = 0; step < 80; step++)
            {
                await ChangeAsync(bed, model, random, step);
                points.Add((tenant.Series.TakeReadPoint()!, Fleet.Merge(model.Values.Select(own => own.Row).Append(kept))));
                foreach ((IReadPoint point, List<FleetRow> rows) in random.GetItems([.. points, points[^1]], 2))
                {
                    var all = new SeriesSelection([], TimeRange.All) { ReadPoint = point };
                    Assert.That(tenant.ReadBySeries(all), Is.EqualTo(rows), $"TSDB_SEED={seed}, step {step}");
                    Assert.That(tenant.ReadByRows(new RowQuery(all, Fleet.Fields)), Is.EqualTo(rows), $"TSDB_SEED={seed}, step {step}");
                }

                while (points.Count > random.Next(20))
                {
                    int ended = random.Next(points.Count);
                    points[ended].Point.Dispose();
                    points.RemoveAt(ended);
                }
            }

            points.ForEach(own => own.Point.Dispose());
        }
    }

    [Test]
    public async Task Cursor_DeletionAfterItsFirstSeries_ReadsTheRestAsBefore([Values] Stored stored, [Values(1, 4)] int shards)
    {
        await using EngineHarness bed = await OpenAsync(stored, shards);
        using ISeriesCursor cursor = bed.Engine.Series.Select(new SeriesSelection([], TimeRange.All), None);
        List<double> values = [];
        for (int read = 0; cursor.MoveNext(); read++)
        {
            while (cursor.Columns.MoveNext())
            {
                (long[] timesNs, double[] own) = (new long[cursor.Columns.Current.Count], new double[cursor.Columns.Current.Count]);
                cursor.Columns.Read(timesNs, own);
                values.AddRange(own);
            }

            await (read == 0 ? DeleteAllAsync(bed) : Task.CompletedTask);
        }

        Assert.That(values, Is.EqualTo(Enumerable.Repeat(2.0, Series.Length * Times)));
        Assert.That(bed.ReadAll().Values, Is.All.Empty);
    }

    [Test]
    public async Task PromQL_DeletionBetweenItsSelections_SeesNoneOfIt([Values] Stored stored, [Values(1, 4)] int shards)
    {
        await using EngineHarness bed = await OpenAsync(stored, shards);
        var source = new InterruptedSource(bed.Engine.Series) { AfterFirstSelection = () => DeleteAllAsync(bed).GetAwaiter().GetResult() };
        var engine = new QueryEngine(source, new QueryEngineOptions(), TimeProvider.System);

        Assert.That(Print(engine.Instant("sum(sum_over_time(a[1m])) + sum(sum_over_time(b[1m]))", 20_000)), Is.EqualTo($"{2 * Series.Length * Times}"));
        Assert.That(Print(engine.Instant("sum_over_time(a[1m])", 20_000)), Is.Empty);
    }

    [Test]
    public async Task CachedQuery_LaterQueryHasStoredStepsAfterADeletion_DoesNotUseThem()
    {
        await using EngineHarness bed = await EngineHarness.OpenAsync(new InMemoryFileSystem());
        await bed.WriteAsync([.. from series in Series from second in Enumerable.Range(0, 600) select (series, second * Timestamps.NsPerSecond, 1.0)]);
        var source = new InterruptedSource(bed.Engine.Series);
        var engine = new QueryEngine(source, new QueryEngineOptions { CacheBytes = 16 << 20 }, TimeProvider.System);
        string later = "";
        source.AfterFirstReadPoint = () =>
        {
            bed.Engine.DeleteAsync([[LabelMatcher.OneOf("id", ["0"])]], TimeRange.All, None).GetAwaiter().GetResult();
            later = Print(engine.Range("sum(a)", 0, 500_000, 1000));
        };

        string earlier = Print(engine.Range("sum(a)", 0, 550_000, 1000));

        Assert.That((earlier, later), Is.EqualTo(("8", "7")));
    }

    [Test]
    public async Task Replica_AfterEachPart_HasNumbersAndStringsOfTheSameRows()
    {
        var disk = new InMemoryFileSystem();
        await using EngineHarness source = await EngineHarness.OpenAsync(disk, shards: 4);
        await using Follower replica = await Follower.CreateAsync(disk, source, shards: 2);
        FleetRow[] rows = [.. Enumerable.Range(0, Vehicles).Select(id => new FleetRow($"v{id}", "", 1, id, "ok"))];
        await source.Tenant().WriteRowsAsync(rows);
        await replica.CatchUpAsync();
        await source.Tenant().DeleteAsync([[LabelMatcher.OneOf("id", ["v0"])], [LabelMatcher.OneOf("id", ["v1"])]], TimeRange.All, None);
        await source.Tenant().WriteRowsAsync(rows[..1]);
        await source.Engine.SyncAsync(None); // the markers of all shards

        for (int part = 0; part < 4; part++) // one for each selector and namespace
        {
            await replica.CatchUpAsync(maxParts: 1);
            Assert.That(replica.Bed.Tenant().ReadBySeries(), Is.EqualTo(rows[2..]));
        }

        await replica.CatchUpAsync();
        Assert.That(replica.Bed.Tenant().ReadBySeries(), Is.EqualTo([rows[0], .. rows[2..]]));
    }

    // A row in memory is not overwritten, since a value that is replaced within a leaf shows at once. One that was deleted is written again.
    private static async Task ChangeAsync(
        EngineHarness bed, Dictionary<(string Id, long TimeNs), (FleetRow Row, bool IsInMemory)> model, Random random, int step)
    {
        string[] ids = [.. Enumerable.Range(0, Vehicles).Where(_ => random.Next(2) == 0).Select(id => $"v{id}").DefaultIfEmpty("v0")];
        switch (random.Next(12))
        {
            case 0:
                await bed.Engine.FlushAsync(None);
                await (random.Next(2) == 0 ? bed.Engine.CompactAsync(None) : Task.CompletedTask);
                model.Keys.ToList().ForEach(key => model[key] = (model[key].Row, IsInMemory: false));
                break;
            case < 5:
                long firstNs = random.Next(Times);
                var range = new TimeRange(firstNs, firstNs + random.Next(6));
                await bed.Tenant().DeleteAsync([[LabelMatcher.OneOf("id", ids)]], range, None);
                model.Keys.Where(key => ids.Contains(key.Id) && range.Contains(key.TimeNs)).ToList().ForEach(key => model.Remove(key));
                break;
            default:
                FleetRow[] rows =
                [
                    .. from id in ids
                       from timeNs in Enumerable.Range(0, 4).Select(_ => (long)random.Next(Times)).Distinct()
                       where !model.GetValueOrDefault((id, timeNs)).IsInMemory
                       select new FleetRow(id, "", timeNs, step, $"{step}"),
                ];
                await bed.Tenant().WriteRowsAsync(rows);
                Array.ForEach(rows, row => model[(row.Id, row.TimeNs)] = (row, IsInMemory: true));
                break;
        }
    }

    // Every sample has the value 2. Descending times fill all lanes and the leaves.
    private static async Task<EngineHarness> OpenAsync(Stored stored, int shards)
    {
        EngineHarness bed = await EngineHarness.OpenAsync(new InMemoryFileSystem(), shards);
        foreach (double value in stored == Stored.Overwritten ? (double[])[1, 2] : [2])
        {
            await bed.WriteAsync(
                [.. from second in Enumerable.Range(0, Times).Reverse() from own in Series select (own, second * Timestamps.NsPerSecond, value)]);
            await (value == 1 || stored == Stored.InBlocks ? bed.Engine.FlushAsync(None) : Task.CompletedTask);
        }

        return bed;
    }

    // The read in between moves the cached masks of the blocks on.
    private static async Task DeleteAllAsync(EngineHarness bed)
    {
        await bed.Engine.DeleteAsync([[]], TimeRange.All, None);
        Assert.That(bed.ReadAll().Values, Is.All.Empty);
        await bed.Engine.FlushAsync(None);
        await bed.Engine.CompactAsync(None);
    }

    // Returns the distinct values.
    private static string Print(QueryResult result)
    {
        using (result)
        {
            return string.Join(' ', result.Series.SelectMany(series => series).Select(point => point.Value).Distinct());
        }
    }

    private sealed class InterruptedSource(ISeriesSource source) : ISeriesSource
    {
        public Action? AfterFirstSelection { get; set; }

        public Action? AfterFirstReadPoint { get; set; }

        ISourceChanges? ISeriesSource.Changes => source.Changes;

        IReadPoint? ISeriesSource.TakeReadPoint(bool hidesLaterWrites)
        {
            IReadPoint? point = source.TakeReadPoint(hidesLaterWrites);
            (Action? interrupt, AfterFirstReadPoint) = (AfterFirstReadPoint, null);
            interrupt?.Invoke();
            return point;
        }

        public ISeriesCursor Select(SeriesSelection selection, CancellationToken cancellationToken)
        {
            ISeriesCursor cursor = source.Select(selection, cancellationToken);
            (Action? interrupt, AfterFirstSelection) = (AfterFirstSelection, null);
            interrupt?.Invoke();
            return cursor;
        }

        public IReadOnlyList<string> LabelNames(SeriesSelection selection, CancellationToken cancellationToken) =>
            source.LabelNames(selection, cancellationToken);

        public IReadOnlyList<string> LabelValues(string labelName, SeriesSelection selection, CancellationToken cancellationToken) =>
            source.LabelValues(labelName, selection, cancellationToken);
    }
}
