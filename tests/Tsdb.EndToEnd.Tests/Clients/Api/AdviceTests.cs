using System.ComponentModel;
using System.IO.Pipelines;
using Tsdb.Embedded;
using Tsdb.Ingest.LineProtocol;

namespace Tsdb.EndToEnd.Tests.Clients.Api;

/// <summary>Advice fails no call, and reaches standard error if there is no logger.</summary>
[TestFixture("embedded")]
[TestFixture("client")]
public sealed class AdviceTests(string implementation) : LoggedDatabaseFixture(implementation)
{
    [Test]
    public async Task Read_BesideAnUndeclaredPolicy_ReturnsTheRecordsInEachLanguage()
    {
        const string Query = "SELECT * FROM level";
        var level = new Level(Time, 7.5);
        await Db.WriteRecordsAsync([level], new() { Database = Database });
        await WriteToPolicyAsync("raw", "level liters=7.25 1");

        Assert.That(await ReadAsync<Level>(Query), Is.EqualTo([level]));
        Assert.That(await Db.QuerySqlAsync<Level>(Query, database: Database).ToListAsync(), Is.EqualTo([level]));
        Assert.That(await Db.ReadLatestRecordAsync<Level>(new() { Database = Database }), Is.EqualTo(level));
        foreach (TsdbTableResult table in new[] { await Db.QueryInfluxQLAsync(Query, null, Database), await Db.QuerySqlAsync(Query, null, Database) })
        {
            Assert.That(table.Warnings, Is.Empty);
            Assert.That(table.Hints.Single(), Does.StartWith("hint: points that were written to the undeclared retention policy raw"));
        }

        Assert.That(Hints(), Has.One.Items.And.One.Contains("undeclared retention policy raw"));
    }

    [Test]
    public async Task Read_OptionalFieldThatNoRowHas_IsNull()
    {
        Db.WriteRecord(new Level(Time, 1), Database);

        Assert.That(await ReadAsync<Status>("SELECT * FROM level"), Is.EqualTo([new Status(Time, Error: null)]));
        Assert.That(await Db.QuerySqlAsync<Status>("SELECT * FROM level", database: Database).ToListAsync(), Is.EqualTo([new Status(Time, Error: null)]));
        Assert.That(Hints(), Is.Not.Empty.And.All.Contains("no column \"error\" for Status.Error"));
    }

    [Test]
    public async Task Read_ComputedPropertyOfAClassWithAnEvent_NeedsNoHint()
    {
        Db.WriteRecord(new Battery { Charge = 40 }, Database);

        Assert.That((await ReadAsync<Battery>("SELECT * FROM battery")).Single().Charge, Is.EqualTo(40));
        Assert.That(Hints(), Is.Empty);
    }

    [Test]
    public async Task Read_ComputedPropertiesThatDifferOrThrow_KeepTheSettableOnes()
    {
        Db.WriteRecord(new Meter { Time = Time, Raw = 1 }.Add(2), Database);
        Db.WriteRecord(new Meter { Time = Time.AddSeconds(1), Raw = 2 }.Add(3), Database);

        Assert.That((await ReadAsync<Meter>("SELECT * FROM meter")).Select(meter => meter.Raw), Is.EqualTo([1, 2]));
        Assert.That(Hints(), Has.Exactly(2).Items.And.One.Contains("Meter.Total cannot be set").And.One.Contains("Meter.Largest cannot be set"));

        List<Meter> means = await ReadAsync<Meter>("SELECT mean(raw) AS raw, mean(total) AS total, max(percent) AS percent FROM meter");
        Assert.That(means.Single().Raw, Is.EqualTo(1.5));
    }

    [Test]
    public async Task Write_RejectedRecord_ReachesStandardError()
    {
        await Assert.ThatAsync(
            async () =>
            {
                Db.WriteRecord(new Reserved("x", 1), Database);
                await Db.SyncAsync();
            },
            Throws.InstanceOf<Model.Errors.TsdbException>());
        Assert.That(StandardError, Does.StartWith("tsdb: ").And.Contain("__rp__"));
    }

    private async Task WriteToPolicyAsync(string policy, string line)
    {
        if (Db is TimeSeriesDatabase embedded)
        {
            var request = new LineProtocolRequest { ReceivedNs = 0, DatabaseLabel = Database, RetentionPolicy = policy };
            await embedded.WriteLineProtocolAsync(PipeReader.Create(new MemoryStream(System.Text.Encoding.UTF8.GetBytes(line))), request);
            return;
        }

        using var body = new StringContent(line);
        (await SharedServer.Server.Client.PostAsync($"/write?db={Database}&rp={policy}&precision=s", body)).EnsureSuccessStatusCode();
    }

    internal sealed record Level(DateTimeOffset Time, double Liters);

    internal sealed record Status(DateTimeOffset Time, string? Error);

    internal sealed record Reserved([property: TsdbTag("__rp__")] string Policy, double Value);

    internal sealed class Battery : INotifyPropertyChanged
    {
        public event PropertyChangedEventHandler? PropertyChanged;

        public double Charge { get; set; }

        public double Noise => Charge + Random.Shared.NextDouble();

        public void Refresh() => PropertyChanged?.Invoke(this, new(nameof(Noise)));
    }

    internal sealed class Meter
    {
        private readonly List<int> _amounts = [];
        private double _percent;

        public DateTimeOffset Time { get; set; }

        public double Raw
        {
            get => _percent;
            set => _percent = value;
        }

        public double Percent => _percent * 100;

        public int Total => _amounts.Sum();

        public int Largest => _amounts.Max(); // throws without amounts

        public Meter Add(int amount)
        {
            _amounts.Add(amount);
            return this;
        }
    }
}
