using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Samples;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Tests.Blocks;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Storage.Tests.Postings;

public sealed class SeriesSelectorTests
{
    private static readonly LabelSet[] Series =
    [
        LabelSet.OfMetric("cpu", ("host", "a"), ("env", "prod")),
        LabelSet.OfMetric("cpu", ("host", "b"), ("env", "prod")),
        LabelSet.OfMetric("cpu", ("host", "c"), ("env", "test")),
        LabelSet.OfMetric("cpu", ("host", "d")),
        LabelSet.OfMetric("mem", ("host", "a"), ("env", "prod")),
        LabelSet.OfMetric("mem", ("host", "ab")),
        LabelSet.Of(("env", "a|b")),
    ];

    // Enough series to exceed the threshold for testing them individually.
    private static readonly LabelSet[] ManySeries =
    [
        .. Enumerable.Range(0, 84).Select(i => LabelSet.Of([.. Series[i % Series.Length].Select(l => (l.Name, l.Value)), ("copy", $"{i / Series.Length}")])),
    ];

    private static readonly Lazy<(SeriesTable Head, Block Block)> Fleet = new(() => FleetOf(hosts: 1000));

    private static readonly string[] MatcherTexts = ["", "a", "ab", "prod", "test", "cpu", "mem", "a|b", ".*", ".+", "a|", "a.*", "prod|test", "[a-c]",
        "(a|b|)", "x"];

    [TestCase("", "0 1 2 3 4 5 6")]
    [TestCase("__name__=cpu", "0 1 2 3")]
    [TestCase("__name__=cpu host=a", "0")]
    [TestCase("__name__=disk", "")]
    [TestCase("__name__=cpu nosuch=x", "")]
    [TestCase("__name__=cpu env=", "3")]
    [TestCase("env=", "3 5")]
    [TestCase("env!=", "0 1 2 4 6")]
    [TestCase("env!=prod", "2 3 5 6")]
    [TestCase("__name__=cpu host!=a", "1 2 3")]
    [TestCase("nosuch!=x __name__=mem", "4 5")]
    [TestCase("host=~a|c|d", "0 2 3 4")]
    [TestCase("host=~a.*", "0 4 5")]
    [TestCase("env=~prod|", "0 1 3 4 5")]
    [TestCase("env=~.*", "0 1 2 3 4 5 6")]
    [TestCase("env=~.+", "0 1 2 4 6")]
    [TestCase("env!~.+", "3 5")]
    [TestCase("env!~.*", "")]
    [TestCase("env!~prod|test", "3 5 6")]
    [TestCase("env!~prod|", "2 6")]
    [TestCase("__name__=~cpu|mem host=~a|b env!~test", "0 1 4")]
    [TestCase("env=a|b", "6")]
    public void Select_Matchers_FindsTheSeries(string matchers, string expected) => Assert.That(Select(matchers), Is.EqualTo(expected));

    [Test]
    public void Select_OneHostOfAThousand_ReadsLittleOfTheIndex(
        [Values(
            "__name__=m3 host=h7 job=j1 cluster=c",
            "__name__=~m3|m5 host=h7",
            "host=h7 job!=j0 cluster=~.+",
            "__name__=m3 host=h7 pod=~.*7 job!~.*0",
            "host=h7 pod!~.*9")]
        string matchers,
        [Values] bool isInBlock)
    {
        var index = new MeteredIndex(isInBlock ? Fleet.Value.Block : Fleet.Value.Head);

        Assert.That(Select([.. matchers.Split(' ').Select(Matcher)], index), Is.Not.Empty);
        Assert.That(index.Work, Is.LessThan(index.SeriesCount / 10));
    }

