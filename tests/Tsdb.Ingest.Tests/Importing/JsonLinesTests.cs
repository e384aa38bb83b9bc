using Tsdb.Ingest.Importing;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Ingest.Tests.Testing;
using Tsdb.Model.Labels;
using Tsdb.Model.Samples;

namespace Tsdb.Ingest.Tests.Importing;

public sealed class JsonLinesTests
{
    private static readonly ImportRequest Request = new() { Format = ImportFormat.JsonLines };

    [Test]
    public void Write_LinesOfTwoSeries_WritesEverySample()
    {
        using var fixture = new ImportFixture();
        const string text =
            """
            {"metric":{"__name__":"up","job":"a"},"values":[1,0.5],"timestamps":[1000,2000]}
            { "timestamps" : [ 3000 ], "other": {"x":["]",1]}, "metric" : { "job" : "b", "__name__" : "up" }, "values" : [ -1.25e3 ] }

            {"metric":{"__name__":"up","job":"a"},"values":[7],"timestamps":[3000]}
            """;

        WriteReport report = fixture.Write(text, Request);

        Assert.Multiple(() =>
        {
            Assert.That((report.IsComplete, report.WrittenSamples, report.WrittenLines), Is.EqualTo((true, 4, 3)), string.Join('\n', report.Errors));
            Assert.That(fixture.Appender.Samples, Is.EquivalentTo((string[])
            [
                """up{job="a"} 1@1000000000""",
                """up{job="a"} 0.5@2000000000""",
                """up{job="b"} -1250@3000000000""",
                """up{job="a"} 7@3000000000""",
            ]));
        });
    }

    [TestCase("1", 1.0)]
    [TestCase("-0", -0.0)]
    [TestCase("0.1", 0.1)]
    [TestCase("123456.789", 123456.789)]
    [TestCase("0.30000000000000004", 0.30000000000000004)]
    [TestCase("9007199254740993", 9007199254740992.0)]
    [TestCase("12345678901234567890123", 12345678901234567890123.0)]
    [TestCase("1e-07", 1e-07)]
    [TestCase("5e-324", 5e-324)]
    [TestCase("1.7976931348623157E+308", double.MaxValue)]
    [TestCase("18446744073709551616.5", 18446744073709551616.5)]
    [TestCase("\"NaN\"", double.NaN)]
    [TestCase("Infinity", double.PositiveInfinity)]
    [TestCase("NaN", double.NaN)]
    [TestCase("\"Infinity\"", double.PositiveInfinity)]
    [TestCase("+Inf", double.PositiveInfinity)]
    [TestCase("\"-Infinity\"", double.NegativeInfinity)]
    [TestCase("-Inf", double.NegativeInfinity)]
    public void Write_Value_IsReadToTheLastBit(string text, double expected)
    {
        using var fixture = new ImportFixture();

        // Test with and without neighbors, since the last array element takes a different path.
        WriteReport report = fixture.Write($$"""{"metric":{"__name__":"m"},"values":[{{text}},{{text}}],"timestamps":[1,2]}""", Request);

        Assert.That(report.IsComplete, string.Join('\n', report.Errors));
        Assert.That(fixture.Appender.Appended.Select(entry => BitConverter.DoubleToInt64Bits(entry.Sample.Value)),
            Is.EqualTo((long[])[BitConverter.DoubleToInt64Bits(expected), BitConverter.DoubleToInt64Bits(expected)]));
    }

    [Test]
    public void Write_NullOrStale_IsAStalenessMarker([Values("null", "\"stale\"")] string text)
    {
        using var fixture = new ImportFixture();
        fixture.Write($$"""{"metric":{"__name__":"m"},"values":[{{text}}],"timestamps":[1]}""", Request);
        Assert.That(StalenessMarker.Is(fixture.Appender.Appended.Single().Sample.Value));
    }

    [TestCase("[1714550400]", null, 1714550400_000_000_000)]
    [TestCase("[1714550400123]", null, 1714550400_123_000_000)]
    [TestCase("[1714550400123456]", null, 1714550400_123_456_000)]
    [TestCase("[1714550400123456789]", null, 1714550400_123_456_789)]
    [TestCase("[1714550400123],\"nanos\":[456789]", null, 1714550400_123_456_789)]
    [TestCase("[1714550400]", LineProtocolPrecision.Milliseconds, 1714550_400_000_000)]
    [TestCase("[1714550400],\"precision\":\"ms\"", LineProtocolPrecision.Seconds, 1714550_400_000_000)]
    public void Write_Timestamp_IsReadInItsUnit(string timestamps, LineProtocolPrecision? stated, long expectedNs)
    {
        using var fixture = new ImportFixture();
        fixture.Write($$"""{"metric":{"__name__":"m"},"values":[1],"timestamps":{{timestamps}}}""", Request with { Precision = stated });
        Assert.That(fixture.Appender.Appended.Single().Sample.TimestampNs, Is.EqualTo(expectedNs));
    }

