using System.IO.Pipelines;
using Tsdb.Cluster.Tests.Following;
using Tsdb.Cluster.Tests.Placement;
using Tsdb.Embedded;
using Tsdb.InfluxQL;
using Tsdb.Ingest;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Errors;
using Tsdb.Storage;
using Tsdb.Testing.Files;

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>Integers whose floats and exact copies are spread over two shard groups, of which the second fails.</summary>
[NonParallelizable]
public sealed class WideIntegerTests
{
    private const int Hosts = 24;
    private const long First = (1L << 60) + 1;
    private const long Second = (1L << 61) + 1;

    private SimulatedCluster _cluster;

    [SetUp]
    public void Start()
    {
        _cluster = new SimulatedCluster(5, seed: 1, isSharded: true, new StorageOptions { LabelsDatabasesWhenNew = true });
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

        Assert.That(acknowledged, Is.InRange(1, Hosts - 1));
        Assert.That(Read(timeNs: 2), Is.EqualTo((Repeat(Second, acknowledged), "")));
    }

    [Test]
    public void Overwrite_Interrupted_IsLeftOutWithAWarningUntilItIsRepeated()
    {
        int acknowledged = Write(Second, timeNs: 1);
        _cluster.Heal();

        (string values, string warnings) = Read(timeNs: 1);
        Assert.That(values.Split(' ').Distinct(), Is.EquivalentTo([$"{First}", $"{Second}"]));
        Assert.That(values.Split(' '), Has.Exactly(acknowledged).EqualTo($"{Second}").And.Length.LessThan(Hosts));
        Assert.That(warnings, Does.Contain("in n is incomplete"));
        Assert.That(Write(Second, timeNs: 1), Is.EqualTo(Hosts));
        Assert.That(Read(timeNs: 1), Is.EqualTo((Repeat(Second, Hosts), "")));
    }

    [Test]
    public void Overwrite_WhileTheGroupIsKnownToBeDown_KeepsEveryValue()
    {
        _cluster.RunUntil(() => _cluster.Servers[0].Running!.Member.Router.Health.ListOutages().Length > 0, "the group is not found down");
        int acknowledged = Write(Second, timeNs: 1);
        _cluster.Heal();

        Assert.That(Read(timeNs: 1), Is.EqualTo(($"{Repeat(First, Hosts - acknowledged)} {Repeat(Second, acknowledged)}", "")));
    }

    [Test]
    public void PartialRead_WithoutTheGroupOfSomeCopies_LeavesTheirValuesOut()
    {
        _cluster.RunUntil(() => _cluster.Servers[0].Running!.Member.Router.Health.ListOutages().Length > 0, "the group is not found down");

        (string values, string warnings) = Read(timeNs: 1, allowsPartial: true);

        Assert.That(values.Split(' ').Distinct(), Is.EqualTo([$"{First}"]));
        Assert.That(warnings, Does.Contain("in n cannot be read").And.Not.Contain("rounded"));
    }

    [Test]
    public void Write_SeriesLimitRejectsTheCopy_KeepsTheEarlierValueAndTheOtherFields()
    {
        _cluster.Heal();
        Route(allowsPartial: false, database => SendAsync(database, "m,host=new n=1i,other=1i 3"));
        _cluster.Servers.ToList().ForEach(server => server.Running!.Database!.Tenant.MaxSeries = 1);

        WriteReport report = Route(allowsPartial: false, database => SendAsync(database, $"m,host=new n={Second}i,other=2i 3"));

        Assert.That((report.Errors.Count, report.WrittenSamples), Is.EqualTo((1, 1)));
        Assert.That(Read(timeNs: 3), Is.EqualTo(("1", "")));

        static Task<WriteReport> SendAsync(TimeSeriesDatabase database, string line) => database.WriteLineProtocolAsync(
            PipeReader.Create(new(System.Text.Encoding.UTF8.GetBytes(line))), new LineProtocolRequest { ReceivedNs = 1, DatabaseLabel = "db" }).AsTask();
    }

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
        using InfluxResult result = await database.QueryInfluxQLAsync($"SELECT n FROM m WHERE time = {timeNs}", new InfluxQueryParameters { Database = "db" });
        InfluxStatementResult statement = result.Statements[0];
        IEnumerable<string> values = statement.Series.SelectMany(series => Enumerable.Range(0, series.RowCount).Select(row => $"{series[row, 1]}"));
        return Tuple.Create(string.Join(' ', values.Order(StringComparer.Ordinal)), string.Concat(statement.Warnings.Concat(statement.Hints)));
    }).ToValueTuple();

    private T Route<T>(bool allowsPartial, Func<TimeSeriesDatabase, Task<T>> request)
        where T : class =>
        _cluster.RunUntil(_cluster.Servers[0].Running!.TryRouteAsync<T>(async database => await request(database), allowsPartial), "a request hangs")!;
}
