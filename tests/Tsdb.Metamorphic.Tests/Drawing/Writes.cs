using System.Text.Json;
using Tsdb.Metamorphic.Tests.Calls;
using Tsdb.Metamorphic.Tests.Steps;
using Tsdb.Model.Samples;
using Tsdb.Testing.RemoteWrite;
using Tsdb.Testing.RemoteWrite.V1;

namespace Tsdb.Metamorphic.Tests.Drawing;

/// <summary>Draws writes. All tables have the float <c>kw</c> and the integer <c>n</c>. Only the field <c>v</c> of <c>mix</c> has several types.</summary>
internal static class Writes
{
    public const long WideInteger = 9_007_199_254_740_993;

    public static readonly string[] Metrics = ["jobs_total", "load", "latency"];

    private static readonly string[] States = ["on", "off", "", "a, \\\"b\\\" é"];

    public static Change Numbers(Draw draw) => Lines(draw, "meter", () => (draw.NextTime(), Numeric(draw)));

    public static Change Strings(Draw draw) => Lines(draw, "meter", () => (draw.NextTime(), Whole(draw)));

    public static Change Sparse(Draw draw) => Lines(draw, "meter", () => (draw.NextTime(), draw.Pick(Fields(draw))));

    public static Change Late(Draw draw) => Lines(draw, "meter", () => (draw.LateTime(), draw.OneIn(2) ? Numeric(draw) : Whole(draw)));

    public static Change Wide(Draw draw) => Lines(draw, "wide", () => (draw.NextTime(), Whole(draw) + string.Concat(
        Enumerable.Range(0, draw.Pick(3, 70, 70, 70, 300)).Where(_ => !draw.OneIn(9))
            .Select(i => $",f{i}={i + draw.Random.Next(3)}{(i % 2 == 0 ? "" : "i")}"))));

    public static Change ChangingTypes(Draw draw)
    {
        string[] values = draw.Some(2, () => draw.Pick($"{draw.Float()}", "7i", "3u", "true", "\"unavailable\"", $"{WideInteger}i"));
        return Lines(draw, "mix", () => (draw.OneIn(4) ? draw.LateTime() : draw.NextTime(), $"{Numeric(draw)},v={draw.Pick(values)}"));
    }

    /// <summary>Writes the field <c>x_kw</c> of <c>meter</c> or <c>kw</c> of <c>meter_x</c>, which have one metric name.</summary>
    public static Change CollidingNames(Draw draw) => draw.OneIn(2)
        ? Lines(draw, "meter", () => (draw.NextTime(), $"{Numeric(draw)},x_kw={draw.Float()}"))
        : Lines(draw, "meter_x", () => (draw.NextTime(), Numeric(draw)));

    /// <summary>Writes a tag with the name of the label that tells databases apart.</summary>
    public static Change TagNamedDb(Draw draw)
    {
        Place place = draw.Place();
        return Lines(draw, draw.Some(4, () => new Row(place, "call", $"db={draw.Pick("orders", "home")},{Tags(draw)}", Whole(draw), draw.NextTime())));
    }

    public static Change Overwrites(Draw draw)
    {
        if (draw.Rows is [])
        {
            return Numbers(draw);
        }

        Row[] earlier = [.. draw.Rows.Skip(draw.Random.Next(draw.Rows.Count)).Take(draw.Pick(1, 8, 600))];
        bool isWhole = draw.OneIn(2);
        return Lines(draw, [.. earlier.Where(row => row.Place == earlier[0].Place).Select(row => row with { Fields = isWhole ? Whole(draw) : Numeric(draw) })]);
    }

    /// <summary>Repeats, extends and contradicts earlier rows and each other, under a rule that compares them.</summary>
    public static Change EqualKeys(Draw draw)
    {
        Row[] earlier = [.. draw.Rows.Where(row => row.Table == "meter").TakeLast(draw.Pick(2, 20, 200))];
        if (earlier is [])
        {
            return Numbers(draw);
        }

        Place place = draw.Pick(earlier).Place;
        Row[] rows = draw.Some(
            10, () => draw.Pick(earlier) is var row && draw.OneIn(3) ? row : row with { Fields = draw.Pick([.. Fields(draw), Whole(draw)]) });
        return Lines(draw, [.. rows.Select(row => row with { Place = place })], draw.Pick("keep", "reject"));
    }

