using System.Text.Json;
using Tsdb.Metamorphic.Tests.Calls;
using Tsdb.Metamorphic.Tests.Steps;

namespace Tsdb.Metamorphic.Tests.Drawing;

/// <summary>Draws the charts of the web UI.</summary>
internal static class ChartQuestions
{
    public static Question Chart(Draw draw)
    {
        (long fromNs, long toNs) = draw.Range();
        string field = draw.Pick("kw", "n");
        (string language, string query, string form) = draw.Pick(
            ("promql", $"meter_{field}", draw.Pick("lines", "figures")),
            ("promql", $"sum by (id) (sum_over_time(meter_{field}[$__interval]))", "bars"),
            ("influxql", $"SELECT {draw.Pick("mean", "sum")}({field}) FROM meter WHERE $timeFilter GROUP BY time($__interval), id", draw.Pick("lines", "bars")),
            ("sql", $"SELECT $__dateBin(time), id, {draw.Pick("avg", "sum")}({field}) FROM meter WHERE $__timeFilter(time) GROUP BY 1, 2", "bars"));
        var request = Request.Get(
            "/api/v1/chart",
            ("language", language),
            ("query", query),
            ("db", draw.Pick(draw.Databases)),
            ("start", Draw.TextOf(fromNs)),
            ("end", Draw.TextOf(toNs + Draw.Minute)),
            ("steps", "30"),
            ("zone", draw.Pick("UTC", "Europe/Berlin")),
            ("form", form),
            ("reduce", "mean"));
        return Question.Of(request, FiguresOf) with { IsComputed = true };
    }

    // Which points stand for a step of many rows depends on the chunks, so only the figures are compared.
    private static IEnumerable<string> FiguresOf(Reply reply) =>
        from series in JsonElement.Parse(reply.Body).GetProperty("data").GetProperty("series").EnumerateArray()
        select $"{series.GetProperty("labels")} {series.GetProperty("figures")}";
}
