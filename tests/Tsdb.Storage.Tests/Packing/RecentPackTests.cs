using Microsoft.Extensions.Time.Testing;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Packing;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Storage.Tests.Packing;

/// <summary>The packs of rows that are not compacted yet: they are exact, and cost only what has changed in their table.</summary>
public sealed class RecentPackTests
{
    private const long SecondNs = Timestamps.NsPerSecond;

    private static readonly CancellationToken None = CancellationToken.None;
    private static readonly StorageOptions Large = new() { Packing = new PackingOptions { MinTagSets = 2, GroupRows = 64 } };
    private static readonly FleetRow[] Rows = Fleet.Rows(vehicles: 2000, rowsEach: 3);
    private static readonly RowField[] Speed = Fleet.Fields[..1];

    [Test]
    public async Task RandomHistory_AtAnyReadPoint_HasTheRowsOfTheSeries()
    {
        foreach (int seed in Enumerable.Range(TestSize.Seed, TestSize.Of(quick: 4, full: 400, "TSDB_RECENT_HISTORIES")))
        {
            var random = new Random(seed);
            var packing = new PackingOptions { MinTagSets = 1, GroupRows = random.Next(1, 30), MaxListedSeries = random.Next(200) };
            var options = new StorageOptions { Packing = packing };
            await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem(), random.Next(1, 4), options);
            TenantStore[] tenants = [harness.Tenant(), harness.Tenant(5)];
            List<FleetRow>[] models = [[], []];
            var points = new Queue<IReadPoint>();
            for (int step = 0; step < 120; step++)
            {
                int own = step < 2 ? step : random.Next(2);
                bool isReplaced = await ChangeAsync(harness, tenants[own], models[own], random, step);
                while (points.Count > (isReplaced ? 0 : random.Next(12)))
                {
                    points.Dequeue().Dispose();
                }

                points.Enqueue(tenants[0].Series.TakeReadPoint()!);
                for (int read = step < 2 ? 0 : random.Next(3); read > 0; read--)
                {
                    // An earlier point sees the values that were replaced within a leaf, unless a pack has kept the former ones.
                    (own, IReadPoint point) = (random.Next(2), random.Next(2) == 0 ? points.Last() : points.ElementAt(random.Next(points.Count)));
                    Func<FleetRow, FleetRow> exact = row => point == points.Last() ? row : row with { Speed = row.Speed * 0, Status = row.Status?[..0] };
                    RowField[] fields = Fleet.Fields[random.GetItems<Range>([0..1, 1..2, 0..2], 1)[0]];
                    var selection = new SeriesSelection([], TimeRange.All) { ReadPoint = point };
                    List<FleetRow> expected = point == points.Last() ? Fleet.Merge(models[own]) : tenants[own].ReadBySeries(selection);

                    List<FleetRow> found = tenants[own].ReadByRows(new RowQuery(selection, fields));

                    Assert.That(found.Select(exact), Is.EqualTo(Only(fields, expected).Select(exact)), $"TSDB_SEED={seed}, step {step}");
                }
            }

            points.ToList().ForEach(point => point.Dispose());
        }
    }

    [Test]
    public async Task Read_BesideWriters_HasEachAcknowledgedBatchWhole()
    {
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem(), options: Fleet.Packed);
        TenantStore tenant = harness.Tenant();
        await tenant.WriteRowsAsync(Batch(0));
        int written = 1;
        Task writer = Task.Run(async () =>
        {
            for (; written < 60; Interlocked.Increment(ref written))
            {
                await tenant.WriteRowsAsync(Batch(written));
            }
        });

        await Task.WhenAll(writer, Task.Run(() => Check(Speed)), Task.Run(() => Check(Fleet.Fields)));

        // Every other batch is late.
        static FleetRow[] Batch(int n) =>
            [.. Enumerable.Range(0, 8).Select(id => new FleetRow($"v{id}", "", (n % 2 == 0 ? 100 + n : 100 - n) * SecondNs, n, $"s{n}"))];

        void Check(RowField[] fields)
        {
            for (bool isLast = false; !isLast;)
            {
                (isLast, int acknowledged) = (writer.IsCompleted, Volatile.Read(ref written));
                List<FleetRow> found = Read(tenant, fields).Rows;
                Assert.That(found, Has.Count.AtLeast(8 * acknowledged));
                Assert.That(found, Is.EqualTo(Only(fields, Fleet.Merge(Enumerable.Range(0, found.Count / 8).SelectMany(Batch)))));
            }
        }
    }

    [Test]
    public async Task Read_AfterChangesOfOtherTablesAndTenants_PacksNothing()
    {
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem(), options: Large);
        await harness.Tenant().WriteRowsAsync(Rows);
        Assert.That(Read(harness.Tenant(), Fleet.Fields).Steps, Is.GreaterThan(200));

        await harness.WriteAsync((LabelSet.OfMetric("pump", ("id", "v1")), 0, 1), (LabelSet.OfMetric("pump", ("id", "v1")), 9 * SecondNs, 1));
        await harness.Tenant(5).WriteRowsAsync(Rows);
        await harness.Tenant().DeleteAsync([[new LabelMatcher(MatchType.Equal, LabelNames.MetricName, "pump")]], TimeRange.All, None);

        Assert.That(Read(harness.Tenant(), Fleet.Fields).Steps, Is.Zero);
    }

    [Test]
    public async Task Read_AfterADeletionInAFlushedBlock_PacksTheMemtablesOnce()
    {
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem(), options: Large);
        await harness.WriteAsync((LabelSet.OfMetric("pump", ("id", "v1")), 0, 1), (LabelSet.OfMetric("valve", ("id", "v1")), 0, 1));
        await harness.Engine.FlushAsync(None);
        await harness.Tenant().WriteRowsAsync(Rows);
        await harness.Tenant().DeleteAsync([[new LabelMatcher(MatchType.Equal, LabelNames.MetricName, "pump")]], TimeRange.All, None);

        Assert.That(Read(harness.Tenant(), Speed).Steps, Is.Positive);
        Assert.That(Read(harness.Tenant(), Speed).Steps, Is.Zero);
    }

    [Test]
    public async Task Read_AfterCurrentOrLateRows_PacksOnlyThose([Values(-10, 1, 10)] int startSeconds)
    {
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem(), options: Large);
        await harness.Tenant().WriteRowsAsync(Rows);
        int whole = Read(harness.Tenant(), Fleet.Fields).Steps;
        (List<FleetRow> writes, int steps) = ([.. Rows], 0);

        for (int round = 0; round < 10; round++)
        {
            FleetRow[] rows = Fleet.Rows(vehicles: 5, rowsEach: 1, (startSeconds + round) * SecondNs);
            writes.AddRange(rows);
            await harness.Tenant().WriteRowsAsync(rows);
            (List<FleetRow> found, int own) = Read(harness.Tenant(), Fleet.Fields);
            Assert.That(found.SequenceEqual(Fleet.Merge(writes)));
            steps += own;
        }

        Assert.That(steps, Is.LessThan(whole / 3));
    }

    [Test]
    public async Task Read_MoreFields_IsChargedForOne([Values(1, 2)] int fieldCount)
    {
        RowField[] fields = Fleet.Fields[..fieldCount];
        long[] takenBytes = new long[2];
        foreach (int other in (int[])[0, 1])
        {
            await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem(), options: Large);
            await harness.Tenant().WriteRowsAsync(Rows.Select(row => row with { Speed = 1, Status = other == 0 ? null : "on" }));
            var memory = new Account();
            using IReadPoint? point = harness.Tenant().Series.TakeReadPoint();
            harness.Tenant().ReadByRows(new RowQuery(new SeriesSelection([], TimeRange.All) { ReadPoint = point, Memory = memory }, fields));
            takenBytes[other] = memory.TakenBytes;
        }

        Assert.That(takenBytes[1], Is.Positive.And.LessThan(1.1 * takenBytes[0]));
    }

    [Test]
    public async Task Read_AfterMoreWritesThanAreListed_HasThemAll()
    {
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem(), shards: 1, Large with { MemtableBytes = 1 << 20 });
        FleetRow[] rows = Fleet.Rows(vehicles: 100, rowsEach: 4);
        await harness.Tenant().WriteRowsAsync(rows);
        Read(harness.Tenant(), Speed);
        FleetRow[] changed = [.. rows.Select(row => row with { Speed = -1 })];

        await harness.Tenant().WriteRowsAsync(changed);
        await harness.Tenant().WriteRowsAsync(Enumerable.Repeat(changed[3] with { Status = null }, 20_000));

        harness.Tenant().AssertRows(changed);
    }

    [Test]
    public async Task Read_WhileRetentionAdvances_LacksTheExpiredRows()
    {
        var clock = new FakeTimeProvider(Timestamps.ToDateTimeOffset(0).AddMinutes(30));
        StorageOptions options = Fleet.Packed with
        {
            RetentionRules = [new RetentionRule([new LabelMatcher(MatchType.Equal, "Zone", "z1")], TimeSpan.FromHours(1))],
            WalSyncInterval = TimeSpan.FromMinutes(1), // a jump of the clock fires the timer once per interval
        };
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem(), options: options, time: clock);
        FleetRow[] rows = [.. Fleet.Rows(vehicles: 20, rowsEach: 3, stepNs: 600 * SecondNs).Select(row => row with { Speed = 1, Status = null })];
        await harness.Tenant().WriteRowsAsync(rows);
        harness.Tenant().AssertRows(rows);

        clock.Advance(TimeSpan.FromMinutes(35));

        harness.Tenant().AssertRows(rows.Where(row => row.Zone != "z1" || row.TimeNs > 300 * SecondNs));
    }

    // A step is a few series that are listed, or a group that is packed.
    private static (List<FleetRow> Rows, int Steps) Read(TenantStore tenant, RowField[] fields)
    {
        int steps = 0;
        using IReadPoint? point = tenant.Series.TakeReadPoint();
        return (tenant.ReadByRows(new RowQuery(new SeriesSelection([], TimeRange.All) { ReadPoint = point, GiveWay = _ => steps++ }, fields)), steps);
    }

    private static List<FleetRow> Only(RowField[] fields, List<FleetRow> rows) =>
    [
        .. rows.Select(row => row with { Speed = fields.Contains(Fleet.Fields[0]) ? row.Speed : null })
            .Select(row => row with { Status = fields.Contains(Fleet.Fields[1]) ? row.Status : null })
            .Where(row => row is not { Speed: null, Status: null }),
    ];

    // Returns true if the memtables were replaced, so that deletions no longer reach those of earlier read points.
    private static async Task<bool> ChangeAsync(EngineHarness harness, TenantStore tenant, List<FleetRow> model, Random random, int step)
    {
        int kind = step < 2 ? -1 : random.Next(50);
        if (kind is 0 or 1)
        {
            await (kind == 0 ? harness.Engine.FlushAsync(None) : harness.Engine.CompactAsync(None));
            return true;
        }

        if (kind is 2 or 3)
        {
            (string id, var range) = ($"v{random.Next(1, 12)}", new TimeRange(random.Next(step) * SecondNs, step * SecondNs));
            await tenant.DeleteAsync([[new LabelMatcher(MatchType.Equal, "id", id)]], range, None);
            model.RemoveAll(row => row.Id == id && range.Contains(row.TimeNs));
            return false;
        }

        FleetRow[] rows =
        [
            new("v0", "", 0, step, "first"), // keeps both fields in the table
            .. from _ in Enumerable.Range(0, step < 2 ? 100 : random.Next(6))
               let id = random.Next(1, step < 2 ? 40 : 12 + (step / 3))
               let second = random.Next(kind % 3 == 0 ? 0 : Math.Max(0, step - 2), step + 8)
               let fields = random.Next(3)
               select new FleetRow($"v{id}", id % 3 == 0 ? "" : "z", second * SecondNs, fields == 1 ? null : step, fields == 2 ? null : $"s{step}"),
        ];
        rows = step < 2 ? rows : rows[1..];
        model.AddRange(rows);
        await tenant.WriteRowsAsync(rows);
        return false;
    }

    private sealed class Account : IMemoryAccount
    {
        public long TakenBytes { get; private set; }

        public void Take(long bytes) => TakenBytes += bytes;

        public void Give(long bytes)
        {
        }
    }
}