    public static Change TableRule(Draw draw)
    {
        (string, string?)[] rule = [("db", draw.Pick(draw.Databases)), ("measurement", "meter"), ("rule", draw.Pick("keep", "reject", "default"))];
        return Change.Of(Request.Post("/api/v1/tables/duplicates", rule) with { IsPut = true }, onlyWrites: false);
    }

    /// <summary>Writes <c>zone</c>, which other rows have as a tag, as a field.</summary>
    public static Change ChangingColumns(Draw draw)
    {
        Place place = draw.Place();
        return Lines(draw, draw.Some(6, () => new Row(place, "mix", $"id={draw.Id()},site={draw.Site}", $"{Numeric(draw)},zone=\"z1\"", draw.NextTime())));
    }

    /// <summary>Writes long series, or so many short ones that they are packed.</summary>
    public static Change Many(Draw draw)
    {
        (Place place, long startNs, bool hasStrings) = (draw.Place(), draw.OneIn(3) ? draw.LateTime() : draw.NextTime(), draw.OneIn(2));
        (int devices, int rounds) = draw.Pick((2, 700), (40, 30), (1100, 1));
        return Lines(draw,
        [
            .. from round in Enumerable.Range(0, rounds)
               from device in Enumerable.Range(0, devices)
               select new Row(place, "fleet", $"id=m{device},site={draw.Site}", hasStrings ? Whole(draw) : Numeric(draw), startNs + (round * 10 * Draw.Second)),
        ]);
    }

    /// <summary>Writes only new rows, since a row that is written again may be seen in part.</summary>
    public static Change Fresh(Draw draw, Place place, string table) => Lines(draw, draw.Some(
        draw.Pick(5, 400), () => new Row(place, table, Tags(draw), draw.OneIn(3) ? Numeric(draw) : Whole(draw), draw.FreshTime())));

    public static Change Records(Draw draw) => Records(draw, draw.Pick(TsdbDuplicates.Overwrite, TsdbDuplicates.Reject));

    /// <summary>Writes records that always add rows, so unlike other writes they cannot be repeated.</summary>
    public static Change Events(Draw draw) => Records(draw, TsdbDuplicates.Keep);

    public static Change Records(Draw draw, TsdbDuplicates rule)
    {
        var options = new TsdbWriteOptions { Database = draw.Pick(draw.Databases), Duplicates = rule };
        draw.Tables.Add((new Place(options.Database, null), "meter"));
        Meter[] records = draw.Some(8, () => new Meter(
            draw.Site, draw.Id(), Zone: null, Meter.TimeOf(draw.OneIn(4) ? draw.LateTime() : draw.NextTime()), draw.Float(), draw.Random.Next(100),
            draw.Pick<bool?>(null, true, false), draw.Pick(null, "on", "off"), draw.Pick<long?>(null, WideInteger + draw.Random.Next(9))));
        return Change.OfEach(records, part => Change.Of(
            $"WriteRecordsAsync to {options.Database} under {rule}{Change.Describe(part)}",
            database => database.WriteRecordsAsync(part, options),
            onlyWrites: rule != TsdbDuplicates.Keep));
    }

    public static Change File(Draw draw)
    {
        (Place place, bool isJson) = (draw.Place(), draw.OneIn(2));
        draw.Tables.Add((place, "meter"));
        const string Columns = "time:time,site:tag,id:tag,kw:float,n:integer,state:string";
        string rule = draw.Pick("overwrite", "keep", "reject");
        var request = Request.Post("/api/v1/import/table", [.. place.Parameters, ("measurement", "meter"), ("duplicates", rule), ("columns", Columns)]);
        string[] rows = draw.Some(8, () =>
        {
            var row = new { time = Draw.TextOf(draw.NextTime()), site = draw.Site, id = draw.Id(), kw = draw.Float(), n = draw.Random.Next(100), state = "on" };
            return isJson ? JsonSerializer.Serialize(row) : $"{row.time},{row.site},{row.id},{row.kw},{row.n},{row.state}";
        });
        return Change.OfEach(rows, part => Change.Of(
            request.With($"{(isJson ? "" : "time,site,id,kw,n,state\n")}{string.Join('\n', part)}\n"), onlyWrites: true, Change.Describe(part)));
    }

