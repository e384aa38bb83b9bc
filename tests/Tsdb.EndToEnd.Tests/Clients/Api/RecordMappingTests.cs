using System.Globalization;
using Tsdb.Client;
using Tsdb.Embedded;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;
using static Tsdb.EndToEnd.Tests.Clients.Api.RecordRoundTrips;

namespace Tsdb.EndToEnd.Tests.Clients.Api;

/// <summary>A record reads back equal, or the call fails and names the property. Each test has its own database.</summary>
[TestFixture("embedded")]
[TestFixture("client")]
public sealed class RecordMappingTests(string implementation)
{
    private static readonly DateTimeOffset Time = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private TemporaryDirectory _directory = null!;
    private ITsdb _db = null!;

    private static string Database => $"mapping{TestContext.CurrentContext.Test.ID}";

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _directory = new TemporaryDirectory();
        _db = implementation == "client"
            ? new TsdbClient(SharedServer.Address)
            : await TimeSeriesDatabase.OpenAsync(_directory["data"], new() { Storage = new() { LabelsDatabasesWhenNew = true } });
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _db.DisposeAsync();
        _directory.Dispose();
    }

    [Test]
    public async Task Records_EveryTypeInAnyCulture_ReadBackEqual()
    {
        var culture = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        (culture.NumberFormat.NumberDecimalSeparator, culture.NumberFormat.NegativeSign, culture.DateTimeFormat.TimeSeparator) = (",", "~", ".");
        CultureInfo.CurrentCulture = culture; // until this method returns
        await new RecordRoundTrips(_db, Database, TestSize.IsLong ? 1000 : 20).ValuesAsync();
    }

    [Test]
    public Task Records_EntitiesHierarchiesAndDefaults_ReadBackEqual() => new RecordRoundTrips(_db, Database, 0).ClassesAsync();

    [Test]
    public async Task Query_FloatThatWasStoredWidened_ReadsEqual()
    {
        _db.WriteRecord(new Row<double>(Time, 21.1f), Database); // as 0.4.0 stored a float
        _db.WriteRecord(new Row<float>(Time.AddSeconds(1), 21.1f), Database);

        Assert.That((await ReadAsync<Row<float>>("SELECT * FROM row")).Select(row => row.Value), Is.EqualTo([21.1f, 21.1f]));
        Assert.That(await ReadAsync<double>("SELECT value FROM row WHERE value <= 21.1"), Is.EqualTo([21.1]));
        foreach ((string condition, int count) in new[] { ("= $c", 2), ("<= $c", 2), (">= $c", 2), ("IN $all", 2), ("!= $c", 0), ("< $c", 0), ("> $c", 0) })
        {
            var parameters = new { c = 21.1f, all = new List<float> { 21.1f } };
            IAsyncEnumerable<double> values = _db.QueryRecordsAsync<double>($"SELECT value FROM row WHERE value {condition}", parameters, Database);
            Assert.That(await values.CountAsync(), Is.EqualTo(count), condition);
        }
    }

    [Test]
    public async Task Query_MisnamedColumnWithADefault_FailsInsteadOfInventingIt()
    {
        _db.WriteRecord(new Row<double>(Time, 1), Database);

        await FailsAsync<Defaulted>("SELECT mean(value) FROM row", "only time, mean. Select it, or name a column with AS");
        await FailsAsync<Defaulted>("SELECT value AS \"VALUE\" FROM row", "\"VALUE\" differs only in case");
    }

    [Test]
    public async Task Query_ValueThatWouldBeInventedOrLost_Fails()
    {
        const string Gap = "SELECT max(value) AS value FROM row WHERE time >= '2026-01-01' AND time < '2026-01-03' GROUP BY time(1d)";
        _db.WriteRecord(new Row<double>(Time, 1e-30), Database);

        await FailsAsync<Settable>(Gap, "Settable.Value");
        await FailsAsync<Settable>("SELECT max(value) AS value, min(value) FROM row", "Settable.Low");
        await FailsAsync<Upgraded>("SELECT count(value) AS celsius FROM row", "Upgraded.Device");
        await FailsAsync<Row<decimal>>("SELECT * FROM row", "Decimal property Row`1.Value");
        await FailsAsync<double>(Gap, "make it nullable");
        await FailsAsync<double>("SELECT min(value), max(value) FROM row", "one column");
        Assert.That(await ReadAsync<double?>(Gap), Is.EqualTo(new double?[] { 1e-30, null }));
    }

    private Task<List<T>> ReadAsync<T>(string query) => _db.QueryRecordsAsync<T>(query, database: Database).ToListAsync().AsTask();

    private Task FailsAsync<T>(string query, string reason) =>
        Assert.ThatAsync(() => ReadAsync<T>(query), Throws.InstanceOf<TsdbRecordException>().With.Message.Contains(reason));

    [TsdbMeasurement("row")]
    internal sealed record Row<T>(DateTimeOffset Time, T Value);

    internal sealed class Settable
    {
        public double Value { get; set; }

        public double Low { get; set; }
    }

    internal sealed record Defaulted(double Value = 0);
}
