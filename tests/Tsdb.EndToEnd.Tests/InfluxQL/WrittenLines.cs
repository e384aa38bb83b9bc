using System.Text.Json;
using System.Text.RegularExpressions;
using Tsdb.EndToEnd.Tests.Clients;
using Tsdb.Testing.Files;
using Tsdb.Testing.Influx;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.InfluxQL;

/// <summary>Lines of every type, those of real collectors, and the responses of a real InfluxDB to <c>SELECT *</c> over them.</summary>
/// <remarks>
/// InfluxDB 1.6 drops a line whose field changes its type, so such a line goes to another database. It has no unsigned type, so it gets those fields as
/// integers, and the values beyond that range are compared with a literal response.
/// </remarks>
internal sealed partial class WrittenLines
{
    private const string Unsigned = "huge u=18446744073709551615u,v=9223372036854775809u 1";

    private static readonly InfluxResponse UnsignedResponse = new(200, """
        {"results":[{"series":[{"name":"huge","columns":["time","u","v"],"values":[[1,18446744073709551615,9223372036854775809]]}]}]}
        """);

    private readonly List<Database> _databases = [new("lines0")];
    private readonly List<(string Database, string Query, InfluxResponse Response)> _expected = [("lines0", "SELECT * FROM huge", UnsignedResponse)];

    /// <summary>Writes the lines to an InfluxDB and records its responses. Skips the current test without that program or the collectors' lines.</summary>
    public static async Task<WrittenLines> RecordAsync()
    {
        ClientProgram.Require("influxd");
        var lines = new WrittenLines();
        lines.AddEveryType();
        lines.AddRealWorld(RepositoryPaths.ConformanceWith("lineprotocol") ?? throw new IgnoreException(RepositoryPaths.NoConformanceData));

        using var directory = new TemporaryDirectory();
        await using PeerProcess influx = await InfluxProcess.StartAsync(ClientProgram.PathOf("influxd"), directory.Path);
        foreach (Database database in lines._databases)
        {
            await InfluxProcess.LoadAsync(influx.Client, database.Name, UnsignedField().Replace(string.Join('\n', database.Lines), "=${digits}i"));
            foreach (string[] measurements in database.Measurements.Chunk(20))
            {
                string query = string.Join(';', measurements.Select(name => $"SELECT * FROM \"{name.Replace(@"\", @"\\").Replace("\"", "\\\"")}\""));
                InfluxResponse response = await InfluxResponse.OfAsync(influx.Client, database.Name, query, "ns");
                Assert.That(response.Text.Split("\"series\":[{"), Has.Length.EqualTo(measurements.Length + 1), "each statement has rows");
                lines._expected.Add((database.Name, query, response));
            }
        }

        return lines;
    }

    /// <summary>Writes all lines to a server.</summary>
    public async Task WriteAsync(ServerProcess server)
    {
        foreach (Database database in _databases)
        {
            await InfluxProcess.LoadAsync(server.Client, database.Name, string.Join('\n', database.Lines));
        }

        await InfluxProcess.LoadAsync(server.Client, _databases[0].Name, Unsigned);
    }

    /// <summary>Asserts that a server returns what InfluxDB returned.</summary>
    public async Task CheckAsync(ServerProcess server, string when)
    {
        var differences = new List<string?>();
        foreach ((string database, string query, InfluxResponse expected) in _expected)
        {
            differences.Add((await InfluxResponse.OfAsync(server.Client, database, query, "ns")).DifferenceFrom(expected, tolerance: 0));
        }

        Assert.That(differences.OfType<string>().Count(), Is.Zero, () => $"{when}:\n{string.Join('\n', differences.OfType<string>())}");
    }

    private void AddEveryType()
    {
        string[] floats = ["0.1", "-1.7976931348623157e308", "5e-324", "3", "0.30000000000000004"];
        string[] integers = ["0", "-7", "9007199254740993", "9223372036854775807", "-9223372036854775808", "-9007199254740992"];
        string[] strings = ["", "a \\\"b\\\", c=d \\\\", "größer 温度 🌡", "two\nlines", "1", new string('x', 60_000), "true"];
        Database database = _databases[0];
        database.Measurements.UnionWith(["kinds", "my room,1", "a", "a_b"]);
        for (int i = 0; i < 128; i++)
        {
            // Enough series for every shard group, with times before and after the epoch.
            string fields = $"f={floats[i % 5]},i={integers[i % 6]}i,u={(1L << (i % 63)) + 1}u,s=\"{strings[i % 7]}\",b={i % 3 == 0}";
            database.Lines.Add(FormattableString.Invariant($"kinds,unit=u{i % 32} {fields} {(i - 9) * 999_999_937L}"));
        }

        database.Lines.AddRange(
        [
            "kinds,unit=u0 s=\"replaced\",i=9007199254740995i -8999999433", "kinds s=\"only a string\" 5",
            "my\\ room\\,1,db=other,a\\ b=c\\=d the\\ field=1i,value=\"on\" 1", "a b_c=1i 1", "a_b c=2.5 1",
        ]);
    }

    private void AddRealWorld(string conformance)
    {
        foreach (JsonElement test in File.ReadLines(Path.Combine(conformance, "lineprotocol", "real-world.jsonl")).Select(line => JsonElement.Parse(line)))
        {
            JsonElement point = test.GetProperty("points")[0];
            string measurement = point.GetProperty("name").GetString()!;
            (string Name, JsonProperty Value)[] fields =
                [.. point.GetProperty("fields").EnumerateArray().Select(field => (field[0].GetString()!, field[1].EnumerateObject().Single()))];
            Database? database = _databases.Find(
                candidate => fields.All(field => candidate.Types.GetValueOrDefault((measurement, field.Name), field.Value.Name) == field.Value.Name));
            if (database is null)
            {
                _databases.Add(database = new Database($"lines{_databases.Count}"));
            }

            string time = point.GetProperty("time").GetString()!;
            database.Lines.Add(test.GetProperty("text").GetString()!.TrimEnd() + (test.GetProperty("default_time").ValueEquals(time) ? $" {time}" : ""));
            database.Measurements.Add(measurement);
            Array.ForEach(fields, field => database.Types[(measurement, field.Name)] = field.Value.Name);
        }
    }

    [GeneratedRegex(@"=(?<digits>\d+)u(?=[, ])")]
    private static partial Regex UnsignedField();

    private sealed record Database(string Name)
    {
        public List<string> Lines { get; } = [];

        public SortedSet<string> Measurements { get; } = new(StringComparer.Ordinal);

        public Dictionary<(string Measurement, string Field), string> Types { get; } = [];
    }
}
