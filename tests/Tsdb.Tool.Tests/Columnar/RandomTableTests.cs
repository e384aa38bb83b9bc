using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Tsdb.Import;
using Tsdb.Import.Columnar;
using Tsdb.Import.Lines;
using Tsdb.Import.Tables.Inputs;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;
using Tsdb.Tool.Sending;

namespace Tsdb.Tool.Tests.Columnar;

/// <summary>Compares what a real server stores of random Parquet files with what pyarrow reads from them.</summary>
public sealed partial class RandomTableTests
{
    private static readonly int[] Seeds = [.. Enumerable.Range(TestSize.Seed, TestSize.Of(quick: 50, full: 500))];

    private TemporaryDirectory _directory = null!;
    private ServerProcess _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _directory = new TemporaryDirectory();
        _server = await ServerProcess.StartAsync(_directory["data"]);
        await PyArrow.WriteRandomTablesAsync(_directory.Path, Seeds[0], Seeds.Length);
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _server.DisposeAsync();
        _directory.Dispose();
    }

    [Test]
    public void Tables_HaveEveryEncodingOfEveryType()
    {
        // RLE is also listed for levels, so it proves nothing here; ParquetTypeTests has Booleans in it.
        IEnumerable<string> forms = Seeds.SelectMany(seed => Description(seed)["forms"]!.AsArray().GetValues<string>());

        Assert.That(forms.Distinct(), Is.SupersetOf(
        [
            "BOOLEAN PLAIN", "INT96 PLAIN", "INT32 DELTA_BINARY_PACKED", "INT64 DELTA_BINARY_PACKED", "BYTE_ARRAY DELTA_LENGTH_BYTE_ARRAY",
            "BYTE_ARRAY DELTA_BYTE_ARRAY", "FIXED_LEN_BYTE_ARRAY DELTA_BYTE_ARRAY", "BYTE_ARRAY RLE_DICTIONARY", "INT32 PLAIN_DICTIONARY",
            .. ((string[])["INT32", "INT64", "FLOAT", "DOUBLE", "FIXED_LEN_BYTE_ARRAY"]).Select(type => $"{type} BYTE_STREAM_SPLIT"),
        ]));
    }

    [Test]
    public async Task Import_RandomTables_StoresWhatPyArrowReadsOrNamesTheFaultyColumn([Values("table", "metrics")] string way)
    {
        var outcomes = new List<string>();
        foreach (int seed in Seeds)
        {
            JsonNode description = Description(seed);
            string? error = await ImportAsync(seed, way, description[way]!["parameters"]!);
            if (description[way]!["values"] is not JsonArray expected)
            {
                Assert.That(error, Does.Match("column \"?faulty|faulty:(ignore|metric)"), $"seed {seed}");
                outcomes.Add($"errors ({description["fault"]})");
                continue;
            }

            Assert.That(error, Is.Null, $"seed {seed}");
            IEnumerable<string> stored = way == "table" ? await StoredFieldsAsync(seed) : await StoredSamplesAsync(seed);
            string? difference = Sequences.Difference(stored.Order(StringComparer.Ordinal), expected.GetValues<string>().Order(StringComparer.Ordinal));
            Assert.That(difference, Is.Null, $"seed {seed}");
            outcomes.Add("equal");
        }

        await TestContext.Out.WriteLineAsync(string.Join(", ", outcomes.CountBy(outcome => outcome).Select(count => $"{count.Value} {count.Key}")));
    }

    [Test]
    public void Read_ChangedByte_SucceedsOrIsInvalidData()
    {
        var random = new Random(TestSize.Seed);
        int rejected = 0;
        foreach (byte[] file in Seeds.Select(seed => File.ReadAllBytes(_directory[$"t{seed}.parquet"])).Where(file => file.Length < 20_000))
        {
            for (int round = 0; round < 40; round++)
            {
                byte[] damaged = [.. file];
                damaged[random.Next(damaged.Length)] ^= (byte)random.Next(1, 256);
                try
                {
                    ReadAll(new MemoryStream(damaged));
                }
                catch (InvalidDataException)
                {
                    rejected++;
                }
            }
        }

        Assert.That(rejected, Is.GreaterThan(Seeds.Length));
    }

    private static void ReadAll(Stream file)
    {
        var footer = ParquetFooter.Read(file, new PassMemory(reserve: null));
        foreach (RowGroupChunks group in footer.RowGroups)
        {
            var reader = new ColumnReader(file, group, rowsBefore: 0, new PassMemory(reserve: null), CancellationToken.None);
            foreach (ParquetColumn column in footer.Columns.Where(column => column.Kind != ColumnKind.Unsupported))
            {
                _ = column.Kind == ColumnKind.Map ? reader.ReadMap(column) : (object)ColumnCells.Read(reader, column)(0);
            }
        }
    }

    private static string Bits(double value) => double.IsNaN(value) ? "float NaN" : $"float {BitConverter.DoubleToUInt64Bits(value):x16}";

    private static string Unescape(string text) => Escape().Replace(text, "$1");

    private static string Describe(string field) => field switch
    {
        ['"', .. var text, '"'] => $"string {Unescape(text)}",
        "true" or "false" => $"boolean {bool.Parse(field)}",
        [.. var digits, 'i'] => $"integer {digits}",
        [.. var digits, 'u'] => $"unsigned {digits}",
        _ => Bits(double.Parse(field, CultureInfo.InvariantCulture)),
    };

    private JsonNode Description(int seed) => JsonNode.Parse(File.ReadAllBytes(_directory[$"t{seed}.json"]))!;

    // Returns the error, or the reason for the first rejected row.
    private async Task<string?> ImportAsync(int seed, string way, JsonNode stated)
    {
        Dictionary<string, string> parameters = stated.Deserialize<Dictionary<string, string>>()!;
        if (way == "table")
        {
            parameters[ImportParameters.Database] = $"d{seed}";
        }

        var stats = new SendStats();
        await using var target = new HttpTarget(_server.Client, _server.Client.BaseAddress!, connections: 1, stats) { OwnsClient = false };
        var import = new LineImport(target, specifiedUnit: null, linesPerRequest: 5000, _ => { }) { Parameters = parameters };
        await using FileStream file = File.OpenRead(_directory[$"t{seed}.parquet"]);
        try
        {
            await import.ReadAsync(file, file.Name, progress: null, CancellationToken.None);
            await import.CompleteAsync();
            return stats.Errors is [var first, ..] ? first : null;
        }
        catch (IOException failure)
        {
            return failure.Message;
        }
    }

    private async Task<IEnumerable<string>> StoredFieldsAsync(int seed) =>
        from line in Line().Matches(await _server.Client.GetStringAsync($"/api/v1/export?format=lp&db=d{seed}"))
        from field in line.Groups["key"].Captures.Zip(line.Groups["value"].Captures)
        select $"{field.First} host={Unescape(line.Groups["host"].Value)} {line.Groups["time"]} {Describe(field.Second.Value)}";

    private async Task<IEnumerable<string>> StoredSamplesAsync(int seed)
    {
        string selector = Uri.EscapeDataString($"{{__name__=~\"m{seed}_.+\"}}");
        var samples = new List<string>();
        foreach (string text in (await _server.Client.GetStringAsync($"/api/v1/export?lossless=true&match[]={selector}")).Split('\n')[..^1])
        {
            var line = JsonElement.Parse(text);
            SortedDictionary<string, string> labels = new(line.GetProperty("metric").Deserialize<Dictionary<string, string>>()!, StringComparer.Ordinal);
            labels.Remove("__name__", out string? name);
            string series = $"{name!.Split('_', 2)[1]} {string.Join(',', labels.Select(label => $"{label.Key}={label.Value}"))}";
            long[] times = line.GetProperty("timestamps").Deserialize<long[]>()!;
            long[] nanos = line.TryGetProperty("nanos", out JsonElement stated) ? stated.Deserialize<long[]>()! : new long[times.Length];
            samples.AddRange(line.GetProperty("values").EnumerateArray().Select((value, i) =>
                $"{series} {(times[i] * 1_000_000) + nanos[i]} {Bits(double.Parse(value.ToString().Split(':')[0], CultureInfo.InvariantCulture))}"));
        }

        return samples;
    }

    [GeneratedRegex("""^t\d+(,host=(?<host>(\\.|[^ \\])+))? ((?<key>\w+)=(?<value>"(\\.|[^"\\])*"|[^, ]+),?)+ (?<time>-?\d+)$""", RegexOptions.Multiline)]
    private static partial Regex Line();

    [GeneratedRegex(@"\\(.)")]
    private static partial Regex Escape();
}
