using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Tests.Following;
using Tsdb.Cluster.Tests.Placement;
using Tsdb.Embedded;
using Tsdb.InfluxQL;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Query.Results;
using Tsdb.Storage;
using Tsdb.Testing.Files;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO also has a MatchType

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>Three shard groups, of which the first has two members, keep each row in one group. Those of 0.7.0 get there by themselves.</summary>
[NonParallelizable]
public sealed class RowGatheringTests
{
    private const int Hosts = 40;
    private const long Wide = (1L << 60) + 1;

    private static readonly InfluxQueryParameters InDatabase = new() { Database = "db" };
    private static readonly long StartNs = Timestamps.FromDateTimeOffset(new DateTimeOffset(2025, 12, 20, 0, 0, 0, TimeSpan.Zero));

    private readonly SortedSet<string> _expected = new(StringComparer.Ordinal);
    private SimulatedCluster _cluster = null!;

    [TearDown]
    public void Stop()
    {
        _cluster.Dispose();
        _expected.Clear();
    }

    [Test]
    public void Write_WhileAGroupIsDown_StoresWholeRowsOrNone()
    {
        Start("0.8.0");
        Write(hour: 0);
        _cluster.Servers[3].Crash(CrashSurvivors.Everything, seed: 1);

        Assert.That(TryChange(database => database.WriteLinesAsync(Lines(hour: 1))), Is.False);

        _cluster.Heal();
        string[] rows = Read();
        Assert.That(rows, Has.Length.InRange(Hosts + 1, (2 * Hosts) - 1).And.SubsetOf(_expected.Concat(Rows(hour: 1))));
        AssertGathered();
    }

    [Test]
    public void Upgrade_UnderWritesAndDeletions_KeepsEveryRow([Values] bool crashes)
    {
        Start("0.7.0");
        Write(hour: 0);
        CompactAll();
        Write(hour: 1);
        Assert.That(CountStrays(), Is.Positive);

        Upgrade(_cluster.Servers.Skip(1));
        Assert.That(_cluster.Map.Format, Is.EqualTo(ClusterFormat.First));
        Upgrade(_cluster.Servers.Take(1));
        HashSet<MovePhase> interrupted = [];
        for (int hour = 2; _cluster.Map is not { Rows.IsByRow: true, IsSettled: true }; hour++)
        {
            Write(hour);
            Delete(hour - 2, host: hour % Hosts);
            Assert.That(Read(), Is.EqualTo(_expected), () => $"{_cluster.Map.Moves.FirstOrDefault()}");
            ShardMap seen = _cluster.Map;
            _cluster.RunUntil(() => _cluster.Map != seen || seen is { Rows.IsByRow: true, IsSettled: true }, "the gathering is stuck");
            if (crashes && _cluster.Map is { Moves: [var move] } map && interrupted.Add(move.Phase))
            {
                _cluster.ServerOf(map.ViewOf(hour % 2 == 0 ? move.From : move.To).Primary!).Crash(CrashSurvivors.SyncedOnly, seed: hour);
                _cluster.Heal();
            }
        }

        AssertGathered();
        Move("0-200", "c");
        CompactAll();
        Upgrade(_cluster.Servers);
        Assert.That(Read(), Is.EqualTo(_expected));
        AssertGathered();
    }

    [Test]
    public void Upgrade_RollupsOfAFieldWithItsOwnLabel_MoveWithIt()
    {
        RollupRule all = new([new(MatchType.Equal, LabelNames.MetricName, "m_a_b")], TimeSpan.FromHours(1), Retention: null);
        var kept = new StorageOptions { RollupRules = [all], RetentionGrace = TimeSpan.Zero };
        Start("0.7.0", kept);
        Write(hour: 1);
        CompactAll();
        _cluster.Storage = kept with { Retention = TimeSpan.FromDays(4) };
        Upgrade(_cluster.Servers.Skip(1));
        _cluster.Servers[0].Crash(CrashSurvivors.Everything, seed: 1);
        _cluster.Heal();
        CompactAll();

        Assert.That(CountStrays(), Is.Zero, "the samples have expired");
        Upgrade(_cluster.Servers.Take(1));
        _cluster.RunUntil(() => _cluster.Map is { Rows.IsByRow: true, IsSettled: true }, "the gathering is stuck");
        _cluster.Heal();

        Assert.That(_cluster.Servers.Select(server => Ask(server, SumAsync)), Has.All.EqualTo($"{7 * Hosts}"));

        static async Task<string> SumAsync(TimeSeriesDatabase database)
        {
            using QueryResult result = await database.QueryAsync("sum(sum_over_time(m_a_b{__field__!=''}[12d]))", Timestamps.ToDateTimeOffset(TimeOf(12 * 24)));
            return $"{result.Series.Single().Single().Value}";
        }
    }

