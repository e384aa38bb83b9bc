using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Row = System.Collections.Generic.Dictionary<string, object?>;

namespace Tsdb.EndToEnd.Tests.Clients.Api;

/// <summary>Rows without attributes: dictionaries, JSON objects, and types that are mapped in code.</summary>
[TestFixture("embedded")]
[TestFixture("client")]
public sealed class DynamicRowTests(string implementation) : LoggedDatabaseFixture(implementation)
{
    private static TsdbWriteOptions Options => new() { Database = Database, Measurement = "probe", Tags = ["site", "id"] };

    [TestCase("9300000000000000001")]
    [TestCase("1.5")]
    public async Task Sql_WideIdsAmongOtherNumbers_AreExactOrRefused(string other)
    {
        string[] ids = ["1234567890123456789", "1234567890123456788", other];
        Array.ForEach(ids, id => Db.WriteRow(JsonElement.Parse($$"""{"id":{{id}}}"""), new() { Database = Database, Measurement = "ids" }));

        foreach (string query in new[] { "SELECT count(*) FROM ids WHERE id = 1234567890123456789", "SELECT count(DISTINCT id) FROM ids" })
        {
            await Assert.ThatAsync(() => CountAsync(query), Throws.Exception.With.Message.Contains("\"id\"::text"));
        }

        Assert.That(await CountAsync("SELECT count(*) FROM ids WHERE id::text = '1234567890123456789'"), Is.EqualTo(1));
        Assert.That(await CountAsync("SELECT count(DISTINCT id::text) FROM ids"), Is.EqualTo(3));
        Assert.That(await CountAsync("SELECT count(DISTINCT id::double) FROM ids"), Is.EqualTo(2));

        async Task<long> CountAsync(string query) => await Db.QuerySqlAsync<long>(query, database: Database).SingleAsync();
    }

    [Test]
    public async Task Sql_SmallIntegersAmongLargeFloats_AreRead()
    {
        string[] levels = ["21", "21.5", "1e30"];
        Array.ForEach(levels, level => Db.WriteRow(JsonElement.Parse($$"""{"v":{{level}}}"""), new() { Database = Database, Measurement = "levels" }));

        Assert.That(await Db.QuerySqlAsync<double>("SELECT v FROM levels ORDER BY v", database: Database).ToListAsync(), Is.EqualTo([21, 21.5, 1e30]));
    }

    [Test]
    public async Task Dictionaries_WrittenSinglyAndInBatches_ReadBackInEachLanguage()
    {
        Row[] rows =
        [
            new() { ["time"] = Time, ["site"] = "a b", ["level"] = 1.5, ["count"] = 3L, ["open"] = true, ["note"] = "x\"y" },
            new() { ["time"] = Time.AddSeconds(1), ["site"] = "c", ["level"] = 2.5, ["count"] = null, ["open"] = null, ["note"] = null },
        ];

        Db.WriteRow(rows[0], Options);
        await Db.WriteRecordsAsync(rows[1..], Options);

        Assert.That(await ReadAsync<Row>("SELECT * FROM probe"), Is.EqualTo(rows));
        Assert.That(await ReadAsync<IReadOnlyDictionary<string, object?>>("SELECT * FROM probe GROUP BY site"), Is.EqualTo(rows));
        Assert.That(await Db.QuerySqlAsync<Row>("SELECT * FROM probe ORDER BY time", new { }, Database).ToListAsync(), Is.EqualTo(rows));
        var filter = new TsdbFilter { Database = Database, Measurement = "probe", Tags = { ["site"] = "a b" } };
        Assert.That(await Db.ReadLatestRecordAsync<Row>(filter), Is.EqualTo(rows[0]));
        Assert.That(Hints(), Is.Empty);
    }

