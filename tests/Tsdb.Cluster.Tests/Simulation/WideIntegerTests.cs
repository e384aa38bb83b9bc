using System.IO.Pipelines;
using Tsdb.Cluster.Following;
using Tsdb.Cluster.Tests.Following;
using Tsdb.Cluster.Tests.Placement;
using Tsdb.Embedded;
using Tsdb.InfluxQL;
using Tsdb.Ingest;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Storage;
using Tsdb.Storage.Postings;
using Tsdb.Testing.Files;

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>Integers whose floats and exact copies are spread over two shard groups, as during an upgrade from 0.7.0. The second fails.</summary>
[NonParallelizable]
public sealed class WideIntegerTests
{
    private const int Hosts = 24;
    private const long First = (1L << 60) + 1;
    private const long Second = (1L << 61) + 1;

    private static readonly InfluxQueryParameters InDatabase = new() { Database = "db" };

    private SimulatedCluster _cluster;

    [SetUp]
    public void Start()
    {
        _cluster = new SimulatedCluster(5, seed: 1, isSharded: true, beforeJoin: (cluster, index) => cluster.Servers[index].Version = "0.7.0");
        _cluster.RunUntil(_cluster.Servers[0].Running!.Member.Commands.MoveAsync(A.Shards("512-1023"), "2", CancellationToken.None), "there is no quorum");
        _cluster.RunUntil(() => _cluster.Map.IsSettled, "the move does not end");
        Assert.That(Write(First, timeNs: 1), Is.EqualTo(Hosts));
        _cluster.Servers.Skip(3).ToList().ForEach(server => server.Crash(CrashSurvivors.Everything, seed: 1));
    }

    [TearDown]
    public void Stop() => _cluster.Dispose();

    [Test]
    public void Write_Interrupted_IsExactOrAbsent()
    {
        int acknowledged = Write(Second, timeNs: 2);
        _cluster.Heal();

        (string values, string warnings) = Read(timeNs: 2);
        Assert.That(values.Split(' '), Has.All.EqualTo($"{Second}").And.Length.InRange(acknowledged + 1, Hosts - 1));
        Assert.That(warnings, Is.Empty);
    }

    [Test]
    public void Overwrite_Interrupted_HasItsOldOrItsNewValue()
    {
        int acknowledged = Write(Second, timeNs: 1);
        _cluster.Heal();

        (string values, string warnings) = Read(timeNs: 1);
        Assert.That(values.Split(' ').Distinct(), Is.EquivalentTo([$"{First}", $"{Second}"]));
        Assert.That(values.Split(' ').Count(value => value == $"{Second}"), Is.GreaterThan(acknowledged));
        Assert.That((values.Split(' ').Length, warnings), Is.EqualTo((Hosts, "")));
        Assert.That(Write(Second, timeNs: 1), Is.EqualTo(Hosts));
        Assert.That(Read(timeNs: 1), Is.EqualTo((Repeat(Second, Hosts), "")));
    }

    [Test]
    public void Overwrites_Crossing_LeaveOneOfTheirValues()
    {
        _cluster.Heal();
        long[] written = [.. Enumerable.Range(1, 6).Select(i => First * i)];

        Route(allowsPartial: false, database => Task.WhenAll(
            from value in written
            from host in Enumerable.Range(0, Hosts)
            select SendAsync(database, $"m,host=h{host} n={value}i 1")));

        (string values, string warnings) = Read(timeNs: 1);
        Assert.That(values.Split(' ').Select(long.Parse), Has.Exactly(Hosts).Matches<long>(written.Contains));
        Assert.That(warnings, Is.Empty);
    }

    [Test]
    public void Overwrite_ByAFloat_IsRead()
    {
        _cluster.Heal();

        Route(allowsPartial: false, async database =>
        {
            var batch = new SampleBatch();
            batch.Add(LabelSet.OfMetric("m_n", ("db", "db"), ("host", "h0")), 1, 1L << 62);
            await database.WriteAsync(batch);
            return batch;
        });

        Assert.That(Read(timeNs: 1).Values, Is.EqualTo($"{Repeat(First, Hosts - 1)} {1L << 62}"));
    }

    [Test]
    public void Strings_OverIntegers_LeaveThemExact([Values] bool haveColocatedCopies)
    {
        _cluster.Heal();
        if (!haveColocatedCopies) // as release 0.5.0 has stored them
        {
            SeriesNamespace typed = SeriesNamespace.Of(TenantId.Default, isTyped: true);
            IEnumerable<StorageEngine> engines = _cluster.Servers.Select(server => server.Running!.Database!.Storage);
            foreach (StorageEngine engine in engines.Where(engine => engine.Replicas is InSyncReplicas))
            {
                Task deleted = engine.DeleteStoredAsync([[typed.Owner, typed.Colocated]], TimeRange.All, shards: null, CancellationToken.None);
                _cluster.RunUntil(() => deleted.IsCompleted, "the deletion hangs");
                deleted.GetAwaiter().GetResult();
            }

            Assert.That(CountColocated(), Is.Zero);
        }

        string lines = string.Join('\n', Enumerable.Range(0, Hosts).Select(host => $"m,host=h{host} n=\"text\" 1"));
        WriteReport report = Route(allowsPartial: false, database => SendAsync(database, lines));

        Assert.That(report.Errors, Is.Empty);
        Assert.That(Read(timeNs: 1), Is.EqualTo((Repeat(First, Hosts), "")));

        _cluster.RunUntil(_cluster.Servers[0].Running!.Member.Commands.MoveAsync(A.Shards("0-511"), "2", CancellationToken.None), "there is no quorum");
        _cluster.RunUntil(() => _cluster.Map.IsSettled, "the move does not end");
        Assert.That(Read(timeNs: 1), Is.EqualTo((Repeat(First, Hosts), "")));
    }

