using System.Text;
using Tsdb.Ingest;
using Tsdb.Model.Records;

namespace Tsdb.Embedded.Tests;

/// <summary>The library stores records without printing them, and a client sends their lines. Both must have the same result.</summary>
public sealed class RecordRowTests
{
    private static readonly DateTimeOffset Start = DateTimeOffset.UtcNow.AddHours(-1);

    private static readonly object?[][] ValuesOfKinds =
    [
        [0.0, -0.0, 1.5, Math.PI, double.Epsilon, double.MinValue],
        [0L, -7L, 1L << 53, long.MinValue, long.MaxValue],
        [3UL, ulong.MaxValue],
        [true, false],
        ["", "on", "a \"b\" \\", "two\nlines", "é,= ", new string('x', 40), new string('\\', 600)],
    ];

    [Test]
    public async Task Rows_OfAnyKind_AreStoredAndRejectedAsTheirLines([Range(1, 6)] int seed)
    {
        var options = new TimeSeriesDatabaseOptions
        {
            LineProtocol = new() { MaxStringBytes = seed % 2 == 0 ? 800 : 32, MaxLineBytes = 1024, StoreStrings = seed != 5 },
            Storage = new() { Retention = TimeSpan.FromDays(1) },
        };
        await using TimeSeriesDatabase ofRows = await TimeSeriesDatabase.OpenTemporaryAsync(options);
        await using TimeSeriesDatabase ofLines = await TimeSeriesDatabase.OpenTemporaryAsync(options);
        var random = new Random(seed);
        (long written, long rejected) = (0, 0);
        for (int batch = 0; batch < 20; batch++)
        {
            (List<byte> rows, List<byte> lines) = ([], []);
            for (int index = 0; index < 50; index++)
            {
                using RecordLine line = RandomRow(random, (50 * batch) + index, changesKinds: seed > 3).Encode(ofRows.State.Clock);
                rows.AddRange(line.Row);
                lines.AddRange(line.Text);
            }

            WriteReport report = ofRows.Open.WriteRowsTo("tsdb", [.. rows]);
            Assert.That(Describe(report), Is.EqualTo(Describe(ofLines.Open.WriteLines([.. lines], Ingest.LineProtocol.LineProtocolPrecision.Nanoseconds))));
            (written, rejected) = (written + report.WrittenLines, rejected + report.RefusedLines);
        }

        Assert.That(written, Is.GreaterThan(400));
        Assert.That(rejected, Is.Positive);
        Assert.That(await ReadAsync(ofRows), Is.EqualTo(await ReadAsync(ofLines)));
    }

    private static DictionaryRow RandomRow(Random random, int index, bool changesKinds)
    {
        Dictionary<string, object?> cells = new()
        {
            ["time"] = random.Next(30) == 0 ? Start.AddDays(-2) : Start.AddSeconds(index),
            ["site"] = random.GetItems(["", "a", "a b", "c,d=e"], 1)[0],
            ["id"] = (double)index,
        };
        for (int kind = 0; kind < ValuesOfKinds.Length; kind++)
        {
            object?[] values = ValuesOfKinds[changesKinds && random.Next(40) == 0 ? random.Next(ValuesOfKinds.Length) : kind];
            cells[$"f {kind}"] = random.Next(5) == 0 ? null : values[Math.Min(random.Next(values.Length), random.Next(2 * values.Length))];
        }

        return new DictionaryRow(cells, new TsdbWriteOptions { Measurement = "m", Tags = ["site"] });
    }

    private static string Describe(WriteReport report) =>
        $"{report.WrittenLines} {report.WrittenSamples} {report.WrittenStrings} {report.RoundedIntegers} {report.SkippedStringFields} {report.Message}";

    private static async Task<string> ReadAsync(ITsdb db)
    {
        var text = new StringBuilder();
        foreach (string type in (string[])["float", "integer", "unsigned", "boolean", "string"])
        {
            string fields = string.Join(", ", Enumerable.Range(0, ValuesOfKinds.Length).Select(kind => $"\"f {kind}\"::{type}"));
            TsdbTableResult result = await db.QueryInfluxQLAsync($"SELECT id, site::tag, {fields} FROM m");
            text.AppendJoin('\n', result.Tables.Single().Rows.Select(row => string.Join('|', row)));
        }

        return text.ToString();
    }
}