    [Test]
    public async Task Dictionary_OfNumbersWithoutATime_GetsTheCurrentTime()
    {
        await Db.WriteRecordsAsync([new Dictionary<string, double> { ["level"] = 7 }], Options);

        Row row = (await ReadAsync<Row>("SELECT * FROM probe")).Single();

        Assert.That(row["level"], Is.EqualTo(7d));
        Assert.That(row["time"], Is.EqualTo(DateTimeOffset.UtcNow).Within(TimeSpan.FromMinutes(5)));
    }

    [Test]
    public async Task Json_ObjectOrDeserializedDictionary_IsStoredWithItsValues()
    {
        const string Json = """{"time":"2026-01-01T01:00:00+01:00","id":12345678901234567890,"level":21.0,"serial":9007199254740993,"on":true,"gone":null}""";

        await Db.WriteRecordsAsync([JsonElement.Parse(Json)], Options);
        Db.WriteRow(JsonSerializer.Deserialize<Row>(Json)!, new() { Database = Database, Measurement = "copy", Tags = ["id"] });

        Row expected = new() { ["time"] = Time, ["id"] = "12345678901234567890", ["level"] = 21d, ["serial"] = 9007199254740993, ["on"] = true };
        List<Row> rows = await ReadAsync<Row>("SELECT * FROM probe, copy");
        Assert.That(rows, Is.EqualTo([expected, expected]));
        Assert.That(rows.Select(row => row["level"]), Is.All.TypeOf<double>());
    }

    [TestCase("""{"a":{"b":1}}""", "\"a\" is a JSON object or array")]
    [TestCase("""{"a":1,"a":2}""", "has that key twice")]
    [TestCase("""{"site":"x","a":null}""", "no field with a value")]
    [TestCase("""{"time":1767225600,"a":1}""", "\"time\" must be a DateTimeOffset")]
    [TestCase("""{"time":"2026-01-01T00:00:00","a":1}""", "with an offset")]
    [TestCase("""{"a":1e999}""", "must be finite")]
    [TestCase("""{"a":123456789012345678901234567890}""", "64 bits")]
    [TestCase("""{"site":"a\nb","a":1}""", "line break")]
    [TestCase("""{"":1}""", "must not be empty")]
    [TestCase("[1]", "or a JSON object")]
    public void Json_ThatARowCannotHold_IsRejected(string json, string reason) =>
        Assert.That(() => Db.WriteRow(JsonElement.Parse(json), Options), Throws.ArgumentException.With.Message.Contains(reason));

    [Test]
    public async Task Write_OptionsThatDoNotFitTheRow_AreRejected()
    {
        Assert.That(() => Db.WriteRecord(JsonElement.Parse("""{"a":1}""")), Throws.ArgumentException.With.Message.Contains("has no measurement"));
        await Assert.ThatAsync(() => Db.WriteRecordsAsync([new Used(1)], Options), Throws.ArgumentException.With.Message.Contains("only to dictionaries"));
    }

    [Test]
    public void Read_AsJson_NamesTheTypeThatWorks() =>
        Assert.That(() => Db.QuerySqlAsync<JsonElement>("SELECT 1"), Throws.ArgumentException.With.Message.Contains("use Dictionary<string, object?>"));

    [TestCase("""{"Site":"a","a":1}""", "lacks the tag \"site\", but has the key \"Site\"")]
    [TestCase("""{"site":"a","_id":"b","a":1}""", "lacks the tag \"id\"")]
    [TestCase("""{"day":"2026-01-02","a":1}""", "set the option TimeKey to \"day\"")]
    [TestCase("""{"seen":"2026-01-02T12:00:00Z","time":null}""", "set the option TimeKey to \"seen\"")]
    [TestCase("""{"Time":1767225600,"a":1}""", "\"Time\" looks like a time")]
    [TestCase("""{"openTime":1767225600000,"a":1}""", "set the option TimeKey to \"openTime\"")]
    [TestCase("""{"createdAt":1767225600,"a":1}""", "\"createdAt\" looks like a time")]
    public void Json_KeyThatResemblesATagOrTheTime_IsRejected(string json, string reason) =>
        Assert.That(() => Db.WriteRow(JsonElement.Parse(json), Options), Throws.ArgumentException.With.Message.Contains(reason));

