using Parquet;
using Parquet.Serialization;
using Tsdb.Import.Columnar;
using Tsdb.Import.Lines;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Tool.Sending;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.Columnar;

/// <summary>How the types of Parquet become fields, and what happens to the files that lie beside Parquet or are named like it.</summary>
[NonParallelizable] // the progress display is exclusive
public sealed class ParquetTypeTests
{
    private const string Files = """
        import os, pyarrow.feather
        from decimal import Decimal
        def write(name, options={}, **columns):
            rows = len(next(iter(columns.values())))
            pq.write_table(pa.table({"time": pa.array(range(rows), pa.timestamp("s", "UTC")), **columns}), f"{name}.parquet", **options)

        write("flags", dict(use_dictionary=False, column_encoding={"ok": "RLE"}), ok=[row % 4 > 0 for row in range(2100)])
        write("counter", octets=pa.array([7, 2**53 + 1, 2**64 - 1], pa.uint64()))
        write("late", octets=pa.array([None] * 40_000 + [7, 2**53 + 1], pa.int64()), other=[1.5] * 40_002)
        write("continued", octets=pa.array([7], pa.uint64()), state=["1.50"])
        for name in "ledger", "rounded":
            write(name, amount=pa.array([Decimal("1.5"), Decimal("0.1234567890123456789")], pa.decimal128(38, 30)))
        write("last", dict(row_group_size=10_000), amount=pa.array([1] * 60_000 + [10**25 + 1], pa.decimal128(38, 0)))
        write("gaps", level=[float("nan"), 1.0], other=[1.5, 2.5])
        pq.write_table(pa.table({"v": pa.nulls(12_000_000, pa.float64())}), "huge.parquet", row_group_size=10**8)
        write("roof", power=[1.5, 2.5])
        write("garage", power=[10.5, 20.5])
        write("single", level=pa.array([21.1], pa.float32()))
        write("twins", **{"a b": [[1]], "a_b": [[2]], "v": [1.5]})
        write("unread", v=[1.5], Text=pa.array([b"\xff"]).view(pa.string()))
        for name in "arrow.parquet", "arrow.feather":
            pyarrow.feather.write_feather(pa.table({"v": [1.5]}), name)

        os.mkdir("job")
        write("job/part-0", v=pa.array([], pa.int32()))
        write("job/part-1", v=[5])
        pq.write_metadata(pq.read_schema("job/part-1.parquet"), "job/_common_metadata")
        for name, text in ("_SUCCESS", ""), ("_committed_42", '{"added":[]}'), (".part-1.parquet.crc", "crc\0"):
            with open(f"job/{name}", "w") as file:
                file.write(text)
        """;

    private TemporaryDirectory _directory = null!;
    private ServerProcess _server = null!;

