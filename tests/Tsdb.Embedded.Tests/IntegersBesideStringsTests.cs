using Tsdb.InfluxQL;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;

namespace Tsdb.Embedded.Tests;

/// <summary>A string shadows the exact copy of a wide integer with its series and time. The integer stays exact.</summary>
public sealed class IntegersBesideStringsTests
{
    private const long Wide = (1L << 60) + 1; // no written value is a float

    [Test]
    public async Task Strings_OverStoredIntegers_LeaveThemExact([Values(3, 1500)] int devices, [Values] bool isCompacted)
    {
        var disk = new InMemoryFileSystem();
        await using (TimeSeriesDatabase db = await OpenAsync(disk))
        {
            await WriteAsync(db, Enumerable.Range(0, devices).Select(i => $"m,device={i} v={Wide + (2 * i)}i,other=1 1"));
            await (isCompacted ? db.CompactAsync() : Task.CompletedTask);
        }

        await using TimeSeriesDatabase reopened = await OpenAsync(disk);
        await WriteAsync(reopened, Enumerable.Range(0, devices).Select(i => $"m,device={i} v=\"text\" 1"));
        await WriteAsync(reopened, ["m,device=0 v=1.5 7200000000000"]); // a column of floats takes its wide integers from the copies alone
        await (isCompacted ? reopened.CompactAsync() : Task.CompletedTask);

        IEnumerable<string> written = Enumerable.Range(0, devices).Select(i => $"{Wide + (2 * i)}");
        Assert.That((await SelectAsync(reopened, "v::integer FROM m WHERE time = 1")).Order(), Is.EqualTo(written));
        Assert.That(await SelectAsync(reopened, "v::string FROM m"), Has.Count.EqualTo(devices).And.All.EqualTo("text"));
        Assert.That(await SelectAsync(reopened, "last(v::integer) FROM m WHERE time = 1 AND device = '1'"), Is.EqualTo([$"{Wide + 2}"]));
        Assert.That(await reopened.QuerySqlAsync<long>("SELECT count(*) FROM m").SingleAsync(), Is.EqualTo(devices + 1));
        Assert.That(await reopened.QuerySqlAsync<string>("SELECT column_name FROM information_schema.columns WHERE table_name = 'm'").ToListAsync(),
            Is.EquivalentTo(["time", "device", "other", "v"]));
    }

    [Test]
    public async Task Strings_OverIntegersThatCorruptionHides_LeaveThemExact([Values(3, 1500)] int devices, [Values] bool isCompacted)
    {
        var disk = new InMemoryFileSystem();
        await using (TimeSeriesDatabase db = await OpenAsync(disk))
        {
            await WriteAsync(db, Enumerable.Range(0, devices).Select(i => $"m,device={i} v={Wide}i 1"));
            await WriteAsync(db, [$"mixed v={Wide}i 1", "mixed v=1.5 2"]);
            await db.CompactAsync();
        }

        Dictionary<string, byte[]> blockFiles = PathsIn("/data/blocks").Where(disk.DirectoryExists).SelectMany(PathsIn).ToDictionary(f => f, disk.ReadAllBytes);
        blockFiles.ToList().ForEach(file => disk.WriteAllBytes(file.Key, new byte[file.Value.Length]));
        await using (TimeSeriesDatabase db = await OpenAsync(disk))
        {
            await WriteAsync(db, [.. Enumerable.Range(0, devices).Select(i => $"m,device={i} v=\"text\" 1"), "mixed v=\"text\" 1"]);
        }

        blockFiles.ToList().ForEach(file => disk.WriteAllBytes(file.Key, file.Value));
        await using TimeSeriesDatabase repaired = await OpenAsync(disk);
        await (isCompacted ? repaired.CompactAsync() : Task.CompletedTask);

        Assert.That(await SelectAsync(repaired, "v::integer FROM m"), Has.Count.EqualTo(devices).And.All.EqualTo($"{Wide}"));
        Assert.That(await SelectAsync(repaired, "v::string FROM m WHERE v::string = 'text'"), Has.Count.EqualTo(devices));
        Assert.That(await SelectAsync(repaired, "v::integer FROM mixed WHERE time = 1"), Is.EqualTo([$"{Wide}"]));
        Assert.That(await SelectAsync(repaired, "v FROM (SELECT v::integer FROM mixed WHERE time = 1)"), Is.EqualTo([$"{Wide}"]));
        Assert.That(await repaired.QuerySqlAsync<long>("SELECT v::bigint FROM m").ToListAsync(), Has.Count.EqualTo(devices).And.All.EqualTo(Wide));

        IEnumerable<string> PathsIn(string directory) => disk.List(directory).Select(name => $"{directory}/{name}");
    }

