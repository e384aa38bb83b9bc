using Spectre.Console;
using Tsdb.Tool.Querying;

namespace Tsdb.Tool.Tests.Querying;

public sealed class QueryTableTests
{
    [TestCase(
        """{"resultType":"vector","result":[{"metric":{"__name__":"up","job":"node"},"value":[1700000000.5,"1"]}]}""",
        "up{job=\"node\"}", "1", "2023-11-14 22:13:20.5")]
    [TestCase("""{"resultType":"scalar","result":[1700000000,"NaN"]}""", "NaN", "2023-11-14 22:13:20")]
    [TestCase(
        """{"resultType":"matrix","result":[{"metric":{},"values":[[1,"2"],[2,"+Inf"],[3,"NaN"],[4,"-1.5"]]}]}""",
        "{}", "4", "-1.5", "+Inf", "█")]
    [TestCase("""{"resultType":"vector","result":[{"metric":{},"histogram":[1,{"count":"3","sum":"1.5"}]}]}""", "{count:3 sum:1.5}")]
    [TestCase(
        """{"resultType":"matrix","result":[{"metric":{},"values":[[1,"7.5"]],"histograms":[[2,{"count":"3","sum":"1.5"}]]}]}""", "7.5", "{count:3 sum:1.5}")]
    [TestCase("""{"resultType":"matrix","result":[]}""", "series")]
    public async Task PrintAsync_AnyResultType_ShowsExpectedCells(string data, params string[] parts)
    {
        using var body = new MemoryStream(System.Text.Encoding.UTF8.GetBytes(data));
        var writer = new StringWriter();
        IAnsiConsole console = AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(writer), Ansi = AnsiSupport.No });
        console.Profile.Width = 200;

        await QueryTable.PrintAsync(new JsonStreamReader(body, echo: null, CancellationToken.None), console);

        foreach (string part in parts)
        {
            Assert.That(writer.ToString(), Does.Contain(part));
        }
    }

    [TestCase(new double[0], "")]
    [TestCase(new[] { 5.0, 5.0 }, "▁▁")]
    [TestCase(new[] { 0.0, 3.5, 7.0 }, "▁▄█")]
    [TestCase(new[] { 0.0, double.NaN, 7.0 }, "▁ █")]
    public void Sparkline_Values_AreBars(double[] values, string expected) => Assert.That(Sparkline.Of(values), Is.EqualTo(expected));

    [Test]
    public void Sparkline_ManyValues_AreAveraged() =>
        Assert.That(Sparkline.Of([.. Enumerable.Range(0, 300).Select(i => (double)i)]), Has.Length.EqualTo(30).And.StartsWith("▁").And.EndsWith("█"));
}
