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
        Assert.That(table.Notes, Is.EqualTo(["columns without any value: sum"]));
    }

    [Test]
    public async Task Convert_SeveralSheets_AsksWhich()
    {
        byte[] book = Of([Text("Read me")], Sheet[..2], [Text("ts") + Text("v"), Number(1713009600) + Number(7)]);

        Assert.That((await ConvertedTable.OfAsync(book)).Questions.Single().Choices, Is.EqualTo(["S2", "S3"]));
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