    [Test]
    public void Write_SecondsAfterMilliseconds_AreRejectedInsteadOfStoredIn1970()
    {
        using var fixture = new ImportFixture();
        WriteReport report = fixture.Write("""{"metric":{"__name__":"m"},"values":[1,2],"timestamps":[1714550400000,1714550460]}""", Request);
        Assert.That(report.WrittenSamples, Is.EqualTo(1));
        Assert.That(report.Errors.Single().Reason, Does.Contain("precision="));
    }

    [TestCase("""{"schema":0,"count":1}""", "needs schema, count and sum")]
    [TestCase("""{"schema":0,"count":1,"sum":1,"positivecounts":[1]}""", "needs schema, count and sum")]
    [TestCase("""{"schema":0,"count":1.5,"sum":1}""", "unless float is true")]
    [TestCase("""{"schema":99,"count":0,"sum":0}""", "the histogram schema")]
    [TestCase("""{"schema":0,"count":1,"sum":1,"positiveSpans":[[0,2]],"positiveCounts":[1]}""", "the histogram spans")]
    [TestCase("{\"schema\":0,\"count\":1,\"sum\":1,\"positiveSpans\":[[0,1]],\"positiveCounts\":[\f]}", "the histogram spans")]
    [TestCase("""{"schema":-53,"count":1,"sum":1,"customBounds":[1],"positiveSpans":[[2,1]],"positiveCounts":[1]}""", "bounds")]
    public void Write_InvalidHistogram_IsRejectedAndTheNextIsWritten(string histogram, string reason)
    {
        using var fixture = new ImportFixture();
        WriteReport report = fixture.Write(
            $$"""{"metric":{"__name__":"m"},"histograms":[{{histogram}}, { "sum": 9, "count": 5, "schema": 0 }],"timestamps":[1,2]}""", Request);
        Assert.That(report.Errors.Single().Reason, Does.StartWith("1 of 2 samples").And.Contain(reason));
        Assert.That((report.WrittenSamples, fixture.Appender.Histograms.Single().Histogram.Sum), Is.EqualTo((1, 9.0)));
    }

    [TestCase("""{"metric":{"__name__":"m"},"values":[1],"timestamps":[]}""", "1 values and 0 timestamps")]
    [TestCase("""{"metric":{"__name__":"m"},"values":[1,x],"timestamps":[1,2]}""", "\"values\" has an invalid value")]
    [TestCase("""{"metric":{"__name__":"m"},"values":[1],"timestamps":[1.5]}""", "\"timestamps\" has an invalid value")]
    [TestCase("""{"metric":{"__name__":"m"},"values":[1],"timestamps":[1]""", "unterminated object")]
    [TestCase("""{"metric":{"job":"a"},"values":[1],"timestamps":[1]}""", "__name__ label is missing")]
    [TestCase("""{"metric":{"__name__":5},"values":[1],"timestamps":[1]}""", "must map label names to string values")]
    [TestCase("""{"metric":{"__name__":"m","a":"1","a":"2"},"values":[1],"timestamps":[1]}""", "duplicate label name")]
    [TestCase("""{"values":[1],"timestamps":[1]}""", "\"metric\" is missing")]
    [TestCase("""{"metric":{"__name__":"m"},"values":[1],"timestamps":[99999999999999999]}""", "1 of 1 samples rejected")]
    [TestCase("""{"metric":{"__name__":"m"},"values":[1],"timestamps":[1]}{"metric":{"__name__":"n"},"values":[1],"timestamps":[1]}""", "curl -d")]
    [TestCase("""{"metric":{"__name__":"m"},"values":[1],"values":[2],"timestamps":[1]}""", "duplicate property \"values\"")]
    [TestCase("""{"metric":{"__name__":"m"},"value":[1714550400,"1"]}""", "either \"values\" or \"histograms\"")]
    [TestCase("""{"metric":{"__name__":"m"},"values":[1e999],"timestamps":[1]}""", "64-bit floats")]
    [TestCase("""{"metric":{"__name__":"m"},"values":["NaN:3ff0000000000000"],"timestamps":[1]}""", "64-bit floats")]
    [TestCase("""{"metric":{"__name__":"m"},"values":[1],"timestamps":[9223372036854775808]}""", "64-bit integers")]
    [TestCase("""{"metric":{"__name__":"m"},"values":[1],"timestamps":[1],"nanos":[]}""", "0 nanos and 1 timestamps")]
    [TestCase("""{"metric":{"__name__":"m"},"values":[1],"timestamps":[1],"nanos":[1000000]}""", "0 to 999999")]
    [TestCase("""[{"metric":{"__name__":"m"},"values":[1],"timestamps":[1]}]""", "jq -c '.[]'")]
    [TestCase("cpu,host=a usage=1", "not a JSON object")]
    [TestCase("{", "missing property name")]
    public void Write_BadLine_IsReportedWithNumberAndReason_AndOthersAreWritten(string line, string reason)
    {
        using var fixture = new ImportFixture();
        const string good = """{"metric":{"__name__":"good"},"values":[1],"timestamps":[1]}""";

        WriteReport report = fixture.Write($"{good}\n{line}\n{good}\n", Request);

        Assert.Multiple(() =>
        {
            Assert.That((report.WrittenLines, report.RefusedLines, report.WrittenSamples), Is.EqualTo((2, 1, 2)));
            Assert.That(report.Errors.Single().Line, Is.EqualTo(2));
            Assert.That(report.Errors.Single().Reason, Does.Contain(reason));
            Assert.That(report.Message, Does.StartWith("partial write: 1 of 3 lines rejected, 2 samples written; line 2: "));
        });
    }

