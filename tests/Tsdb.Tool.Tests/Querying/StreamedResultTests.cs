using System.IO.Pipelines;
using Spectre.Console;
using Tsdb.Tool.Querying;
using Utf8 = System.Text.Encoding;

namespace Tsdb.Tool.Tests.Querying;

/// <summary>A long result is printed while it arrives.</summary>
public sealed class StreamedResultTests
{
    private const int Rows = 5000;

    [TestCase("sql", "{\"columns\":[{\"name\":\"site\",\"type\":\"string\"}]}\n", "[\"north\"]\n", "[\"the last\"]\n{\"warnings\":[]}\n")]
    [TestCase("influxql", """{"results":[{"series":[{"name":"m","columns":["site"],"values":[""", """["north"],""", """["the last"]]}]}]}""")]
    [TestCase(
        "influxql", "", """{"results":[{"series":[{"name":"m","columns":["site"],"values":[["north"]]}],"partial":true}]}""",
        """{"results":[{"series":[{"name":"n","columns":["site"],"values":[["the last"]]}]}]}""")]
    [TestCase(
        "promql", """{"resultType":"vector","result":[""", """{"metric":{"site":"north"},"value":[1,"1"]},""",
        """{"metric":{"site":"the last"},"value":[1,"1"]}]}""")]
    public async Task Print_ManyRows_BeginsBeforeTheEndAndGivesOneTable(string language, string start, string row, string end)
    {
        var pipe = new Pipe(new PipeOptions(readerScheduler: PipeScheduler.Inline, pauseWriterThreshold: 0, useSynchronizationContext: false));
        await pipe.Writer.WriteAsync(Utf8.UTF8.GetBytes(start + string.Concat(Enumerable.Repeat(row, Rows))));
        using var output = new StringWriter();

        Task printing = PrintAsync(language, pipe.Reader.AsStream(), output);
        Assert.That(output.ToString().AsSpan().Count("north"), Is.GreaterThan(Rows / 2));
        await pipe.Writer.WriteAsync(Utf8.UTF8.GetBytes(end));
        await pipe.Writer.CompleteAsync();
        await printing;

        string[] lines = output.ToString().Split(output.NewLine, StringSplitOptions.RemoveEmptyEntries);
        Assert.That(string.Concat(lines.Select(line => line[0])), Is.EqualTo($"╭│├{new string('│', Rows + 1)}╰"));
        Assert.That(lines[^2], Does.Contain("the last"));
    }

    [TestCase("""{"results":[{"series":[{"name":"m","columns":["v"],"values":[[1],""")]
    [TestCase("""{"results":[{"series":[{"name":"m","columns":["v"],"values":[[1]]}],"partial":true}]}""")]
    public void Print_TruncatedResponse_Fails(string body) => Assert.That(
        () => PrintAsync("influxql", new MemoryStream(Utf8.UTF8.GetBytes(body)), TextWriter.Null), Throws.TypeOf<EndOfStreamException>());

    [TestCase("m", "│ v │")]
    [TestCase("n", "│ name │ v │")]
    public async Task Print_FewRows_NamesTheMeasurementOnlyIfThereAreSeveral(string second, string header)
    {
        string body = $$"""{"results":[{"series":[{"name":"m","columns":["v"],"values":[[1]]},{"name":"{{second}}","columns":["v"],"values":[[2]]}]}]}""";
        using var output = new StringWriter();

        await PrintAsync("influxql", new MemoryStream(Utf8.UTF8.GetBytes(body)), output);

        Assert.That(output.ToString().Split(output.NewLine)[1], Is.EqualTo(header));
    }

    [Test]
    public void Write_CharacterSplitBetweenPieces_IsEscapedWhole()
    {
        using var output = new StringWriter { NewLine = "\n" };
        var printer = new JsonPrinter(output);

        foreach (byte piece in Utf8.UTF8.GetBytes("[\"é\u009b\"]"))
        {
            printer.Write([piece]);
        }

        printer.EndLine();
        Assert.That(output.ToString(), Is.EqualTo("[\"é\\u009b\"]\n"));
    }

    [Test]
    public void Add_MoreValuesThanAreKept_SumsUpAll()
    {
        var summary = new SampleSummary();

        for (int value = 0; value < 100_000; value++)
        {
            summary.Add(value);
        }

        Assert.That((summary.Count, summary.Min, summary.Max), Is.EqualTo((100_000L, 0.0, 99_999.0)));
        Assert.That(summary.Draw(), Has.Length.EqualTo(30).And.StartsWith("▁").And.EndsWith("█"));
    }

    private static Task PrintAsync(string language, Stream body, TextWriter output)
    {
        IAnsiConsole console = AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(output), Ansi = AnsiSupport.No });
        (console.Profile.Width, console.Profile.Capabilities.Unicode) = (200, true);
        var reader = new JsonStreamReader(body, echo: null, CancellationToken.None);
        return language switch
        {
            "sql" => SqlTableText.PrintAsync(body, console, CancellationToken.None),
            "influxql" => new InfluxTables(reader, console, _ => { }).PrintAsync(),
            _ => QueryTable.PrintAsync(reader, console),
        };
    }
}