    [Test]
    public async Task Strings_InPlaceOfExactCopies_LeaveNoIntegerRounded([Values(3, 1500)] int devices, [Values] bool isCompacted)
    {
        // The result is what a compaction of release 0.5.0 leaves.
        var disk = new InMemoryFileSystem();
        await using (TimeSeriesDatabase db = await OpenAsync(disk, storesCopies: false))
        {
            await WriteAsync(db, Enumerable.Range(1, devices - 1).Select(i => $"m,device={i} v={Wide}i 1"));
            await WriteAsync(db, [$"mixed v={Wide}i 1", "mixed v=3i 2", "mixed v=1e18 7200000000000", $"signs v={Wide}i 1", "signs v=3u 2"]);
        }

        await using TimeSeriesDatabase upgraded = await OpenAsync(disk);
        await WriteAsync(upgraded, [$"m,device=0 v={Wide}i 1", .. Enumerable.Range(1, devices - 1).Select(i => $"m,device={i} v=\"text\" 1")]);
        await WriteAsync(upgraded, ["mixed v=\"text\" 1", "mixed v=\"text\" 2", "mixed v=\"text\" 7200000000000", "signs v=\"text\" 1"]);
        await (isCompacted ? upgraded.CompactAsync() : Task.CompletedTask);

        using InfluxResult result = await upgraded.QueryInfluxQLAsync("SELECT v::integer FROM m", new InfluxQueryParameters { Database = "tsdb" });
        Assert.That(result.Statements[0].Hints, Has.One.Contains("left out: integers of 2^53 or more in v that a string has overwritten"));
        Assert.That(await SelectAsync(upgraded, "v::integer FROM m"), Is.EqualTo([$"{Wide}"]));
        Assert.That(await SelectAsync(upgraded, "v::float FROM m"), Has.Count.EqualTo(devices));
        Assert.That(await SelectAsync(upgraded, "v::string FROM m"), Has.Count.EqualTo(devices - 1));
        Assert.That(await SelectAsync(upgraded, "v::integer FROM mixed"), Is.EqualTo(["3", "1000000000000000000"]));
        Assert.That(await SelectAsync(upgraded, "v FROM signs"), Is.EqualTo(["3"]));
        Assert.That(await SqlAsync("v::bigint FROM m WHERE v::bigint IS NOT NULL"), Is.EqualTo([Wide]));
        Assert.That(await SqlAsync("count(v::bigint) FROM m"), Is.EqualTo([1]));
        Assert.That(await SqlAsync("count(v) FROM m"), Is.EqualTo([devices]));
        Assert.That(await SqlAsync("count(*) FROM m"), Is.EqualTo([devices]));
        Assert.That(await SqlAsync("coalesce(v::bigint, -1) FROM mixed ORDER BY time"), Is.EqualTo([-1, 3, 1_000_000_000_000_000_000]));

        ValueTask<List<long>> SqlAsync(string query) => upgraded.QuerySqlAsync<long>("SELECT " + query, onWarning: _ => { }).ToListAsync();
    }

    [Test]
    public async Task Line_WithBothForOneField_StoresBoth([Values] bool isStringFirst)
    {
        await using TimeSeriesDatabase db = await OpenAsync(new InMemoryFileSystem());
        await WriteAsync(db, [isStringFirst ? $"m v=\"text\",v={Wide}i 1" : $"m v={Wide}i,v=\"text\" 1"]);

        Assert.That(await SelectAsync(db, "v::integer FROM m"), Is.EqualTo([$"{Wide}"]));
        Assert.That(await SelectAsync(db, "v::string FROM m"), Is.EqualTo(["text"]));
    }

    [Test]
    public async Task Cast_OfAWideFloatBesideAString_InAnHourWithIntegers_ReturnsIt()
    {
        await using TimeSeriesDatabase db = await OpenAsync(new InMemoryFileSystem());
        await WriteAsync(db, ["m v=2e18 1", "m v=3i 2", "m v=\"text\" 1"]);

        Assert.That(await SelectAsync(db, "v::integer FROM m"), Is.EqualTo(["2000000000000000000", "3"]));
        Assert.That(await db.QuerySqlAsync<long>("SELECT v::bigint FROM m ORDER BY time").ToListAsync(), Is.EqualTo([2_000_000_000_000_000_000, 3]));
    }

