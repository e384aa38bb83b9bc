using System.Text;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Ingest.Tests.Testing;
using Tsdb.Testing.Samples;

namespace Tsdb.Ingest.Tests.Importing;

/// <summary>Any body is imported or rejected, in time and memory proportional to its size. <c>TSDB_FUZZ_ROUNDS</c> sets the mutations per seed text.</summary>
public sealed class ImportFuzzTests
{
    private const string Exposition =
        "# HELP a T\\n.\n# TYPE a counter\n# UNIT a_s s\na_total{l=\"x\\\"\"} 9 1700000000.5 # {id=\"x\"} 2 3.5\na_created{l=\"x\"} 990\n"
        + "# TYPE h histogram\nh_bucket{le=\"1e3\"} +Inf 1700000001\n{\"u.v\",\"w\"=\"ü\"} NaN\n";

    private static readonly int Rounds = TestSize.Of(quick: 1500, full: 100_000, "TSDB_FUZZ_ROUNDS");

    private static readonly byte[][] Tokens =
    [
        .. "\"|\"\"|,|;|\t| |\n|\r|\r\n|\uFEFF|\\|{|}|=|#|# EOF|sep=|.|:|-|+|e|E+|e999|0|13|9999|0001|UTC|Z|PM|\0".Split('|').Select(Encoding.UTF8.GetBytes),
        "99999999999999999999999999999"u8.ToArray(), "9223372036854775807"u8.ToArray(),
        [0xFF], [0xFF, 0xFE], [0xC3],
    ];

    [TestCase(ImportFormat.Csv, "", "__name__,l,__value__,__timestamp__\nm,\"a,\n\"\"b\",1.5,2023-11-14T22:13:20.5Z\nm,c,2,1700000000.25\n")]
    [TestCase(
        ImportFormat.Csv,
        "format=d:time,t:time,l:label,v:metric,w:metric&timezone=Europe/Berlin",
        "sep=;\nTitle\nd;t;l;v;w\n13.04.2024;06:00:01,5;a;1.234,5;n/a\n27.10.2024;2:30 AM;\"b\";-1 000;3\n")]
    [TestCase(ImportFormat.Csv, "format=1:time,2:metric:v,3:label:l", "at\tv\tl\n3 Apr 2024 06:00 +0000 UTC\t1\ta\n1700000000000\t2e3\tb\n")]
    [TestCase(ImportFormat.Csv, "format=1:time:custom:02.01.06 15:04:05 -0700,2:metric:v&encoding=windows-1252", "03.04.24 06:00:00 +0200,1\n")]
    [TestCase(ImportFormat.PrometheusText, "", Exposition)]
    [TestCase(ImportFormat.OpenMetrics, "", Exposition + "# EOF\n")]
    public void Write_MutatedText_IsImportedOrRejected(ImportFormat format, string query, string text)
    {
        using var fixture = new ImportFixture(keepsSamples: false);
        ImportRequest request = ImportFixture.Request(format, query);
        Assert.That(fixture.Write(text, request).WrittenSamples, Is.Positive);
        for (int seed = 0; seed < Rounds; seed++)
        {
            byte[] body = Mutate([.. Encoding.UTF8.GetBytes(text)], new Random(seed));
            Assert.That(Import(fixture, body, request, $"seed {seed}"), Is.LessThan(16 << 20), $"seed {seed}");
        }
    }

    // Each of these would take quadratic time, or memory for every cell, in a naive reader.
    [TestCase(ImportFormat.Csv, ",")]
    [TestCase(ImportFormat.Csv, "\"")]
    [TestCase(ImportFormat.Csv, "a,b\",\"c                                    \n")]
    [TestCase(ImportFormat.Csv, "\"\r")]
    [TestCase(ImportFormat.PrometheusText, "{a=\"\\")]
    [TestCase(ImportFormat.PrometheusText, "#\"\r\"")]
    public void Write_RepeatedPattern_TakesLinearTimeAndMemory(ImportFormat format, string pattern)
    {
        using var fixture = new ImportFixture(keepsSamples: false);
        byte[] body = Encoding.UTF8.GetBytes("__name__,__value__\n" + string.Concat(Enumerable.Repeat(pattern, (5 << 18) / pattern.Length)));
        Assert.That(Import(fixture, body, ImportFixture.Request(format), pattern), Is.LessThan(200L * body.Length));
    }

    // Returns the bytes allocated.
    private static long Import(ImportFixture fixture, byte[] body, ImportRequest request, string name)
    {
        long before = GC.GetAllocatedBytesForCurrentThread();
        try
        {
            fixture.Write(body, request);
        }
        catch (Exception failure)
        {
            Assert.That(failure, Is.TypeOf<MalformedMessageException>(), $"{name}: {Convert.ToHexString(body, 0, Math.Min(body.Length, 500))}: {failure}");
        }

        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    private static byte[] Mutate(List<byte> text, Random random)
    {
        for (int edits = random.Next(1, 6); edits > 0; edits--)
        {
            int at = random.Next(text.Count + 1);
            int length = Math.Min(random.Next(1, 12), text.Count - at);
            switch (random.Next(5))
            {
                case 0:
                    text.RemoveRange(at, length);
                    break;
                case 1:
                    text.InsertRange(random.Next(text.Count + 1), text.GetRange(at, length));
                    break;
                case 2 when length > 0:
                    text[at] = (byte)random.Next(256);
                    break;
                default:
                    text.InsertRange(at, Tokens[random.Next(Tokens.Length)]);
                    break;
            }
        }

        return [.. text];
    }
}
