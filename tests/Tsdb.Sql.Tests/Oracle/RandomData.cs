using System.Text;

namespace Tsdb.Sql.Tests.Oracle;

/// <summary>Writes, overwrites, deletes and compacts at random, and keeps a model of the rows that must remain.</summary>
/// <remarks>Floats are multiples of 1/4, so their sums are exact in any order. Times are whole milliseconds, since DuckDB computes in microseconds.</remarks>
internal sealed class RandomData(Random random)
{
    public static readonly string[] Strings = ["a", "b", "ab", "Ü.x", "eu", "", "it's", "12", " a%b ", "A/b/c"];

    public static readonly Relation Cpu = Table("cpu", ["host", "region"], "fgnmuwsb", hasUniqueTimes: false);
    public static readonly Relation Mem = Table("mem", ["host"], "fnsb", hasUniqueTimes: false);
    public static readonly Relation Events = Table("events", ["host", "region"], "fgnuwsb", hasUniqueTimes: true);

    /// <summary>Has series of several chunks, most of which can be aggregated from their statistics.</summary>
    public static readonly Relation Dense = Table("dense", ["host"], "fns", hasUniqueTimes: false);

    public static readonly Relation[] Tables = [Cpu, Mem, Events, Dense];

    private const int Steps = 48;
    private const int StepMinutes = 15;

    private static readonly string?[][] TagSets =
        [["a", "b"], ["b", "b"], ["ab", "ab"], [null, "a"], ["a", "Ü.x"], ["a", null], [null, null], ["Ü.x", "a"]];

    // Twelve hours around both changes of Europe's clocks, a new year, and the epoch.
    private readonly DateTime _start = random.Pick<DateTime>(new(2026, 3, 28), new(2025, 10, 25), new(2025, 12, 31), new(1969, 12, 31)).AddHours(18);
    private readonly Dictionary<Row, Dictionary<string, object>> _rows = [];

    /// <summary>Returns a time at which rows are likely, between two percentages of the data's range.</summary>
    public DateTime Time(int fromPercent = 0, int toPercent = 100) =>
        _start.AddMinutes(StepMinutes * random.Next(Steps * fromPercent / 100, Steps * toPercent / 100));

    public object Value(char kind) => kind switch
    {
        'f' => random.Next(-20, 60) / 4.0,
        'i' => (long)random.Next(-5, 15),
        'u' => (ulong)random.Next(12),
        'w' => (random.Next(-1, 2) * (1L << 53)) + random.Next(-3, 4),
        's' => random.Pick(Strings),
        'b' => random.Percent(60),
        _ => Time(),
    };

    public IEnumerable<object?[]> RowsOf(Relation table) =>
        from row in _rows
        where row.Key.Table == table.Text && row.Value.Count > 0
        select table.Columns.Select(column => column.Text switch
        {
            "time" => row.Key.Time,
            "host" => row.Key.Host,
            "region" => row.Key.Region,
            _ => row.Value.GetValueOrDefault(column.Text),
        }).ToArray();

    public async Task LoadAsync(TestDatabase test)
    {
        var lines = new StringBuilder();
        for (int i = 0; i < 600; i++)
        {
            Put(lines, Dense, TagSets[i % 2], _start.AddSeconds(i / 2 * 150), fieldPercent: 100);
        }

        for (int round = 0; round < 3; round++)
        {
            Scatter(lines, Cpu, 25);
            Scatter(lines, Mem, 12);
            Scatter(lines, Events, 15);
            Scatter(lines, Dense, random.Next(2));
            await test.WriteAsync(lines.ToString());
            lines.Clear();
            if (random.Percent(round < 2 ? 80 : 25))
            {
                await test.Database.CompactAsync();
            }

            await DeleteRowsAsync(test, random.Pick(Tables).Text);
            await DeleteFieldAsync(test, random.Pick(Tables).Text);
        }
    }

    private static Relation Table(string name, string[] tags, string fields, bool hasUniqueTimes)
    {
        Term[] key = [new("time", 't'), .. tags.Select(tag => new Term(tag, 's', IsTag: true))];
        IEnumerable<Term> values = fields.Select(field => new Term($"{field}", field switch { 'g' => 'f', 'n' or 'm' => 'i', _ => field }));
        return new Relation(name, [.. key.Concat(values).OrderBy(column => column.Text, StringComparer.Ordinal)], hasUniqueTimes ? key[..1] : key);
    }

    private static long Nanoseconds(DateTime time) => Answer.Timestamp.Of(time).Ns;

    private void Scatter(StringBuilder lines, Relation table, int count)
    {
        for (int i = 0; i < count; i++)
        {
            int series = random.Next(TagSets.Length);
            DateTime time = table == Events ? Time().AddMilliseconds(series * 61_250) : Time();
            Put(lines, table, TagSets[series], time, fieldPercent: series == 1 ? 100 : random.Pick(20, 70, 90));
        }
    }

    private void Put(StringBuilder lines, Relation table, string?[] tags, DateTime time, int fieldPercent)
    {
        var row = new Row(table.Text, tags[0], table.Tags.Count() > 1 ? tags[1] : null, time);
        var fields = new List<string>();

        // One host has no floats at all.
        foreach (Term field in random.Some(table.Columns.Where(c => !c.IsTag && c.Kind != 't' && (c.Kind != 'f' || row.Host != "ab")), fieldPercent))
        {
            object value = Value(field.Kind);
            _rows.TryAdd(row, []);
            _rows[row][field.Text] = value;
            fields.Add($"{field.Text}=" + value switch { long => $"{value}i", ulong => $"{value}u", string => $"\"{value}\"", _ => $"{value}" });
        }

        if (fields.Count > 0)
        {
            string series = table.Text + (row.Host is null ? "" : $",host={row.Host}") + (row.Region is null ? "" : $",region={row.Region}");
            lines.AppendJoin(' ', series, string.Join(',', fields), Nanoseconds(time)).Append('\n');
        }
    }

    private async Task DeleteRowsAsync(TestDatabase test, string table)
    {
        string host = random.Pick("a", "b", "ab");
        DateTime from = Time(-20, 100);
        DateTime to = from.AddHours(random.Pick(1, 3, host == "a" ? 2 : 15));
        await test.RunInfluxQLAsync($"DELETE FROM {table} WHERE host = '{host}' AND time >= {Nanoseconds(from)} AND time <= {Nanoseconds(to)}");
        Within(table, host, from, to).ForEach(fields => fields.Clear());
    }

    private async Task DeleteFieldAsync(TestDatabase test, string table)
    {
        string host = random.Pick("a", "b");
        string field = random.Pick("f", "n");
        DateTime from = Time(-20, 100);
        DateTime to = from.AddHours(3);
        await test.Database.DeleteAsync($"{table}_{field}{{host='{host}'}}", new DateTimeOffset(from, TimeSpan.Zero), new DateTimeOffset(to, TimeSpan.Zero));
        Within(table, host, from, to).ForEach(fields => fields.Remove(field));
    }

    private List<Dictionary<string, object>> Within(string table, string host, DateTime from, DateTime to) =>
        [.. _rows.Where(row => row.Key.Table == table && row.Key.Host == host && row.Key.Time >= from && row.Key.Time <= to).Select(row => row.Value)];

    private sealed record Row(string Table, string? Host, string? Region, DateTime Time);
}
