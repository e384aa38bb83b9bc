using System.Diagnostics;
using System.IO.Compression;
using System.Text.Json;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Tool.Exporting;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.Exporting;

/// <summary>Exports from one real server, and imports into another.</summary>
[NonParallelizable] // the progress display is exclusive
public sealed class RoundTripTests
{
    private TemporaryDirectory _directory = null!;
    private ServerProcess _source = null!;
    private ServerProcess _target = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _directory = new TemporaryDirectory();
        ServerProcess[] servers = await Task.WhenAll(ServerProcess.StartAsync(_directory["source"]), ServerProcess.StartAsync(_directory["target"]));
        (_source, _target) = (servers[0], servers[1]);
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _source.DisposeAsync();
        await _target.DisposeAsync();
        _directory.Dispose();
    }

    [Test]
    public async Task Csv_TextLikeFormulas_IsEscapedAndRestored()
    {
        await WriteAsync("1", [.. ((string[])["=1+1", "+Inf", "-5", "@a", "'=b", "''-c", "'d", "\te"]).Select(text => ("sheet", "m", "=name", text))]);

        Assert.That(await ExportAsync("a.csv", "--match", "{db='sheet'}"), Is.Zero);
        await File.WriteAllTextAsync(_directory["plain.csv"], await _source.Client.GetStringAsync("/api/v1/export/csv?match[]={db='sheet'}"));
        await ImportAsync("a.csv");
        await ImportAsync("plain.csv");

        Assert.That(await File.ReadAllLinesAsync(_directory["a.csv"]), Has.Length.EqualTo(9).And.All.StartsWith("'"));
        Assert.That(await File.ReadAllLinesAsync(_directory["plain.csv"]), Has.One.StartsWith("=1+1,"));
        Assert.That(await StoredAsync(_target, "sheet"), Is.EquivalentTo(await StoredAsync(_source, "sheet")));
    }

    [TestCase("crlf", "l", "a\r\nb")]
    [TestCase("blank", " l", "a")]
    [TestCase("reserved", "__value__", "a")]
    public async Task Csv_LabelThatAnImportWouldChange_ExitsWith1(string database, string name, string value)
    {
        await WriteAsync("1", (database, "m", name, value));

        Assert.That(await ExportAsync("changed.csv", "--match", $"{{db='{database}'}}"), Is.EqualTo(1));
    }

    [Test]
    public async Task Lines_RandomNames_AreRestored()
    {
        var random = new Random(1);
        string Next() => random.GetString("aaabbé\\\\ ,=\"#\n\r\t", random.Next(1, 4));
        await WriteAsync("1", [.. Enumerable.Range(0, 400).Select(_ => ("odd", Next(), Next(), Next()))]);
        await WriteAsync("\"Infinity\"", ("odd", "infinite", "l", "a"));

        Assert.That(await ExportAsync("odd.lp", "--db", "odd"), Is.Zero);
        await ImportAsync("odd.lp");

        Assert.That(await StoredAsync(_target, "odd"), Is.EquivalentTo(await StoredAsync(_source, "odd")));
    }

    [Test]
    public async Task Lines_DatabaseThatNoCommentCanName_ExitsWith1()
    {
        await WriteAsync("1", (" padded", "m", "l", "a"));

        Assert.That(await ExportAsync("padded.lp", "--db", " padded"), Is.EqualTo(1));
    }

    [TestCase("json", 301)]
    [TestCase("csv", 302)]
    [TestCase("victoriametrics", 303)]
    [TestCase("parquet", 304)]
    public async Task Series_StringsAndWideIntegers_AreRestored(string format, int second)
    {
        string database = $"all_{format}";
        await PostAsync($"/write?db={database}&precision=ns", $"m,db=x,t=a\\ b f=0.5,n=9007199254740993i {second}000000000");
        await PostAsync($"/write?db={database}&precision=ns", $"m,only=1 s=\"a,\\\"\r\n\\\\\",e=\"\" {second}000000001");
        await PostAsync($"/write?db={database}&precision=ns&rp=year", $"m,only=1 s=\"other\" {second}000000001");

        Assert.That(await ExportAsync(database, "--format", format, "--start", $"{second}", "--end", $"{second}"), Is.Zero);
        await ImportAsync(database);

        string query = $"/query?db={database}&q=SELECT f, n, s, e, t, only FROM m; SELECT s FROM year.m";
        Assert.That(await _target.Client.GetStringAsync(query), Is.EqualTo(await _source.Client.GetStringAsync(query)).And.Contain("other"));
    }

    [TestCase("json", 400_000)]
    [TestCase("csv", 500_000)]
    [TestCase("victoriametrics", 600_000)]
    [TestCase("parquet", 700_000)]
    public async Task Series_Tables_AreRestoredWithTheirColumnsTypesAndPolicies(string format, int second)
    {
        string database = $"tables_{format}";
        await PostAsync($"/query?q=CREATE DATABASE {database} WITH NAME raw; CREATE RETENTION POLICY year ON {database} DURATION INF REPLICATION 1", "");
        await PostAsync($"/write?db={database}&precision=s", $"old n=1i {second}");
        await PostAsync($"/query?q=ALTER RETENTION POLICY year ON {database} DEFAULT", "");
        await PostAsync($"/write?db={database}&precision=s", $"""
            door,room=hall,db=x count=3i,locked=true,size=7u,celsius=1.5 {second}
            net_rx bytes=1i {second}
            net rx_bytes=true {second}
            changed v=true {second}
            changed v=2i {second + 7200}
            """);

        Assert.That(await ExportAsync(database, "--format", format, "--start", $"{second}", "--end", $"{second + 7200}"), Is.Zero);
        await ImportAsync(database);

        string statements = $"/query?db={database}&q=SELECT * FROM /./; SELECT * FROM raw.old; SELECT v::boolean FROM changed; SHOW FIELD KEYS; SHOW TAG KEYS; "
            + "SHOW RETENTION POLICIES";
        string sql = $"/api/v3/query_sql?db={database}&format=csv&q=SELECT room, db, count, locked, size FROM door";
        Assert.That(await _target.Client.GetStringAsync(statements), Is.EqualTo(await _source.Client.GetStringAsync(statements)));
        Assert.That(await _target.Client.GetStringAsync(sql), Does.Contain("hall,x,3,true,7"));
    }

    [Test]
    public async Task Series_IntegerThatOnlyLineProtocolKeepsExact_ExitsWith1()
    {
        await PostAsync("/write?db=rounded&precision=s", "m v=0.5 800000\nm v=9007199254740993i 810000");

        Assert.That(await ExportAsync("rounded", "--start", "800000", "--end", "810000"), Is.EqualTo(1));
    }

    [TestCase("csv", ExpectedResult = 1)]
    [TestCase("victoriametrics", ExpectedResult = 1)]
    [TestCase("json", ExpectedResult = 0)]
    public async Task<int> Series_RowsANanosecondApart_ExitsWith1IfTheFormatHasMilliseconds(string format)
    {
        await PostAsync("/write?db=close&precision=ns", "event v=1 900000000000001\nevent v=2 900000000000002");

        return await ExportAsync("close", "--format", format, "--start", "900000", "--end", "900001");
    }

    [Test]
    public async Task Series_WideIntegerThatWasOverwritten_StaysOverwritten()
    {
        await PostAsync("/write?db=corrected&precision=s", "m n=9007199254740993i 305");
        await PostAsync("/write?db=corrected&precision=s", "m n=7i 305");

        Assert.That(await ExportAsync("corrected.jsonl", "--start", "305", "--end", "305"), Is.Zero);
        await ImportAsync("corrected.jsonl");

        Assert.That(await _target.Client.GetStringAsync("/query?db=corrected&epoch=s&q=SELECT n FROM m"), Does.Contain("[[305,7]]"));
    }

    [TestCase("inUrl", "m value=1 1700000000\n", "?db=inUrl")]
    [TestCase("textInUrl", "m 1 1700000000\n", "?db=textInUrl")]
    [TestCase("option", "m 1 1700000000\n", " --db option")]
    [TestCase("moved", "m 1 1700000000\nm 2 1700000000\n", " --db moved --duplicates keep")]
    public async Task Import_Database_IsHonored(string database, string text, string suffix)
    {
        await File.WriteAllTextAsync(_directory[database], text);

        await ImportVerb.Create().Parse([_directory[database], .. $"--to {_target.Client.BaseAddress}{suffix}".Split(' ')]).InvokeAsync();

        Assert.That(await StoredAsync(_target, database), Has.Length.EqualTo(1));
    }

    [TestCase("", true)]
    [TestCase("--metrics-only", false)]
    public async Task Json_WithMatch_HasTypedLinesUnlessDeclined(string option, bool hasTyped)
    {
        await PostAsync("/write?db=matched&precision=s", "door state=\"open\",n=9007199254740993i 300\n");

        Assert.That(await ExportAsync("matched", ["--match", "{db='matched'}", .. option.Split(' ', StringSplitOptions.RemoveEmptyEntries)]), Is.Zero);

        string[] lines = await File.ReadAllLinesAsync(_directory["matched"]);
        Assert.That(lines, Has.Length.EqualTo(hasTyped ? 4 : 1).And.Exactly(hasTyped ? 3 : 0).Contain("\"values\":[]"));
    }

    [TestCase("query 1 --server URL?db=a", "The parameters in the URL of --server are ignored")]
    [TestCase("query 1 --server URL --end 5", "--end is ignored")]
    [TestCase("query 1 --server URL --start 1 --end 9 --at 5", "--at is ignored")]
    [TestCase("generate --hosts 1 --points 1 --out DIR/unused.lp --tenant a", "--tenant is ignored")]
    [TestCase("backup DIR/target DIR/unused --server URL --sse AES256", "--sse is ignored")]
    public async Task Verb_OptionWithoutEffect_SucceedsWithANotice(string command, string notice)
    {
        IEnumerable<string> arguments = command.Split(' ').Select(argument => argument
            .Replace("URL", $"{_target.Client.BaseAddress}", StringComparison.Ordinal).Replace("DIR", _directory.Path, StringComparison.Ordinal));

        Assert.That(await RunToolAsync(arguments, input: []), Does.StartWith("0 ").And.Contain(notice));
    }

    [Test]
    public async Task Import_CompressedInputWithoutTemporaryDirectory_IsStored()
    {
        using var input = new MemoryStream();
        await using (var gzip = new GZipStream(input, CompressionLevel.Fastest))
        {
            gzip.Write("# CONTEXT-DATABASE:piped\nm value=1 1700000000\n"u8);
        }

        Assert.That(await RunToolAsync(["import", "-", "--to", $"{_target.Client.BaseAddress}"], input.ToArray()), Does.StartWith("0 "));
        Assert.That(await StoredAsync(_target, "piped"), Has.Length.EqualTo(1));
    }

    [Test]
    public async Task Lines_SharedMetricNameLongStringsAndEarlyTimes_AreRestored()
    {
        string text = new('x', 600_000);
        await PostAsync("/write?db=fields&precision=ns", $"net_rx value=2 1700000000\nnet rx=1 1700000000\nz a=\"{text}\" 1\nz b=\"{text}\" 1\n");

        Assert.That(await ExportAsync("fields.lp", "--db", "fields"), Is.Zero);
        await ImportAsync("fields.lp");

        const string query = "/query?db=fields&q=SELECT * FROM /./";
        Assert.That(await StoredAsync(_target, "fields"), Is.EquivalentTo(await StoredAsync(_source, "fields")));
        Assert.That(await _target.Client.GetStringAsync(query), Is.EqualTo(await _source.Client.GetStringAsync(query)));
    }

    [Test]
    public async Task Series_TypedFields_AreReported([Values("json", "csv", "victoriametrics", "parquet")] string format)
    {
        await PostAsync("/query?q=CREATE DATABASE typed WITH NAME year", "");
        await PostAsync("/write?db=typed&precision=s", "tür state=\"open\",n=9007199254740993i 150\nplain value=1 150\nlater n=1i 152\n");

        ExportWarnings warnings = await ExportWarnings.ReadAsync(
            new ExportDownload(_source.Client, new FileInfo(_directory["typed"])), [new("match[]", "{db='typed'}"), new("end", "151")], CancellationToken.None);

        Assert.That(await ExportAsync("typed", "--format", format, "--start", "149", "--end", "151"), Is.Zero);
        Assert.That(await ExportAsync("typed", "--format", format, "--start", "200", "--end", "201"), Is.Zero);
        Assert.That(warnings.Sentences, Is.EqualTo((string[])
        [
            "String fields omitted: 1; use --format lp. Examples: typed.tür.state",
            "Fields whose integers of 2^53 or more are rounded: 1; use --format lp. Examples: typed.tür.n",
            "Fields exported as float metrics, with InfluxQL's names and types omitted: 1; use --format lp. Examples: typed.tür.n",
            "Retention policies whose definitions are omitted: 1; use --format lp. Examples: typed.year",
        ]));
    }

    [Test]
    public async Task Series_AWideIntegerAfterAString_IsReported()
    {
        await PostAsync("/write?db=mixed&precision=s", "m v=\"first\" 100\nm v=9007199254740993i 101\n");

        ExportWarnings warnings = await ExportWarnings.ReadAsync(
            new ExportDownload(_source.Client, new FileInfo(_directory["mixed"])), [new("match[]", "{db='mixed'}")], CancellationToken.None);

        Assert.That(warnings.Sentences, Does.Contain("Fields whose integers of 2^53 or more are rounded: 1; use --format lp. Examples: mixed.m.v"));
    }

    [TestCase("wide", "9007199254740993i", true)]
    [TestCase("shadowed", "9007199254740993i \"on\"", true)]
    [TestCase("replaced", "9007199254740993i 5i", false)]
    [TestCase("replaced_beneath", "9007199254740993i \"on\" 5i", false)]
    [TestCase("wide_again", "9007199254740993i 5i \"on\" 9007199254740995i", true)]
    public async Task Series_ValuesAtOneTime_AreReportedAsRoundedIfTheLastNumberIsWide(string database, string values, bool isRounded)
    {
        foreach (string value in values.Split(' '))
        {
            await PostAsync($"/write?db={database}&precision=s", $"m v={value} 100\n");
        }

        Assert.That(await IsReportedAsync("false"), Is.EqualTo(isRounded));
        Assert.That(await IsReportedAsync("true"), Is.EqualTo(isRounded && values.Contains('"', StringComparison.Ordinal)), "A plain integer is exported.");

        async Task<bool> IsReportedAsync(string typed)
        {
            using HttpResponseMessage response = await _source.Client.GetAsync($"/api/v1/export?match[]={{db='{database}'}}&typed={typed}");
            return response.EnsureSuccessStatusCode().Headers.GetValues("X-Tsdb-Omitted").Single().Contains("\"roundedFields\":1", StringComparison.Ordinal);
        }
    }

    [Test]
    public async Task Lines_DurationsAndContinuousQueries_AreReported()
    {
        await PostAsync("/query?q=CREATE DATABASE defined WITH DURATION 1w NAME week", "");
        await PostAsync("/query?q=CREATE CONTINUOUS QUERY hourly ON defined BEGIN SELECT max(v) INTO h FROM m GROUP BY time(1h) END", "");

        Assert.That(await ExportAsync("defined.lp", "--db", "defined"), Is.Zero);

        Assert.That(await File.ReadAllTextAsync(_directory["defined.lp"]), Does.Match("# Durations.*defined.week\n# Continuous.*defined.hourly\n"));
    }

    [Test]
    public async Task Lines_UnrecordedFieldsAndSharedPolicies_AreReported()
    {
        await WriteAsync("1", ("earlier", "m_f", "l", "a"));
        await PostAsync("/query?q=CREATE DATABASE earlier WITH NAME week", "");

        await ExportAsync("earlier.lp", "--db", "earlier");

        Assert.That(await File.ReadAllTextAsync(_directory["earlier.lp"]), Does.Match("# Databases whose.*earlier\n# Metrics without.*earlier.m_f\n"));
    }

    [Test]
    public async Task Import_PolicyWithoutLines_StaysInItsDatabase()
    {
        await File.WriteAllTextAsync(_directory["two.lp"], "# CONTEXT-DATABASE:one\n# CONTEXT-RETENTION-POLICY:week\n# CONTEXT-DATABASE:two\nm v=2\n");

        await ImportAsync("two.lp");

        Assert.That(await _target.Client.GetStringAsync("/query?q=SHOW RETENTION POLICIES ON two"), Does.Contain("autogen").And.Not.Contain("week"));
    }

    [TestCase("json", "[\"stale\"]")]
    [TestCase("victoriametrics", "[null]")]
    public async Task Json_StalenessMarker_IsRequested(string format, string values)
    {
        await WriteAsync("null", ("ended", "m", "l", "a"));

        await ExportAsync("ended", "--format", format, "--match", "{db='ended'}");

        Assert.That(await File.ReadAllTextAsync(_directory["ended"]), Does.Contain(values));
    }

    // Concurrently, the short request would overtake the long one.
    [TestCase("lp", "# CONTEXT-DATABASE:lp\n", "m value=N 1700000000")]
    [TestCase("prom", "", "m{db=\"prom\"} N 1700000000")]
    [TestCase("csv", "__name__,db,__value__,__timestamp__\n", "m,csv,N,1700000000")]
    [TestCase("flux", "#datatype measurement,double,dateTime\nm,value,time\n", "m,N,1700000000")]
    [TestCase("json", "", """{"metric":{"__name__":"m","db":"json"},"values":[N],"timestamps":[1700000000]}""")]
    public async Task Import_CorrectionInALaterRequest_IsKept(string format, string header, string line)
    {
        string Lines(IEnumerable<int> values) => header + string.Concat(values.Select(n => line.Replace("N", $"{n}", StringComparison.Ordinal) + "\n"));
        await File.WriteAllTextAsync(_directory["long"], Lines(Enumerable.Range(0, 20_000)));
        await File.WriteAllTextAsync(_directory["short"], Lines([-1, -2]));

        string[] database = format == "flux" ? ["--db", format] : []; // the other formats name it themselves
        await ImportAsync("long", [_directory["short"], "--connections", "4", "--lines-per-request", "20000", .. database]);

        Assert.That((await StoredAsync(_target, format)).Single(), Does.Contain("\"values\":[-2]"));
    }

    private static async Task<string[]> StoredAsync(ServerProcess server, string database) =>
        (await server.Client.GetStringAsync($"/api/v1/export?lossless=true&match[]={{db='{database}'}}")).Split('\n', StringSplitOptions.RemoveEmptyEntries);

    private Task WriteAsync(string value, params (string Database, string Metric, string Name, string Value)[] series) => PostAsync(
        "/api/v1/import",
        string.Concat(
            from one in series
            let labels = new Dictionary<string, string> { ["db"] = one.Database, ["__name__"] = one.Metric, [one.Name] = one.Value }
            select $$"""{"metric":{{JsonSerializer.Serialize(labels)}},"values":[{{value}}],"timestamps":[1700000000000]}""" + "\n"));

    private async Task PostAsync(string path, string text)
    {
        using var body = new StringContent(text);
        using HttpResponseMessage response = await _source.Client.PostAsync(path, body);
        Assert.That(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
    }

    // Runs the tool without a temporary directory, and returns its exit code and standard error.
    private async Task<string> RunToolAsync(IEnumerable<string> arguments, byte[] input)
    {
        using Process tool = Process.Start(new ProcessStartInfo("dotnet", [Path.Combine(AppContext.BaseDirectory, "tsdb.dll"), .. arguments])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["TMPDIR"] = _directory["missing"], ["XDG_DATA_HOME"] = _directory["state"] },
        })!;
        await tool.StandardInput.BaseStream.WriteAsync(input);
        tool.StandardInput.Close();
        string[] output = await Task.WhenAll(tool.StandardError.ReadToEndAsync(), tool.StandardOutput.ReadToEndAsync());
        await tool.WaitForExitAsync();
        return $"{tool.ExitCode} {output[0]}";
    }

    private async Task ImportAsync(string file, params string[] arguments) =>
        Assert.That(await ImportVerb.Create().Parse([_directory[file], .. arguments, "--to", $"{_target.Client.BaseAddress}"]).InvokeAsync(), Is.Zero);

    private Task<int> ExportAsync(string file, params string[] arguments) => ExportVerb.Create()
        .Parse([_directory[file], .. arguments, "--server", $"{_source.Client.BaseAddress}"]).InvokeAsync(new() { EnableDefaultExceptionHandler = false });
}
