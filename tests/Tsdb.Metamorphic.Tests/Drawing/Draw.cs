namespace Tsdb.Metamorphic.Tests.Drawing;

/// <summary>The random choices of one history, and what it has written and asked so far. Names and times are few, so that steps meet.</summary>
/// <param name="random">The source of all choices.</param>
/// <param name="site">The value of the tag <c>site</c>, which every series has.</param>
internal sealed class Draw(Random random, string site)
{
    public const long Second = 1_000_000_000;
    public const long Minute = 60 * Second;
    public const long Hour = 60 * Minute;
    public const long Day = 24 * Hour;

    /// <summary>Two hours before midnight of 2025-03-30, on which the clocks in Berlin change.</summary>
    public const long StartNs = 1_743_285_600 * Second;

    /// <summary>The database that only writes create. The others are declared with the policy <c>years</c>, as an import or forwarding would do.</summary>
    public const string Undeclared = "office";

    private readonly List<long> _times = [StartNs];
    private long _freshTimes;

    public Random Random => random;

    public string Site => site;

    public string[] Databases { get; init; } = ["tsdb"];

    /// <summary>Null stands for the default policy.</summary>
    public string?[] Policies { get; init; } = [null];

    /// <summary>The rows that were written.</summary>
    public List<Row> Rows { get; } = [];

    /// <summary>The table of each write.</summary>
    public List<(Place Place, string Table)> Tables { get; } = [];

    public List<Steps.Question> Questions { get; } = [];

    /// <summary>The latest time of the rows that arrive in order.</summary>
    public long NowNs { get; private set; } = StartNs;

    public static string TextOf(long timeNs) => $"{DateTimeOffset.UnixEpoch.AddSeconds(timeNs / Second):yyyy-MM-ddTHH:mm:ss}.{timeNs % Second:D9}Z";

    public bool OneIn(int count) => random.Next(count) == 0;

    public T Pick<T>(params IReadOnlyList<T> choices) => choices[random.Next(choices.Count)];

    public T[] Some<T>(int max, Func<T> create) => [.. Enumerable.Range(0, random.Next(1, max + 1)).Select(_ => create())];

    public Place Place()
    {
        string database = Pick(Databases);
        return new Place(database, database == Undeclared ? null : Pick(Policies));
    }

    /// <summary>Mostly a place that has rows, and its table.</summary>
    public (Place Place, string Table) Table() => Tables.Count == 0 || OneIn(12) ? (Place(), "meter") : Pick(Tables);

    public string Id() => $"m{random.Next(4)}";

    /// <summary>A quarter, so that most sums are exact.</summary>
    public double Float() => random.Next(-40, 400) / 4.0;

    public long NextTime() => Remember(NowNs += OneIn(60) ? Pick(Hour, 3 * Hour, Day, 9 * Day) : Pick(0, 0, 10 * Second, Minute, Minute, 4 * Minute));

    public long LateTime() => Remember(Pick(_times) - Pick(0, 1, 1_000_000, 5 * Second, Minute, Hour, 2 * Day));

    /// <summary>A time that no other row has. Each is in another millisecond, of which remote read returns only the last sample.</summary>
    public long FreshTime() => NowNs + (7 * Second) + (1_000_100 * ++_freshTimes);

    /// <summary>A time at or near a row.</summary>
    public long Bound() => Pick(_times) + Pick(0, 0, 1, -1, Minute, -Minute, Hour, -Hour);

    public (long FromNs, long ToNs) Range()
    {
        (long one, long other) = (Bound(), Bound());
        return (Math.Min(one, other), Math.Max(one, other));
    }

    private long Remember(long timeNs)
    {
        _times.Add(timeNs);
        return timeNs;
    }
}

/// <summary>A database, and a retention policy or null for its default one.</summary>
internal readonly record struct Place(string Database, string? Policy)
{
    public (string, string?)[] Parameters => [("db", Database), ("rp", Policy)];

    public string Name => Policy is null ? Database : $"{Database}/{Policy}";
}

/// <summary>A row, with its tags and fields as in line protocol.</summary>
internal sealed record Row(Place Place, string Table, string Tags, string Fields, long TimeNs)
{
    public override string ToString() => $"{Table},{Tags} {Fields} {TimeNs}";
}