    [Test]
    public async Task Dictionary_DateUnderAnotherKey_IsTheTimeOrAFieldAsStated()
    {
        Row row = new() { ["date"] = Time, ["close"] = 1.5 };
        var dated = new TsdbWriteOptions { Database = Database, Measurement = "dated", TimeKey = "date" };

        Assert.That(() => Db.WriteRow(row, Options), Throws.ArgumentException.With.Message.Contains("TimeKey"));
        Assert.That(() => Db.WriteRow(new Row { ["close"] = 1.5 }, dated), Throws.ArgumentException.With.Message.Contains("\"date\" must be"));
        Db.WriteRow(row, dated);
        Db.WriteRow(row, new() { Database = Database, Measurement = "undated", TimeKey = "" });

        Assert.That(await ReadAsync<Row>("SELECT * FROM dated"), Is.EqualTo([new Row { ["time"] = Time, ["close"] = 1.5 }]));
        Assert.That(await ReadAsync<DateTimeOffset>("SELECT date FROM undated"), Is.EqualTo([Time]));
    }

    [Test]
    public async Task Json_NodesAndDocuments_AreStoredLikeElements()
    {
        const string Json = """{"site":"pond","id":7,"level":2.5,"count":3,"on":true,"gone":null}""";
        using var document = JsonDocument.Parse(Json);
        var built = new JsonObject { ["site"] = "pond", ["id"] = 7, ["level"] = 2.5, ["count"] = 3, ["on"] = true };

        Array.ForEach<object>([document, built, JsonSerializer.Deserialize<Dictionary<string, JsonValue?>>(Json)!], row => Db.WriteRow(row, Options));
        await Db.WriteRecordsAsync([JsonNode.Parse(Json)!], Options);
        await Db.WriteRecordsAsync([document], Options);

        List<Row> rows = await ReadAsync<Row>("SELECT * FROM probe WHERE site = 'pond' AND id = '7'");
        Assert.That(rows.Select(row => (row["level"], row["count"], row["on"])), Has.Exactly(5).Items.And.All.EqualTo((2.5, 3L, true)));
        Assert.That(() => Db.WriteRow(new JsonObject { ["a"] = new JsonArray() }, Options), Throws.ArgumentException.With.Message.Contains("or array"));
    }

    [Test]
    public async Task Json_Integers_KeepTheirColumnExact()
    {
        await WriteJsonAsync(""" "reply":0,"level":21 """, """ "reply":1790012345678901237,"level":21.5 """, """ "reply":1790012345678901238 """);
        await Db.WriteRecordsAsync([new { Time = Time.AddDays(1), Items = 7 }], new() { Database = Database, Measurement = "probe" });
        Db.WriteRow(JsonElement.Parse("""{"items":9}"""), Options);

        Assert.That(await SqlAsync("reply FROM probe WHERE reply = 1790012345678901237"), Is.EqualTo([1790012345678901237]));
        Assert.That(await SqlAsync("level / 2 FROM probe WHERE level > 0 ORDER BY time"), Is.EqualTo([10.5, 10.75]));
        Assert.That(await SqlAsync("items / 2 FROM probe WHERE items = 7"), Is.EqualTo([3]));

        async Task<object?[]> SqlAsync(string query) => [.. (await Db.QuerySqlAsync($"SELECT {query}", null, Database)).Tables[0].Rows.Select(row => row[0])];
    }