    public static Change RemoteWrite(Draw draw)
    {
        var request = Request.Post("/api/v1/write", ("db", draw.Pick(draw.Databases)));
        (string Name, string Id, long TimeMs, double Value)[] samples = draw.Some(20, () => (
            draw.Pick(Metrics),
            draw.Id(),
            (draw.OneIn(5) ? draw.LateTime() : draw.NextTime()) / 1_000_000,
            draw.OneIn(10) ? draw.Pick(double.NaN, StalenessMarker.Value, double.PositiveInfinity) : Math.Abs(draw.Float())));
        return Change.OfEach(samples, part =>
        {
            var message = new V1Message();
            foreach ((string name, string id, long timeMs, double value) in part)
            {
                bool isHistogram = name == "latency" && double.IsFinite(value);
                message.Series(isHistogram ? [] : [(timeMs, value)], ("__name__", name), ("id", id), ("site", draw.Site));
                message.Request.Timeseries[^1].Histograms.Add(isHistogram ? [HistogramOf(timeMs, (int)value)] : []);
            }

            return Change.Of(request.With(message.Request), onlyWrites: true, Change.Describe(part));
        });
    }

    private static Histogram HistogramOf(long timeMs, int count) => new()
    {
        Timestamp = timeMs,
        CountInt = (ulong)((2 * count) + 3),
        Sum = count,
        PositiveSpans = { new BucketSpan { Offset = count % 3, Length = 2 } },
        PositiveDeltas = { count + 1, 1 },
    };

    private static string Tags(Draw draw) => $"id={draw.Id()},site={draw.Site}{(draw.OneIn(5) ? $",zone=z{draw.Random.Next(2)}" : "")}";

    private static string[] Fields(Draw draw) =>
    [
        $"kw={draw.Float()}", $"n={draw.Random.Next(100)}i", $"running={draw.OneIn(2)}", $"state=\"{draw.Pick(States)}\"",
        $"big={draw.Pick(5, WideInteger + draw.Random.Next(9), -WideInteger)}i",
    ];

    private static string Numeric(Draw draw) => string.Join(',', Fields(draw)[..3]);

    private static string Whole(Draw draw) => string.Join(',', Fields(draw));

    private static Change Lines(Draw draw, string table, Func<(long TimeNs, string Fields)> next)
    {
        Place place = draw.Place();
        return Lines(draw, [.. draw.Some(10, next).Select(row => new Row(place, table, Tags(draw), row.Fields, row.TimeNs))]);
    }

    private static Change Lines(Draw draw, Row[] rows, string? rule = null)
    {
        draw.Rows.AddRange(rows);
        draw.Tables.Add((rows[0].Place, rows[0].Table));
        var request = Request.Post("/write", [.. rows[0].Place.Parameters, ("precision", "ns"), ("duplicates", rule)]);
        return Change.OfEach(rows, part => Change.Of(request.With(string.Join<Row>('\n', part)), onlyWrites: true, Change.Describe(part)));
    }
}

/// <summary>A row of the table <c>meter</c>.</summary>
internal sealed record Meter(
    [property: TsdbTag] string Site, [property: TsdbTag] string Id, [property: TsdbTag] string? Zone, DateTimeOffset Time, double? Kw, long? N, bool? Running,
    string? State, long? Big)
{
    public static DateTimeOffset TimeOf(long timeNs) => DateTimeOffset.UnixEpoch.AddTicks(timeNs / 100);

    public override string ToString() => $"meter {Site} {Id} {Zone} {Time:O} kw={Kw} n={N} running={Running} state={State} big={Big}";
}
