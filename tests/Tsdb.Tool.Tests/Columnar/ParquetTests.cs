using System.Diagnostics;
using System.Net;
using System.Text.Json.Nodes;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;
using Tsdb.Tool.Exporting;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.Columnar;

/// <summary>Parquet files between a real server and a real DuckDB.</summary>
public sealed class ParquetTests
{
    private const string Times = "\"timestamps\":[-1,1,2,3,4,5,6,7,1700000000123456789],\"precision\":\"ns\"";
    private const string Lines = $$"""
        {"metric":{"__name__":"all.é","time":"a\"\n😀","Time":"b"},"values":[-0,5e-324,9,"NaN","NaN:7ff8000000000005","stale","+Inf","-Inf",0.1],{{Times}}}
        {"metric":{"__name__":"all_bare"},"values":[1.5],"timestamps":[1700000000000]}
        {"metric":{"__name__":"all_bare"},"histograms":[{"schema":0,"sum":9,"count":3,"zeroCount":3}],"timestamps":[1700000001000]}

        """;

    private const string All = "{__name__=~\"all.+\"}";
    private const string Noon = "TIMESTAMP '2024-01-01 12:00:00.000001'";

    private TemporaryDirectory _directory = null!;
    private ServerProcess _server = null!;

    private string Address => _server.Client.BaseAddress!.ToString();

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _directory = new TemporaryDirectory();
        _server = await ServerProcess.StartAsync(_directory["data"]);
        await File.WriteAllTextAsync(_directory["all.jsonl"], Lines);
        Assert.That(await ImportAsync(_directory["all.jsonl"]), Is.Zero);
        Assert.That(await ExportAsync("all.parquet", "--match", All), Is.Zero);
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _server.DisposeAsync();
        _directory.Dispose();
    }

    [TestCase("direct")]
    [TestCase("rewritten")]
    [TestCase("partitioned")]
    public async Task Import_Export_RestoresEverySampleExactly(string way)
    {
        string[] files = [_directory["all.parquet"]];
        if (way != "direct")
        {
            // DuckDB's dictionaries treat all NaNs as one value.
            await DuckDbAsync($"COPY 'all.parquet' TO '{way}' (FORMAT parquet, DICTIONARY_SIZE_LIMIT 0{(way == "rewritten" ? "" : ", PARTITION_BY metric")})");
            files = way == "rewritten" ? [_directory[way]] : Directory.GetFiles(_directory[way], "*.parquet", SearchOption.AllDirectories);
        }

        Assert.That(await ImportVerb.Create().Parse([.. files, "--to", $"{Address}api/v1/import?extra_label=copy={way}"]).InvokeAsync(), Is.Zero);

        string original = await StoredAsync("{__name__=~\"all.+\",copy=\"\"}");
        Assert.That(original, Does.Contain("NaN:7ff8000000000005").And.Contain("stale").And.Contain("456789").And.Contain("zeroCount"));
        Assert.That((await StoredAsync($"{{copy=\"{way}\"}}")).Replace($",\"copy\":\"{way}\"", "", StringComparison.Ordinal), Is.EqualTo(original));
    }

    [Test]
    public async Task Export_ReadByDuckDb_HasTimestampsLabelsAndValues()
    {
        Assert.That(
            await DuckDbAsync("SELECT typeof(time), time, metric, labels['Time'], value FROM 'all.parquet' WHERE value = 0.1"),
            Is.EqualTo("TIMESTAMP_NS|2023-11-14 22:13:20.123456789|all.é|b|0.1"));
        Assert.That(await DuckDbAsync("SELECT count(*), count(value), count(*) FILTER (isnan(value)) FROM 'all.parquet'"), Is.EqualTo("11|10|3"));
        Assert.That(await DuckDbAsync("SELECT cardinality(labels), histogram LIKE '%sum_:9,%' FROM 'all.parquet' WHERE value IS NULL"), Is.EqualTo("0|true"));
    }

    [Test]
    public async Task Export_ReadByPyArrow_HasEverySampleExactly()
    {
        string rows = await PyArrow.RunAsync(_directory.Path, """
            table = pq.ParquetFile("all.parquet").read()
            bits = table["value"].combine_chunks().view(pa.uint64())
            print(table["time"].type)
            for row in zip(table["time"].cast(pa.int64()), table["metric"], table["labels"], bits, table["histogram"]):
                time, metric, labels, value, histogram = (cell.as_py() for cell in row)
                print(time, ascii(metric), ascii(labels), "-" if value is None else f"{value:016x}", histogram)
            """);

        const string Series = """'all.\xe9' [('Time', 'b'), ('time', 'a"\n\U0001f600')]""";
        Assert.That(rows.ReplaceLineEndings("\n"), Is.EqualTo($$"""
            timestamp[ns]
            -1 {{Series}} 8000000000000000 None
            1 {{Series}} 0000000000000001 None
            2 {{Series}} 4022000000000000 None
            3 {{Series}} fff8000000000000 None
            4 {{Series}} 7ff8000000000005 None
            5 {{Series}} 7ff0000000000002 None
            6 {{Series}} 7ff0000000000000 None
            7 {{Series}} fff0000000000000 None
            1700000000123456789 {{Series}} 3fb999999999999a None
            1700000000000000000 'all_bare' [] 3ff8000000000000 None
            1700000001000000000 'all_bare' [] - {"schema":0,"sum":9,"count":3,"zeroCount":3}
            """));
    }

    [Test]
    public async Task ImportAndExport_SeveralRowGroups_KeepEveryRow()
    {
        int rows = TestSize.IsLong ? 5_000_000 : 140_000;
        await DuckDbAsync($"COPY (SELECT {Noon} + to_seconds(i) AS time, 'h' || (i // 1000) AS host, i / 7 AS big FROM range({rows}) t(i)) TO 'big.parquet'");

        Assert.That(await ImportAsync(_directory["big.parquet"]), Is.Zero);
        Assert.That(await ExportAsync("back.parquet", "--match", "big"), Is.Zero);

        const string Joined = "FROM 'big.parquet' a JOIN 'back.parquet' b ON a.time = b.time AND host = labels['host'] AND big = value";
        Assert.That(await DuckDbAsync($"SELECT count(*) {Joined}"), Is.EqualTo($"{rows}"));
        Assert.That(await DuckDbAsync("SELECT num_row_groups > 1 FROM parquet_file_metadata('back.parquet')"), Is.EqualTo("true"));
        Assert.That(await PyArrow.RunAsync(_directory.Path, """
            def rows(name, value):
                table = pq.ParquetFile(name).read(["time", value]).sort_by("time")
                return table["time"].cast(pa.timestamp("ns")), table[value]
            print(rows("big.parquet", "big") == rows("back.parquet", "value"))
            """), Is.EqualTo("True"));
    }

    [TestCase("snappy", Noon, "")]
    [TestCase("zstd", $"{Noon}::TIMESTAMPTZ", ", PARQUET_VERSION v2")]
    [TestCase("gzip", $"{Noon}::TIMESTAMP_NS", "")]
    public async Task Import_WideFileWithNulls_HasAMetricPerNumber(string codec, string time, string options)
    {
        await DuckDbAsync($"""
            COPY (SELECT {time} AS at, '{codec}' AS codec, * FROM (VALUES ('a', 1.5::FLOAT, 0.1::DECIMAL(9, 2)), (NULL, NULL, 2)) t(host, f, d))
            TO '{codec}.parquet' (COMPRESSION {codec}{options})
            """);

        Assert.That(await ImportAsync(_directory[$"{codec}.parquet"]), Is.Zero);

        const string At = "\"timestamps\":[1704110400000],\"nanos\":[1000]";
        Assert.That(await StoredAsync($"{{codec=\"{codec}\"}}"), Is.EqualTo($$"""
            {"metric":{"__name__":"d","codec":"{{codec}}","host":"a"},"values":[0.1],{{At}}}
            {"metric":{"__name__":"d","codec":"{{codec}}"},"values":[2],{{At}}}
            {"metric":{"__name__":"f","codec":"{{codec}}","host":"a"},"values":[1.5],{{At}}}
            """));
    }

    [TestCase("DATE '2024-01-01'", "date")]
    [TestCase("TIMESTAMP_MS '2024-01-01'", "millis")]
    [TestCase("1704067200", "integer")]
    public async Task Import_DescribedColumns_ReadsIntegersAndBooleans(string time, string name)
    {
        await DuckDbAsync($"COPY (SELECT {time} AS t, 7::UTINYINT AS id, -3::BIGINT AS n, true AS ok, [1] AS list) TO '{name}.parquet'");

        string columns = $"t:time,id:label,n:metric:{name}_n,4:metric:{name}_ok";
        Assert.That(await ImportAsync(_directory[$"{name}.parquet"], "--columns", columns, "--precision", "s"), Is.Zero);

        Assert.That(await StoredAsync($"{{__name__=~\"{name}_.+\"}}"), Is.EqualTo($$"""
            {"metric":{"__name__":"{{name}}_n","id":"7"},"values":[-3],"timestamps":[1704067200000]}
            {"metric":{"__name__":"{{name}}_ok","id":"7"},"values":[1],"timestamps":[1704067200000]}
            """));
    }

    [Test]
    public async Task Import_HivePartitions_BecomeLabels()
    {
        await DuckDbAsync($"COPY (SELECT {Noon} AS t, 1.5 AS hive, unnest(['a', 'b/c d', NULL]) AS host) TO 'hive' (FORMAT parquet, PARTITION_BY host)");

        Assert.That(await ImportAsync(Directory.GetFiles(_directory["hive"], "*.parquet", SearchOption.AllDirectories)), Is.Zero);

        IEnumerable<string?> hosts = (await StoredAsync("hive")).Split('\n').Select(line => (string?)JsonNode.Parse(line)!["metric"]!["host"]);
        Assert.That(hosts, Is.EquivalentTo(new[] { "a", "b/c d", null }));
    }

    [Test]
    public async Task Import_IntoDataDirectory_WritesTheSamples()
    {
        Assert.That(await ImportVerb.Create().Parse([_directory["all.parquet"], "--data-dir", _directory["offline"]]).InvokeAsync(), Is.Zero);

        await using var database = await Embedded.TimeSeriesDatabase.OpenAsync(_directory["offline"]);
        using Query.Results.QueryResult result = await database.QueryAsync("scalar(all_bare)", DateTimeOffset.FromUnixTimeSeconds(1_700_000_000));
        Assert.That(result.Scalar, Is.EqualTo(1.5));
    }

    [TestCase($"{Noon} AS t, 1 AS id, 1.5 AS v", "", "\"id\" could be a label or a metric")]
    [TestCase($"{Noon} AS t, {Noon} AS u, 1.5 AS v", "", "one time column, and has 2")]
    [TestCase($"{Noon} AS t, 'a' AS host", "", "no column of values")]
    [TestCase($"{Noon} AS t, [1] AS list, 1.5 AS v", "", "\"list\" has an unsupported type")]
    [TestCase($"{Noon} AS t, 'm' AS metric, 1.5 AS value, 2.5 AS v", "", "2 columns of values")]
    [TestCase($"unnest([{Noon}, NULL]) AS t, 1.5 AS v", "", "time of row 2 is null")]
    [TestCase("TIMESTAMP '2300-01-01' AS t, 1.5 AS v", "", "not within the years")]
    [TestCase($"{Noon} AS t, 9007199254740993 AS value", "", "9007199254740993 in the column \"value\" would be rounded")]
    [TestCase("1 AS t, 1.5 AS v", "t:time,v:metric", "--precision")]
    [TestCase($"{Noon} AS t, 1.5 AS v", "t:time,w:metric", "no column \"w\", only t, v")]
    [TestCase($"{Noon} AS t, 'a' AS v", "t:time,v:metric", "\"v:metric\" in --columns must be")]
    public async Task Import_AmbiguousOrInvalidFile_NamesTheProblem(string select, string columns, string message)
    {
        await DuckDbAsync($"COPY (SELECT {select}) TO 'invalid.parquet'");
        string[] options = columns == "" ? [] : ["--columns", columns];

        await Assert.ThatAsync(() => ImportAsync([_directory["invalid.parquet"], .. options]), Throws.TypeOf<IOException>().With.Message.Contains(message));
    }

    [TestCase(false, "checksum does not match")]
    [TestCase(true, "truncated")]
    public async Task Import_DamagedExport_IsRejected(bool isTruncated, string message)
    {
        byte[] bytes = await File.ReadAllBytesAsync(_directory["all.parquet"]);
        bytes[90] ^= 1;
        await File.WriteAllBytesAsync(_directory["damaged.parquet"], isTruncated ? bytes[..^20] : bytes);

        await Assert.ThatAsync(() => ImportAsync(_directory["damaged.parquet"]), Throws.TypeOf<IOException>().With.Message.Contains(message));
    }

    [Test]
    public async Task Export_Interrupted_LeavesNoFile()
    {
        using var client = new HttpClient(new TruncatingHandler()) { BaseAddress = _server.Client.BaseAddress };
        var export = new ParquetExport(client, new ExportRequest([All], null, null, ExportFormat.Lossless), new FileInfo(_directory["cut.parquet"]));

        await Assert.ThatAsync(() => export.RunAsync(CancellationToken.None), Throws.TypeOf<IOException>());

        Assert.That(export.Samples, Is.Positive);
        Assert.That(Directory.GetFiles(_directory.Path, "cut.*"), Is.Empty);
    }

    [Test]
    public async Task Import_Table_WritesTypedRows()
    {
        await DuckDbAsync($"COPY (SELECT {Noon} AS time, 7 AS id, 3 AS n, 1.234 AS f, true AS b, 'x' AS note, [1] AS list) TO 'rows.parquet'");
        string[] file = [_directory["rows.parquet"], "--db", "rows"];

        await Assert.ThatAsync(() => ImportAsync(file), Throws.TypeOf<IOException>().With.Message.Contains("--columns list:ignore"));
        await Assert.ThatAsync(() => ImportAsync([.. file, "--columns", "list:ignore"]), Throws.TypeOf<IOException>().With.Message.Contains("--timezone"));
        Assert.That(await ImportAsync([.. file, "--columns", "list:ignore", "--timezone", "+01:00"]), Is.Zero);

        string stored = await _server.Client.GetStringAsync("/api/v1/export?format=lp&db=rows");
        Assert.That(stored.Split(' ', ',', '\n'), Is.SupersetOf(new[] { "rows", "id=7", "n=3i", "f=1.234", "b=true", "note=\"x\"", "1704106800000001000" }));
    }

    private Task<int> ImportAsync(params string[] arguments) =>
        ImportVerb.Create().Parse([.. arguments, "--to", Address]).InvokeAsync(new() { EnableDefaultExceptionHandler = false });

    private Task<int> ExportAsync(string file, params string[] arguments) =>
        ExportVerb.Create().Parse([_directory[file], .. arguments, "--server", Address]).InvokeAsync(new() { EnableDefaultExceptionHandler = false });

    private async Task<string> StoredAsync(string selector)
    {
        string lines = await _server.Client.GetStringAsync($"/api/v1/export?lossless=true&match[]={Uri.EscapeDataString(selector)}");
        return string.Join('\n', lines.Split('\n', StringSplitOptions.RemoveEmptyEntries).Order(StringComparer.Ordinal));
    }

    private async Task<string> DuckDbAsync(string sql)
    {
        string program = PeerProcess.TryFind("duckdb", out string? path) ? path : throw new IgnoreException("duckdb is not installed.");
        var start = new ProcessStartInfo(program, ["-list", "-noheader", "-c", $"SET autoinstall_known_extensions = false; {sql}"])
        {
            WorkingDirectory = _directory.Path,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["TZ"] = "UTC" },
        };
        using Process process = Process.Start(start)!;
        string[] output = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        Assert.That(process.ExitCode, Is.Zero, output[1]);
        return output[0].Trim();
    }

    private sealed class TruncatingHandler() : DelegatingHandler(new SocketsHttpHandler())
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            using HttpResponseMessage response = await base.SendAsync(request, cancellationToken);
            byte[] body = await response.Content.ReadAsByteArrayAsync(cancellationToken);
            return new HttpResponseMessage(HttpStatusCode.OK) { Content = new ByteArrayContent(body[..^5]) };
        }
    }
}
