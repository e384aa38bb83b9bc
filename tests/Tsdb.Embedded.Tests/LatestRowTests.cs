using System.Text;
using Tsdb.InfluxQL;
using Tsdb.Model.Labels;
using Tsdb.Model.Operations;
using Tsdb.Model.Time;
using Tsdb.Testing.Samples;

namespace Tsdb.Embedded.Tests;

/// <summary>The direct path for the latest row answers like the planner, or not at all.</summary>
public sealed class LatestRowTests : OpenDatabaseFixture
{
    private const string Latest = "SELECT * FROM pump WHERE device = $device ORDER BY time DESC LIMIT 1";

    private static readonly string[] Fields = ["flow={0}.5", "cycles=-{0}i", "total={0}u", "running={1}", "state=\"s{0}\""];

    // Each makes the catalog or the last samples an incomplete description of a row.
    private static readonly string[] Oddities =
    [
        "pump,device=d0,site=a cycles=9007199254740993i", "pump,device=d1,site=a flow=\"off\"", "pump,device=d0,site=a cycles=1.5", "pump,device=d1 flow=1",
        "pump,device=d0,site=a,flow=x total=1u", "pump,device=d0,site=a value=3", "pump,device=d0,site=a value=\"v\"", "pump_flow,device=d0,site=a value=7",
        "pump,device=d0,site=a,db=other flow=2", "pump,device=d1,site=a,room=r flow=3",
    ];

    private static IEnumerable<int> Seeds => Enumerable.Range(TestSize.Seed * 1000, TestSize.Of(quick: 12, full: 1000));

    [TestCaseSource(nameof(Seeds))]
    public async Task DirectRead_AfterRandomChanges_IsThePlannersRow(int seed)
    {
        var random = new Random(seed);
        string database = seed % 3 == 0 ? "plant" : "tsdb";
        int answered = 0;
        Write(database, $"pump,device=d0,site=a flow=0.5 {TimeNs(0)}");
        for (int step = 0; step < 40; step++)
        {
            for (int read = 0; read < 4; read++)
            {
                answered += CompareWithPlanner(database, step == 0 ? SelectionOf([], null, null) : RandomSelection(random)) ? 1 : 0;
            }

            await ChangeAsync(database, random, mayBeOdd: seed % 2 == 0 && step > 15);
        }

        Assert.That(answered, Is.GreaterThanOrEqualTo(4), "a direct path that never answers is never wrong");
    }

    [Test]
    public async Task LatestRecord_OfAFilterOrItsText_NeedsNoOtherThread()
    {
        Pump[] pumps = [new("a", Now, 1.5, "on"), new("b", Now.AddYears(20), 2.5, null), new("a", Now.AddSeconds(1), 3.5, null)];
        await Db.WriteRecordsAsync(pumps);

        Task<Pump?> filtered = Db.ReadLatestRecordAsync<Pump>(new() { Tags = { ["Device"] = "a" } });
        Assert.That(filtered.IsCompletedSuccessfully);
        Assert.That(await filtered, Is.EqualTo(pumps[2]));
        foreach (Pump pump in pumps[1..])
        {
            ValueTask<Pump> queried = Db.QueryRecordsAsync<Pump>(Latest, new { device = pump.Device }).SingleAsync();
            Assert.That(queried.IsCompletedSuccessfully);
            Assert.That(await queried, Is.EqualTo(pump));
        }
    }

    [Test]
    public async Task LatestRecord_OfThousandsOfDevices_IsPlanned_ButThatOfOneIsNot()
    {
        Pump[] pumps = [.. Enumerable.Range(0, 2000).Select(i => new Pump($"d{i}", Now.AddSeconds(i), i, null))];
        await Db.WriteRecordsAsync(pumps);

        Assert.That(Db.Open.Latest!.TryRead(SelectionOf([], null, null), "tsdb"), Is.Null);
        Assert.That(await Db.ReadLatestRecordAsync<Pump>(), Is.EqualTo(pumps[^1]));
        Assert.That(Db.Open.Latest.TryRead(SelectionOf([new("device", "d7")], null, null), "tsdb"), Is.Not.Null);
    }

