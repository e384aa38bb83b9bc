using System.Text.RegularExpressions;
using System.Threading.Channels;
using Tsdb.Client;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Testing.Files;
using Tsdb.Testing.Logging;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Clients.Api;

/// <summary>The batches, filters, parameters and hints of <see cref="ITsdb"/>. Each test has its own database.</summary>
[TestFixture("embedded")]
[TestFixture("client")]
public sealed class RecordOperationTests(string implementation)
{
    private static readonly DateTimeOffset Time = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly Sale[] Sales = [.. new[] { "a.b", "aXb", "it's/|", "", "7", "a.b" }.Select((shop, i) => new Sale(shop, Time.AddHours(i), i))];

    private ListLoggerFactory _logs = null!;
    private TemporaryDirectory _directory = null!;
    private ITsdb _db = null!;

    private static string Database => $"operations {TestContext.CurrentContext.Test.ID}";

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _directory = new TemporaryDirectory();
        _logs = new ListLoggerFactory();
        _db = implementation == "client"
            ? new TsdbClient(new TsdbClientOptions { Endpoints = [new(SharedServer.Address)], MaxBatchBytes = 64 << 10, LoggerFactory = _logs })
            : await TimeSeriesDatabase.OpenAsync(_directory["data"], new() { LoggerFactory = _logs });
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _db.DisposeAsync();
        _directory.Dispose();
        _logs.Dispose();
    }

    [Test]
    public async Task WriteRecords_MovedFurtherThanTheComparedRecords_KeepsAll()
    {
        LongForm.Require();
        await WriteAsync(Enumerable.Range(0, 2_200_000).Select(i => new Sale("a", Time.AddTicks(i / 500), i)), TsdbDuplicates.Keep);
        Assert.That(await _db.QueryRecordsAsync<long>("SELECT count(unit_count) FROM sale", null, Database).SingleAsync(), Is.EqualTo(2_200_000));
    }

    [Test]
    public async Task DeleteRecords_OtherPoliciesAndDatabases_DeletesOnlyWhatTheFilterReads([Values] bool namesPolicy, [Values] bool isAll)
    {
        (string other, string years) = ($"{Database} other", $"{Database}/years");
        await WriteAsync(Sales);
        await _db.WriteRecordsAsync(Sales, new() { Database = other });
        await _db.QueryInfluxQLAsync($"CREATE RETENTION POLICY years ON \"{Database}\" DURATION INF REPLICATION 1", null, Database);
        await _db.QueryInfluxQLAsync($"SELECT * INTO \"{Database}\".years.sale FROM sale GROUP BY *", null, Database);
        (string named, string spared) = namesPolicy ? (years, Database) : (Database, years);
        TsdbFilter filter = isAll
            ? new() { Database = named }
            : new() { Database = named, Start = Time.AddHours(1), End = Time.AddHours(5), Tags = { ["ShopName"] = new Regex("^a") } };
        int[] all = [0, 1, 2, 3, 4, 5];
        int[] read = await ReadAsync(filter);

        await _db.DeleteRecordsAsync<Sale>(filter);

        Assert.That(read, Is.EqualTo(isAll ? all : [1, 5]));
        Assert.That(await ReadAsync(new() { Database = named }), Is.EqualTo(all.Except(read)));
        Assert.That(await ReadAsync(new() { Database = spared }), Is.EqualTo(all));
        Assert.That(await ReadAsync(new() { Database = other }), Is.EqualTo(all));
    }

    [Test]
    public async Task WriteRecords_EqualTimes_FollowTheOption()
    {
        Sale[] sales = [new("a", Time, 0), new("b", Time, 1), new("a", Time, 2)];
        await Assert.ThatAsync(() => WriteAsync(sales), Throws.TypeOf<TsdbRecordException>().With.Message.Match("index 2 .* sale,shop_name=a at 2026-01-01"));
        Assert.That(await ReadAsync(), Is.EquivalentTo([0, 1]));
        _db.WriteRecord(sales[0], Database); // a client sends its buffer first
        await WriteAsync(sales, TsdbDuplicates.Overwrite);
        Assert.That(await ReadAsync(), Is.EquivalentTo([1, 2]));
        await _db.DeleteRecordsAsync<Sale>(new() { Database = Database });
        await WriteAsync(sales, TsdbDuplicates.Keep);
        Assert.That(await _db.ReadRecordsAsync<Sale>(new() { Database = Database, End = Time }).ToListAsync(), Is.EquivalentTo(sales));
    }

    [Test]
    public async Task WriteRecords_InvalidRecord_WritesOnlyThoseBeforeIt()
    {
        await Assert.ThatAsync(() => WriteAsync([Sales[0], null!, Sales[1]]), Throws.ArgumentException.With.Message.Contains("index 1"));
        Assert.That(await ReadAsync(), Is.EqualTo([0]));
    }

    [Test]
    public async Task WriteRecords_EndlessSourceIsRejected_StopsReadingIt()
    {
        int taken = 0;
        IEnumerable<Sale> endless = Enumerable.InfiniteSequence(0, 1).Select(i => new Sale(new string('s', 100_000), Time.AddSeconds(i), taken++));
        await Assert.ThatAsync(() => WriteAsync(endless), Throws.InstanceOf<TsdbException>().With.Message.Contains("rejected"));
        Assert.That(taken, Is.LessThan(10));
    }

    [TestCase(true)]
    [TestCase(false)]
    public async Task WriteRecords_IdleSource_IsWrittenAndCanEnd(bool cancels)
    {
        await WriteAsync([Sales[0]]);
        using var stop = new CancellationTokenSource();
        var channel = Channel.CreateUnbounded<Sale>();
        Task writing = _db.WriteRecordsAsync(channel.Reader.ReadAllAsync(), new() { Database = Database }, stop.Token);
        await channel.Writer.WriteAsync(Sales[1]);
        await Eventually.HoldsAsync(async () => await ReadAsync() is [0, 1], Eventually.MaxWait, () => "The record was held back.");

        await (cancels ? stop.CancelAsync() : channel.Writer.WriteAsync(new Sale(new string('s', 100_000), Time, 2)).AsTask());
        await Assert.ThatAsync(
            () => writing.WaitAsync(Eventually.MaxWait), cancels ? Throws.InstanceOf<OperationCanceledException>() : Throws.InstanceOf<TsdbException>());
    }

    [Test]
    public async Task WriteRecords_Canceled_StoresWhatItHasTaken()
    {
        await WriteAsync([Sales[0]]);
        using var stop = new CancellationTokenSource();
        IEnumerable<Sale> sales = Sales.Select(sale =>
        {
            if (sale == Sales[2])
            {
                stop.Cancel();
            }

            return sale;
        });

        await Assert.ThatAsync(() => _db.WriteRecordsAsync(sales, new() { Database = Database }, stop.Token), Throws.InstanceOf<OperationCanceledException>());
        await Eventually.HoldsAsync(async () => await ReadAsync() is [0, 1, 2], Eventually.MaxWait, () => "Records were dropped.");
    }

    [Test]
    public async Task Filter_TagThatWasAField_ReadsByItAndDeletesNothing()
    {
        await _db.WriteRecordsAsync(Sales.Select(old => new { old.ShopName, old.Time, old.UnitCount }), new() { Database = Database, Measurement = "sale" });

        await Assert.ThatAsync(
            () => _db.DeleteRecordsAsync<Sale>(new() { Database = Database, Tags = { ["ShopName"] = null } }), Throws.InstanceOf<TsdbException>());
        Assert.That(await ReadAsync(new() { Database = Database, Tags = { ["ShopName"] = "a.b" } }), Is.EqualTo([0, 5]));
    }

    [Test]
    public async Task Filter_LimitAndDescending_ChooseTheRecordsAndDeleteNothing()
    {
        await WriteAsync(Sales);
        Assert.That(await ReadAsync(new() { Database = Database, Limit = 2 }), Is.EqualTo([0, 1]));
        Assert.That(await ReadAsync(new() { Database = Database, Limit = 3, Descending = true, End = Time.AddHours(4) }), Is.EqualTo([4, 3, 2]));
        Assert.That(await ReadAsync(new() { Database = Database, Descending = true, Tags = { ["ShopName"] = new Regex("b$") } }), Is.EqualTo([5, 1, 0]));
        Assert.That(await ReadAsync(new() { Database = Database, Limit = 0 }), Is.Empty);
        Assert.That(await _db.ReadLatestRecordAsync<Sale>(new() { Database = Database, Limit = 2 }), Is.EqualTo(Sales[5]));
        Assert.That(() => new TsdbFilter { Limit = -1 }, Throws.TypeOf<ArgumentOutOfRangeException>());

        await Assert.ThatAsync(
            () => _db.DeleteRecordsAsync<Sale>(new() { Database = Database, Limit = 1 }), Throws.ArgumentException.With.Message.Contains("Limit"));
        Assert.That(await ReadAsync(), Has.Length.EqualTo(Sales.Length));
    }

    [Test]
    public async Task Filter_TagsAndTimes_SelectReadsAndDeletions()
    {
        await WriteAsync(Sales);
        Assert.That(await ReadAsync(new() { Database = Database, Start = Time.AddHours(1), End = Time.AddHours(2) }), Is.EqualTo([1, 2]));
        Assert.That(await ReadAsync(new() { Database = Database, Start = DateTimeOffset.MaxValue }), Is.Empty);
        Assert.That(await ReadAsync(Shop(null)), Is.EqualTo([3]));
        Assert.That(await ReadAsync(Shop(new Regex("^ax", RegexOptions.IgnoreCase))), Is.EqualTo([1]));
        Assert.That(await _db.ReadLatestRecordAsync<Sale>(Shop("a.b")), Is.EqualTo(Sales[5]));
        Assert.That(await _db.ReadLatestRecordAsync<Sale>(Shop("' OR true")), Is.Null);
        await Assert.ThatAsync(
            () => _db.DeleteRecordsAsync<Sale>(new() { Tags = { ["UnitCount"] = 1 } }), Throws.ArgumentException.With.Message.Contains("ShopName"));

        await _db.DeleteRecordsAsync<Sale>(Shop(new List<string>()));
        await _db.DeleteRecordsAsync<Sale>(Shop(new List<string> { "a.b", "it's/|" }));
        await _db.DeleteRecordsAsync<Sale>(new() { Database = Database, Start = Time.AddHours(4) });
        Assert.That(await ReadAsync(), Is.EqualTo([1, 3]));

        static TsdbFilter Shop(object? value) => new() { Database = Database, Tags = { ["ShopName"] = value } };
    }

    [Test]
    public async Task Measurement_PerCall_IsQuoted()
    {
        const string Name = "a\\b \"c\"; d,é";
        await _db.WriteRecordsAsync([Sales[3]], new() { Database = Database, Measurement = Name });
        Assert.That(await _db.ReadLatestRecordAsync<Sale>(new() { Database = Database, Measurement = Name }), Is.EqualTo(Sales[3]));
        Assert.That(await ReadAsync(), Is.Empty);
    }

    [Test]
    public async Task Parameters_OfEachKind_AreValues()
    {
        await WriteAsync(Sales);
        Assert.That(await WhereAsync("time > $Time - $back", new { Time, back = TimeSpan.FromHours(-3) }), Is.EqualTo([4, 5]));
        Assert.That(await WhereAsync("shop_name =~ $r", new { r = new Regex(@"/\|$") }), Is.EqualTo([2]));
        Assert.That(await WhereAsync("shop_name IN $s", new { s = Enumerable.Range(0, 2000).Select(i => $"{i}").Append("a.b") }), Is.EqualTo([0, 4, 5]));
        Assert.That(await WhereAsync("unit_count > 1 AND unit_count IN $n", new { n = Enumerable.Range(0, 4) }), Is.EqualTo([2, 3]));
        Assert.That(await WhereAsync("shop_name IN $s", new { s = Array.Empty<string>() }), Is.Empty);
        Assert.That(await WhereAsync("shop_name = $s", new Dictionary<string, string> { ["s"] = "7" }), Is.EqualTo([4]));
        TsdbTableResult sums = await _db.QueryInfluxQLAsync(
            "SELECT sum(unit_count) FROM sale WHERE time >= $Time AND time < $Time + 6h GROUP BY time($step)",
            TsdbParameters.From(new { Time, step = TimeSpan.FromHours(3) }),
            Database);
        Assert.That(sums.Tables.Single().Rows.Select(row => row[1]), Is.EqualTo([3, 12]));

        await Assert.ThatAsync(() => WhereAsync("shop_name = $s", new { s = Enumerable.Range(0, 1) }), Fails("IN $s"));
        await Assert.ThatAsync(() => WhereAsync("time IN $s", new { s = new[] { Time } }), Fails("tag or field"));
        await Assert.ThatAsync(() => WhereAsync("true", new { d = TimeSpan.MaxValue }), Throws.ArgumentException.With.Message.Contains("$d"));
        await Assert.ThatAsync(() => WhereAsync("true", "home"), Throws.ArgumentException);
    }

    [Test]
    public async Task Parameters_OfPropertyTypes_MatchWhatIsStored()
    {
        var job = new Job(Guid.AllBitsSet, DayOfWeek.Monday, 7, Time, DayOfWeek.Friday, TimeSpan.FromSeconds(1.5), 21.1f, 0.1m, Time.AddSeconds(1));
        await _db.WriteRecordsAsync([job], new() { Database = Database });
        string[] conditions = ["id = $Id", "day = $Day", "due = $Due", "took = $Took", "$Took >= took", "load = $Load", "cost = $Cost", "ended = $Ended"];
        foreach (string condition in conditions)
        {
            Assert.That(await _db.QueryRecordsAsync<Job>($"SELECT * FROM job WHERE {condition}", job, Database).ToListAsync(), Is.EqualTo([job]), condition);
        }

        var filter = new TsdbFilter { Database = Database, Tags = { ["id"] = job.Id, ["Day"] = new[] { job.Day }, ["Floor"] = 7 } };
        Assert.That(await _db.ReadLatestRecordAsync<Job>(filter), Is.EqualTo(job));
    }

    [TestCase("SELECT * FROM Sale", "there is \"sale\"")]
    [TestCase("SELECT max(UnitCount) FROM sale", "there is \"unit_count\"")]
    [TestCase("SELECT * FROM (SELECT * FROM sale WHERE ShopName = '7')", "there is \"shop_name\"")]
    [TestCase("SELECT * FROM sale WHERE shop_name = 7", "\"shop_name\" is a tag")]
    public async Task Query_LikelyMistake_HasAHintAndDoesNotThrow(string query, string hint)
    {
        await WriteAsync(Sales);
        TsdbTableResult result = await _db.QueryInfluxQLAsync($"{query}; SELECT * FROM sale WHERE shop_name = 'x' AND unit_count = 1", null, Database);
        Assert.That(result.Hints.Single(), Does.Contain(hint));
        Assert.That(result.Warnings, Is.Empty);

        List<string> received = [];
        await _db.QueryRecordsAsync<Sale>(query, null, Database, received.Add).CountAsync();
        Assert.That(received, Is.EqualTo(result.Hints));
        Assert.That(await _db.QueryRecordsAsync<Sale>(query, null, Database).CountAsync(), Is.Zero);
        Assert.That(_logs.Logger.Messages.Select(entry => entry.Message), Has.One.Contains(hint));
    }

    [Test]
    public async Task Calls_ForMetricsWithRecords_NameTheRightCall()
    {
        await _db.WriteRecordsAsync(Sales, new() { Database = Database, Measurement = "refund" });
        await _db.DeleteAsync("refund_unit");
        await _db.DeleteAsync("refund{shop_name=\"7\"}");
        Assert.That(_logs.Logger.Messages.Select(entry => entry.Message), Has.One.Contains("DeleteRecordsAsync"));
        await Assert.ThatAsync(() => _db.QueryAsync("select * from refund"), Fails("QueryInfluxQLAsync"));
    }

    private static NUnit.Framework.Constraints.ContainsConstraint Fails(string reason) => Throws.InstanceOf<TsdbException>().With.Message.Contains(reason);

    private Task WriteAsync(IEnumerable<Sale> sales, TsdbDuplicates duplicates = default) =>
        _db.WriteRecordsAsync(sales, new() { Database = Database, Duplicates = duplicates });

    private ValueTask<int[]> ReadAsync(TsdbFilter? filter = null) =>
        _db.ReadRecordsAsync<Sale>(filter ?? new() { Database = Database }).Select(sale => sale.UnitCount).ToArrayAsync();

    private async Task<int[]> WhereAsync(string condition, object parameters) =>
        await _db.QueryRecordsAsync<Sale>($"SELECT * FROM sale WHERE {condition}", parameters, Database).Select(sale => sale.UnitCount).ToArrayAsync();

    internal sealed record Sale([property: TsdbTag] string ShopName, DateTimeOffset Time, int UnitCount);

    internal sealed record Job(
        [property: TsdbTag] Guid Id, [property: TsdbTag] DayOfWeek Day, [property: TsdbTag] int Floor, DateTimeOffset Time, DayOfWeek Due, TimeSpan Took,
        float Load, decimal Cost, [property: TsdbField("ended")] DateTimeOffset Ended);
}
