using System.Text;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Ingest.Tests.Testing;

namespace Tsdb.Ingest.Tests.Importing;

/// <summary>What all import formats have in common: encodings, line endings and timestamp units.</summary>
public sealed class TextVariantsTests
{
    private static readonly ImportFormat[] Formats = [ImportFormat.JsonLines, ImportFormat.PrometheusText, ImportFormat.OpenMetrics, ImportFormat.Csv];
    private static readonly string[] Expected = ["""m{room="Küche ÿ€"} 1.5@1700000000000000000""", """m{room="b"} 2@1700000060000000000"""];
    private static readonly Encoding Windows1252 = CodePagesEncodingProvider.Instance.GetEncoding(1252)!;

    private static readonly Dictionary<string, Func<string, byte[]>> Variants = new()
    {
        ["CRLF"] = text => Encoding.UTF8.GetBytes(text.Replace("\n", "\r\n")),
        ["CRCRLF"] = text => Encoding.UTF8.GetBytes(text.Replace("\n", "\r\r\n")),
        ["CR"] = text => Encoding.UTF8.GetBytes(text.Replace('\n', '\r')),
        ["CR and a final CRLF"] = text => Encoding.UTF8.GetBytes(text.Replace('\n', '\r') + "\n"),
        ["no final line feed"] = text => Encoding.UTF8.GetBytes(text.TrimEnd()),
        ["blank lines"] = text => Encoding.UTF8.GetBytes(text.Replace("\n", "\n\n")),
        ["a BOM on each line"] = text => Encoding.UTF8.GetBytes("\uFEFF" + text.Replace("\n", "\n\uFEFF")),
        ["UTF-16 LE"] = text => Encoding.Unicode.GetBytes("\uFEFF" + text.Replace("\n", "\r\n")),
        ["UTF-16 BE with CR"] = text => Encoding.BigEndianUnicode.GetBytes("\uFEFF" + text.Replace('\n', '\r')),
        ["UTF-32"] = text => Encoding.UTF32.GetBytes("\uFEFF" + text),
    };

    private static IEnumerable<string> VariantNames => Variants.Keys;

    [Test]
    public void Write_EncodingOrLineEnding_GivesTheCleanResult(
        [ValueSource(nameof(Formats))] ImportFormat format, [ValueSource(nameof(VariantNames))] string name)
    {
        foreach (int pieceBytes in (int[])[1, 4096])
        {
            using var fixture = new ImportFixture();
            Assert.That(fixture.WriteInPieces(Variants[name](Text(format)), ImportFixture.Request(format), pieceBytes).Message, Is.Empty);
            Assert.That(fixture.Appender.Samples, Is.EqualTo(Expected));
        }
    }

    [Test]
    public void Write_Windows1252_NeedsItsEncodingStated([ValueSource(nameof(Formats))] ImportFormat format)
    {
        using var unstated = new ImportFixture();
        using var stated = new ImportFixture();
        byte[] text = Windows1252.GetBytes(Text(format));

        Assert.That(unstated.Write(text, ImportFixture.Request(format)).Message, Does.Contain("encoding=windows-1252"));
        Assert.That(unstated.Appender.Samples, Is.EqualTo(Expected[1..]));
        Assert.That(stated.Write(text, ImportFixture.Request(format, "encoding=windows-1252")).Message, Is.Empty);
        Assert.That(stated.Appender.Samples, Is.EqualTo(Expected));
    }

    [Test]
    public void Write_Utf16WithoutByteOrderMark_NeedsItsEncodingStated(
        [ValueSource(nameof(Formats))] ImportFormat format, [Values("utf-16", "utf-16be")] string name)
    {
        using var fixture = new ImportFixture();
        byte[] text = Encoding.GetEncoding(name).GetBytes(Text(format));

        Assert.That(() => fixture.Write(text, ImportFixture.Request(format)), Throws.Exception.With.Message.EndsWith($"specify encoding={name}."));
        Assert.That(fixture.Write(text, ImportFixture.Request(format, $"encoding={name}")).Message, Is.Empty);
        Assert.That(fixture.Appender.Samples, Is.EqualTo(Expected));
    }

    [TestCase(0, "")]
    [TestCase(2, "")]
    [TestCase(9, "expected a numeric value")]
    public void Write_TruncatedUtf16_StoresNoPartOfALine(int length, string cause)
    {
        using var fixture = new ImportFixture();
        byte[] text = Encoding.Unicode.GetBytes("\uFEFFm 12\n")[..length];
        WriteReport report = fixture.Write(text, ImportFixture.Request(ImportFormat.PrometheusText, "encoding=utf-16"));
        Assert.That(report.Message, cause.Length == 0 ? Is.Empty : Does.Contain(cause));
        Assert.That(fixture.Appender.Samples, Is.Empty);
    }

    [Test]
    public void Write_AnyTimestampUnit_IsDetected([ValueSource(nameof(Formats))] ImportFormat format, [Values("", "000", "000000", "000000000")] string zeros)
    {
        using var fixture = new ImportFixture();
        Assert.That(fixture.Write(Text(format, "1700000000" + zeros, "1700000060" + zeros), ImportFixture.Request(format)).Message, Is.Empty);
        Assert.That(fixture.Appender.Samples, Is.EqualTo(Expected));
    }