    private string Address => _server.Client.BaseAddress!.ToString();

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _directory = new TemporaryDirectory();
        _server = await ServerProcess.StartAsync(_directory["data"], "--http-max-total-request-bytes", "128MiB");
        await PyArrow.RunAsync(_directory.Path, Files);
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _server.DisposeAsync();
        _directory.Dispose();
    }

    [TestCase("flags", "", "SELECT count(ok), count(*) FILTER (WHERE ok) FROM flags", "2100,1575")]
    [TestCase("counter", "", "SELECT octets FROM counter ORDER BY time", "7 9007199254740993 18446744073709551615")]
    [TestCase("late", "", "SELECT octets FROM late WHERE octets > 0 ORDER BY time", "7 9007199254740993")]
    [TestCase("ledger", "amount:string", "SELECT amount FROM ledger ORDER BY time", "1.5 0.1234567890123456789")]
    [TestCase("rounded", "amount:float", "SELECT amount FROM rounded ORDER BY time", "1.5 0.12345678901234568")]
    [TestCase("gaps", "", "SELECT count(level), count(*) FROM gaps", "1,2")]
    [TestCase("gaps", "level:field", "SELECT count(level), count(*) FROM gaps", "1,2")]
    [TestCase("single", "", "SELECT level FROM single", "21.100000381469727")]
    [TestCase("unread", "3:ignore", "SELECT v FROM unread", "1.5")]
    public async Task Import_Table_IsReadExactlyBySql(string name, string columns, string sql, string expected)
    {
        string[] options = columns == "" ? [] : ["--columns", columns];

        Assert.That(await ImportAsync([_directory[$"{name}.parquet"], "--db", name, "--measurement", name, .. options]), Is.Zero);

        string csv = await _server.Client.GetStringAsync($"/api/v3/query_sql?db={name}&format=csv&q={Uri.EscapeDataString(sql)}");
        Assert.That(string.Join(' ', csv.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)[1..]), Is.EqualTo(expected));
    }

    [TestCase("counter", "", 200, "counter octets=18446744073709551615u 2000000000")]
    [TestCase("gaps", "level:float", 200, "gaps other=1.5 0")]
    [TestCase("gaps", "", 200, "gaps other=1.5 0")]
    [TestCase("twins", "", 400, "Specify columns=a_b:ignore,a_b_2:ignore")]
    [TestCase("unread", "", 400, "has a string that is not UTF-8")]
    [TestCase("huge", "", 413, "Http:MaxTotalRequestBytes")]
    public async Task Upload_File_IsStoredOrSaysWhyNot(string name, string columns, int status, string expected)
    {
        string database = $"upload{TestContext.CurrentContext.Test.ID}";
        using var file = new ByteArrayContent(await File.ReadAllBytesAsync(_directory[$"{name}.parquet"]));

        using HttpResponseMessage response = await _server.Client.PostAsync($"/api/v1/import/table?db={database}&measurement={name}&columns={columns}", file);

        Assert.That(status == 200 ? await StoredAsync(database) : await response.Content.ReadAsStringAsync(), Does.Contain(expected));
        Assert.That((int)response.StatusCode, Is.EqualTo(status));
    }

    [Test]
    public async Task Import_FieldsStoredWithOtherTypes_KeepThem()
    {
        using var line = new StringContent("continued octets=1i,state=2.5 5");
        (await _server.Client.PostAsync("/write?db=continued", line)).EnsureSuccessStatusCode();

        Assert.That(await ImportAsync(_directory["continued.parquet"], "--db", "continued"), Is.Zero);

        Assert.That(await StoredAsync("continued"), Does.Contain("octets=7i").And.Contain("state=1.5 "));
    }

    [TestCase("ledger", true, "The role string keeps them, and float rounds them. Use --columns amount:string or")]
    [TestCase("ledger", false, "the decimal 0.1234567890123456789 in the column \"amount\" would be rounded")]
    [TestCase("last", true, "The decimal 10000000000000000000000001 in the column \"amount\"")]
    public async Task Import_ValueThatWouldChange_NamesItsColumnAndStoresNothing(string name, bool isTable, string expected)
    {
        await using var target = new HttpTarget(_server.Client, _server.Client.BaseAddress!, connections: 1, new SendStats()) { OwnsClient = false };
        Dictionary<string, string> parameters = isTable ? new() { ["db"] = "changed", ["measurement"] = "changed" } : [];
        var import = new LineImport(target, specifiedUnit: null, linesPerRequest: 10, _ => { }) { Parameters = parameters };
        await using FileStream file = File.OpenRead(_directory[$"{name}.parquet"]);

        IOException? failure = await Assert.CatchAsync<IOException>(() => import.ReadAsync(file, file.Name, progress: null, CancellationToken.None));

        await import.CompleteAsync();
        Assert.That(failure!.Message, Does.Contain(expected));
        Assert.That(await _server.Client.GetStringAsync("/api/v1/label/db/values"), Does.Not.Contain("changed"));
    }

    [TestCase("ledger", "amount:field")]
    public async Task Import_RoleThatStatesNoType_DoesNotAllowAValueToChange(string name, string columns)
    {
        IOException? failure = await Assert.CatchAsync<IOException>(
            () => ImportAsync(_directory[$"{name}.parquet"], "--db", "untyped", "--measurement", name, "--columns", columns));

        Assert.That(failure!.Message, Does.Contain(columns.Replace(":field", ":float", StringComparison.Ordinal)));
    }

    [Test]
    public async Task Import_FloatsIntoADatabase_AreATableForEachFile()
    {
        Assert.That(await ImportAsync(_directory["roof.parquet"], "--db", "solar", "--dry-run"), Is.Zero);
        Assert.That(await ImportAsync(_directory["roof.parquet"], _directory["garage.parquet"], "--db", "solar"), Is.Zero);

        Assert.That(await StoredAsync("solar"), Does.Contain("roof power=1.5 0\n").And.Contain("garage power=10.5 0\n"));
    }

    [Test]
    public async Task Import_LongDecimalStatedAsMetric_IsRounded()
    {
        Assert.That(await ImportAsync(_directory["ledger.parquet"], "--db", "stated", "--columns", "time:time,amount:metric"), Is.Zero);

        Assert.That(await StoredAsync("stated"), Does.Contain("=0.12345678901234568 1000000000\n"));
    }

    [Test]
    public async Task Import_OutputOfAJob_SkipsItsMarkersAndEmptyParts()
    {
        string[] files = [.. Directory.GetFiles(_directory["job"]).Order(StringComparer.Ordinal)];

        Assert.That(await ImportAsync([.. files, "--db", "job", "--measurement", "job"]), Is.Zero);

        Assert.That(await StoredAsync("job"), Does.Contain("job v=5i 0\n"));
    }

    [TestCase("arrow.parquet", "v:float", "it is an Arrow IPC (Feather) file")]
    [TestCase("arrow.feather", "v:float", "it is an Arrow IPC (Feather) file")]
    [TestCase("twins.parquet", "a b:ignore", "--columns a_b_2:ignore")]
    [TestCase("unread.parquet", "text:ignore,Text:string", "the column \"Text\" has a string that is not UTF-8")]
    public async Task Import_UnreadableFile_SaysWhy(string name, string columns, string message) =>
        await Assert.ThatAsync(
            () => ImportAsync(_directory[name], "--db", "none", "--columns", columns), Throws.TypeOf<IOException>().With.Message.Contains(message));

    // Parquet.Net writes LZ4 without Hadoop's framing.
    [Test]
    public async Task Read_FileOfParquetNet_HasItsValues(
        [Values(CompressionMethod.None, CompressionMethod.Gzip, CompressionMethod.Brotli, CompressionMethod.LZ4)] CompressionMethod codec)
    {
        Reading[] rows = [.. Enumerable.Range(0, 300).Select(i => new Reading(i * i * -77L, i % 7 == 0 ? null : i / 8m, $"h{i % 3}", i % 5 == 0))];
        using var file = new MemoryStream();
        await ParquetSerializer.SerializeAsync(rows, file, new ParquetOptions { CompressionMethod = codec });

        var memory = new PassMemory(reserve: null);
        var footer = ParquetFooter.Read(file, memory);
        ColumnReader reader = footer.ReadGroups(file, memory, CancellationToken.None).Single();

        Assert.That(reader.ReadValues(footer.Columns[0]), Is.EqualTo(rows.Select(row => (double)row.Count)));
        Assert.That(reader.ReadValues(footer.Columns[1]), Is.EqualTo(rows.Select(row => (double?)row.Price)));
        Assert.That(reader.ReadTexts(footer.Columns[2]), Is.EqualTo(rows.Select(row => row.Host)));
        Assert.That(reader.ReadValues(footer.Columns[3]), Is.EqualTo(rows.Select(row => row.IsOpen ? 1 : 0)));
    }

    private Task<int> ImportAsync(params string[] arguments) =>
        ImportVerb.Create().Parse([.. arguments, "--to", Address]).InvokeAsync(new() { EnableDefaultExceptionHandler = false });

    private Task<string> StoredAsync(string database) => _server.Client.GetStringAsync($"/api/v1/export?format=lp&db={database}");

    private sealed record Reading(long Count, decimal? Price, string Host, bool IsOpen);
}
