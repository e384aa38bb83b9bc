namespace Tsdb.Differential.Tests.InfluxQL;

/// <summary>A write of one line, or a statement.</summary>
/// <param name="Text">The line, with its time in seconds, or the statement.</param>
/// <param name="WritePolicy">The parameter <c>rp</c> of a write; null for a statement.</param>
/// <param name="Deletes">Returns true for the measurement, host and time of the points that a deletion names.</param>
/// <param name="NamedPolicy">The policy that the statement drops, or gives a finite duration. CREATE does so for one that only writes have named.</param>
internal sealed record HistoryStep(string Text, string? WritePolicy = null, Func<string, string, long, bool>? Deletes = null, string? NamedPolicy = null);

/// <summary>Generates the changes and queries of one database: writes with changing types, policy statements, copies and deletions.</summary>
/// <param name="seed">Determines the sequence, and the names of its database and measurements.</param>
/// <param name="duration">The duration of the policies that have one.</param>
internal sealed class RandomHistory(int seed, string duration)
{
    public const long Start = 1_704_067_200; // a Monday, on which the weekly shards of InfluxDB begin
    public const long Week = 7 * 86_400;

    private readonly Random _random = new(seed);
    private readonly List<string> _policies = ["", "autogen"];
    private int _count;

    public string Database => $"h{seed}";

    public string[] Measurements => [$"m{seed}", $"n{seed}"];

    /// <summary>The steps so far.</summary>
    public List<HistoryStep> Steps { get; } = [];

    public HistoryStep Next()
    {
        Steps.Add(Steps.Count < 3 ? Write() : _random.Next(20) switch { < 9 => Write(), < 14 => Define(), < 17 => Copy(), _ => Delete() });
        return Steps[^1];
    }

    public string Query() => Pick(
        $"SELECT * FROM {Source()} WHERE {Range().Text}",
        $"SELECT v, w FROM {Source()} WHERE {Range().Text} GROUP BY host",
        $"SELECT w FROM {Source()} WHERE {Range().Text} AND {Pick("host = 'a'", "v = true", "v > 0", "v = 'on'")}",
        $"SELECT {Pick("count(v)", "last(v)", "sum(w)", "mean(v)")} FROM {Source()} WHERE {Range().Text} GROUP BY host");

    /// <summary>Queries that together read every point.</summary>
    public IEnumerable<string> Sweep() =>
        from policy in _policies.Distinct()
        from week in Enumerable.Range(0, 3)
        from measurement in Measurements
        select $"SELECT * FROM {Database}.{policy}.{measurement} WHERE time >= {Start + (week * Week)}s AND time < {Start + ((week + 1) * Week)}s";

    private string Pick(params IReadOnlyList<string> choices) => choices[_random.Next(choices.Count)];

    private string Measurement() => Measurements[_random.Next(5) / 4];

    private string Source() => $"{Database}.{Pick(_policies)}.{Measurement()}";

    private (string Text, long From, long To) Range()
    {
        (long from, long weeks) = _random.Next(4) is < 3 and int week ? (Start + (week * Week), 1) : (Start, 3);
        return ($"time >= {from}s AND time < {from + (weeks * Week)}s", from, from + (weeks * Week));
    }

    // A week mostly keeps its type, because InfluxDB rejects a change within a shard.
    private HistoryStep Write()
    {
        int week = _random.Next(3);
        string[] values = [Pick("1", "0", "2.5"), Pick("1i", "7i", "9007199254740993i"), Pick("true", "false"), Pick("\"on\"", "\"unknown\"")];
        string value = _random.Next(5) == 0 ? Pick(values) : values[(seed >> (2 * week)) % values.Length];
        string host = _random.Next(12) == 0 ? " host=\"a\"," : $",host={Pick("a", "b")} ";
        long time = Start + (week * Week) + (1800 * _random.Next(1, 8));
        return new HistoryStep($"{Measurement()}{host}v={value},w={++_count}i {time}", _random.Next(15) == 0 ? "undeclared" : Pick(_policies));
    }

    private HistoryStep Define()
    {
        (string policy, string length) = (Pick("p", "q", "p", "q", "autogen"), Pick("INF", duration));
        _policies.Add(policy);
        string? limited = length == duration ? policy : null;
        HistoryStep[] databases =
        [
            new($"CREATE DATABASE {Database}"),
            new($"CREATE DATABASE {Database} WITH DURATION {duration}", NamedPolicy: "autogen"),
            new($"CREATE DATABASE {Database} WITH DURATION {duration} NAME {policy}", NamedPolicy: policy),
        ];
        return _random.Next(10) switch
        {
            < 5 => new($"CREATE RETENTION POLICY {policy} ON {Database} DURATION {length} REPLICATION 1{Pick("", " DEFAULT")}", NamedPolicy: limited),
            5 => databases[_random.Next(databases.Length)],
            6 => new($"ALTER RETENTION POLICY {policy} ON {Database} DURATION {length}", NamedPolicy: limited),
            < 9 => new($"ALTER RETENTION POLICY {policy} ON {Database} DEFAULT"),
            _ => new($"DROP RETENTION POLICY {policy} ON {Database}", NamedPolicy: policy),
        };
    }

    private HistoryStep Copy()
    {
        string clauses = $"INTO {Source()} FROM {Source()} WHERE {Range().Text}";
        return new HistoryStep(Pick(
            $"SELECT * {clauses} GROUP BY *",
            $"SELECT * {clauses} AND host = 'a'",
            $"SELECT {Pick("count(v) AS v", "mean(w) AS w")} {clauses} GROUP BY time(1d), host fill(none)"));
    }

    private HistoryStep Delete()
    {
        (string name, string tag, (string range, long from, long to)) = (Measurement(), Pick("a", "b"), Range());
        return _random.Next(8) switch
        {
            < 3 => new($"DELETE FROM {name} WHERE {range}", Deletes: (m, _, time) => m == name && time >= from && time < to),
            < 5 => new($"DELETE WHERE host = '{tag}' AND {range}", Deletes: (_, host, time) => host == tag && time >= from && time < to),
            5 => new($"DROP SERIES FROM {name} WHERE host = '{tag}'", Deletes: (m, host, _) => m == name && host == tag),
            6 => new($"DROP SERIES WHERE _name != '{name}'", Deletes: (m, _, _) => m != name),
            _ => new($"DROP MEASUREMENT {name}", Deletes: (m, _, _) => m == name),
        };
    }
}
