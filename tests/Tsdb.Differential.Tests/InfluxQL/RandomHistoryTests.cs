using System.Globalization;
using Tsdb.Testing.Files;
using Tsdb.Testing.Influx;
using Tsdb.Testing.Processes;

namespace Tsdb.Differential.Tests.InfluxQL;

/// <summary>Applies random changes here and in a real InfluxDB. No query may return less, or another value, without an error or a message.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class RandomHistoryTests
{
    private const int SequencesPerStart = 100; // InfluxDB keeps many files open for each database

    private readonly List<string> _failures = [];
    private readonly HashSet<RandomHistory> _announced = []; // a change failed in one database, or had a message here, so they may differ
    private readonly HashSet<RandomHistory> _diverged = [];
    private int _matched;
    private int _explained;

    [TestCaseSource(typeof(BatchSizes), nameof(BatchSizes.Of), new object[] { 1 })]
    public async Task RandomHistories_NeverReturnLessThanInfluxDBInSilence(int batchRows)
    {
        string path = PeerProcess.TryFind("influxd", out string? found) ? found : throw new IgnoreException(InfluxProcess.Missing);
        foreach (RandomHistory[] histories in HistoryRunner.Seeds.Select(seed => new RandomHistory(seed, "5000w")).Chunk(SequencesPerStart))
        {
            using var directory = new TemporaryDirectory();
            await using PeerProcess influx = await InfluxProcess.StartAsync(path, directory["influx"]);
            await HistoryRunner.RunRoundsAsync(directory["server"], batchRows, async server =>
            {
                foreach (RandomHistory history in histories)
                {
                    await RunRoundAsync(history, server.Client, influx.Client);
                }
            });
        }

        TestContext.Out.WriteLine(
            $"{HistoryRunner.Seeds.Count()} sequences: {_matched} results with rows match, {_explained} differ with a message, {_failures.Count} without. "
            + $"{_diverged.Count - _failures.Count} sequences ended early, after an error or a message.\n\n{string.Join("\n\n", _failures)}");
        Assert.That(_failures, Has.Count.Zero);
        Assert.That(_matched, Is.GreaterThan(5 * (_explained + HistoryRunner.Seeds.Count())), "messages must not excuse most results");
    }

    // InfluxDB rounds a wide integer if its shard once had a float, and it sums integers before it divides.
    private static bool Agree(string column, string ours, string theirs) => ours == theirs || (ours, theirs) is ("9007199254740993", "9007199254740992")
        || (column == "mean" && Math.Abs((double.Parse(ours, CultureInfo.InvariantCulture) / double.Parse(theirs, CultureInfo.InvariantCulture)) - 1) < 1e-15);

    private async Task RunRoundAsync(RandomHistory history, HttpClient server, HttpClient influx)
    {
        await ChangeAsync(new HistoryStep($"CREATE DATABASE {history.Database}"));
        for (int i = 0; i < HistoryRunner.StepsPerRound && !_diverged.Contains(history); i++)
        {
            await ChangeAsync(history.Next());
            await CompareAsync([history.Query(), history.Query()]);
        }

        await CompareAsync(history.Sweep());

        async Task ChangeAsync(HistoryStep step)
        {
            InfluxResponse theirs = await HistoryRunner.SendAsync(influx, history.Database, step);
            if (theirs.IsError && step.WritePolicy is not (null or "undeclared"))
            {
                history.Steps.RemoveAt(history.Steps.Count - 1); // storing it is an intended difference, which would change later aggregates
                return;
            }

            InfluxResponse ours = await HistoryRunner.SendAsync(server, history.Database, step);
            bool mayBePartial = step.Deletes is not null; // InfluxDB keeps what a deletion did before it failed
            if (step.WritePolicy is not "undeclared" && (theirs.IsError ? !ours.IsError || mayBePartial : ours.HasErrorOrMessage))
            {
                _announced.Add(history);
            }
        }

        async Task CompareAsync(IEnumerable<string> queries)
        {
            foreach (string query in queries.TakeWhile(_ => !_diverged.Contains(history)))
            {
                if (await InfluxResponse.OfAsync(influx, history.Database, query, "s") is not { HasRows: true } theirs)
                {
                    continue;
                }

                InfluxResponse ours = await InfluxResponse.OfAsync(server, history.Database, query, "s");
                Assert.That(ours.Status, Is.EqualTo(200), query);
                if (theirs.Cells.All(cell => ours.Cells.Any(own => own with { Value = cell.Value } == cell && Agree(cell.Column, own.Value, cell.Value))))
                {
                    _matched++;
                }
                else if (ours.HasErrorOrMessage)
                {
                    _explained++;
                }
                else if (_diverged.Add(history) && !_announced.Contains(history))
                {
                    _failures.Add($"{query}\n  ours:     {ours.Text}\n  InfluxDB: {theirs.Text}\n  after:{HistoryRunner.Describe(history)}");
                }
            }
        }
    }
}
