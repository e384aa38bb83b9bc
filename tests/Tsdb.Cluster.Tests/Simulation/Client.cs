using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Query.Results;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO also has a MatchType

namespace Tsdb.Cluster.Tests.Simulation;

/// <summary>
/// Writes and deletes samples of its own series sequentially, and reads them back from a random server. Failed requests are usually retried and sometimes
/// abandoned. It also changes its own keys of each kind of state.
/// </summary>
internal sealed class Client(SimulatedCluster cluster, Ledger ledger, Ledger stateLedger, EpochLedger epochs, int number)
{
    private const int TimeCount = 40; // few, so that samples are often overwritten and deleted

    private readonly Random _random = new(cluster.Seed + (1000 * number));
    private readonly LabelMatcher[] _own = [new(MatchType.Equal, "client", $"{number}")];

    // In a sharded cluster, enough for most moves to carry some.
    private readonly LabelSet[] _series =
        [.. Enumerable.Range(0, cluster.IsSharded ? 24 : 4).Select(i => LabelSet.OfMetric("m", ("client", $"{number}"), ("i", $"{i}")))];

    private int _writeCount;

    /// <summary>Runs until canceled.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            await (_random.Next(13) switch { 0 => DeleteAsync(), < 4 => ChangeStateAsync(), _ => WriteAsync() });
            await (_random.Next(3) == 0 ? CheckAsync() : Task.CompletedTask);
            await Task.Delay(TimeSpan.FromMilliseconds(_random.Next(1, 60)), cluster.Time, CancellationToken.None);
        }
    }

    // A server that returns no warning must have every acknowledged change.
    private async Task CheckAsync()
    {
        SimulatedServer server = cluster.DataNodes[_random.Next(cluster.DataNodes.Count)];
        if (server.Running is { } running && await (cluster.IsSharded ? running.TryRouteAsync(ReadAllGroupsAsync) : running.TryReadAsync(_own)) is { } samples
            && ledger.Check(samples, _series) is [var wrong, ..])
        {
            cluster.Fail(new InvalidOperationException($"{server.Address} returned no warning, but {wrong}"));
        }
    }

    // As raw samples, or by an aggregation that the groups evaluate, in which a sample that is read twice doubles its value.
    private Task<Dictionary<(LabelSet Series, long TimestampNs), double>?> ReadAllGroupsAsync(TimeSeriesDatabase database)
    {
        if (_random.Next(2) == 0)
        {
            var notes = new ReadingNotes();
            return Task.FromResult(RunningServer.Read(database, _own, notes) is var raw && notes.Warnings.Count == 0 ? raw : null);
        }

        using QueryResult result = database.QueryRange($"sum by (i) (last_over_time(m{{client=\"{number}\"}}[1s]))", 0, (TimeCount - 1) * 1000, stepMs: 1000);
        return Task.FromResult(result.Warnings.Count > 0 ? null : (
            from series in result.Series
            from point in series
            select ((_series.Single(own => own["i"] == series.Labels["i"]), point.Step * 1_000_000_000L), point.Value)).ToDictionary());
    }

    private Task WriteAsync()
    {
        var changes = new Dictionary<(int, int), Ledger.Change>();
        for (int i = _random.Next(1, 6); i > 0; i--)
        {
            (int series, int second) = (_random.Next(_series.Length), _random.Next(TimeCount));
            changes[(series, second)] = new(_series[series], second * 1_000_000_000L, (number * 1_000_000) + ++_writeCount);
        }

        var batch = new SampleBatch();
        foreach (Ledger.Change change in changes.Values)
        {
            batch.Add(change.Series, change.TimestampNs, change.Value!.Value);
        }

        return ChangeAsync(ledger, changes.Values, database => database.WriteAsync(batch).AsTask());
    }

    private Task DeleteAsync()
    {
        LabelSet series = _series[_random.Next(_series.Length)];
        int first = _random.Next(TimeCount);
        int count = _random.Next(1, 10);
        LabelMatcher[] matchers = [.. series.Select(label => new LabelMatcher(MatchType.Equal, label.Name, label.Value))];
        var range = new TimeRange(first * 1_000_000_000L, (first + count - 1) * 1_000_000_000L);
        Ledger.Change[] changes = [.. Enumerable.Range(first, count).Select(second => new Ledger.Change(series, second * 1_000_000_000L, null))];
        return ChangeAsync(ledger, changes, database => database.DeleteAsync([matchers], range));
    }

    private Task ChangeStateAsync()
    {
        SimulatedState kind = _random.GetItems(SimulatedState.All, 1)[0];
        int key = (100 * number) + _random.Next(6);
        int? value = kind.HasRemovals && _random.Next(3) == 0 ? null : kind.HasValues ? ++_writeCount : 1;
        Ledger.Change change = new(kind.Series, key * Timestamps.NsPerSecond, value);
        return ChangeAsync(stateLedger, [change], database => kind.ChangeAsync(database, key, value), kind.IsRouted);
    }

    private async Task ChangeAsync(Ledger oracle, IReadOnlyCollection<Ledger.Change> changes, Func<TimeSeriesDatabase, Task> change, bool isRouted = true)
    {
        oracle.Begin(changes);
        string? acknowledgedBy;
        while ((acknowledgedBy = await TryChangeAsync(change, isRouted)) is null)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(_random.Next(50, 300)), cluster.Time, CancellationToken.None);
            if (_random.Next(5) == 0)
            {
                return;
            }
        }

        oracle.Acknowledge(changes, $"by {acknowledgedBy} after {cluster.Elapsed.TotalSeconds:f2} s");
    }

    // The checks of the server's endpoints, which are not part of a simulation.
    private static async Task AtHomeAsync(RunningServer server, TimeSeriesDatabase database, Func<TimeSeriesDatabase, Task> change)
    {
        Task saved;
        lock (database.Storage.Stored.State.Gate)
        {
            RequireHome();
            saved = change(database);
        }

        await saved;
        RequireHome();

        void RequireHome()
        {
            if (server.Member is { Primary: not null } or { Router.IsHomeMoving: true })
            {
                throw new UnavailableException("This node is not the home primary.", TimeSpan.Zero);
            }
        }
    }

    // Sends the request to a random server, which forwards or routes it. Returns the address that acknowledged it, or null.
    private async Task<string?> TryChangeAsync(Func<TimeSeriesDatabase, Task> change, bool isRouted)
    {
        SimulatedServer entry = cluster.Servers[_random.Next(cluster.Servers.Count)];
        try
        {
            if (entry.Running is not { } running)
            {
                return null;
            }

            if (cluster.IsSharded && isRouted)
            {
                return await running.TryRouteAsync<string>(async database =>
                {
                    await change(database);
                    return entry.Address;
                });
            }

            SimulatedServer writer = running.Member.Primary is { } other ? cluster.Servers.Single(server => server.Address == other.Authority) : entry;
            if (!cluster.Network.IsConnected(entry.Address, writer.Address) || writer.Running is not { } writing
                || await writing.TryChangeAsync(cluster.IsSharded ? database => AtHomeAsync(writing, database, change) : change) is not { } epoch)
            {
                return null;
            }

            epochs.Record(cluster.IsSharded ? 0 : epoch, writer.Address);
            return writer.Address;
        }
        catch (UnavailableException)
        {
            return null; // there is no primary
        }
    }
}
