using Tsdb.Ingest.Importing;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Ingest.Tests.Testing;

namespace Tsdb.Ingest.Tests.Importing;

public sealed class CsvTests
{
    private static readonly ImportRequest Request = new() { Format = ImportFormat.Csv, TimestampMs = 1_800_000_000_000 };

    [TestCase("1:label:room,2:metric:temperature,4:time:unix_s", "attic,21.5,passed over,1700000000\n", TestName = "Write_ColumnsByNumber")]
    [TestCase("at:time,room:label,temperature:metric", "temperature,room,other,at\r\n21.5,attic,x,2023-11-14T22:13:20Z\r\n", TestName = "Write_ColumnsByName")]
    [TestCase(null, "\uFEFF__name__,room,__value__,__timestamp__\ntemperature,attic,21.5,1700000000000", TestName = "Write_ColumnsAsExported")]
    public void Write_Line_GivesItsSample(string? columns, string text)
    {
        using var fixture = new ImportFixture();
        WriteReport report = fixture.Write(text, Request with { Columns = columns });
        Assert.That(report.IsComplete, string.Join('\n', report.Errors));
        Assert.That(fixture.Appender.Samples.Single(), Is.EqualTo("""temperature{room="attic"} 21.5@1700000000000000000"""));
    }

    [Test]
    public void Write_SeveralMetrics_AreSeriesOfTheSameLabels_AndEmptyFieldsNone()
    {
        using var fixture = new ImportFixture();
        WriteReport report = fixture.Write("a,1,2\na,,3\nb,4,\n", Request with { Columns = "1:label:host,2:metric:x,3:metric:y" });
        Assert.That((report.WrittenLines, report.WrittenSamples), Is.EqualTo((3, 4)));
        Assert.That(fixture.Appender.Series.Select(series => $"{series["__name__"]} {series["host"]}"), Is.EqualTo((string[])["x a", "y a", "x b"]));
    }

    [Test]
    public void Write_QuotedField_MayHoldCommasQuotesAndLineFeeds()
    {
        using var fixture = new ImportFixture();
        WriteReport report = fixture.Write("\"a, \"\"b\"\"\nc\",1\nd,2\n", Request with { Columns = "1:label:l,2:metric:m" });
        Assert.That(report.IsComplete, string.Join('\n', report.Errors));
        Assert.That(fixture.Appender.Series.Select(series => series["l"]), Is.EqualTo((string[])["a, \"b\"\nc", "d"]));
    }

    [TestCase("x,one,1", "\"one\" in column 2 is not a number")]
    [TestCase("x,1,never", "\"never\" in column 3 is not a valid time")]
    [TestCase("x", "the row has 1 cells, but 3 are expected")]
    [TestCase("\"x,1,1", "unterminated quote in column 1")]
    public void Write_BadLine_IsReported(string line, string reason)
    {
        using var fixture = new ImportFixture();
        WriteReport report = fixture.Write("y,1,1\n" + line, Request with { Columns = "1:label:l,2:metric:m,3:time:unix_s" });
        Assert.That((report.WrittenSamples, report.Errors.Single().Line), Is.EqualTo((1, 2)));
        Assert.That(report.Errors.Single().Reason, Does.Contain(reason));
    }

    [TestCase(0, 3, new string[0])]
    [TestCase(1, 2, new[] { "the row is longer than 1048576 bytes" })]
    public void Write_RowOverTheLimit_IsRejectedAlone(int excessBytes, int written, string[] reasons)
    {
        using var fixture = new ImportFixture();
        string row = "b,2,".PadRight((1 << 20) + excessBytes, 'x');
        WriteReport report = fixture.Write($"a,1,x\n{row}\nc,3,x\n", Request with { Columns = "1:label:l,2:metric:m" });
        Assert.That(report.WrittenSamples, Is.EqualTo(written));
        Assert.That(report.Errors.Select(error => error.Reason), Is.EqualTo(reasons));
    }

    [TestCase("1:label:x", "include no metric")]
    [TestCase("0:metric:x", "Invalid column number 0")]
    [TestCase("x:metric", "has no column \"x\"")]
    [TestCase("1:number:x", "Invalid column definition")]
    [TestCase("1:time:noon,2:metric:x", "Invalid time format")]
    [TestCase("a:metric:x,b:metric:x", "would overwrite each other")]
    [TestCase(null, "has no column \"__value__\"")]
    public void Write_InvalidColumns_AreReported(string? columns, string reason)
    {
        using var fixture = new ImportFixture();
        Assert.That(
            () => fixture.Write("a,b\n1,2\n", Request with { Columns = columns }),
            Throws.TypeOf<MalformedMessageException>().With.Message.Contains(reason));
    }
}
