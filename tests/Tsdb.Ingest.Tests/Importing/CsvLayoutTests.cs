using System.Text;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Ingest.Tests.Testing;

namespace Tsdb.Ingest.Tests.Importing;

/// <summary>CSV as people and spreadsheets write it: the result of the clean file, or an error that names the cause.</summary>
public sealed class CsvLayoutTests
{
    private const string Named = "format=at:time,room:label,temp:metric";
    private const string Numbered = "format=1:time,2:label:room,3:metric:temp";
    private const string Rows = "1700000000,attic,21.5\n1700000060,cellar,-7\n";
    private const string Clean = "at,room,temp\n" + Rows;

    private static readonly string[] Expected = ["""temp{room="attic"} 21.5@1700000000000000000""", """temp{room="cellar"} -7@1700000060000000000"""];

    [Test]
    public void Write_OrdinaryVariant_GivesTheCleanResult(
        [Values(Named, Numbered)] string query,
        [Values(
            Clean,
            "at;room;temp\n1700000000;attic;21,5\n1700000060;cellar;-7\n",
            "at;room;temp\n1700000000;attic;21.5\n1700000060;cellar;-7",
            "at\troom\ttemp\n1700000000\tattic\t21,5\n1700000060\tcellar\t-7\n",
            "at|room|temp\n1700000000|attic|21.5\n1700000060|cellar|-7\n",
            "sep=~\r\nat~room~temp\r\n1700000000~attic~21,5\r\n1700000060~cellar~-7\r\n",
            "\"at\",\"room\",\"temp\"\n\"1700000000\",\"attic\",\"21,5\"\n\"1700000060\",\"cellar\",\"-7\"\n",
            " at , room , temp \n 1700000000 , attic , 21.5 \n1700000060,\t\"cellar\" , \" -7 \"\n",
            "\nat,room,temp\n\n1700000000,attic,21.5\n   \n,,\n1700000060,cellar,-7\n,,\n\n",
            "Readings of 2023, second floor\nExported,2023-11-15\n\n" + Clean,
            "AT,Room,TEMP\n" + Rows,
            "at,room,temp,\n1700000000,attic,21.5,\n1700000060,cellar,-7,\n",
            "at,room,temp\n1700000000,attic,21.5,\n1700000060,cellar,-7,\n",
            "at,room,temp,note\n1700000000,attic,21.5,5\" pipe\n1700000060,cellar,-7,\"a,\r\n\r\n\"\"b\"\"\"\n",
            "at,room,temp,\"long\nnote\"\n1700000000,attic,21.5,\n1700000060,cellar,-7,\n",
            "at,room,temp\n1700000000,attic,21.5\n\uFEFFat,room,temp\n1700000060,cellar,-7\n",
            Clean + "1700000120,attic,n/a\n1700000180,attic,\n1700000240,attic,#N/A\n")]
        string text)
    {
        using var fixture = new ImportFixture();
        Assert.That(Write(fixture, text, query).Message, Is.Empty);
        Assert.That(fixture.Appender.Samples, Is.EqualTo(Expected));
    }

    [TestCase("1700000030,attic,21,5", "has 4 cells, but the header has 3")]
    [TestCase("1700000030,attic, north,21.5", "has 4 cells")]
    [TestCase("1700000030,21,5,", "has 4 cells")]
    [TestCase("1700000030,21.5", "has 2 cells")]
    [TestCase("1700000030,\"attic,21.5", "unterminated quote in column 2")]
    [TestCase("1700000030,\"big\" attic,21.5", "unexpected text after the closing quote in column 2")]
    [TestCase("1700000030,attic,21.5 C", "\"21.5 C\" in column 3 is not a number")]
    [TestCase("1700000030,attic,1e999", "is not a number")]
    [TestCase("Total,,14.5", "\"Total\" in column 1 is not a valid time")]
    [TestCase(",attic,14.5", "\"\" in column 1 is not a valid time")]
    [TestCase("45385,attic,14.5", "within 4 months of 1970-01-01")]
    [TestCase("1700000030000,attic,14.5", "read as seconds, is not between the years")]
    public void Write_BadRow_IsReportedAndOtherRowsAreWritten(string row, string reason)
    {
        using var fixture = new ImportFixture();

        WriteReport report = Write(fixture, $"at,room,temp\n1700000000,attic,21.5\n{row}\n\n1700000060,\"cellar\",-7\n", Named);

        Assert.That(fixture.Appender.Samples, Is.EqualTo(Expected));
        Assert.That(report.Errors.Single().Line, Is.EqualTo(3));
        Assert.That(report.Errors.Single().Reason, Does.Contain(reason));
    }

