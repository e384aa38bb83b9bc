using Tsdb.Ingest.RemoteWrite;
using Tsdb.Testing.Samples;
using static Tsdb.Testing.Files.Workbooks;

namespace Tsdb.Ingest.Tests.Importing.Tables;

public sealed class WorkbookTests
{
    private static readonly DateTime Noon = new(2024, 4, 13, 12, 0, 0);

    private static readonly string[] Sheet =
    [
        Text("Meter report"),
        Text("Time") + Text("Room") + Text("kWh") + Text("Note"),
        Time(Noon) + Text("007") + Number(1.25) + "<c t='s'><v>0</v></c>",
        Time(Noon.AddSeconds(61)) + Text("hall") + "<c t='e'><v>#DIV/0!</v></c>" + Text("b"),
    ];

    private static readonly string[] Lines =
        ["m,room=007 kwh=1.25,note=\"a, \\\"ä\\\"\" 1713009600000000000", "m,room=hall note=\"b\" 1713009661000000000"];

    private static readonly byte[] Book = WithStrings(["a, \"ä\""], Sheet);

    [Test]
    public async Task Convert_SheetWithATitle_HasItsRows() => Assert.That((await ConvertedTable.OfAsync(Book, ("timezone", "UTC"))).Lines, Is.EqualTo(Lines));

    [Test]
    public async Task Convert_NumbersBesideTextWithDecimalCommas_KeepTheirValue()
    {
        byte[] book = Of([Text("ts") + Text("v"), Number(1713009600) + Number(1.234), Number(1713009660) + Text("2,5")]);

        Assert.That((await ConvertedTable.OfAsync(book)).Lines, Is.EqualTo(["m v=1.234 1713009600000000000", "m v=2.5 1713009660000000000"]));
    }

    [Test]
    public async Task Convert_MergedNameAndEmptyColumn_FillsTheRowsAndSaysSo()
    {
        string header = Text("room") + Text("ts") + Text("v") + Text("sum");
        byte[] book = Of([header, Text("hall") + Number(1713009600) + Number(1), "<c/>" + Number(1713009660) + Number(2), "A2:A3"]);

        ConvertedTable table = await ConvertedTable.OfAsync(book);

        Assert.That(table.Lines, Has.Length.EqualTo(2).And.All.StartWith("m,room=hall "));
        Assert.That(table.Notes, Is.EqualTo(["1 column has no value: sum."]));
    }

    // Changes the zone of the process, on which no result may depend.
    [Test]
    [NonParallelizable]
    public async Task Convert_TextAndIsoDates_HaveTheStatedZone([Values("Asia/Tokyo", "UTC")] string machineZone)
    {
        string[] times =
        [
            Styled(1, "13/04/2024 14:00", "str"), Styled(1, "2024-04-13T14:00:00", "d"), Styled(1, "2024-04-13T13:59:59.99999979045242400", "d"),
            Styled(1, "2024-04-13T12:00:00Z", "d"), Styled(3, "2024-04-13 15:00+03:00", "str"), Time(Noon.AddHours(2)),
        ];
        byte[] book = Of([Text("time") + Text("id") + Text("v"), .. times.Select((time, i) => time + Number(i) + Styled(5, "1"))]);
        string? original = Environment.GetEnvironmentVariable("TZ");
        try
        {
            UseZone(machineZone);

            ConvertedTable table = await ConvertedTable.OfAsync(book, ("timezone", ConvertedTable.Berlin), ("columns", "id:tag"));

            Assert.That(table.Lines, Has.Length.EqualTo(times.Length).And.All.EndWith(" v=1 1713009600000000000"));
        }
        finally
        {
            UseZone(original);
        }

        static void UseZone(string? zone)
        {
            Environment.SetEnvironmentVariable("TZ", zone);
            TimeZoneInfo.ClearCachedData();
        }
    }

    [TestCase(0, "45395", 2)]
    [TestCase(1, "43933", 2)]
    [TestCase(1, "43933", 4)]
    public async Task Convert_DateAndTimeOfDay_AreJoinedInEitherDateSystem(int is1904, string day, int clockStyle)
    {
        string[] rows = [Text("Date") + Text("Time") + Text("pause"), Row("0.5"), Row("1")];

        ConvertedTable table = await ConvertedTable.OfAsync(WithSettings($"<workbookPr date1904='{is1904}'/>", rows), ("timezone", "UTC"));

        Assert.That(table.Lines, Is.EqualTo(["m pause=\"01:30:00\" 1713009600000000000", "m pause=\"01:30:00\" 1713052800000000000"]));

        string Row(string clock) => Styled(3, day) + Styled(clockStyle, clock) + Styled(2, "0.0625");
    }