    [Test]
    public void PartialRead_WithoutTheGroupOfSomeCopies_IsExact()
    {
        _cluster.RunUntil(() => _cluster.Servers[0].Running!.Member.Router.Health.ListOutages().Length > 0, "the group is not found down");

        (string values, string warnings) = Read(timeNs: 1, allowsPartial: true);

        Assert.That(values.Split(' ').Distinct(), Is.EqualTo([$"{First}"]));
        Assert.That(warnings, Is.Not.Empty.And.Not.Contain("left out").And.Not.Contain("rounded"));
    }

    [Test]
    public void Write_SeriesLimitRejectsTheCopy_IsExact()
    {
        _cluster.Heal();
        Route(allowsPartial: false, database => SendAsync(database, "m,host=new n=1i,other=1i 3"));
        _cluster.Servers.ToList().ForEach(server => server.Running!.Database!.Tenant.MaxSeries = 1);

        WriteReport report = Route(allowsPartial: false, database => SendAsync(database, $"m,host=new n={Second}i,other=2i 3\nm,host=newer n={Second}i 3"));

        Assert.That((report.Errors.Count, report.WrittenSamples), Is.EqualTo((3, 2)));
        Assert.That(Read(timeNs: 3), Is.EqualTo(($"{Second}", "")));
        Assert.That(CountColocated(), Is.EqualTo(Hosts + 1));
    }

    [Test]
    public void ColocatedCopies_AreNotCounted_AndAreDeletedWithTheirFloats()
    {
        _cluster.Heal();
        StorageEngine[] groups = [_cluster.Servers[0].Running!.Database!.Storage, _cluster.Servers[3].Running!.Database!.Storage];
        Assert.That(groups.Sum(group => group.Stored.Appender.CountSeries(SeriesNamespace.BothOf(TenantId.Default))), Is.EqualTo(2 * Hosts));

        Route(allowsPartial: false, database => database.QueryInfluxQLAsync("DELETE FROM m WHERE host = 'h0'", InDatabase)).Dispose();

        Assert.That(CountColocated(), Is.EqualTo(Hosts - 1));
    }

    private static Task<WriteReport> SendAsync(TimeSeriesDatabase database, string line) => database.Open.WriteLinesAsync(
        PipeReader.Create(new(System.Text.Encoding.UTF8.GetBytes(line))), new LineProtocolRequest { ReceivedNs = 1, DatabaseLabel = "db" }, default).AsTask();

    private int CountColocated() => Route(allowsPartial: false, database => Task.Run(() =>
    {
        using ISeriesCursor cursor = database.Open.Data.TypedSeries.Select(new SeriesSelection([ColocatedCopies.Only], TimeRange.All), CancellationToken.None);
        List<LabelSet> series = [];
        while (cursor.MoveNext())
        {
            series.Add(LabelSet.FromTrusted(cursor.Labels));
        }

        return series;
    })).Count;

    private static string Repeat(long value, int count) => string.Join(' ', Enumerable.Repeat(value, count));

    // Each host has a request of its own. Returns the number that were acknowledged.
    private int Write(long value, long timeNs) => Route(allowsPartial: false, database => Task.WhenAll(Enumerable.Range(0, Hosts).Select(async host =>
    {
        try
        {
            await database.WriteLinesAsync($"m,host=h{host} n={value}i {timeNs}");
            return true;
        }
        catch (UnavailableException)
        {
            return false;
        }
    }))).Count(isAcknowledged => isAcknowledged);

    private (string Values, string Warnings) Read(long timeNs, bool allowsPartial = false) => Route(allowsPartial, async database =>
    {
        using InfluxResult result = await database.QueryInfluxQLAsync($"SELECT n::integer FROM m WHERE time = {timeNs}", InDatabase);
        InfluxStatementResult statement = result.Statements[0];
        IEnumerable<string> values = statement.Series.SelectMany(series => Enumerable.Range(0, series.RowCount).Select(row => $"{series[row, 1]}"));
        return Tuple.Create(string.Join(' ', values.Order(StringComparer.Ordinal)), string.Concat(statement.Warnings.Concat(statement.Hints)));
    }).ToValueTuple();

    private T Route<T>(bool allowsPartial, Func<TimeSeriesDatabase, Task<T>> request)
        where T : class =>
        _cluster.RunUntil(_cluster.Servers[0].Running!.TryRouteAsync<T>(async database => await request(database), allowsPartial), "a request hangs")!;
}
