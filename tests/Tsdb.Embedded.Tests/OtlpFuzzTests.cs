using System.Text.RegularExpressions;
using Tsdb.Ingest.Otlp;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Testing.Samples;
using static Tsdb.Embedded.Tests.OtlpHarness;

namespace Tsdb.Embedded.Tests;

/// <summary>
/// Mutated OTLP requests against the real engine: each is written or rejected as malformed, with bounded allocation, and what was stored stays readable.
/// TSDB_FUZZ_ROUNDS and TSDB_SEED choose a longer or another run.
/// </summary>
public sealed partial class OtlpFuzzTests
{
    private const int RoundsPerDatabase = 1000;
    private const long MaxAllocatedBytes = 64 << 20; // a request is a few KB; the rest allows for the engine's WAL segments and pages

    private static readonly string[] Values =
    [
        "null", "true", "[]", "{}", "[null]", "[[1]]", "\"\"", "0", "-1", "1", "2", "8", "9", "32", "-4", "0.5", "1e308", "1e999", "\"NaN\"", "\"-Infinity\"",
        "2147483647", "-2147483648", "4294967296", "9223372036854775807", "-9223372036854775808", "18446744073709551615", "\"\\ud800\"", "\"\\u0000\"",
        "\"le\"", "\"__name__\"", "\"job\"", "\"m\"", "\"m_count\"", "\"1700000060000000000\"", "\"1700009000000000000\"",
    ];

    private static readonly byte[] Bytes = [0, 1, 2, 8, 0x0A, 0x12, 0x7F, 0x80, 0xFF];

    [Test]
    public async Task Write_MutatedRequests_AreWrittenOrRejected([Values] bool mutatesJson, [Values] bool hasOptions)
    {
        int rounds = TestSize.Of(RoundsPerDatabase, full: 100_000, "TSDB_FUZZ_ROUNDS"), seed = TestSize.Seed, written = 0;
        var random = new Random(seed);
        OtlpOptions options = hasOptions
            ? new() { PromoteAllResourceAttributes = true, PromoteScopeMetadata = true, ConvertHistogramsToNhcb = true, KeepStartTimes = true }
            : new();
        for (int round = 0; round < rounds;)
        {
            await using OtlpHarness bed = await OpenAsync(options);
            do
            {
                byte[] json = Request(random);
                byte[] body = mutatesJson ? MutateJson(json, random) : MutateBytes(OtlpJson.ToProtobuf(json), random);
                written += await TryWriteAsync(bed, body, mutatesJson, $"seed {seed}, round {round}: {Convert.ToBase64String(body)}") ? 1 : 0;
            }
            while (++round % RoundsPerDatabase != 0);

            await bed.RestartAsync();
            await bed.Database.CompactAsync();
            Assert.That(await bed.ReadAsync(), Is.Not.Empty);
        }

        Assert.That(written, Is.InRange(rounds / 10, rounds * 9 / 10), "the mutations should reach both outcomes");
    }

    private static async Task<bool> TryWriteAsync(OtlpHarness bed, byte[] body, bool isJson, string input)
    {
        try
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            ValueTask<OtlpReport> write = bed.Database.WriteOtlpAsync(isJson ? OtlpJson.ToProtobuf(body) : body); // parses before it returns
            Assert.That(GC.GetAllocatedBytesForCurrentThread() - before, Is.LessThan(MaxAllocatedBytes), input);
            await write;
            return true;
        }
        catch (MalformedMessageException)
        {
            return false;
        }
        catch (Exception error) when (error is not AssertionException)
        {
            throw new AssertionException(input, error);
        }
    }

    private static byte[] Request(Random random)
    {
        const string exemplars = "'exemplars':[{'timeUnixNano':'1700000001000000000','asDouble':0.5,'spanId':'00f067aa0ba902b7','filteredAttributes':[]}]";
        const string nested = "'attributes':[{'key':'a.b','value':{'kvlistValue':{'values':[{'key':'k','value':{'arrayValue':{'values':" +
            "[{'intValue':1},{'doubleValue':2.5},{'boolValue':true},{'bytesValue':'AQI='}]}}}]}}}]";
        const string buckets = "'count':3,'sum':2.5,'explicitBounds':[1,2],'bucketCounts':[1,0,2]";
        const string exponential =
            "'count':5,'sum':2.5,'scale':3,'zeroCount':1,'positive':{'offset':-2,'bucketCounts':[1,0,0,0,2]},'negative':{'offset':4,'bucketCounts':[1]}";
        (string Kind, string Fields)[] kinds =
        [
            (Gauge, "'asDouble':1.5"), (Counter, "'asInt':3"), (Deltas, "'asInt':3"), (Histogram, buckets), (HistogramDeltas, buckets),
            (Exponential, exponential), (ExponentialDeltas, exponential), (Summary, "'count':1,'sum':2,'quantileValues':[{'quantile':0.5,'value':1}]"),
        ];
        (string kind, string fields) = kinds[random.Next(kinds.Length)];
        int end = 60 * random.Next(1, 20);
        string points = $"{Point(end - 60, end, $"{fields},'flags':0,{exemplars}")},{Point(end - 60, end, $"{fields},{nested}")}";
        return Json(Resource($"service.name=s,host.name={random.Next(2)}", kind, points, scope: $"'name':'n',{Attributes("k=v")}"));
    }

    // Replacing values keeps the syntax, and so reaches the checks behind the parser.
    private static byte[] MutateJson(byte[] json, Random random)
    {
        string text = System.Text.Encoding.UTF8.GetString(json);
        for (int count = random.Next(1, 4); count > 0; count--)
        {
            MatchCollection values = JsonValue().Matches(text);
            Match value = values[random.Next(values.Count)];
            text = text[..value.Index] + Values[random.Next(Values.Length)] + text[(value.Index + value.Length)..];
        }

        byte[] mutated = System.Text.Encoding.UTF8.GetBytes(text);
        return random.Next(8) == 0 ? MutateBytes(mutated, random) : mutated;
    }

    private static byte[] MutateBytes(byte[] body, Random random)
    {
        for (int count = random.Next(1, 4); count > 0; count--)
        {
            int at = random.Next(body.Length), length = random.Next(Math.Min(16, body.Length - at));
            switch (random.Next(10))
            {
                case 0:
                    body = [.. body[..at], .. body[(at + length)..]];
                    break;
                case 1:
                    body = [.. body[..(at + length)], .. body[at..]];
                    break;
                case 2:
                    body.AsSpan(at, length).Fill(0xFF);
                    break;
                default:
                    body[at] = random.Next(2) == 0 ? Bytes[random.Next(Bytes.Length)] : (byte)(body[at] ^ (1 << random.Next(8)));
                    break;
            }
        }

        return body;
    }

    [GeneratedRegex("""(?<=[:\[,])(-?[0-9.]+|"[^"]*")(?=[,\]}])""")]
    private static partial Regex JsonValue();
}