    [TestCase("station", "m,station=17 v=2 ")]
    [TestCase("total", "m v=2 ")]
    public async Task Convert_MergedNumber_HoldsForEachRowOnlyAsATag(string name, string second)
    {
        string header = Text(name) + Text("ts") + Text("v");
        byte[] book = Of([header, Number(17) + Number(1713009600) + Number(1), "<c/>" + Number(1713009660) + Number(2), "A2:A3"]);

        Assert.That((await ConvertedTable.OfAsync(book)).Lines[1], Does.StartWith(second));
    }

    [TestCase("<c><f>B2*2</f><v/></c>")]
    [TestCase("<c t='str'><f>B2*2</f></c>")]
    [TestCase("<c><f>B2*2</f><v>0</v></c>")]
    public async Task Convert_FormulaWithoutAValue_IsRefusedUnlessIgnored(string formula)
    {
        byte[] book = WithSettings("<calcPr fullCalcOnLoad='1'/>", [Text("ts") + Text("v") + Text("twice"), Number(1713009600) + Number(1) + formula]);

        await Assert.ThatAsync(() => ConvertedTable.OfAsync(book), Throws.Exception.Message.Contain("row 2, column 3 has no saved value"));
        Assert.That((await ConvertedTable.OfAsync(book, ("columns", "twice:ignore"))).Lines, Is.EqualTo(["m v=1 1713009600000000000"]));
    }

    [Test]
    public async Task Convert_SavedResultsRichTextAndAnUncalculatedTotal_HasItsRows()
    {
        const string rich = "<c t='inlineStr'><is> <r><t>a</t></r> <r><t> b_x0021_</t></r><rPh><t>hint</t></rPh></is></c>";
        string row = Number(1713009600) + "<c><f>1-1</f><v>0</v></c><c t='str'><f>T(1)</f><v/></c>" + rich;
        byte[] book = Of([Text("ts") + Text("v") + Text("w") + Text("note"), row, Text("Total") + "<c><f>SUM(B2)</f></c>"]);

        Assert.That((await ConvertedTable.OfAsync(book)).Lines, Is.EqualTo(["m v=0,note=\"a b!\" 1713009600000000000"]));
    }

    [Test]
    public Task Convert_EncryptedWorkbook_NamesThePassword() =>
        Assert.ThatAsync(() => ConvertedTable.OfAsync([0xD0, 0xCF, 0x11, 0xE0, 0xA1, 0xB1, 0x1A, 0xE1]), Throws.Exception.Message.Contain("password"));

    [Test]
    public async Task Convert_SeveralSheets_AsksWhich()
    {
        byte[] book = Of([Text("Read me")], Sheet[..2], [Text("ts") + Text("v"), Number(1713009600) + Number(7)]);

        Assert.That((await ConvertedTable.OfAsync(book)).Questions.Single().Choices, Is.EqualTo(["S2", "S3"]));
        Assert.That((await ConvertedTable.OfAsync(Of(Sheet[1..2].Append(Sheet[3]), Sheet[1..2].Append(Sheet[3])))).Plan.Suggestions, Is.Empty);
        Assert.That((await ConvertedTable.OfAsync(book, ("sheet", "S3"))).Lines, Is.EqualTo(["m v=7 1713009600000000000"]));
        await Assert.ThatAsync(() => ConvertedTable.OfAsync(book, ("sheet", "S4")), Throws.Exception.Message.Contain("only S1, S2, S3"));
    }

    [Test]
    public async Task Convert_ExpandsBeyondALimit_NamesIt()
    {
        byte[] strings = WithStrings(Enumerable.Repeat(new string('x', 1 << 20), 65), Sheet);
        byte[] row = Of([Text(new string('x', 9 << 20))]);

        await Assert.ThatAsync(() => ConvertedTable.OfAsync(strings), Throws.TypeOf<MalformedMessageException>().With.Message.Contain("over 64 MiB"));
        await Assert.ThatAsync(() => ConvertedTable.OfAsync(row), Throws.TypeOf<MalformedMessageException>().With.Message.Contain("over 8 MiB"));
    }

    [Test]
    public async Task Convert_DamagedByte_IsRejectedOrHarmless()
    {
        foreach (int index in TestSize.Sample(Enumerable.Range(4, Book.Length - 4)))
        {
            byte[] damaged = [.. Book];
            damaged[index] ^= 0x10;
            try
            {
                ConvertedTable table = await ConvertedTable.OfAsync(damaged, ("timezone", "UTC"));
                Assert.That(table.Lines, Is.EqualTo(Lines).Or.Empty, $"byte {index}");
            }
            catch (MalformedMessageException)
            {
                // Rejecting is right.
            }
        }
    }
}
