using Tsdb.Import;
using Tsdb.Import.Lines;
using Tsdb.Ingest.Importing;
using Tsdb.Tool.Sending;

namespace Tsdb.Tool.Tests.Sending;

public sealed class FormattedFileTests
{
    private const int LinesOfSeveralChunks = 300_000;

    [TestCase("{\"metric\":{}}", "a.txt", ImportFormat.JsonLines)]
    [TestCase("# HELP up Whether it is.\nup 1\n", "metrics", ImportFormat.PrometheusText)]
    [TestCase("# TYPE up gauge\nup 1\n", "metrics", ImportFormat.PrometheusText)]
    [TestCase("# TYPE up gauge\nup{a=\"1 2\"} 1 1700000000000\n", "metrics", ImportFormat.PrometheusText)]
    [TestCase("# TYPE up gauge\nup{a=\"1 2\"} 1 1700000000.5\n", "metrics", ImportFormat.PrometheusText)]
    [TestCase("# TYPE up gauge\nup 1\nup 1 1700000000 # {id=\"a\"} 7\n", "metrics", ImportFormat.PrometheusText)]
    [TestCase("# my hosts\nup{a=\"b\"} 1\n", "metrics", ImportFormat.PrometheusText)]
    [TestCase("{\"http.requests\",a=\"b\"} 1\n", "metrics", ImportFormat.PrometheusText)]
    [TestCase("// exported\n{\"metric\":{}}", "a.jsonl", ImportFormat.JsonLines)]
    [TestCase("at\troom\n", "a.tsv", ImportFormat.Csv)]
    [TestCase("__name__,__value__,__timestamp__\n", "standard input", ImportFormat.Csv)]
    [TestCase("cpu usage=1 7\n", "old.csv.d/a.lp", null)]
    [TestCase("# UNIT up_bytes bytes\nup_bytes 1\n# EOF\n", "metrics", ImportFormat.OpenMetrics)]
    [TestCase("at,room,temperature\n", "a.CSV.gz", ImportFormat.Csv)]
    [TestCase("cpu,host=a usage=1\n", "a.txt", null)]
    [TestCase("Serial: 4711\n\nTime\tWind\n2025-03-01 10:00\t4.5\n", "a.txt", ImportFormat.Csv)]
    [TestCase("Mast height=10\nTime;Wind\n2025-03-01 10:00;4,5\n", "a.dat", ImportFormat.Csv)]
    [TestCase("up\t1\nup\t1\t1700000000000\n", "metrics", ImportFormat.PrometheusText)]
    [TestCase("log text=\"\nday,v\n2025-03-01,4\n\"\n", "a.txt", null)]
    [TestCase("# DDL\nCREATE DATABASE x\n", "dump", null)]
    [TestCase("", "empty", null)]
    public void Detect_StartOfFile_ReturnsFormat(string text, string name, ImportFormat? expected) =>
        Assert.That(
            FileFormat.Detect(new TextSample(System.Text.Encoding.UTF8.GetBytes(text), isComplete: true), name, hasColumns: false), Is.EqualTo(expected));

    [TestCase(ImportFormat.JsonLines, "", "")]
    [TestCase(ImportFormat.Csv, "__name__,__value__\n", "")]
    [TestCase(ImportFormat.PrometheusText, "# HELP b Sizes.\n# TYPE b histogram\n", "")]
    [TestCase(ImportFormat.OpenMetrics, "# TYPE b histogram\n# UNIT b_bytes bytes\n", "# EOF\n")]
    public async Task ReadAsync_LongFile_ProducesSelfContainedChunks(ImportFormat format, string prefix, string suffix)
    {
        string lines = string.Concat(Enumerable.Range(0, LinesOfSeveralChunks).Select(i => $"line {i} of many such lines\n"));

        (string Text, ChunkOrigin Origin, int Lines)[] chunks = await ReadAsync(prefix + lines + suffix, format);

        Assert.That(chunks, Has.Length.GreaterThan(1));
        Assert.That(chunks.Select(chunk => chunk.Text), Is.All.StartsWith(prefix).And.All.EndsWith(suffix));
        Assert.That(string.Concat(chunks.Select(chunk => chunk.Text[prefix.Length..^suffix.Length])), Is.EqualTo(lines));

        // A rejected line is reported with its line number in the file, not counting the repeated context lines.
        int context = prefix.Count(c => c == '\n');
        string second = chunks[1].Text[prefix.Length..].Split('\n')[0];
        Assert.That(chunks[1].Origin.Describe(context + 1, "", ""), Does.Contain($"line {int.Parse(second.Split(' ')[1]) + context + 1}:"));
    }

    [Test]
    public async Task ReadAsync_NamesJoinedFromTwoRows_RepeatsBothInEachChunk()
    {
        const string header = "time,In,\n,t,rh\n";
        string rows = string.Concat(Enumerable.Repeat("1713009600,21.5,40\n", LinesOfSeveralChunks));
        (string Text, ChunkOrigin Origin, int Lines)[] chunks = await ReadAsync(header + rows, ImportFormat.Csv, "time:time,In rh:metric:rh");
        Assert.That(chunks.Select(chunk => chunk.Text[..(header.Length + 1)]), Is.EqualTo([header + "1", header + "1"]));
    }

    [Test]
    public async Task ReadAsync_QuotedLineFeeds_DoesNotSplitRecords()
    {
        string row = $"\"{new string('\n', 1000)}\",1\n";
        string text = string.Concat(Enumerable.Repeat(row, 6000));
        (string Text, ChunkOrigin Origin, int Lines)[] chunks = await ReadAsync(text, ImportFormat.Csv, "1:label:l,2:metric:m");
        Assert.That(chunks, Has.Length.GreaterThan(1));
        Assert.That(chunks.Select(chunk => chunk.Text.Length % row.Length), Is.All.Zero);
    }

    private static async Task<(string Text, ChunkOrigin Origin, int Lines)[]> ReadAsync(string text, ImportFormat format, string? columns = null)
    {
        await using ImportText plain = await PlainText.OpenAsync(new MemoryStream(System.Text.Encoding.UTF8.GetBytes(text)), null, CancellationToken.None);
        var file = new FormattedFile("f", format, new Dictionary<string, string> { [ImportParameters.Columns] = columns ?? "" }, plain.Sample);
        var chunks = new List<(string, ChunkOrigin, int)>();
        await foreach (TextChunk chunk in file.ReadAsync(plain.Reader.AsStream(), CancellationToken.None))
        {
            using (chunk)
            {
                chunks.Add((System.Text.Encoding.UTF8.GetString(chunk.Text.Span), chunk.Origin!, chunk.LineCount));
            }
        }

        return [.. chunks];
    }
}