    [TestCase("1699999990,\"hall,1\n" + Rows, 2L)]
    [TestCase("1699999990,\"hall,1\n" + Rows + "1700000120,\"hall,2\n", 2L, 5L)]
    public void Write_StrayQuotes_SwallowNoRows(string rows, params long[] rejected)
    {
        using var fixture = new ImportFixture();
        WriteReport report = Write(fixture, "at,room,temp\n" + rows, Named);
        Assert.That(fixture.Appender.Samples, Is.EqualTo(Expected));
        Assert.That(report.Errors.Select(error => error.Line), Is.EqualTo(rejected));
    }

    [Test]
    public void Write_QuotedLineBreakOrTwoStrayQuotes_StoresNeitherReading()
    {
        using var fixture = new ImportFixture();
        WriteReport report = Write(fixture, "at,v,note\n2024-04-03,1,\"see\n2024-04-01,3,x\"\n", "format=at:time,v:metric");
        Assert.That(report.Errors[^1].Reason, Does.StartWith("lines 2 to 3 are either"));
        Assert.That(fixture.Appender.Samples, Is.Empty);
    }

    [Test]
    public void Write_OnlyRowDoesNotFitTheColumns_IsNotTakenForAHeader()
    {
        using var fixture = new ImportFixture();
        Assert.That(Write(fixture, "a,2024-04-03,5\n", "format=1:time,2:metric:v").RefusedLines, Is.EqualTo(1));
    }

    [Test]
    public void Write_SurplusCellInTheFirstRowWithoutHeader_IsRejected()
    {
        using var fixture = new ImportFixture();
        Assert.That(Write(fixture, "1699999990,hall,21,5\n" + Rows, Numbered).Errors.Single().Line, Is.EqualTo(1));
        Assert.That(fixture.Appender.Samples, Is.EqualTo(Expected));
    }

    [Test]
    public void Write_DecimalCommaBeforeAnEmptyCell_IsNotTakenForATrailingDelimiter()
    {
        using var fixture = new ImportFixture();
        Assert.That(Write(fixture, "at,room,temp,note\n1700000000,attic,21,5,\n", Named).Message, Does.Contain("has 5 cells"));
        Assert.That(fixture.Appender.Samples, Is.Empty);
    }

    [TestCase("n/a", true)]
    [TestCase("#DIV/0!", true)]
    [TestCase("broken", false)]
    public void Write_CellWithoutNumber_KeepsTheValuesBesideIt(string cell, bool isComplete)
    {
        using var fixture = new ImportFixture();
        WriteReport report = Write(fixture, $"a,b,c\n1,{cell},3\n", "format=a:metric,b:metric,c:metric");
        Assert.That(report.IsComplete, Is.EqualTo(isComplete));
        Assert.That(fixture.Appender.Appended.Select(entry => $"{entry.Labels}={entry.Sample.Value}"), Is.EquivalentTo((string[])["a=1", "c=3"]));
    }