    [Test]
    public void Write_SecondsAfterMilliseconds_AreRejected([ValueSource(nameof(Formats))] ImportFormat format)
    {
        using var fixture = new ImportFixture();
        Assert.That(fixture.Write(Text(format, "1700000000000", "1700000060"), ImportFixture.Request(format)).Message, Does.Contain("precision=s"));
        Assert.That(fixture.Appender.Samples, Is.EqualTo(Expected[..1]));
    }

    [Test]
    public void Write_StatedUnit_IsUsedEvenIn1970([ValueSource(nameof(Formats))] ImportFormat format)
    {
        using var fixture = new ImportFixture();
        Assert.That(fixture.Write(Text(format, "1700000000", "5"), ImportFixture.Request(format, "precision=ms")).Message, Is.Empty);
        Assert.That(fixture.Appender.Appended.Select(entry => entry.Sample.TimestampNs), Is.EqualTo((long[])[1_700_000_000_000_000, 5_000_000]));
    }

    [Test]
    public void Write_LineFeedsRemoved_IsAnErrorThatNamesCurl([ValueSource(nameof(Formats))] ImportFormat format)
    {
        Assert.That(ErrorOf(Text(format).Replace("\n", ""), format), Does.Contain("--data-binary"));
    }

    [TestCase("# HELP m Text.m 1m 2", "--data-binary")]
    [TestCase("# HELP m Text. # TYPE m gauge m 1\n", "--data-binary")]
    [TestCase("m{a=\"1\"} 1m{a=\"2\"} 2", "--data-binary")]
    [TestCase("m 1e999\n", "expected a numeric value")]
    [TestCase("m 1 631152000\n", "precision=s")]
    [TestCase("m 1 1700000000000.5\n", "fraction")]
    public void Write_UncertainPrometheusText_NamesTheCause(string text, string cause) =>
        Assert.That(ErrorOf(text, ImportFormat.PrometheusText), Does.Contain(cause));

    [TestCase("")]
    [TestCase("# no metrics today")]
    [TestCase("# generated at 1700000000\n")]
    [TestCase("m{a=\"x\ry\"} 1 \r\n")]
    public void Write_UnusualPrometheusText_IsAccepted(string text) => Assert.That(ErrorOf(text, ImportFormat.PrometheusText), Is.Empty);

    [TestCase(0)]
    [TestCase(20_000)]
    public void Write_OpenMetricsSentAsText_GivesTheSameAsDeclared(int moreLines)
    {
        string text = "# TYPE a counter\n# HELP a A \\\"b\\\".\na_total 9 100.5 # {id=\"x\"} 2 99.5\na_created 90\n"
            + string.Concat(Enumerable.Repeat($"b{{l=\"{new string('x', 50)}\"}} 1 631152000\n", moreLines)) + "# EOF\n";
        using var declared = new ImportFixture();
        using var recognized = new ImportFixture();

        declared.Write(text, ImportFixture.Request(ImportFormat.OpenMetrics));
        WriteReport report = recognized.Write(text, ImportFixture.Request(ImportFormat.PrometheusText));

        Assert.That(report.Message, Is.Empty);
        Assert.That(recognized.Appender.Samples, Is.EqualTo(declared.Appender.Samples).And.Contains("a_total 9@100500000000"));
        Assert.That(recognized.Exemplars, Is.EqualTo(declared.Exemplars).And.Not.Empty);
        Assert.That(recognized.Metadata.List(), Is.EqualTo(declared.Metadata.List()));
    }

    [TestCase("m 1 1000\n", "# EOF\n", "specify precision=s")]
    [TestCase("m 1\n", "# HELP n Text.\rn 1\n", "carriage return")]
    public void Write_SignBeyondTheSample_IsAnError(string line, string end, string cause) =>
        Assert.That(ErrorOf(line + new string('\n', 1 << 20) + end, ImportFormat.PrometheusText), Does.Contain(cause));

    private static string ErrorOf(string text, ImportFormat format)
    {
        using var fixture = new ImportFixture();
        try
        {
            return fixture.Write(text, ImportFixture.Request(format)).Message;
        }
        catch (MalformedMessageException malformed)
        {
            return malformed.Message;
        }
    }

    private static string Text(ImportFormat format, string first = "1700000000000", string second = "1700000060000") => format switch
    {
        ImportFormat.Csv => $"__name__,room,__value__,__timestamp__\nm,Küche ÿ€,1.5,{first}\nm,b,2,{second}\n",
        ImportFormat.JsonLines => $$"""{"metric":{"__name__":"m","room":"Küche ÿ€"},"values":[1.5],"timestamps":[{{first}}]}""" + "\n"
            + $$"""{"metric":{"__name__":"m","room":"b"},"values":[2],"timestamps":[{{second}}]}""" + "\n",
        _ => $"# HELP m Text.\n# TYPE m gauge\nm{{room=\"Küche ÿ€\"}} 1.5 {first}\nm{{room=\"b\"}} 2 {second}\n"
            + (format == ImportFormat.OpenMetrics ? "# EOF\n" : ""),
    };
}
