using Tsdb.Embedded;
using Tsdb.Import.Messages;
using Tsdb.Import.Tables;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Mqtt;

/// <summary>No message of a topic overwrites another, and one that is delivered again changes nothing.</summary>
public sealed class MessageTimesTests
{
    private const long FirstNs = 1_700_000_000_000_000_000;

    private TimeSeriesDatabase _database = null!;
    private MessageTimes _times = null!;
    private int _queries;

    [SetUp]
    public async Task OpenAsync()
    {
        _database = await TimeSeriesDatabase.OpenAsync("/data", new() { FileSystem = new InMemoryFileSystem() });
        (_times, _queries) = (new MessageTimes(), 0);
    }

    [TearDown]
    public async Task CloseAsync() => await _database.DisposeAsync();

    // The result has the nanoseconds by which each row is moved.
    [TestCase("'id':11,'c':21.5|'id':12,'c':-18.5|'id':13,'c':21.5|'id':12,'c':-18.5", "0 1 2 1", TestName = "devices")]
    [TestCase("'id':1,'volts':230|'id':1,'amps':2|'amps':3|'hz':50", "0 0 1 0", TestName = "messages that add fields")]
    [TestCase("'v':5|'v':'offline'|'v':5.0|'v':'a\\\\\\',b=1'|'v':'offline'", "0 1 0 2 1", TestName = "numbers and strings of one field")]
    [TestCase("'on':true|'on':false|'big':9007199254740993|'big':9007199254740992", "0 1 0 1", TestName = "Booleans and wide integers")]
    [TestCase("'room':'a','v':1|'v':2,'room':'a'|'room':'b/c','v':3|'v':4|'room':'b/c','v':5", "0 1 0 0 1", TestName = "tags")]
    public async Task Convert_EqualTimes_GivesEachRowOnePlaceWhereverARestartOccurs(string members, string expected)
    {
        string[] messages = [.. members.Split('|').Select(text => $"{{'ts':1700000000,{text}}}".Replace('\'', '"'))];
        for (int stored = 0; stored <= messages.Length; stored++)
        {
            string pattern = $"t?measurement=m{stored}&columns=room:tag,big:integer";
            await StoreAsync(pattern, messages[..stored]);
            _times = new MessageTimes();

            Assert.That(string.Join(' ', await StoreAsync(pattern, messages)), Is.EqualTo(expected), $"after {stored} messages");
        }
    }

    [Test]
    public async Task Convert_AfterARestart_KeepsTheRowsThatAreNotDeliveredAgain()
    {
        await StoreAsync("t", """{"ts":1700000000,"id":11}""", """{"ts":1700000060,"id":11}""");
        _times = new MessageTimes();

        Assert.That(await StoreAsync("t", """{"ts":1700000000,"id":12}"""), Is.EqualTo([1]));
    }

    [Test]
    public async Task Convert_ArraysWithIdenticalRows_KeepAllOfThem()
    {
        string[] messages = [.. "12".Select(value => $$"""[{"ts":1700000000,"v":{{value}}},{"ts":1700000000,"v":{{value}}}]""")];

        Assert.That(await StoreAsync("t", [.. messages, .. messages]), Is.EqualTo([0, 1, 2, 3, 0, 1, 2, 3]));
    }

    [Test]
    public async Task Convert_ClockThatStandsStill_KeepsEveryRowWithinAMillisecond()
    {
        string[] messages = [.. Enumerable.Range(0, 1050).Select(i => $$"""{"ts":1700000000,"n":{{i}}}""")];
        List<long> first = await StoreAsync("t", messages);
        _times = new MessageTimes();

        Assert.That(first, Is.Unique.And.All.InRange(0, 999_999));
        Assert.That(await StoreAsync("t", messages[990..]), Is.EqualTo(first[990..]));
    }

    [Test]
    public async Task Convert_NewRowsBeyondItsMemory_NeedsOneQuery_AndFindsTheOldOnes()
    {
        string text = new('x', 5000);
        string Message(int i, int second) => $$"""{"ts":{{1_700_000_000 + second}},"room":"r{{i % 50}}","n":{{i}},"text":"{{text}}"}""";
        await StoreAsync("t?columns=room:tag", Message(0, 0));
        _times = new MessageTimes();

        await StoreAsync("t?columns=room:tag", [.. Enumerable.Range(1, 1000).Select(i => Message(i, i))]);
        await StoreAsync("t?columns=room:tag", [.. Enumerable.Range(1001, 100).Select(i => Message(i, i))]);
        Assert.That(_queries, Is.EqualTo(1));

        Assert.That(await StoreAsync("t?columns=room:tag", Message(1, 1), Message(51, 1)), Is.EqualTo([1_000_000_000, 1_000_000_001]));
        Assert.That(_queries, Is.EqualTo(2));
    }

    // Stores messages as one batch, and returns the times of their rows after FirstNs.
    private async Task<List<long>> StoreAsync(string patternText, params string[] messages)
    {
        var pattern = new TopicPattern(patternText);
        var converter = new MessageConverter(pattern, new MessageLimits(100, 10_000), _times, (name, _) => Task.FromResult<IStoredTable>(
            new CountedTable(new ImportedTable(_database.Open, database: null, policy: null, name), () => _queries++)));
        var lines = new MessageLines();
        var batch = new System.Text.StringBuilder();
        foreach (string message in messages)
        {
            lines.Begin(FirstNs);
            await converter.ConvertAsync(pattern.Match("t")!, System.Text.Encoding.UTF8.GetBytes(message), lines, default);
            Assert.That(lines.Faults, Is.Empty);
            batch.Append(System.Text.Encoding.UTF8.GetString(lines.Text.WrittenSpan));
        }

        Assert.That(_database.WriteLineProtocol(System.Text.Encoding.UTF8.GetBytes($"{batch}")).Message, Is.Empty);
        _times.Trim();
        return [.. $"{batch}".Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => long.Parse(line.Split(' ')[^1], null) - FirstNs)];
    }

    private sealed class CountedTable(IStoredTable table, Action onQuery) : IStoredTable
    {
        public Task<StoredColumns> ReadColumnsAsync(CancellationToken cancellationToken) =>
            table.ReadColumnsAsync(cancellationToken);

        public Task<bool> TrySaveMappingAsync(string? expectedJson, string? json, CancellationToken cancellationToken) =>
            table.TrySaveMappingAsync(expectedJson, json, cancellationToken);

        public Task DeleteAsync(RowSelection rows, CancellationToken cancellationToken) =>
            table.DeleteAsync(rows, cancellationToken);

        public IAsyncEnumerable<StoredRow> SelectAsync(string query, CancellationToken cancellationToken)
        {
            onQuery();
            return table.SelectAsync(query, cancellationToken);
        }
    }
}