    [TestCase("1.234;0,5", "", 1234, 0.5)]
    [TestCase("1.234;0.5", "", 1.234, 0.5)]
    [TestCase("1,234;1.234,5", "", 1.234, 1234.5)]
    [TestCase("1,234;1,234,567", "", 1234, 1234567)]
    [TestCase("0,125;-1\u00A0234,5", "", 0.125, -1234.5)]
    [TestCase("1'234.5;1.234E+05", "", 1234.5, 123400)]
    [TestCase("1,5E-03;2", "", 0.0015, 2)]
    [TestCase("1.234;2", "&decimal=comma", 1234, 2)]
    [TestCase("1.234;2", "&decimal=point", 1.234, 2)]
    public void Write_Separators_AreWhatTheFileShows(string row, string query, double first, double second)
    {
        using var fixture = new ImportFixture();
        Assert.That(Write(fixture, $"a;b\n{row}\n", "format=a:metric,b:metric" + query).Message, Is.Empty);
        Assert.That(fixture.Appender.Appended.Select(entry => entry.Sample.Value), Is.EqualTo((double[])[first, second]));
    }

    [TestCase("12.34,5")]
    [TestCase("21.5")]
    [TestCase("1.2345")]
    public void Write_NumberOfAnotherNotation_IsRejected(string cell)
    {
        using var fixture = new ImportFixture();
        Assert.That(Write(fixture, $"a;b\n{cell};\n", "format=a:metric&decimal=comma").Message, Does.Contain("is not a number"));
    }

    [TestCase("at;room;temp\n1700000000;attic;7\n1700000060;attic;1.234\n", Named, "\"1.234\" in line 3, column 3 is ambiguous")]
    [TestCase("at,room,temp\n1700000000,attic,\"1,234\"\n", Named, "decimal=point or decimal=comma")]
    [TestCase("at;room;temp\n1700000000;a;1,5\n1700000000;b;1.5\n1700000000;c;1.500\n", Named, "is ambiguous")]
    [TestCase("at,room,temp\n1700000000,a,1.234\n1700000060,a,\"3,4\"\n", Named, "\"1.234\" in line 2, column 3 is ambiguous")]
    [TestCase("__name__,__value__,Timestamp\nm,1,2024-04-03\n", "", "name it __timestamp__")]
    [TestCase("__name__,__value__,__timestamp__:unix_ms\nm,1,1700000000000\n", "", "name it __timestamp__")]
    [TestCase(",temp\n2024-04-03,1\n", "format=1:time,temp:metric", "all columns by name, or all by number")]
    [TestCase("attic;21,5\n", "format=1:label:room,2:metric:temp", "The delimiter is ambiguous")]
    [TestCase("at,room,temp,temp\n1700000000,attic,1,2\n", Named, "multiple columns named \"temp\"")]
    [TestCase("__name__,room,room,__value__\nm,a,b,1\n", "", "multiple columns named \"room\"")]
    [TestCase("Title\nat;place;temp\n", Named, "no column \"room\", only \"at\", \"place\", \"temp\"")]
    [TestCase("1699999990,hall,1\n" + Clean, Named, "A data row precedes the header")]
    [TestCase("at,room,temp,note1700000000,attic,21.5,x", Named, "--data-binary")]
    [TestCase("at,room,temp1700000000,attic,21.5", Named, "--data-binary")]
    [TestCase("1700000000,attic,21.51700000060,cellar,-7", Numbered, "--data-binary")]
    [TestCase("at,room,\u00B0C\n1700000000,attic,21.5\n", "format=at:time,\u00B0C:metric:temp", "encoding=windows-1252")]
    [TestCase("PK\u0003\u0004", Named, "save it as CSV")]
    public void Write_AmbiguousOrUnreadableFile_WritesNothingAndNamesTheCause(string latin1, string query, string cause)
    {
        using var fixture = new ImportFixture();
        Assert.That(
            () => fixture.Write(Encoding.Latin1.GetBytes(latin1), ImportFixture.Request(ImportFormat.Csv, query)),
            Throws.TypeOf<MalformedMessageException>().With.Message.Contains(cause));
        Assert.That(fixture.Appender.Samples, Is.Empty);
    }

    private static WriteReport Write(ImportFixture fixture, string text, string query) => fixture.Write(text, ImportFixture.Request(ImportFormat.Csv, query));
}
