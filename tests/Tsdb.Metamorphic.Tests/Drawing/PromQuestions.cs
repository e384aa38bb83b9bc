using Tsdb.Metamorphic.Tests.Calls;
using Tsdb.Metamorphic.Tests.Steps;
using Tsdb.Testing.RemoteRead;
using ReadQuery = Tsdb.Testing.RemoteRead.Query;

namespace Tsdb.Metamorphic.Tests.Drawing;

/// <summary>Draws PromQL, and the other requests of Prometheus' API.</summary>
internal static class PromQuestions
{
    public static string Selector(Draw draw) =>
        draw.OneIn(8) ? $"{{id=\"{draw.Id()}\"}}" : $"{Metric(draw)}{draw.Pick("", "", $"{{id=\"{draw.Id()}\"}}", "{id=~\"m[01]\"}", "{zone=\"\"}")}";

    public static Question Samples(Draw draw, string selector) =>
        Question.Of(Request.Get("/api/v1/query", ("query", $"{selector}[10y]"), ("time", Draw.TextOf(draw.NowNs + Draw.Day))), Rows.OfPromQL);

    public static Question Query(Draw draw)
    {
        (string, string?)[] query = [("query", Expression(draw, depth: 2)), ("db", draw.OneIn(3) ? draw.Pick(draw.Databases) : null)];
        long stepNs = draw.Pick(Draw.Minute, 5 * Draw.Minute, Draw.Hour);
        long startNs = (draw.Bound() / stepNs * stepNs) - (3 * stepNs);
        (string, string?)[] range = [("start", Draw.TextOf(startNs)), ("end", Draw.TextOf(startNs + (20 * stepNs))), ("step", $"{stepNs / Draw.Second}")];
        Request request = draw.OneIn(2)
            ? Request.Get("/api/v1/query", [.. query, ("time", Draw.TextOf(draw.Bound()))])
            : Request.Get("/api/v1/query_range", [.. query, .. range]);
        return draw.OneIn(6) ? Samples(draw, Selector(draw)) : Question.Of(request, Rows.OfPromQL) with { IsComputed = true };
    }

    public static Question Labels(Draw draw)
    {
        (string, string?)[] selectors = draw.Some(2, () => ("match[]", (string?)Selector(draw)));
        (long fromNs, long toNs) = draw.Range();
        Request request = draw.Pick(
            Request.Get("/api/v1/series", selectors),
            Request.Get("/api/v1/series", [.. selectors, ("start", Draw.TextOf(fromNs)), ("end", Draw.TextOf(toNs))]),
            Request.Get("/api/v1/labels", draw.OneIn(2) ? selectors : []),
            Request.Get($"/api/v1/label/{draw.Pick("__name__", "id", "zone", "db", "site")}/values", draw.OneIn(2) ? selectors : []));
        return Question.Of(request, Rows.OfList) with { IsOrdered = true };
    }

    public static Question RemoteRead(Draw draw) => RemoteRead(draw.Some(3, () => Metric(draw)), draw.OneIn(2) ? draw.Range() : (0, draw.NowNs + Draw.Day));

    public static Question RemoteRead(string[] metrics, (long FromNs, long ToNs) range)
    {
        var request = new ReadRequest();
        request.Queries.Add(metrics.Select(metric => new ReadQuery
        {
            StartTimestampMs = range.FromNs / 1_000_000,
            EndTimestampMs = range.ToNs / 1_000_000,
            Matchers = { new LabelMatcher { Name = "__name__", Value = metric } },
        }));
        return Question.Of(Request.Post("/api/v1/read").With(request), Rows.OfRemoteRead, $" {string.Join(", ", metrics)} in {range}");
    }

    private static string Metric(Draw draw) => draw.OneIn(3) ? draw.Pick(Writes.Metrics) : $"{draw.Table().Table}_{draw.Pick("kw", "n")}";

    private static string Expression(Draw draw, int depth) => draw.Random.Next(depth == 0 ? 3 : 6) switch
    {
        0 => $"{Selector(draw)}{draw.Pick("", "", " offset 10m")}",
        1 => $"{draw.Pick("rate", "increase", "resets", "changes", "idelta")}({Metric(draw)}[{draw.Pick("10m", "2h", "30d")}])",
        2 => $"{draw.Pick("count", "sum", "min", "max", "avg", "last")}_over_time({Metric(draw)}[{draw.Pick("5m", "1h", "30d")}])",
        3 or 4 => $"{draw.Pick("sum", "count", "max", "avg")}{draw.Pick("", " by (id)", " by (db, zone)", " without (id)")} ({Expression(draw, depth - 1)})",
        _ => $"sum by (id) ({Expression(draw, depth - 1)}) {draw.Pick("+", "or", "unless")} sum by (id) ({Expression(draw, 0)})",
    };
}
