using Apache.Arrow;
using static Tsdb.Server.Tests.Endpoints.Influx3.FlightSqlClient;

namespace Tsdb.Server.Tests.Endpoints.Influx3;

/// <summary>The formats and errors of <c>/api/v3/query_sql</c>, and the calls of Flight SQL.</summary>
public sealed class SqlQueryTests
{
    private const string EveryType = "SELECT rack, max(time)::date AS d, max(time) - to_timestamp(0) AS span, tz(max(time), 'Asia/Kolkata') AS t, " +
        "selector_last(s, time) AS s, max(u) AS u FROM m GROUP BY rack ORDER BY rack";

    private RunningServer _server = null!;
    private FlightSqlClient _client = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await RunningServer.StartAsync();
        _client = new FlightSqlClient(_server, ("database", "d"));
        const string lines = "m,rack=1 f=1,u=18446744073709551615u,s=\"é\" 86400000000000\nm f=2.5 2000000000\nN\"x v=1 1\nN\"x,k=a v=true 2";
        Assert.That((await _server.WriteAsync("/write?db=d", lines)).Status, Is.EqualTo(204));
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase("jsonl", """
        {"rack":"1","d":"1970-01-02","span":"PT86400S","t":"1970-01-02T05:30:00+05:30","s":{"value":"é","time":"1970-01-02T00:00:00"},"u":18446744073709551615}
        {"d":"1970-01-01","span":"PT2S","t":"1970-01-01T05:30:02+05:30","s":{}}
        """)]
    [TestCase("csv", """
        rack,d,span,t,s,u
        1,1970-01-02,PT86400S,1970-01-02T05:30:00+05:30,"{value: é, time: 1970-01-02T00:00:00}",18446744073709551615
        ,1970-01-01,PT2S,1970-01-01T05:30:02+05:30,"{value: , time: }",
        """)]
    [TestCase("pretty", "| 1    | 1970-01-02 | PT86400S | 1970-01-02T05:30:00+05:30 | {value: é, time: 1970-01-02T00:00:00} | 18446744073709551615 |")]
    [TestCase("typed", """{"columns":[{"name":"rack","type":"string","role":"tag"},{"name":"d","type":"date"},{"name":"span","type":"duration"},""" +
        """{"name":"t","type":"timestamp","zone":"Asia/Kolkata"},{"name":"s","type":"struct","fields":[{"name":"value","type":"string"},""" + """
        {"name":"time","type":"timestamp"}]},{"name":"u","type":"unsigned"}],"warnings":[]}
        ["1","86400000000000","86400000000000","86400000000000 19800",{"value":"é","time":"86400000000000"},18446744073709551615]
        [null,"0","2000000000","2000000000 19800",{"value":null,"time":null},null]
        {"warnings":[]}
        """)]
    public async Task Query_EveryType_IsFormatted(string format, string expected) =>
        Assert.That((await GetAsync(EveryType, format)).Text, Does.Contain(expected.ReplaceLineEndings("\n")));

    [TestCase("SELECT f FROM m WHERE f > 9", "csv", "f\n")]
    [TestCase("SELECT rack FROM m ORDER BY time", "csv", "rack\n\"\"\n1\n")]
    [TestCase("SELECT NULL::timestamp AS t, '' AS s, 'NaN'::double AS f", "json", """[{"s":""}]""")]
    [TestCase("SELECT NULL AS n, 'NaN'::double AS f, '-inf'::double AS g", "typed", "[null,\"NaN\",\"-Infinity\"]\n{\"warnings\":[]}\n")]
    [TestCase("SELECT $none IS NULL AS n, f FROM m WHERE f IN ($some)", """csv&params={"none":null,"some":[2.5,null]}""", "n,f\ntrue,2.5\n")]
    public async Task Query_MissingValues_StayApart(string query, string format, string end) =>
        Assert.That((await GetAsync(query, format)).Text, Does.EndWith(end));

    [Test]
    public async Task Query_Warning_IsInHeaderAndTypedBody()
    {
        // The metric has no policy, so a read of any policy may lack it.
        await _server.WriteAsync("/api/v1/import/prometheus", "load{db=\"old\"} 1 1000\n");
        await _server.WriteAsync("/query?q=CREATE RETENTION POLICY years ON old DURATION INF REPLICATION 1", "");
        await _server.WriteAsync("/write?db=old&rp=years", "load value=2 2000000000");

        Response response = await _server.GetAsync("/api/v3/query_sql?db=old&format=typed&q=SELECT value FROM years.load");

        Assert.That(response.Header("Warning"), Does.Contain("before this retention policy was declared"), response.Text);
        Assert.That(response.Text.Split('\n').Count(line => line.Contains("\"warnings\":[\"", StringComparison.Ordinal)), Is.EqualTo(2), response.Text);
    }

    [TestCase("SELECT FROM", "FROM")]
    [TestCase("SELECT rak FROM m", "rack")]
    [TestCase("SELECT f FROM m WHERE f > $min", "min")]
    [TestCase("SELECT u + u FROM m", "overflow")]
    [TestCase("DELETE FROM m", "DELETE")]
    public async Task Query_Invalid_IsABadRequest(string query, string word)
    {
        Response response = await GetAsync(query, "typed");

        Assert.That((response.Status, response.Json.GetProperty("errorType").GetString()), Is.EqualTo((400, "bad_data")));
        Assert.That(await _client.QueryAsync(query), Is.EqualTo($"status 3: {response.Json.GetProperty("error")}").And.Contains(word));
    }

    [TestCase("""{"database":"d","sql_query":"SELECT time, rack, f, f + $n FROM m WHERE f > 2","params":{"n":1}}""", "other")]
    [TestCase("""{"sql_query":"SELECT time, rack, f, f + 1 FROM m WHERE f > 2","query_type":"SQL"}""", "d")]
    public async Task DoGet_TicketOfInfluxDb3_RunsSqlAndMarksTheColumns(string ticket, string bucket)
    {
        (Schema schema, List<RecordBatch> batches) = (await new FlightSqlClient(_server, ("bucket", bucket)).CallAsync("DoGet", Message(ticket))).Read();

        Assert.That(FlightCall.RowsOf(batches), Is.EqualTo(["2000000000|null|2.5|3.5"]));
        Assert.That(
            schema.FieldsList.Select(field => field.Metadata?.GetValueOrDefault("iox::column::type")?[18..]),
            Is.EqualTo(["timestamp", "tag", "field::float", null]));
    }

    [TestCase(
        "1|1|86400000000000|86400000000000|(é|86400000000000)|18446744073709551615; null|0|2000000000|2000000000|(null|null)|null",
        "CommandStatementQuery", EveryType)]
    [TestCase("status 12: A transaction is not supported.", "CommandStatementQuery", "SELECT 1", "id")]
    [TestCase("public", "CommandGetCatalogs")]
    [TestCase("BASE TABLE; VIEW", "CommandGetTableTypes")]
    [TestCase("public|information_schema; public|iox", "CommandGetDbSchemas")]
    [TestCase("public|iox", "CommandGetDbSchemas", "public", "i_x")]
    [TestCase("", "CommandGetDbSchemas", "")]
    [TestCase("public|iox|N\"x|BASE TABLE", "CommandGetTables", null, "iox", "N%")]
    [TestCase("", "CommandGetTables", null, null, "m' OR '' = '", null, 1)]
    [TestCase("public|iox|N\"x|BASE TABLE|k time v; public|iox|m|BASE TABLE|f rack s time u", "CommandGetTables", null, null, null, "BASE TABLE", 1)]
    [TestCase("status 12: CommandStatementUpdate is not supported.", "CommandStatementUpdate")]
    public async Task FlightSql_Command_HasItsRows(string expected, string command, params object?[] fields) =>
        Assert.That(await _client.RunAsync(command, fields), Is.EqualTo(expected));

    [Test]
    public async Task GetFlightInfo_QueryThatFailsOnItsRows_DoesNotRunIt()
    {
        FlightCall info = await _client.InfoAsync("CommandStatementQuery", "SELECT u + u FROM m");
        FlightCall schema = await _client.CallAsync("GetSchema", FieldOf(info.Messages.Single(), 2));

        Assert.That(FieldOf(schema.Messages.Single(), 1), Is.EqualTo(FieldOf(info.Messages[0], 1)));
    }

    [Test]
    public async Task GetSqlInfo_SomeNames_ReturnsTheKnownOnes()
    {
        FlightCall info = await _client.InfoAsync("CommandGetSqlInfo", new byte[] { 0, 3, 99 });
        RecordBatch batch = (await _client.CallAsync("DoGet", TicketOf(info))).Read().Batches.Single();
        IReadOnlyList<IArrowArray> values = ((UnionArray)batch.Column(1)).Fields;

        Assert.That(((UInt32Array)batch.Column(0)).Values.ToArray(), Is.EqualTo([0, 3]));
        Assert.That($"{((StringArray)values[0]).GetString(0)} {((BooleanArray)values[1]).GetValue(0)}", Is.EqualTo("TsdbServer True"));
    }

    [Test]
    public async Task PreparedStatement_WithoutHeaders_KeepsItsDatabase()
    {
        FlightCall created = await _client.CallAsync(
            "DoAction", Message("CreatePreparedStatement", Packed("ActionCreatePreparedStatementRequest", "SELECT sum(f) FROM m")));
        byte[] handle = FieldOf(created.Messages.Single(), 1, 2, 1);

        Assert.That(await new FlightSqlClient(_server).RunAsync("CommandPreparedStatementQuery", handle), Is.EqualTo("3.5"));
        FlightCall closed = await _client.CallAsync("DoAction", Message("ClosePreparedStatement", Packed("ActionClosePreparedStatementRequest", handle)));
        Assert.That(closed.Status, Is.EqualTo("0"));
    }

    [Test]
    public async Task FlightSql_UnknownOrAmbiguousDatabase_Fails()
    {
        Assert.That(await new FlightSqlClient(_server, ("bucket", "e")).QueryAsync("SELECT f FROM m"), Is.EqualTo("status 5: database not found: e"));
        Assert.That(await new FlightSqlClient(_server, ("bucket", "e"), ("database", "d")).QueryAsync("SELECT 1"), Does.Contain("several databases"));
    }

    [Test]
    public async Task GetFlightInfo_AnyByteChanged_IsNoInternalError()
    {
        byte[] valid = Message(2, Packed("CommandGetTables", "public", "%", "m", "VIEW", 1));
        foreach (byte[] changed in from at in Enumerable.Range(0, valid.Length)
                                   from mask in new[] { 0x02, 0x80 }
                                   select (byte[])[.. valid[..at], (byte)(valid[at] ^ mask), .. valid[(at + 1)..]])
        {
            Assert.That((await _client.CallAsync("GetFlightInfo", changed)).Status, Is.AnyOf("0", "3", "12"));
        }
    }

    private Task<Response> GetAsync(string query, string format) => _server.GetAsync($"/api/v3/query_sql?db=d&format={format}&q={Uri.EscapeDataString(query)}");
}