    [TestCase("SELECT * FROM pump WHERE device != $device ORDER BY time DESC LIMIT 1")]
    [TestCase("SELECT * FROM pump WHERE device = $device OR device = 'b' ORDER BY time DESC LIMIT 1")]
    [TestCase("SELECT * FROM pump WHERE device::field = $device ORDER BY time DESC LIMIT 1")]
    [TestCase("SELECT * FROM pump WHERE device = $missing ORDER BY time DESC LIMIT 1")]
    [TestCase("SELECT * FROM pump WHERE device = $number ORDER BY time DESC LIMIT 1")]
    [TestCase("SELECT * FROM pump GROUP BY device ORDER BY time DESC LIMIT 1")]
    [TestCase("SELECT * FROM pump ORDER BY time DESC SLIMIT 1")]
    [TestCase("SELECT * FROM pump ORDER BY flow DESC LIMIT 1")]
    [TestCase("SELECT * FROM pump LIMIT 1")]
    [TestCase("SELECT * FROM old.pump ORDER BY time DESC LIMIT 1")]
    [TestCase("SELECT * INTO copy FROM pump ORDER BY time DESC LIMIT 1")]
    [TestCase("SELECT flow FROM pump ORDER BY time DESC LIMIT 1")]
    [TestCase("DELETE FROM pump; SELECT * FROM pump ORDER BY time DESC LIMIT 1")]
    [TestCase("SELECT FROM LIMIT 1")]
    public void Text_OfAnotherQuery_IsLeftToThePlanner(string text)
    {
        var values = ParameterValues.Bind(new Dictionary<string, object> { ["device"] = "a", ["number"] = 1 })!;

        Assert.That(Db.Open.Latest!.Recognize(text, values.GetValueOrDefault), Is.Null);
    }

    private static long TimeNs(int second) => Timestamps.FromDateTimeOffset(Now.AddSeconds(second));

    private static PlainSelection SelectionOf(KeyValuePair<string, string>[] tags, long? startNs, long? endNs) =>
        new("pump", TagAliases: [], tags, startNs, endNs, Limit: 1, IsDescending: true);

    private static PlainSelection RandomSelection(Random random)
    {
        KeyValuePair<string, string>[] tags = [new("device", $"d{random.Next(3)}"), new("site", random.GetItems<string>(["a", "a", "b", ""], 1)[0])];
        return SelectionOf(tags[..random.Next(3)], Bound(), Bound());

        long? Bound() => random.Next(4) == 0 ? TimeNs(random.Next(30)) : null;
    }

    // Returns true if the direct path has answered.
    private bool CompareWithPlanner(string database, PlainSelection selection)
    {
        if (Db.Open.Latest!.TryRead(selection, database) is not { } direct)
        {
            return false;
        }

        var parameters = new InfluxQueryParameters { Database = database };
        using InfluxResult result = Db.Open.InfluxQL.Execute(InfluxScript.Of(selection), parameters, CancellationToken.None);
        InfluxSeries planned = result.Statements.Single().Series.Single();
        Assert.That(result.Statements[0].Warnings, Is.Empty);
        IEnumerable<object?> plannedRow = planned.Columns.Select((_, column) => planned[0, column].ToObject());
        Assert.That(CellsOf(direct.Columns, direct.Rows.Single()), Is.EqualTo(CellsOf(planned.Columns, plannedRow)));
        return true;

        static string[] CellsOf(IEnumerable<string> columns, IEnumerable<object?> row) =>
            [.. columns.Zip(row).Where(cell => cell.Second is not null).Select(cell => $"{cell.First} = {cell.Second} ({cell.Second!.GetType().Name})")];
    }

    private async Task ChangeAsync(string database, Random random, bool mayBeOdd)
    {
        (long timeNs, string device) = (TimeNs(random.Next(30)), $"d{random.Next(3)}");
        (string, string)[] labels = [("device", device), ("site", "a"), .. database == "tsdb" ? [] : new[] { ("db", database) }];
        switch (random.Next(mayBeOdd ? 16 : 12))
        {
            case 0:
                await Db.CompactAsync();
                break;
            case 1:
                (await Db.QueryInfluxQLAsync($"DELETE FROM pump WHERE device = '{device}' AND time >= {timeNs}", new() { Database = database })).Dispose();
                break;
            case 12 or 13:
                Write(database, $"{Oddities[random.Next(Oddities.Length)]} {timeNs}");
                break;
            case 14:
                string metric = random.GetItems<string>(["pump", "pump_flow", "pump_cycles", "pump_running"], 1)[0];
                Db.Write(LabelSet.OfMetric(metric, labels), timeNs, random.GetItems<double>([double.NaN, 2.5, 4], 1)[0]);
                break;
            case 15:
                Db.Write(LabelSet.OfMetric("pump_flow", labels), timeNs, Latencies);
                break;
            default:
                string fields = string.Join(',', Fields.Where(_ => random.Next(3) > 0).DefaultIfEmpty(Fields[0]))
                    .Replace("{0}", $"{random.Next(100)}", StringComparison.Ordinal).Replace("{1}", $"{random.Next(2) == 0}", StringComparison.Ordinal);
                Write(database, $"pump,device={device},site={(random.Next(4) == 0 ? "b" : "a")} {fields} {timeNs}");
                break;
        }
    }

    private void Write(string database, string line) =>
        Assert.That(Db.WriteLineProtocol(Encoding.UTF8.GetBytes($"# CONTEXT-DATABASE:{database}\n{line}")).WrittenLines, Is.EqualTo(1), line);

    private sealed record Pump([property: TsdbTag] string Device, DateTimeOffset Time, double Flow, string? State);
}
