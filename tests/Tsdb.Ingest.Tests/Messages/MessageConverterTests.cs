using Tsdb.Import.Messages;
using Tsdb.Import.Tables;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Testing.Samples;

namespace Tsdb.Ingest.Tests.Messages;

public sealed class MessageConverterTests
{
    private const long NowNs = 1_700_000_000_000_000_000;

    private static readonly string[] Seeds =
    [
        """{"ts":1700000000,"a":{"b":[1,"x",null]},"id":"d 1","note":"a\nb\\","t":"21,5 °C"}""",
        """{"data":[{"time":"2023-10-29T02:30:00","v":1},{"time":"2023-10-29T02:30:00","v":2}],"device":"x"}""",
        """{"times":[1700000000,1700000001],"v":[1,2],"1700000000":{"2023-01-01":1}}""",
        "m,t=a\\ b s=\"x\ny\",v=1i 1700000000\n# c\nn v=t", "\"quoted \\u00e4\"", "-1.5e3",
    ];

    // An exception would be retried without end, and a broken line could swallow those of other messages.
    [Test]
    public async Task Convert_MutatedPayloads_NeverThrows_AndWritesWholeLinesOfOneDatabase()
    {
        var random = new Random(TestSize.Seed);
        var lines = new MessageLines();
        for (int round = 0; round < TestSize.Of(quick: 40, full: 4000); round++)
        {
            var pattern = new TopicPattern(round % 2 == 0 ? "m/{device}?timezone=Europe/Berlin&columns=id:tag" : "m/{field}");
            var table = new MappingOnly();
            var converter = new MessageConverter(pattern, new MessageLimits(100, 100), (_, _) => Task.FromResult<IStoredTable>(table));
            for (int i = 0; i < 100; i++)
            {
                string payload = Mutate(Seeds[random.Next(Seeds.Length)], random);
                lines.Begin(NowNs);
                await converter.ConvertAsync(pattern.Match(i % 10 == 0 ? "m/" : "m/a b")!, System.Text.Encoding.UTF8.GetBytes(payload), false, lines, default);

                for (ReadOnlyMemory<byte> rest = lines.Text.WrittenMemory; !rest.IsEmpty; rest = rest[LineEnd.Find(rest.Span, isFinal: false)..])
                {
                    Assert.That(LineEnd.Find(rest.Span, isFinal: false) > 0 && rest.Span[0] != '#', payload);
                }
            }
        }
    }

    [TestCase("", 2)]
    [TestCase("""{"source":"meters.0.kwh","key":"meters_0_kwh","role":"field"}""", 1)]
    public async Task Convert_ArrayOfMeters_GivesARowForEach_UnlessTheTableHasThemAsColumns(string column, int rows)
    {
        (var table, var pattern, var lines) = (new MappingOnly(), new TopicPattern("m"), new MessageLines());
        await table.TrySaveMappingAsync(null, $$"""{"version":1,"time":[],"options":{},"columns":[{{column}}],"imports":[]}""", default);
        var converter = new MessageConverter(pattern, new MessageLimits(100, 100), (_, _) => Task.FromResult<IStoredTable>(table));
        byte[] payload = """{"ts":1700000000,"meters":[{"id":"a","kwh":1},{"id":"b","kwh":2}]}"""u8.ToArray();

        lines.Begin(NowNs);
        await converter.ConvertAsync(pattern.Match("m")!, payload, isRedelivery: false, lines, default);

        Assert.That(lines.Text.WrittenSpan.Count((byte)'\n'), Is.EqualTo(rows));
    }

    [Test]
    public void NextTime_InABurstAndAfterTheClockIsSetBack_IncreasesOnlyInTheBurst()
    {
        var lines = new MessageLines();
        long[] times = [.. new[] { NowNs, NowNs, NowNs + 1, NowNs + 50, NowNs / 2 }.Select(Next)];

        Assert.That(times, Is.EqualTo([NowNs, NowNs + 1, NowNs + 2, NowNs + 50, NowNs / 2]));

        long Next(long receivedNs)
        {
            lines.Begin(receivedNs);
            return lines.NextTimeNs();
        }
    }

    private static string Mutate(string text, Random random)
    {
        const string Special = "\"\\ ,=\n#{}[]:0-e\uFEFF";
        for (int edits = random.Next(3); edits > 0 && text.Length > 0; edits--)
        {
            int at = random.Next(text.Length);
            text = text.Remove(at, random.Next(Math.Min(4, text.Length - at))).Insert(at, Special.Substring(random.Next(Special.Length), random.Next(2)));
        }

        return text;
    }

    private sealed class MappingOnly : IStoredTable
    {
        private string? _json;

        public Task<StoredColumns> ReadColumnsAsync(CancellationToken cancellationToken) =>
            Task.FromResult(new StoredColumns(StoredColumns.None.Tags, StoredColumns.None.Fields, _json));

        public Task<bool> TrySaveMappingAsync(string? expectedJson, string? json, CancellationToken cancellationToken) =>
            Task.FromResult(Interlocked.CompareExchange(ref _json, json, expectedJson) == expectedJson);

        public IAsyncEnumerable<StoredRow> SelectAsync(string query, CancellationToken cancellationToken) => throw new NotSupportedException();

        public Task DeleteAsync(RowSelection rows, CancellationToken cancellationToken) => throw new NotSupportedException();
    }
}
