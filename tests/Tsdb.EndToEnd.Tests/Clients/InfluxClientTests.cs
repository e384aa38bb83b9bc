using System.Globalization;
using Tsdb.Testing.Files;

namespace Tsdb.EndToEnd.Tests.Clients;

/// <summary>Tests the InfluxDB 1 command-line client, if it is installed (Debian: influxdb-client).</summary>
public sealed class InfluxClientTests
{
    private readonly TemporaryDirectory _directory = new();

    [OneTimeTearDown]
    public void DeleteDirectory() => _directory.Dispose();

    [Test]
    public async Task Import_FileWithInvalidLine_WritesValidLinesAndReportsLineNumber()
    {
        File.WriteAllText(_directory["import.txt"], """
            # DDL
            CREATE DATABASE probe
            # DML
            # CONTEXT-DATABASE: probe
            imported,host=a value=1 1700000000000000000
            imported,host=b value=2.5,busy=true 1700000000000000000
            bad line here
            imported,host=c value=3i 1700000001000000000

            """);
        (int exitCode, string output) = await RunAsync("-import", "-path", _directory["import.txt"], "-precision", "ns");

        Assert.That((exitCode, output), Is.EqualTo((1, output)), "The client counts a partial write as a failure.");
        Assert.That(output, Does.Contain("partial write: 1 of 4 lines rejected, 4 samples written; line 5: "));
        Assert.That(await SharedServer.Server.QueryNumberAsync("count({__name__=~\"imported.*\"})", 1_700_000_002), Is.EqualTo(4));
        Assert.That(await SharedServer.Server.QueryNumberAsync("sum(imported)", 1_700_000_002), Is.EqualTo(6.5));
    }

    [TestCase("INSERT inserted value=4 1700000002000000000", "ns")]
    [TestCase("INSERT inserted value=4 1700000002000", "ms")]
    [TestCase("INSERT inserted value=4 1700000002", "s")]
    public async Task Insert_AnyPrecision_WritesTheSample(string statement, string precision)
    {
        (int exitCode, string output) = await RunAsync("-database", "probe", "-precision", precision, "-execute", statement);
        Assert.That((exitCode, output), Is.EqualTo((0, "")));
        Assert.That(await SharedServer.Server.QueryNumberAsync("timestamp(inserted)", 1_700_000_003), Is.EqualTo(1_700_000_002));
    }

    [Test]
    public async Task Insert_InvalidLine_PrintsReason()
    {
        (_, string output) = await RunAsync("-database", "probe", "-execute", "INSERT inserted value=");
        Assert.That(output, Does.Contain("unable to parse: 1 of 1 lines rejected; line 1: a field value must be"));
    }

    [Test]
    public async Task Show_Databases_ListsThem()
    {
        (int exitCode, string output) = await RunAsync("-execute", "SHOW DATABASES");
        Assert.That((exitCode, output), Is.EqualTo((0, output)));
        Assert.That(output.Split('\n'), Does.Contain("tsdb"));
    }

    [TestCase("column", "name: door\ntags: room=hall\ntime                count state\n----                ----- -----\n1700000000000000000 3     ajar")]
    [TestCase("csv", "name,tags,time,count,state\ndoor,room=hall,1700000000000000000,3,ajar")]
    [TestCase("json", """{"results":[{"series":[{"name":"door","tags":{"room":"hall"},"columns":["time","count","state"],"values":[[1700000000000000000,3,""")]
    public async Task Select_AnyFormat_PrintsRows(string format, string rows)
    {
        await RunAsync("-database", "rooms", "-execute", "INSERT door,room=hall state=\"ajar\",count=3i 1700000000000000000");

        (int exitCode, string output) = await RunAsync("-format", format, "-execute", "USE rooms.autogen\nSELECT * FROM door GROUP BY *");

        Assert.That((exitCode, output), Is.EqualTo((0, output)));
        Assert.That(output, Does.Contain(rows));
    }

    [Test]
    public async Task Select_UnknownDatabase_PrintsReason()
    {
        (int exitCode, string output) = await RunAsync("-database", "missing", "-execute", "SELECT * FROM door");
        Assert.That((exitCode, output.Contains("database not found: missing", StringComparison.Ordinal)), Is.EqualTo((1, true)), output);
    }

    // Returns the exit code, and the client's stdout followed by stderr.
    private async Task<(int ExitCode, string Output)> RunAsync(params string[] arguments)
    {
        ClientProgram.Require("influx");
        Uri url = SharedServer.Server.Client.BaseAddress!;
        string[] all = ["-host", url.Host, "-port", url.Port.ToString(CultureInfo.InvariantCulture), .. arguments];
        return await ClientProgram.RunAsync(_directory.Path, ClientProgram.PathOf("influx"), all);
    }
}
