using Apache.Arrow;
using Apache.Arrow.Types;

namespace Tsdb.Server.Tests.Endpoints.Influx3;

/// <summary>The shapes, formats and errors of <c>/api/v3/query_influxql</c> and Flight.</summary>
public sealed class Influx3QueryTests
{
    private const string Path = "/api/v3/query_influxql";

    private const string Lines = """
        m,host=a,rack=1 f=1,i=-9007199254740993i,u=18446744073709551615u,b=t,s="é, \"x\"" 1000000000
        m,host=b f=2.5,b=f,s="" 2100000000
        n,host=a f=3 3000000010
        """;

    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await RunningServer.StartAsync(("Query:MaxBuckets", "100"));
        Assert.That((await _server.WriteAsync("/write?db=d", Lines)).Status, Is.EqualTo(204));
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase("json", "application/json", """[{"iox::measurement":"m","time":"1970-01-01T00:00:01","rack":"1","f":1.0,"s":"é, \"x\""},""" +
        """{"iox::measurement":"m","time":"1970-01-01T00:00:02.100","f":2.5,"s":""}]""")]
    [TestCase("jsonl", "application/jsonl", """
        {"iox::measurement":"m","time":"1970-01-01T00:00:01","rack":"1","f":1.0,"s":"é, \"x\""}
        {"iox::measurement":"m","time":"1970-01-01T00:00:02.100","f":2.5,"s":""}

        """)]
    [TestCase("csv", "text/csv", """"
        iox::measurement,time,rack,f,s
        m,1970-01-01T00:00:01,1,1.0,"é, ""x"""
        m,1970-01-01T00:00:02.100,,2.5,""

        """")]
    [TestCase("pretty", "text/plain", """
        +------------------+-------------------------+------+-----+--------+
        | iox::measurement | time                    | rack | f   | s      |
        +------------------+-------------------------+------+-----+--------+
        | m                | 1970-01-01T00:00:01     | 1    | 1.0 | é, "x" |
        | m                | 1970-01-01T00:00:02.100 |      | 2.5 |        |
        +------------------+-------------------------+------+-----+--------+
        """)]
    public async Task Query_TextFormat_IsTheSameByGetPostAndAccept(string format, string type, string expected)
    {
        const string query = "SELECT rack, f, s FROM m WHERE f > $min";
        using var accepting = new HttpRequestMessage(HttpMethod.Get, $$"""{{Path}}?db=d&q={{query}}&params={"min":0}""") { Headers = { { "Accept", type } } };
        Response[] responses =
        [
            await _server.GetAsync($$"""{{Path}}?db=d&q={{query}}&params={"min":0}&format={{format}}"""),
            await _server.WriteAsync(Path, $$$"""{"db":"d","q":"{{{query}}}","format":"{{{format}}}","rp":null,"params":{"min":0}}"""),
            await Response.OfAsync(await _server.Client.SendAsync(accepting)),
        ];

        Assert.That(responses.Select(one => (one.ContentHeaders.ContentType?.MediaType, one.Text)), Is.All.EqualTo((type, expected.ReplaceLineEndings("\n"))));
    }

    [TestCase("SELECT f FROM m, n WHERE host = 'a'", "iox::measurement,time,f m,1970-01-01T00:00:01,1.0 n,1970-01-01T00:00:03.000000010,3.0")]
    [TestCase("SELECT count(f) FROM m GROUP BY *", "iox::measurement,time,host,rack,count m,1970-01-01T00:00:00,a,1,1 m,1970-01-01T00:00:00,b,,1")]
    [TestCase("SELECT f, host FROM n GROUP BY host", "iox::measurement,time,f,host n,1970-01-01T00:00:03.000000010,3.0,a")]
    [TestCase("SELECT max(f) AS host FROM n GROUP BY host", "iox::measurement,time,host,host_1 n,1970-01-01T00:00:03.000000010,a,3.0")]
    [TestCase("SELECT f FROM m WHERE host = 'b' tz('Asia/Kolkata')", "iox::measurement,time,f m,1970-01-01T05:30:02.100+05:30,2.5")]
    [TestCase("SHOW DATABASES", "iox::database d tsdb")]
    [TestCase("SHOW MEASUREMENTS", "iox::measurement,name measurements,m measurements,n")]
    [TestCase("SHOW TAG VALUES WITH KEY = host", "iox::measurement,key,value m,host,a m,host,b n,host,a")]
    [TestCase("SHOW SERIES FROM n", "key \"n,host=a\"")]
    [TestCase("SHOW RETENTION POLICIES", "iox::database,name,duration,shardGroupDuration,replicaN,default d,autogen,0s,168h0m0s,1,true")]
    public async Task Query_Statement_IsOneTable(string query, string expected) =>
        Assert.That((await GetAsync(query, "csv")).Text.TrimEnd().Replace('\n', ' '), Is.EqualTo(expected));

    // Arrow fixes the type of a column before its values are known.
    [TestCase("SELECT *, missing FROM m, n")]
    [TestCase("SELECT count(*), first(*), mode(*), sum(*), spread(*), median(*), stddev(*) FROM m WHERE time < 5s AND time >= 0 GROUP BY time(1s) fill(1.5)")]
    [TestCase("SELECT count(s), last(b), max(u), percentile(i, 50) FROM m WHERE time < 5s AND time >= 0 GROUP BY time(1s), * fill(previous)")]
    [TestCase("SELECT i / 2, i % 2, i + 0.5, u - 1, abs(i), round(i), pow(i, 2), b & b, i::float, f::integer FROM m")]
    [TestCase("SELECT difference(i), derivative(f), elapsed(s), cumulative_sum(u), moving_average(f, 2) FROM m")]
    [TestCase("SELECT top(f, host, 2), rack, s FROM m")]
    [TestCase("SELECT top(f, i, 2) FROM m")]
    [TestCase("SELECT distinct(b) FROM m")]
    [TestCase("SELECT * FROM (SELECT i AS v FROM m GROUP BY host), (SELECT f AS v FROM n), (SELECT s AS v FROM m)")]
    [TestCase("SELECT v FROM (SELECT i AS v FROM m), (SELECT u AS v FROM m) GROUP BY host")]
    [TestCase("SHOW FIELD KEYS")]
    [TestCase("SHOW SERIES CARDINALITY")]
    [TestCase("SHOW RETENTION POLICIES")]
    [TestCase("SHOW DATABASES")]
    public async Task DoGet_AnyKindOfColumn_HasTheRowsOfJson(string query)
    {
        (_, List<RecordBatch> batches) = (await FlightCall.QueryAsync(_server, query)).Read();

        Assert.That(batches.Sum(batch => batch.Length), Is.Positive.And.EqualTo((await GetAsync(query, "json")).Json.GetArrayLength()));
    }

    [Test]
    public async Task Arrow_EveryType_HasValuesAndMetadataOfInfluxDb3()
    {
        const string query = "SELECT f, i, u, b, s, rack FROM m GROUP BY host, rack";
        byte[] stream = await _server.Client.GetByteArrayAsync($"{Path}?db=d&format=arrow&q={query}");
        Assert.That(stream[^8..], Is.EqualTo(new byte[] { 0xFF, 0xFF, 0xFF, 0xFF, 0, 0, 0, 0 }), "the end of the stream");
        foreach ((Schema schema, List<RecordBatch> batches) in new[] { FlightCall.Read(stream), (await FlightCall.QueryAsync(_server, query)).Read() })
        {
            Assert.That(
                schema.FieldsList.Select(field => $"{field.Name} {field.DataType.Name} {field.Metadata?.GetValueOrDefault("iox::column::type")?[18..]}"),
                Is.EqualTo([
                    "iox::measurement utf8 ", "time timestamp timestamp", "host utf8 tag", "f double field::float", "i int64 field::integer",
                    "u uint64 field::uinteger", "b bool field::boolean", "s utf8 field::string", "rack utf8 tag"]));
            Assert.That(((TimestampType)schema.FieldsList[1].DataType).Unit, Is.EqualTo(TimeUnit.Nanosecond));
            Assert.That(schema.Metadata["iox::influxql::group_key::metadata"], Is.EqualTo(
                """{"measurement_column_index":0,"tag_key_columns":[{"tag_key":"host","column_index":2,"is_projected":false},""" +
                """{"tag_key":"rack","column_index":8,"is_projected":true}]}"""));
            Assert.That(FlightCall.RowsOf(batches), Is.EqualTo([
                "m|1000000000|a|1|-9007199254740993|18446744073709551615|True|é, \"x\"|1", "m|2100000000|b|2.5|null|null|False||null"]));
        }
    }

    [Test]
    public async Task DoGet_NumberAmongStrings_FailsAndNamesTheColumn()
    {
        FlightCall call = await FlightCall.QueryAsync(_server, "SELECT f, s FROM m, n fill(0)");

        Assert.That((call.Status, call.Message.Split(',')[0]), Is.EqualTo(("3", "Arrow needs one type for the column s")));
    }

    [Test]
    public async Task DoGet_WideIntegerAmongFloats_FailsUnlessItIsCast()
    {
        await using RunningServer server = await RunningServer.StartAsync();
        Assert.That((await server.WriteAsync("/write?db=d", "w,h=a v=9007199254740993i 1\nw,h=b v=0.5 2")).Status, Is.EqualTo(204));

        FlightCall call = await FlightCall.QueryAsync(server, "SELECT v FROM w");

        using (Assert.EnterMultipleScope())
        {
            Assert.That((call.Status, call.Message.Contains("round the integer 9007199254740993", StringComparison.Ordinal)), Is.EqualTo(("3", true)));
            Assert.That((await FlightCall.QueryAsync(server, "SELECT v::float FROM w")).Status, Is.EqualTo("0"));
        }
    }

    [Test]
    public async Task Query_NoRows_IsAnEmptyTable()
    {
        const string query = "SELECT f FROM m WHERE f > 9";
        (Schema schema, List<RecordBatch> batches) = (await FlightCall.QueryAsync(_server, query)).Read();

        Assert.That((schema.FieldsList[1].Name, batches.Count), Is.EqualTo(("time", 0)));
        Assert.That(((await GetAsync(query, "json")).Text, (await GetAsync(query, "jsonl")).Text), Is.EqualTo(("[]", "")));
    }

    [TestCase("SELECT * FROM m WHERE host = '{0}'")]
    [TestCase("SELECT count(f), last(s) FROM m WHERE host = '{0}' GROUP BY rack")]
    [TestCase("SHOW TAG VALUES WITH KEY = host WHERE host = '{0}'")]
    [TestCase("SHOW SERIES WHERE host = '{0}'")]
    public async Task Query_NoRows_HasTheColumnsOfOneWithRows(string query)
    {
        Assert.That(await ColumnsAsync("none", hasRows: false), Is.EqualTo(await ColumnsAsync("a", hasRows: true)));

        async Task<string[]> ColumnsAsync(string host, bool hasRows)
        {
            (Schema schema, List<RecordBatch> batches) = (await FlightCall.QueryAsync(_server, query.Replace("{0}", host, StringComparison.Ordinal))).Read();
            Assert.That(batches.Count > 0, Is.EqualTo(hasRows));
            return [.. schema.FieldsList.Select(field => $"{field.Name} {field.DataType.Name}")];
        }
    }

    [Test]
    public async Task Query_Warning_IsInHeaderAndSchema()
    {
        const string query = "SHOW TAG KEYS WHERE host = 1";
        FlightCall call = await FlightCall.QueryAsync(_server, query);

        Assert.That(
            new[] { (await GetAsync(query, "json")).Header("Warning"), call.Warnings, call.Read().Schema.Metadata["tsdb::warnings"] },
            Is.All.Contains("the condition on host is ignored"));
    }

    [TestCase("SELECT FROM", 400, "3", "as InfluxQL")]
    [TestCase("SELECT f FROM m; SELECT f FROM n", 400, "3", "exactly one statement")]
    [TestCase("SELECT f FROM m WHERE host = $host", 400, "3", "host")]
    [TestCase("SELECT f, mean(f) FROM m", 400, "3", "mixing aggregate")]
    [TestCase("SELECT f INTO other FROM m", 400, "3", "only reads")]
    [TestCase("DROP MEASUREMENT m", 400, "3", "only reads")]
    [TestCase("CREATE DATABASE e", 400, "3", "only reads")]
    [TestCase("KILL QUERY 1", 400, "3", "only reads")]
    [TestCase("SELECT f FROM \"(setting Query:Timeout)\".m", 400, "3", "retention policy not found")]
    [TestCase("SELECT f FROM absent..m", 404, "5", "database not found: absent")]
    [TestCase("SELECT max(f) FROM m WHERE time >= 0 AND time < 5s GROUP BY time(1ms)", 422, "8", "Query:MaxBuckets")]
    public async Task Query_Invalid_FailsWithItsStatus(string query, int status, string code, string message)
    {
        Response response = await GetAsync(query, "json");
        FlightCall call = await FlightCall.QueryAsync(_server, query);

        Assert.That((response.Status, call.Status, call.Messages.Count), Is.EqualTo((status, code, 0)), response.Text);
        Assert.That(new[] { response.Json.GetProperty("error").GetString(), call.Message }, Is.All.Contains(message));
    }

    [TestCase(Path, "", 400, "JSON object")]
    [TestCase(Path, "[]", 400, "JSON object")]
    [TestCase(Path, """{"q":"\ud800"}""", 400, "JSON object")]
    [TestCase(Path, """{"db":"d"}""", 400, "missing")]
    [TestCase(Path, """{"q":"SHOW DATABASES","q":"SHOW SERIES"}""", 400, "repeated")]
    [TestCase(Path, """{"q":"SHOW DATABASES","format":"parquet"}""", 400, "expected json, jsonl, csv, pretty, arrow")]
    [TestCase(Path, """{"q":"SELECT * FROM m","db":"d","timeout":"0s"}""", 503, "timed out")]
    [TestCase("/api/v3/query_sql", """{"db":"d","q":"SELECT * FROM m","rp":"absent"}""", 400, "retention policy not found")]
    [TestCase("/arrow.flight.protocol.FlightService/DoGet", "", 400, "")]
    public async Task Post_InvalidRequest_IsRejected(string path, string body, int status, string message)
    {
        Response response = await _server.WriteAsync(path, body);

        Assert.That((response.Status, response.Text.Contains(message, StringComparison.Ordinal)), Is.EqualTo((status, true)), response.Text);
    }

    [TestCase("DoGet", """{"database":"d","sql_query":"SELECT * FROM m","query_type":"flux"}""", "3", "expected sql or influxql")]
    [TestCase("DoGet", """{"flight_sql_command":"?"}""", "3", "The ticket must")]
    [TestCase("DoGet", "\nCtype.googleapis.com/arrow.flight.protocol.sql.CommandStatementQuery", "3", "The ticket must")]
    [TestCase("DoGet", "", "3", "The ticket must")]
    [TestCase("GetFlightInfo", "", "3", "not a valid message")]
    [TestCase("DoAction", "BeginTransaction", "12", "BeginTransaction")]
    [TestCase("DoPut", "", "12", "parameters")]
    [TestCase("ListFlights", "", "12", "ListFlights")]
    public async Task Flight_InvalidOrUnsupportedCall_FailsWithTheReason(string method, string ticket, string code, string reason)
    {
        FlightCall call = await FlightCall.SendAsync(_server, FlightCall.Framed(ticket), method);

        Assert.That((call.Status, call.Message.Contains(reason, StringComparison.Ordinal)), Is.EqualTo((code, true)), call.Message);
    }

    [Test]
    public async Task DoGet_InvalidFraming_IsRejected()
    {
        byte[] valid = FlightCall.Framed(FlightCall.TicketOf("SHOW DATABASES"));
        (byte[] Body, string Code)[] cases =
            [([], "3"), (valid[..^1], "3"), ([.. valid, 0], "3"), ([1, .. valid[1..]], "12"), (FlightCall.Framed(new string(' ', 5 << 20)), "8")];
        foreach ((byte[] body, string code) in cases)
        {
            Assert.That((await FlightCall.SendAsync(_server, body)).Status, Is.EqualTo(code));
        }
    }

    private Task<Response> GetAsync(string query, string format) => _server.GetAsync($"{Path}?db=d&format={format}&q={Uri.EscapeDataString(query)}");
}
