using static Tsdb.Monitoring.Tests.RemoteWrite.SendingNode;
using System.IO.Pipelines;
using Tsdb.Embedded;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Model.Files;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Monitoring.RemoteWrite;
using Tsdb.Monitoring.Tests.Sending;
using Tsdb.Storage.State;
using Tsdb.Testing.Files;
using Tsdb.Testing.RemoteWrite.V1;

namespace Tsdb.Monitoring.Tests.RemoteWrite;

/// <summary>Which tables and metrics remote write sends.</summary>
public sealed class SentDatabasesTests
{
    private MockReceiver _receiver;
    private SendingNode _node;
    private int _rounds;

    private string Config => Entry(_receiver.Address, "name: central");

    // Each series as the values of its labels.
    private IEnumerable<string> Received => _receiver.Accepted.SelectMany(request =>
    {
        byte[] message = new byte[SnappyBlock.ReadDecodedLength(request.Body)];
        SnappyBlock.Decode(request.Body, message);
        return WriteRequest.Parser.ParseFrom(message).Timeseries.Select(series => string.Join(',', series.Labels.Select(label => label.Value)));
    });

    [SetUp]
    public async Task OpenAsync() => (_receiver, _node) = (new MockReceiver(), await SendingNode.OpenAsync());

    [TearDown]
    public async Task CloseAsync()
    {
        await _node.DisposeAsync();
        await _receiver.DisposeAsync();
    }

    [TestCase("", "pg_size,hr|pg_size,orders|room_v")]
    [TestCase("plant", "pg_size,hr|pg_size,orders|press_v,plant|room_v")]
    [TestCase("*", "b_c,a_b_c,hr|a_b_c,hr|pg_size,hr|pg_size,orders|press_v,plant|room_v|salary_v,hr")]
    public async Task Send_TablesAndMetrics_LeavesOutTheTablesOfOtherDatabases(string named, string expected)
    {
        _node.Named = [named];
        await _node.StartAsync(Config);

        await WriteLinesAsync("hr", "salary v=1,note=\"a\"\na_b c=1\na b_c=1");
        await WriteLinesAsync("plant", "press v=1");
        await WriteLinesAsync("", "room v=1");
        await WriteMetricAsync("hr");
        await WriteMetricAsync("orders");

        Assert.That(await ReceiveAsync(), Is.EquivalentTo(expected.Split('|')));
        Assert.That(_node.Host.Log.Split("tables of the database hr.").Length - 1, Is.EqualTo(named == "*" ? 0 : 1));
        Assert.That(_node.Host.Log.Contains("tables of the database plant.", StringComparison.Ordinal), Is.EqualTo(named == ""));
    }

    [Test]
    public async Task Send_BacklogWithATableThatWasDropped_LeavesItOut()
    {
        await _node.StartAsync(Config);
        await _node.StopAsync();

        await WriteLinesAsync("hr", "salary v=1");
        await ((ITsdb)_node.Database).QueryInfluxQLAsync("DROP DATABASE hr");
        await WriteMetricAsync("hr");
        _node.Apply(Config);

        Assert.That(await ReceiveAsync(), Is.EqualTo(["pg_size,hr"]));
    }

    [Test]
    public async Task Send_FromStorage_LeavesOutTheSameTables()
    {
        await _node.StartAsync(Config);
        await _node.StopAsync();
        await WriteLinesAsync("hr", "salary v=1");
        await WriteMetricAsync("hr");

        await _node.ReopenAsync(shardCount: 1); // the position then fits no WAL
        _node.Apply(Config);

        Assert.That(await ReceiveAsync(), Is.EqualTo(["pg_size,hr"]));
        Assert.That(_node.Host.Log, Does.Contain("continues with the stored samples").And.Contain("tables of the database hr."));
    }

    [TestCase("file", true)]
    [TestCase("file, as a replica", true)]
    [TestCase("peer, as a replica", true)]
    [TestCase("none", false)]
    public async Task Send_AfterAnUpgrade_KeepsTheDatabasesOfAnEarlierSender(string evidence, bool isKept)
    {
        await WriteLinesAsync("plant", "earlier v=1 1");
        await _node.ReopenAsync();
        if (evidence.StartsWith("file", StringComparison.Ordinal))
        {
            _node.Host.WriteFile(PositionsPath, PositionFileTests.Golden(version: 2));
        }

        if (evidence.EndsWith("replica", StringComparison.Ordinal))
        {
            (_node.IsPrimary, _node.HasOlderSender) = (false, evidence.StartsWith("peer", StringComparison.Ordinal));
            _node.Apply(Entry(_receiver.Address));
            await _node.ReopenAsync();
            Assert.That(_node.Database.Storage.Stored.State.List(StateKind.KeptDatabase), Is.Empty);
            (_node.IsPrimary, _node.HasOlderSender) = (true, false);
        }

        await WriteLinesAsync("hr", "earlier v=1 1"); // a client is faster than remote write
        await _node.StartAsync(Entry(_receiver.Address));
        await _node.Host.UntilAsync(() => !PositionFile.HasSentAll(_node.Host.Files.ReadWhole(PositionsPath), PositionsPath), stepSeconds: 5);
        await _node.ReopenAsync();
        await _node.StartAsync(Entry(_receiver.Address));
        await WriteLinesAsync("plant", "press v=1");
        await WriteLinesAsync("hr", "salary v=1");

        Assert.That(await ReceiveAsync(), isKept ? Is.EqualTo(["press_v,plant"]) : Is.Empty);
    }

    [Test]
    public void Records_OfAList_AreThoseOfTheSpecification()
    {
        StateRecord[] records = [.. KeptDatabaseRecords.Of(TenantId.Default, ["hr"])];

        Assert.That(Convert.ToHexStringLower([.. StateCodec.Encode(records).Single().TakeLast(14)]), Is.EqualTo(
            string.Concat(FormatDocument.Fenced("```hex kept databases\n").Where(char.IsAsciiHexDigit))));
        Assert.That(KeptDatabaseRecords.Read(records, TenantId.Default), Is.EqualTo(["hr"]));
        Assert.That(KeptDatabaseRecords.Read(records[..1], TenantId.Default), Is.Null);
    }

    private async Task WriteLinesAsync(string database, string lines)
    {
        var request = new LineProtocolRequest { ReceivedNs = _node.Host.Time.GetUtcNow().ToUnixTimeSeconds() * 1_000_000_000, DatabaseLabel = database };
        await _node.Database.WriteLineProtocolAsync(PipeReader.Create(new MemoryStream(System.Text.Encoding.UTF8.GetBytes(lines))), request);
        await _node.Database.Open.Databases.RegisterAsync(database);
    }

    private ValueTask WriteMetricAsync(string database)
    {
        var batch = new SampleBatch();
        batch.Add(LabelSet.OfMetric("pg_size", ("db", database)), _node.Host.Time.GetUtcNow(), 1);
        return _node.Database.WriteAsync(batch);
    }

    // Two markers, since the first may overtake earlier writes in its own round.
    private async Task<string[]> ReceiveAsync()
    {
        for (int end = _rounds + 2; _rounds < end; _rounds++)
        {
            await _node.WriteAsync($"marker{_rounds}", 100_000);
            await _node.Host.UntilAsync(() => Received.Contains($"marker{_rounds}"), stepSeconds: 5);
        }

        return [.. Received.Where(series => !series.StartsWith("marker", StringComparison.Ordinal)).Distinct()];
    }
}
