using System.Text;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.Tests.Testing;
using Tsdb.Testing.Samples;

namespace Tsdb.Ingest.Tests.Importing;

/// <summary>Any line is imported or rejected, with bounded allocation. <c>TSDB_FUZZ_ROUNDS</c> sets the mutations per seed text.</summary>
public sealed class JsonLinesFuzzTests
{
    private const string Metric = """{"metric":{"__name__":"m"},""";

    private static readonly int Rounds = TestSize.Of(quick: 3000, full: 100_000, "TSDB_FUZZ_ROUNDS");
    private static readonly ImportRequest Request = new() { Format = ImportFormat.JsonLines };

    private static readonly string[] Seeds =
    [
        """{"metric":{"__name__":"up","a":"\u00e9\ud83d\ude00\x7f"},"values":[1,-0.5e3,null,"NaN:7ff8000000000001"],"timestamps":[1,2,3,1714550400000]}""",
        """{ "nanos":[5,999999], "x":{"y":["]",1]}, "precision":"ms", "timestamps":[-1,9223372036853], "values":[+Inf,0.25], "metric":{"__name__":"m"} }""",
        Metric + """ "histograms":[{"schema":0,"sum":9,"resetHint":"gauge","zeroThreshold":0.1,"zeroCount":1,"positiveSpans":[[-1,1],[2,1]],"count":6,"""
            + """ "positiveCounts":[3,2]},{"schema":-53,"float":true,"count":1,"sum":"NaN","customBounds":[1,2],"positiveSpans":[[0,1]],"""
            + """ "positiveCounts":[0.5]}],"timestamps":[1714550400,1714550460]}""",
    ];

    private static readonly string[] Tokens =
    [
        "{", "}", "[", "]", "[]", "{}", ",", ":", "\"", "\\", "\\u", " ", "\r", "\n", "-", ".", "e", "0", "null", "1e999", "2147483647", "-2147483648",
        "9223372036854775807", "18446744073709551616", "\"values\":", "\"histograms\":[", "\"metric\":",
    ];

    [Test]
    public void Write_MutatedLine_IsImportedOrRejected([Range(0, 2)] int seed)
    {
        using var fixture = new ImportFixture(keepsSamples: false);
        var random = new Random(seed);
        Assert.That(fixture.Write(Seeds[seed], Request).IsComplete, "the seed text is valid");
        for (int round = 0; round < Rounds; round++)
        {
            byte[] body = Mutate(Seeds[seed], random);
            try
            {
                Assert.That(AllocatedBy(fixture, body).Bytes, Is.LessThan(16 << 20)); // the series cache grows in large steps
            }
            catch (Exception failure)
            {
                Assert.Fail($"Round {round}: {Encoding.Latin1.GetString(body)}\n{failure}");
            }
        }
    }

    [TestCase(Metric + "\"values\":[", "0,", "at most 2097152")]
    [TestCase(Metric + "\"timestamps\":[", "0,", "at most 2097152")]
    [TestCase(Metric + "\"histograms\":[", "{},", "at most 12 MiB")]
    [TestCase(Metric + "\"x\":", "[", "a JSON value")]
    [TestCase("{\"", "a", "missing property name")]
    public void Write_HugeLine_IsRejectedWithBoundedAllocation(string start, string repeated, string reason)
    {
        using var fixture = new ImportFixture(keepsSamples: false);

        (WriteReport report, long bytes) = AllocatedBy(fixture, Repeat(start, repeated, 13 << 20, "\n"));

        Assert.That(report.Errors.Single().Reason, Does.Contain(reason));
        Assert.That(bytes, Is.LessThan(40 << 20));
    }

    [Test]
    public void Write_HistogramWithTooManyBuckets_IsRejectedBeforeTheyAreAllocated()
    {
        using var fixture = new ImportFixture(keepsSamples: false);
        const string start = Metric + """ "timestamps":[1],"histograms":[{"schema":0,"count":0,"sum":0,"positiveSpans":[[0,1000001]],"positiveCounts":[""";

        (WriteReport report, long bytes) = AllocatedBy(fixture, Repeat(start, "0,", 2_000_000, "0]}]}\n"));

        Assert.That(report.Errors.Single().Reason, Does.Contain("100,000"));
        Assert.That(bytes, Is.LessThan(4 << 20));
    }

    private static (WriteReport Report, long Bytes) AllocatedBy(ImportFixture fixture, byte[] body)
    {
        long before = GC.GetAllocatedBytesForCurrentThread();
        WriteReport report = fixture.Write(body, Request);
        return (report, GC.GetAllocatedBytesForCurrentThread() - before);
    }

    private static byte[] Repeat(string start, string repeated, int lengthBytes, string end) =>
        Encoding.ASCII.GetBytes(new StringBuilder().Insert(0, repeated, lengthBytes / repeated.Length).Insert(0, start).Append(end).ToString());

    private static byte[] Mutate(string text, Random random)
    {
        for (int edits = random.Next(1, 4); edits > 0; edits--)
        {
            int at = random.Next(text.Length + 1);
            int end = Math.Min(text.Length, at + random.Next(4));
            string replacement = random.Next(4) switch
            {
                0 => "",
                1 => $"{(char)random.Next(256)}",
                2 => text[random.Next(at + 1)..at],
                _ => Tokens[random.Next(Tokens.Length)],
            };
            text = text[..at] + replacement + (random.Next(20) == 0 ? "" : text[end..]);
        }

        return Encoding.Latin1.GetBytes(text);
    }
}
