using System.Text;
using Tsdb.Ingest.Tests.Testing;

namespace Tsdb.Ingest.Tests.LineProtocol;

/// <summary>Line protocol files as produced by editors and database exports, and files in other formats.</summary>
public sealed class OrdinaryFilesTests
{
    private const string Dump = """
        # INFLUXDB EXPORT: 1677-09-21T00:12:43Z - 2262-04-11T23:47:16Z
        # DDL
        CREATE DATABASE greenhouse WITH NAME autogen
        CREATE RETENTION POLICY "one_year" ON "greenhouse" DURATION 52w REPLICATION 1
        # DML
        # CONTEXT-DATABASE:greenhouse
        # CONTEXT-RETENTION-POLICY:autogen
        # writing tsm data
        climate,bed=a1 humidity=61.5 7

        """;

    private static readonly Encoding Utf16BigEndian = new UnicodeEncoding(bigEndian: true, byteOrderMark: true);

    [TestCase("\uFEFFm v=1 7\nm v=2 8\n", "m_v 1@7", "m_v 2@8", TestName = "A BOM before the first line")]
    [TestCase("\uFEFF# comment\n\uFEFF\n  \uFEFF\tm v=1 7", "m_v 1@7", TestName = "BOMs before a comment, an empty line and tabs")]
    [TestCase("\uFEFFm v=1 7\n\uFEFF\uFEFFm v=2 8\n", "m_v 1@7", "m_v 2@8", TestName = "Concatenated files")]
    [TestCase(
        "m v=1 7\uFEFFm v=2 8 \uFEFFm v=3\uFEFFm v=4 \uFEFF\r\nm v=5 9",
        "m_v 1@7",
        "m_v 2@8",
        "m_v 3@42",
        "m_v 4@42",
        "m_v 5@9",
        TestName = "Concatenated files without trailing line feeds")]
    [TestCase("m,a=\uFEFFb s=\"\uFEFF\",v=1 7", "m_v{a=\"\uFEFFb\"} 1@7", TestName = "A BOM within a value is data")]
    [TestCase("\uFEFF", TestName = "An empty file with a BOM")]
    [TestCase("\tm v=1 7\n \t m v=2 8\n\t\n", "m_v 1@7", "m_v 2@8", TestName = "Tabs before lines")]
    [TestCase("#\u0001\u0000\u007F\t\r x\nm v=1 7", "m_v 1@7", TestName = "Any byte in a comment")]
    [TestCase("disk,serial=,host=a,model= reads=1 7", "disk_reads{host=\"a\"} 1@7", TestName = "Tags without a value")]
    [TestCase("up,__name__=up,job=x value=1 7", "up{job=\"x\"} 1@7", TestName = "A tag that repeats the measurement")]
    [TestCase("a\\ b,__name__=a\\ b,job=x v=1 7", "a b_v{job=\"x\"} 1@7", TestName = "An escaped tag that repeats the measurement")]
    [TestCase(Dump, "climate_humidity{bed=\"a1\"} 61.5@7", TestName = "A dump of InfluxDB 1")]
    [TestCase("create database x\nCREATE DATABASE=1 7", "CREATE_DATABASE 1@7", TestName = "A measurement named like a statement")]
    public async Task Write_OrdinaryFile_IsAccepted(string text, params string[] samples)
    {
        byte[] bytes = Encoding.UTF8.GetBytes(text);
        using var whole = new WriterFixture();
        using var pieces = new WriterFixture();

        WriteReport report = whole.Writer.Write(bytes, WriterFixture.Request);
        WriteReport piecewise = await pieces.WritePiecesAsync(bytes, Enumerable.Repeat(1, bytes.Length));

        Assert.That(report.Message, Is.Empty);
        Assert.That(whole.Appender.Samples, Is.EqualTo(samples));
        Assert.That(piecewise.Message, Is.Empty);
        Assert.That(pieces.Appender.Samples, Is.EqualTo(samples));
    }

    [Test]
    public void Write_BadLineAfterConcatenatedFiles_IsReportedWithItsNumber()
    {
        using var fixture = new WriterFixture();

        Assert.That(fixture.Write("m v=1 7\n\uFEFFm v=2 8\uFEFFm v=3 9\nbad\n").Errors.Single().Line, Is.EqualTo(3));
    }

    [TestCase("{\"measurement\":\"cpu\",\"fields\":{\"value\":1}}", "looks like JSON")]
    [TestCase("[\n  {\"a\": 1}\n]\n", "looks like JSON")]
    [TestCase("time,host,value\n2024-01-01T00:00:00Z,a,1\n2024-01-01T00:00:10Z,a,2\n", "looks like CSV")]
    [TestCase("time;value\n01.01.2024 00:00;1,5\n", "looks like CSV")]
    [TestCase("#group,false,false\n#datatype,string,long\n,result,table,_time\n,,0,2024-01-01T00:00:00Z\n", "looks like CSV")]
    [TestCase("m,host=a v=1 1700000000000000000m,host=a v=2 1700000001000000000", "curl -d strips them")]
    [TestCase("m,host=a v=1.5m,host=a v=2.5", "curl -d strips them")]
    [TestCase("# my roomsm,host=a v=1 1700000000000000000", "curl -d strips them")]
    [TestCase("\u001F\u008B\u0008\u0000", "Content-Encoding: gzip")]
    public void Write_OtherFormat_IsIdentifiedInOneError(string latin1, string cause)
    {
        using var fixture = new WriterFixture();

        WriteReport report = fixture.Writer.Write(Encoding.Latin1.GetBytes(latin1), WriterFixture.Request);

        Assert.That(report.Message, Does.StartWith("unable to parse: the ").And.Contains(cause));
        Assert.That(report.Errors, Has.Count.EqualTo(1));
        Assert.That(fixture.Appender.Samples, Is.Empty);
    }

    [TestCase(false, false)]
    [TestCase(false, true)]
    [TestCase(true, false)]
    [TestCase(true, true)]
    public void Write_Utf16_IsNamed(bool isBigEndian, bool hasMark)
    {
        using var fixture = new WriterFixture();
        string name = !hasMark ? "UTF-16," : isBigEndian ? "UTF-16 BE," : "UTF-16 LE,";
        Encoding encoding = isBigEndian ? Utf16BigEndian : Encoding.Unicode;
        byte[] text = [.. hasMark ? encoding.GetPreamble() : [], .. encoding.GetBytes("# comment\r\nm v=1 7\r\nm v=2 8\r\n")];

        Assert.That(fixture.Writer.Write(text, WriterFixture.Request).Message, Does.Contain(name).And.Contains("save it as UTF-8"));
    }

    [TestCase("time,host,value\nm v=1 7\n")]
    [TestCase("m v=1 7\n{}\n")]
    public void Write_GoodLineBesideWhatLooksForeign_IsWritten(string text)
    {
        using var fixture = new WriterFixture();

        Assert.That(fixture.Write(text).Message, Does.StartWith("partial write: 1 of 2 lines rejected"));
        Assert.That(fixture.Appender.Samples, Is.EqualTo(new[] { "m_v 1@7" }));
    }

    [TestCase("m v=1 b=2", "the timestamp is not an integer")]
    [TestCase("m v=abc 1700000000000000000", "a field value must be")]
    [TestCase("# only a comment")]
    public void Write_SingleLine_IsNotTakenForLinesWithoutLineFeeds(string text, string reason = "")
    {
        using var fixture = new WriterFixture();

        Assert.That(fixture.Write(text).Message, reason.Length == 0 ? Is.Empty : Does.Contain(reason));
    }
}
