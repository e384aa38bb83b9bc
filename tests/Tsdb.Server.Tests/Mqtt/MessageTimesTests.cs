using System.Text;
using Tsdb.Embedded;
using Tsdb.Import.Messages;
using Tsdb.Import.Tables;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Duplicates;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Mqtt;

/// <summary>No message of a topic overwrites another, and one that is delivered again changes nothing.</summary>
public sealed class MessageTimesTests
{
    private const long FirstNs = 1_700_000_000_000_000_000;

    private TimeSeriesDatabase _database = null!;

    [SetUp]
    public async Task OpenAsync() => _database = await TimeSeriesDatabase.OpenAsync("/data", new() { FileSystem = new InMemoryFileSystem() });

    [TearDown]
    public async Task CloseAsync() => await _database.DisposeAsync();

    // The result has the rows in the order of their times.
    [TestCase("'v':'open'|'v':'closed'|'v':'open'|'v':'open'", "open closed open", TestName = "a return to an earlier state")]
    [TestCase("'v':'open'|'v':'closed'|'v':'open','w':5", "open closed open,5", TestName = "a return with a further field")]
    [TestCase("'v':1|'v':1,'w':2|'w':3|'x':50", "1,2,50 3", TestName = "messages that add fields")]
    [TestCase("'v':5|'v':'offline'|'v':5.0|'v':5", "5.0 offline 5.0", TestName = "numbers and strings of one field")]
    [TestCase("'big':9007199254740993|'big':9007199254740992", "9007199254740993 9007199254740992", TestName = "wide integers")]
    public async Task Messages_WithEqualTimes_GiveTheSameRowsInAnyBatches(string members, string expected)
    {
        string[] messages = [.. members.Split('|').Select(text => $"{{'ts':1700000000,{text}}}".Replace('\'', '"'))];
        for (int first = 0; first <= messages.Length; first++)
        {
            await StoreAsync($"m{first}", messages[..first]);
            await StoreAsync($"m{first}", messages[first..], batchId: (ulong)first + 1);
            await StoreAsync($"m{first}", messages[first..], batchId: (ulong)first + 1); // the response was lost
            await StoreAsync($"m{first}", messages, isRedelivery: true);

            Assert.That(await RowsAsync($"m{first}"), Is.EqualTo(expected), $"{first} messages came first");
        }
    }

    [Test]
    public async Task Arrays_WithIdenticalRows_KeepAllOfThemOnce()
    {
        string[] messages = [.. "12".Select(value => $$"""[{"ts":1700000000,"v":{{value}}},{"ts":1700000000,"v":{{value}}}]""")];

        await StoreAsync("m", [.. messages, .. messages]);

        Assert.That(await RowsAsync("m"), Is.EqualTo("1 1 2 2"));
    }

    [Test]
    public async Task Messages_OfAClockThatStandsStill_AreAllKeptInOrder()
    {
        string[] messages = [.. Enumerable.Range(0, 3000).Select(i => $$"""{"ts":1700000000,"n":{{i}}}""")];

        await StoreAsync("m", messages[..^1]);
        await StoreAsync("m", messages[^1..]); // its run is longer than what a single row reads at first

        Assert.That(await RowsAsync("m"), Is.EqualTo(string.Join(' ', Enumerable.Range(0, 3000))));
    }

    private async Task StoreAsync(string table, string[] messages, ulong? batchId = null, bool isRedelivery = false)
    {
        var pattern = new TopicPattern($"t?measurement={table}&columns=big:integer");
        var converter = new MessageConverter(
            pattern, new MessageLimits(100, 10_000), (name, _) => Task.FromResult<IStoredTable>(new ImportedTable(_database.Open, null, null, name)));
        (var lines, var batch) = (new MessageLines(), new List<byte>());
        foreach (string message in messages)
        {
            lines.Begin(FirstNs);
            await converter.ConvertAsync(pattern.Match("t")!, Encoding.UTF8.GetBytes(message), isRedelivery, lines, default);
            Assert.That(lines.Faults, Is.Empty);
            batch.AddRange(lines.Text.WrittenSpan);
        }

        var request = new LineProtocolRequest
        {
            ReceivedNs = FirstNs,
            Database = _database.Open.Databases.Resolve(null),
            Rules = new RuleChoice(RowSource.Mqtt),
            BatchId = batchId,
        };
        Assert.That(_database.Open.LineProtocol.Write([.. batch], request).Message, Is.Empty);
    }

    private async Task<string> RowsAsync(string table) => string.Join(
        ' ', (await _database.QuerySqlAsync($"SELECT * FROM {table} ORDER BY time")).Tables.Single().Rows.Select(row => string.Join(',', row.Where(IsValue))));

    private static bool IsValue(object? cell) => cell is not (null or DateTimeOffset or DateTime);
}