    [Test]
    public void Select_RandomSelectors_MatchesBruteForce([Values("head", "restoring", "block")] string kind)
    {
        var random = new Random(kind.Length);
        LabelSet[] series = [.. Enumerable.Range(0, 12_000).Select(_ => RandomLabels.Series(random)).Distinct()];
        var restoring = new SeriesTable();
        for (int slot = series.Length - 1; kind == "restoring" && slot >= 0; slot--)
        {
            restoring.Restore((uint)slot, series[slot].Canonical);
        }

        series = kind == "block" ? [.. series.Order()] : series;
        ILabelIndex index = kind switch { "head" => HeadOf(series), "block" => BlockOf(series), _ => restoring };
        var result = new PostingBuffer();
        for (int i = 0; i < 300; i++)
        {
            LabelMatcher[] selector = [.. RandomLabels.Selector(random), .. RandomLabels.Selector(random).Take(1)];
            SeriesSelector.Select(index, selector, result);
            uint[] expected = [.. Enumerable.Range(0, series.Length).Where(n => RandomLabels.Matches(selector, series[n])).Select(n => (uint)n)];
            Assert.That(result.Items.SequenceEqual(expected), string.Join(',', selector.AsEnumerable()));
        }
    }

    [TestCase("")]
    [TestCase("env!=test")]
    [TestCase("host=~.+")]
    public void Select_SeriesBeingAdded_IsOmitted(string matchers)
    {
        var index = new MeteredIndex(HeadOf(Series)) { SeriesLimit = 2 };
        var result = new PostingBuffer();

        SeriesSelector.Select(index, [.. matchers.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(Matcher)], result);

        Assert.That(result.Items.ToArray(), Is.EqualTo(new uint[] { 0, 1 }));
    }

    [FsCheck.NUnit.Property(MaxTest = 500)]
    public bool Select_AnyMatchers_MatchesBruteForce(byte[] choices)
    {
        LabelMatcher[] matchers = [.. choices.Chunk(3).Where(c => c.Length == 3).Take(4).Select(MatcherOf)];

        string expected = string.Join(' ', Enumerable.Range(0, ManySeries.Length).Where(
            i => matchers.All(m => m.Matches(CanonicalLabels.ValueOf(ManySeries[i].Canonical, m.NameUtf8.Span)))));

        return Select(matchers, HeadOf(ManySeries)) == expected;
    }

    private static (SeriesTable Head, Block Block) FleetOf(int hosts)
    {
        LabelSet[] series =
        [
            .. from host in Enumerable.Range(0, hosts)
               from metric in Enumerable.Range(0, 20)
               select LabelSet.OfMetric($"m{metric}", ("host", $"h{host}"), ("pod", $"p{host}"), ("job", $"j{metric % 2}"), ("cluster", "c")),
        ];
        return (HeadOf(series), BlockOf([.. series.Order()]));
    }

    private static SeriesTable HeadOf(LabelSet[] series)
    {
        var table = new SeriesTable();
        Array.ForEach(series, labels => table.GetOrAdd(labels.Canonical));
        return table;
    }

    private static Block BlockOf(LabelSet[] sorted)
    {
        InMemoryFileSystem files = TestBlock.NewDisk();
        TestBlock.Write(files, sorted.Select(labels => new TestSeries(labels, [new Sample(1, 1)])));
        return Block.Open(files, TestBlock.DirectoryPath);
    }

    private static LabelMatcher MatcherOf(byte[] choice) =>
        new((MatchType)(choice[0] % 4), (choice[1] % 4) switch { 0 => "__name__", 1 => "host", 2 => "env", _ => "nosuch" },
            MatcherTexts[choice[2] % MatcherTexts.Length]);

    private static string Select(string matchers) =>
        Select([.. matchers.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(Matcher)], HeadOf(Series));

    private static string Select(LabelMatcher[] matchers, ILabelIndex index)
    {
        var result = new PostingBuffer();
        result.Add(7); // left over from an earlier use: must not survive
        SeriesSelector.Select(index, matchers, result);
        return string.Join(' ', result.Items.ToArray());
    }

    private static LabelMatcher Matcher(string text)
    {
        int at = text.IndexOfAny(['=', '!']);
        int length = text.Length > at + 1 && text[at + 1] is '=' or '~' ? 2 : 1;
        MatchType type = text.Substring(at, length) switch
        {
            "=" => MatchType.Equal,
            "!=" => MatchType.NotEqual,
            "=~" => MatchType.Matches,
            _ => MatchType.NotMatches,
        };
        return new LabelMatcher(type, text[..at], text[(at + length)..]);
    }
}