    private static long TimeOf(int hour) => StartNs + (hour * 3600 * Timestamps.NsPerSecond);

    // The table m_a has the metric m_a_b first, so the field a_b of m gets the label __field__.
    private static string Lines(int hour) => $"m_a,host=h0 b=1 {TimeOf(hour)}\n" + string.Join('\n',
        Enumerable.Range(0, Hosts).Select(host => $"m,host=h{host} a_b=7,n={Wide + hour}i,s=\"text {host}\",v={hour} {TimeOf(hour)}"));

    private static IEnumerable<string> Rows(int hour) => Enumerable.Range(0, Hosts).Select(host => RowOf(hour, host));

    private static string RowOf(int hour, int host) => $"{TimeOf(hour)} 7 h{host} {Wide + hour} text {host} {hour}";

    private void Start(string version, StorageOptions? storage = null)
    {
        _cluster = new SimulatedCluster(4, seed: 1, isSharded: true, storage, beforeJoin: (cluster, index) =>
            (cluster.Servers[index].Version, cluster.Servers[index].Group) = (version, ((string?[])[null, null, "b", "c"])[index]));
        Move("341-681", "b");
        Move("682-1023", "c");
    }

    private void Move(string shards, string group)
    {
        _cluster.RunUntil(_cluster.Servers[0].Running!.Member.Commands.MoveAsync(A.Shards(shards), group, CancellationToken.None), "there is no quorum");
        _cluster.RunUntil(() => _cluster.Map.IsSettled, "the move does not end");
        _cluster.Heal();
    }

    private void Upgrade(IEnumerable<SimulatedServer> servers)
    {
        foreach (SimulatedServer server in servers)
        {
            server.Version = "0.8.0";
            server.Crash(CrashSurvivors.Everything, seed: 1);
            _cluster.Heal();
        }
    }

    private void CompactAll() => _cluster.RunUntil(
        Task.WhenAll(_cluster.Servers.Select(async server => { await server.Running!.Database!.CompactAsync(); return true; })), "a compaction hangs");

    private void Write(int hour)
    {
        Assert.That(TryChange(database => database.WriteLinesAsync(Lines(hour))), "the write fails");
        _expected.UnionWith(Rows(hour));
    }

    private void Delete(int hour, int host)
    {
        Assert.That(TryChange(database => database.QueryInfluxQLAsync($"DELETE FROM m WHERE host = 'h{host}' AND time = {TimeOf(hour)}", InDatabase)));
        _expected.Remove(RowOf(hour, host));
    }

    private bool TryChange(Func<TimeSeriesDatabase, Task> change) => Ask(_cluster.Servers[0], async database =>
    {
        await change(database);
        return "";
    }) is not null;

    private string[] Read() => Ask(_cluster.Servers[2], async database =>
    {
        using InfluxResult result = await database.QueryInfluxQLAsync("SELECT a_b, host, n, s, v FROM m", InDatabase);
        Assert.That(result.Statements[0].Warnings, Is.Empty);
        IEnumerable<string> rows =
            from series in result.Statements[0].Series
            from row in Enumerable.Range(0, series.RowCount)
            select $"{series.TimesNs[row]} {string.Join(' ', Enumerable.Range(1, 5).Select(column => series[row, column].ToObject()))}";
        return rows.Order(StringComparer.Ordinal).ToArray();
    })!;

    private T? Ask<T>(SimulatedServer server, Func<TimeSeriesDatabase, Task<T>> request)
        where T : class => _cluster.RunUntil(server.Running!.TryRouteAsync<T>(async database => await request(database)), "a request hangs");

    private void AssertGathered()
    {
        _cluster.Heal();
        Assert.That((_cluster.Map.Format, CountStrays()), Is.EqualTo((ClusterFormat.RowsInOneGroup, 0)));
    }

    // Counts the members that store a series of a row which another group owns.
    private int CountStrays() => _cluster.Map.Views.Sum(group => group.Members.Count(member =>
    {
        var foreign = new SeriesSelection([], TimeRange.All) { Shards = ShardSet.All.Except(group.Owned).In(RowPlacement.ByRow) };
        using ISeriesCursor cursor = _cluster.ServerOf(member).Running!.Database!.Storage.Stored.Series.Select(foreign, CancellationToken.None);
        while (cursor.MoveNext())
        {
            if (cursor.Columns.ReadSamples().Any() || cursor.Histograms.MoveNext())
            {
                return true;
            }
        }

        return false;
    }));
}
