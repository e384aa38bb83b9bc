using Tsdb.Metamorphic.Tests.Calls;
using Tsdb.Metamorphic.Tests.Steps;

namespace Tsdb.Metamorphic.Tests.Drawing;

/// <summary>Draws SQL and InfluxQL.</summary>
internal static class TableQuestions
{
    public static Question Sql(Place place, string query) =>
        Question.Of(Request.Get("/api/v3/query_sql", [.. place.Parameters, ("q", query)]), Rows.OfSql) with
        {
            IsOrdered = query.Contains(" LIMIT ", StringComparison.Ordinal),
        };

    public static Question InfluxQL(Place place, string query) =>
        Question.Of(Request.Get("/query", [.. place.Parameters, ("epoch", "ns"), ("q", query)]), Rows.OfInfluxQL) with { IsOrdered = true };

    public static Question SqlRows(Draw draw)
    {
        (Place place, string table) = draw.Table();
        string field = Field(draw, table);
        string from = $"FROM {table}{Where(draw, table, isSql: true)}";
        return Sql(place, draw.Pick(
            $"SELECT * {from}",
            $"SELECT time, id, {field} {from}",
            $"SELECT time, id, {field} {from} ORDER BY time{draw.Pick("", " DESC")}, id, {field} LIMIT {draw.Pick(1, 3, 50)}",
            $"SELECT DISTINCT {draw.Pick("id", field)} {from}",
            $"SELECT id, time FROM (SELECT id, time, rank() OVER (PARTITION BY id ORDER BY time DESC) AS place {from}) WHERE place = 1",
            $"SELECT a.time, a.id, a.kw, b.n FROM {table} a JOIN meter b ON a.time = b.time AND a.id = b.id"));
    }

    public static Question SqlAggregates(Draw draw)
    {
        (Place place, string table) = draw.Table();
        bool hasSpans = draw.OneIn(4);
        string[] keys = draw.Pick<string[]>([], [], ["id"], ["site"], [Bin(draw)], ["id", Bin(draw)], hasSpans ? ["id"] : [Field(draw, table)]);
        string[] aggregates = draw.Some(3, () => hasSpans
            ? draw.Pick("increase(n)", "integral(kw, INTERVAL '1 hour')", "time_weighted_avg(kw, 'linear')", "count(*)")
            : draw.Pick(
                "count(*)",
                $"{draw.Pick("count", "min", "max")}({Field(draw, table)})",
                $"{draw.Pick("sum", "avg", "median", "stddev")}({draw.Pick("kw", "n")})",
                $"count(DISTINCT {draw.Pick("id", Field(draw, table))})",
                $"{draw.Pick("min", "max")}(time)",
                $"{draw.Pick("first", "last")}_value(kw ORDER BY time, kw)"));
        string columns = string.Join(", ", keys.Concat(aggregates).Select((column, index) => $"{column} AS c{index}"));
        string groups = keys is [] ? "" : $" GROUP BY {string.Join(", ", keys)}";
        return Sql(place, $"SELECT {columns} FROM {table}{Where(draw, hasSpans ? null : table, isSql: true)}{groups}") with { IsComputed = true };
    }

    public static Question InfluxRows(Draw draw)
    {
        (Place place, string table) = draw.Table();
        string columns = draw.Pick("*", Field(draw, table), $"kw, {Field(draw, table)}, id");
        return InfluxQL(place, $"SELECT {columns} FROM {table}{Where(draw, table, isSql: false)}{draw.Pick("", " GROUP BY *", " GROUP BY id")}"
            + $"{draw.Pick("", " ORDER BY time DESC")}{draw.Pick("", " LIMIT 1", " LIMIT 5 OFFSET 2")}");
    }

    public static Question InfluxAggregates(Draw draw)
    {
        (Place place, string table) = draw.Table();
        string[] calls = draw.Some(2, () => draw.Pick(
            $"{draw.Pick("count", "first", "last")}({draw.Pick("*", Field(draw, table), Field(draw, table))})",
            $"{draw.Pick("sum", "mean", "min", "max", "median", "spread", "stddev")}({draw.Pick("kw", "n")})",
            $"{draw.Pick("min", "max")}(big)"));
        (long fromNs, long toNs) = draw.Range();
        string rest = draw.OneIn(2)
            ? $"{Where(draw, table, isSql: false)}{draw.Pick("", " GROUP BY *", " GROUP BY id")}"
            : $" WHERE time >= {fromNs} AND time <= {toNs} GROUP BY time({Math.Max(1, (toNs - fromNs) / Draw.Minute / draw.Pick(2, 20))}m)"
                + $"{draw.Pick("", ", zone")} fill({draw.Pick("none", "null", "previous")})";
        return InfluxQL(place, $"SELECT {string.Join(", ", calls)} FROM {table}{rest}") with { IsComputed = true };
    }

    public static Question Names(Draw draw)
    {
        (Place place, string table) = draw.Table();
        return draw.OneIn(4)
            ? Sql(place, draw.Pick("SHOW TABLES", $"SHOW COLUMNS FROM {table}"))
            : InfluxQL(place, draw.Pick(
                "SHOW DATABASES", "SHOW RETENTION POLICIES", "SHOW MEASUREMENTS", $"SHOW MEASUREMENTS WHERE id = '{draw.Id()}'", "SHOW TAG KEYS",
                $"SHOW FIELD KEYS FROM {table}", $"SHOW TAG VALUES FROM {table} WITH KEY = {draw.Pick("id", "zone", "site")}", $"SHOW SERIES FROM {table}",
                "SHOW SERIES EXACT CARDINALITY"));
    }

    private static string Field(Draw draw, string table) => table switch
    {
        "mix" => draw.Pick("v", "v", "kw"),
        "wide" => draw.Pick("kw", "state", "f1", "f68"),
        _ => draw.Pick("kw", "kw", "n", "running", "state", "big"),
    };

    private static string Bin(Draw draw) =>
        draw.Pick("date_bin(INTERVAL '6 hours', time)", "date_trunc('day', time)", "date_trunc('day', tz(time, 'Europe/Berlin'))");

    // Without a table, there is no condition on a field.
    private static string Where(Draw draw, string? table, bool isSql)
    {
        (long fromNs, long toNs) = draw.Range();
        string onField = draw.Pick("kw > 40", "n <= 30", "state = 'on'", "running = true", $"big > {Writes.WideInteger}");
        string?[] conditions =
        [
            draw.OneIn(2) ? $"time >= '{Draw.TextOf(fromNs)}'" : null,
            draw.OneIn(3) ? $"time < '{Draw.TextOf(toNs)}'" : null,
            draw.OneIn(3) ? draw.Pick($"id = '{draw.Id()}'", $"id != '{draw.Id()}'", isSql ? "id LIKE '%1'" : "id =~ /1$/", "zone = 'z0'") : null,
            table is not null && draw.OneIn(4) ? onField : null,
        ];
        return string.Join(" AND ", conditions.OfType<string>()) is { Length: > 0 } all ? $" WHERE {all}" : "";
    }
}