    [TestCase("""a\"b\\c\/d\n""", "a\"b\\c/d\n")]
    [TestCase("""\u00e9\ud83d\ude00""", "é😀")]
    [TestCase("""\ud83d""", "\uFFFD")]
    [TestCase("""\x7f\a\U0001f600""", "\u007f\a😀")]
    public void Write_EscapedLabel_IsResolved(string raw, string expected)
    {
        using var fixture = new ImportFixture();
        WriteReport report = fixture.Write($$"""{"metric":{"__name__":"m","l":"{{raw}}"},"values":[1],"timestamps":[1]}""", Request);
        Assert.That(report.IsComplete, string.Join('\n', report.Errors));
        Assert.That(fixture.Appender.Series.Single()["l"], Is.EqualTo(expected));
    }

    [Test]
    public void Write_ExtraLabels_OverrideSeriesLabels_AndDoNotLeakBetweenRequests()
    {
        using var fixture = new ImportFixture();
        const string line = """{"metric":{"__name__":"m","job":"a"},"values":[1],"timestamps":[1]}""";
        ImportRequest extra = Request with { ExtraLabels = [new Label("job", "b"), new Label("dc", "x")] };

        for (int i = 0; i < 2; i++)
        {
            fixture.Write(line, Request);
            fixture.Write(line, extra);
        }

        Assert.That(fixture.Appender.Series.Select(series => series.ToString()),
            Is.EqualTo((string[])["""m{job="a"}""", """m{dc="x",job="b"}"""]));
        Assert.That(fixture.Appender.ResolveCount, Is.EqualTo(2), "known series are not looked up again");
    }

    [Test]
    public void Write_AnyPieces_ReadsTheSame([Values(1, 7, 64, 4096)] int pieceBytes)
    {
        using var fixture = new ImportFixture();
        string text = string.Concat(Enumerable.Range(0, 50).Select(i =>
            $$$"""{"metric":{"__name__":"m","i":"{{{i % 7}}}"},"values":[{{{i}}},{{{i}}}.5],"timestamps":[{{{i * 10}}},{{{(i * 10) + 1}}}]}""" + "\n"));

        WriteReport report = fixture.WriteInPieces(text, Request, pieceBytes);

        Assert.That((report.IsComplete, report.WrittenSamples), Is.EqualTo((true, 100)));
        Assert.That(fixture.Appender.Appended.Sum(entry => entry.Sample.Value), Is.EqualTo((2 * 49 * 25) + 25));
    }

    [Test]
    public void Write_SameTimesAsTheLineBefore_AreKnown_AndOthersAreNot()
    {
        using var fixture = new ImportFixture();
        WriteReport report = fixture.Write(
            """
            {"metric":{"__name__":"a"},"values":[1,2],"timestamps":[10,20]}
            {"metric":{"__name__":"b"},"values":[3,4],"timestamps":[10,20]}
            {"metric":{"__name__":"c"},"values":[5],"timestamps":[10]}
            {"metric":{"__name__":"d"},"values":[6,7],"timestamps":[10,x]}
            {"metric":{"__name__":"e"},"values":[8,9],"timestamps":[10,200]}
            """,
            Request);
        Assert.That(report.Errors.Single().Line, Is.EqualTo(4));
        Assert.That(fixture.Appender.Appended.Select(entry => $"{entry.Labels}{entry.Sample.TimestampNs / 1_000_000}={entry.Sample.Value}"),
            Is.EquivalentTo((string[])["a10=1", "a20=2", "b10=3", "b20=4", "c10=5", "e10=8", "e200=9"]));
    }

    [Test]
    public void Write_LineThatNeverEnds_TakesBoundedMemory_AndTheNextIsRead()
    {
        using var fixture = new ImportFixture();
        string text = $"{{\"x\":\"{new string('a', 40 << 20)}\"}}\n" + """{"metric":{"__name__":"m"},"values":[1],"timestamps":[1]}""";

        WriteReport report = fixture.WriteInPieces(text, Request, 1 << 20);

        Assert.That((report.WrittenSamples, report.Errors.Single().Line), Is.EqualTo((1, 1)));
        Assert.That(report.Errors.Single().Reason, Does.Contain("longer than 33554432 bytes"));
    }

    [Test]
    public void Write_BodyBeyondTheLimit_IsRejected()
    {
        using var fixture = new ImportFixture(new LineProtocolOptions());
        Assert.That(
            () => fixture.Write(new string(' ', 100), Request with { MaxBodyBytes = 99, MaxBodySetting = "Some:Setting" }),
            Throws.TypeOf<RequestTooLargeException>().With.Message.Contains("Some:Setting"));
    }
}
