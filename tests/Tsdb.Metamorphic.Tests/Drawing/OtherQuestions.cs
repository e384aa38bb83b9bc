using Tsdb.Metamorphic.Tests.Calls;
using Tsdb.Metamorphic.Tests.Steps;

namespace Tsdb.Metamorphic.Tests.Drawing;

/// <summary>Draws exports, reads of records, and the questions that run during a change.</summary>
internal static class OtherQuestions
{
    private static readonly Request AllLines = Request.Get("/api/v1/export", ("format", "lp"));

    public static Question Everything { get; } = Question.Of(AllLines, Rows.OfLineProtocol);

    public static Question Export(Draw draw)
    {
        (long fromNs, long toNs) = draw.Range();
        (string, string?)[] limits =
            [("db", draw.OneIn(2) ? draw.Pick(draw.Databases) : null), .. draw.OneIn(2) ? [] : Range(Draw.TextOf(fromNs), Draw.TextOf(toNs))];
        (string, string?)[] selected = [("match[]", PromQuestions.Selector(draw)), .. limits];
        return draw.Pick(
            Question.Of(Request.Get("/api/v1/export", [("format", "lp"), .. limits]), Rows.OfLineProtocol),
            Question.Of(Request.Get("/api/v1/export", [("lossless", "true"), ("typed", "true"), .. selected]), Rows.OfJsonLines),
            Question.Of(Request.Get("/api/v1/export/csv", selected), Rows.OfCsv));

        static (string, string?)[] Range(string start, string end) => [("start", start), ("end", end)];
    }

    public static Copy Copy(Draw draw) => draw.OneIn(2)
        ? new("line protocol", AllLines, Request.Post("/write", ("precision", "ns")), Everything)
        : new(
            "JSON lines",
            Request.Get("/api/v1/export", ("match[]", "{site=\"a\"}"), ("lossless", "true"), ("typed", "true")),
            Request.Post("/api/v1/import"),
            Question.Of(AllLines, reply => Rows.OfLineProtocol(reply).Where(row => !Rows.IsDeclaration(row)))); // it has only the policies of its series

    public static (TsdbFilter Filter, string Text) Filter(Draw draw, int? limit)
    {
        (long fromNs, long toNs) = draw.Range();
        var filter = new TsdbFilter
        {
            Database = draw.Place().Name,
            Start = draw.OneIn(2) ? null : Meter.TimeOf(fromNs),
            End = draw.OneIn(2) ? null : Meter.TimeOf(toNs),
            Limit = limit,
            Descending = limit is not null,
            Tags = { ["id"] = draw.Id() },
        };
        return (filter, $"of {filter.Tags["id"]} in {filter.Database} from {filter.Start:O} to {filter.End:O}, last {limit}");
    }

    public static Question Records(Draw draw)
    {
        (TsdbFilter filter, string text) = Filter(draw, draw.Pick<int?>(null, 1, 4));
        return Question.Of($"ReadRecordsAsync {text}", database => database.ReadRecordsAsync<Meter>(filter));
    }

    public static Race DuringWrite(Draw draw)
    {
        (Place place, string table) = draw.Table();
        return new Race(Writes.Fresh(draw, place, table), AllRows(draw, place, table));
    }

    public static Race DuringDeletion(Draw draw)
    {
        (Place place, string table) = draw.Table();
        return new Race(Deletions.Rows(draw, (place, table)), AllRows(draw, place, table));
    }

    // The columns are named, since a change may add one, or change the type of v.
    private static Question AllRows(Draw draw, Place place, string table) => draw.Pick(
        TableQuestions.Sql(place, $"SELECT {(table == "mix" ? "time, id, kw, n" : "*")} FROM {table}"),
        TableQuestions.InfluxQL(place, $"SELECT kw, n, running, state, big FROM {table} GROUP BY id, zone"),
        PromQuestions.Samples(draw, $"{{__name__=~\"{table}_(kw|n)\"}}"),
        PromQuestions.RemoteRead([$"{table}_kw", $"{table}_n", $"{table}_running", $"{table}_big"], (0, draw.NowNs + Draw.Day)),
        Everything);
}