    [Test]
    public async Task RandomOverwrites_OfFieldsWithOneMetricName_ReadTheLastNumberAndString([Values(null, "other")] string? database)
    {
        (string Measurement, string Field, string Type)[] fields = [("a", "b_c", "integer"), ("a_b", "c", "unsigned"), ("a_b_c", "value", "integer")];
        var random = new Random(TestSize.Seed);
        for (int round = 0; round < TestSize.Of(quick: 10, full: 300); round++)
        {
            await using TimeSeriesDatabase db = await OpenAsync(new InMemoryFileSystem());
            Dictionary<(int Field, int TimeNs), string> numbers = [], strings = [];
            for (int request = 0; request < 8; request++)
            {
                await WriteAsync(db, [.. Enumerable.Range(0, random.Next(1, 6)).Select(_ => NextLine())], database);
                await (random.Next(4) == 0 ? db.CompactAsync() : Task.CompletedTask);
                foreach ((int index, (string measurement, string field, string type)) in fields.Index())
                {
                    Assert.That(await SelectAsync(db, $"\"{field}\"::{type} FROM {measurement}", database), Is.EqualTo(Expected(numbers, index)));
                    Assert.That(await SelectAsync(db, $"\"{field}\"::string FROM {measurement}", database), Is.EqualTo(Expected(strings, index)));
                }
            }

            string NextLine()
            {
                (int Field, int TimeNs) at = (random.Next(fields.Length), random.Next(1, 3));
                (string measurement, string field, string type) = fields[at.Field];
                int kind = random.Next(5);
                if (kind < 2)
                {
                    return $"{measurement} {field}=\"{strings[at] = $"s{random.Next()}"}\" {at.TimeNs}";
                }

                numbers[at] = $"{(kind == 2 ? 0 : Wide) + random.Next(1000)}"; // many round alike
                if (kind > 2)
                {
                    strings.Remove(at);
                }

                return $"{measurement} {field}={numbers[at]}{type[0]} {at.TimeNs}";
            }
        }

        static IEnumerable<string> Expected(Dictionary<(int Field, int TimeNs), string> values, int field) =>
            from value in values where value.Key.Field == field orderby value.Key.TimeNs select value.Value;
    }

    [Test]
    public async Task FirstStringAndFirstInteger_WrittenConcurrently_LeaveTheIntegerExact()
    {
        await using TimeSeriesDatabase db = await OpenAsync(new InMemoryFileSystem());
        for (int table = 0; table < TestSize.Of(quick: 100, full: 3000); table++)
        {
            string name = $"m{table}";
            await Task.WhenAll(
                from value in (string[])[$"{Wide}i", "\"text\""]
                select Task.Run(() => WriteAsync(db, Enumerable.Range(1, 200).Select(timeNs => $"{name} v={value} {timeNs}"))));

            Assert.That(await SelectAsync(db, $"v::integer FROM {name}"), Has.Count.EqualTo(200).And.All.EqualTo($"{Wide}"));
        }
    }

    private static Task<TimeSeriesDatabase> OpenAsync(InMemoryFileSystem files, bool storesCopies = true) => TimeSeriesDatabase.OpenAsync(
        "/data",
        new() { FileSystem = files, Storage = new() { ShardCount = 3, LabelsDatabasesWhenNew = true }, LineProtocol = new() { StoreStrings = storesCopies } });

    private static async Task WriteAsync(TimeSeriesDatabase db, IEnumerable<string> lines, string? database = null)
    {
        var text = System.IO.Pipelines.PipeReader.Create(new(System.Text.Encoding.UTF8.GetBytes(string.Join('\n', lines))));
        Assert.That((await db.WriteLineProtocolAsync(text, new LineProtocolRequest { ReceivedNs = 1, DatabaseLabel = database })).Errors, Is.Empty);
    }

    private static async Task<List<string>> SelectAsync(TimeSeriesDatabase db, string query, string? database = null)
    {
        using InfluxResult result = await db.QueryInfluxQLAsync($"SELECT {query}", new InfluxQueryParameters { Database = database ?? "tsdb" });
        InfluxStatementResult statement = result.Statements[0];
        Assert.That(statement.Hints.Concat(statement.Warnings), Has.None.Contains("rounded"));
        return [.. statement.Series.SelectMany(series => Enumerable.Range(0, series.RowCount).Select(row => $"{series[row, 1]}"))];
    }
}