    [Test]
    public async Task Dictionaries_FieldOfNumbersAndStrings_ReadBackWithEachValue()
    {
        string[] states = ["21.5", "\"unavailable\"", "22", "9007199254740993", "\"off\""];
        await WriteJsonAsync([.. states.Select(state => $"\"site\":\"a\",\"volts\":3.5,\"state\":{state}")]);
        var filter = new TsdbFilter { Database = Database, Measurement = "probe", Tags = { ["site"] = "a" } };
        List<string> warnings = [];

        List<Row> rows = await Db.ReadRecordsAsync<Row>(filter).ToListAsync();

        Assert.That(rows.Select(row => JsonSerializer.Serialize(row["state"])), Is.EqualTo(states));
        Row latest = new() { ["time"] = Time.AddSeconds(4), ["site"] = "a", ["volts"] = 3.5, ["state"] = "off" };
        Assert.That(await Db.ReadLatestRecordAsync<Row>(filter, warnings.Add), Is.EqualTo(latest));
        Assert.That(warnings, Is.Empty);
    }

    [Test]
    public async Task Delete_DictionariesByAMisspelledTag_DeletesNothing()
    {
        await WriteJsonAsync(""" "site":"a","level":1 """, """ "level":2 """);

        foreach (object? value in new object?[] { null, "", new List<string?> { "a", null }, new Regex(".*") })
        {
            await Assert.ThatAsync(() => DeleteAsync("sitte", value), Throws.ArgumentException.With.Message.Contains("no tag \"sitte\""));
        }

        await DeleteAsync("sitte", "a");
        await DeleteAsync("site", null);
        Assert.That(await ReadAsync<int>("SELECT level FROM probe"), Is.EqualTo([1]));

        Task DeleteAsync(string tag, object? value) =>
            Db.DeleteRecordsAsync<Row>(new() { Database = Database, Measurement = "probe", Tags = { [tag] = value } });
    }

    [Test]
    public async Task Mapping_InCode_ReplacesAttributes()
    {
        TsdbMapping.Register<Order>(MapOrder);
        TsdbMapping.Register<Order>(MapOrder);
        Order[] orders = [new("north", Time, Time.AddDays(1), new Cents(150)), new("north", Time, Time.AddDays(2), new Cents(75))];

        Array.ForEach(orders, order => Db.WriteRecord(order with { Lines = ["ignored"] }, Database));

        Assert.That(await Db.ReadRecordsAsync<Order>(new() { Database = Database, Tags = { ["Shop"] = "north" } }).ToListAsync(), Is.EqualTo(orders));
        Assert.That(await ReadAsync<long>("SELECT sum(cents) FROM sales WHERE store::tag = 'north'"), Is.EqualTo([225]));

        static void MapOrder(TsdbMappingBuilder<Order> map) => map.Measurement("sales").Duplicates(TsdbDuplicates.Keep)
            .Tag(order => order.Shop, "store").Time(order => order.PlacedAt).Ignore(order => order.Lines)
            .Field(order => order.Total, "cents").Convert(order => order.Total, typeof(CentsConverter));
    }

    [Test]
    public void Mapping_ThatCannotApply_IsRejected()
    {
        Db.WriteRecord(new Used(1), Database);

        Assert.That(() => TsdbMapping.Register<Used>(map => map.Measurement("m")), Throws.InvalidOperationException.With.Message.Contains("already used"));
        Assert.That(() => TsdbMapping.Register<Used>(map => map.Tag(used => used.Value + 1)), Throws.ArgumentException);
    }

    private Task WriteJsonAsync(params string[] rows) =>
        Db.WriteRecordsAsync(rows.Select((members, i) => JsonElement.Parse($$"""{"time":"{{Time.AddSeconds(i):O}}",{{members}}}""")), Options);

    internal sealed record Used(int Value);

    internal sealed record Cents(long Value);

    internal sealed record Order(string Shop, DateTimeOffset PlacedAt, DateTimeOffset DueAt, Cents Total)
    {
        public List<string>? Lines { get; init; }
    }

    internal sealed class CentsConverter : TsdbConverter<Cents, long>
    {
        public override long Write(Cents value) => value.Value;

        public override Cents Read(long stored) => new(stored);
    }
}
