using Tsdb.Metamorphic.Tests.Calls;
using Tsdb.Metamorphic.Tests.Steps;

namespace Tsdb.Metamorphic.Tests.Drawing;

/// <summary>Draws the changes that need an administrator.</summary>
internal static class Deletions
{
    /// <summary>Begins every history.</summary>
    public static Change Declarations { get; } = Statement(new Place("home", null), $"{DeclarationOf("home")}; {DeclarationOf("tsdb")}");

    public static Change Rows(Draw draw) => Rows(draw, draw.Table());

    public static Change Rows(Draw draw, (Place Place, string Table) from)
    {
        (long fromNs, long toNs) = draw.Range();
        string time = draw.Pick($"time >= {fromNs} AND time <= {toNs}", $"time < {toNs}", $"time >= {fromNs}");

        // The name zone may be a field too, even of a neighbor, and is then refused without its role.
        string tag = draw.Pick($"id = '{draw.Id()}'", $"id != '{draw.Id()}'", "id =~ /1/", "zone::tag = 'z0'", "zone::tag = ''");
        return Statement(from.Place, $"DELETE {(draw.OneIn(6) ? "" : $"FROM {from.Table} ")}WHERE {draw.Pick(time, time, tag, $"{tag} AND {time}")}");
    }

    public static Change Series(Draw draw)
    {
        (long fromNs, long toNs) = draw.Range();
        (string, string?)[] range = draw.OneIn(3) ? [] : [("start", Draw.TextOf(fromNs)), ("end", Draw.TextOf(toNs))];
        return Change.Of(Request.Post("/api/v1/admin/tsdb/delete_series", [("match[]", PromQuestions.Selector(draw)), .. range]), onlyWrites: false);
    }

    public static Change Records(Draw draw)
    {
        (TsdbFilter filter, string text) = OtherQuestions.Filter(draw, limit: null);
        return Change.Of($"DeleteRecordsAsync {text}", database => database.DeleteRecordsAsync<Meter>(filter), onlyWrites: false);
    }

    public static Change Drop(Draw draw)
    {
        (Place place, string table) = draw.Table();
        string again = place.Database == Draw.Undeclared ? "" : $"; {DeclarationOf(place.Database)}";
        return Statement(place, draw.Pick(
            $"DROP MEASUREMENT {table}",
            $"DROP SERIES FROM {table} WHERE id = '{draw.Id()}'",
            $"DROP FIELD {draw.Pick("kw", "state", "big", "v")} FROM {table}",
            $"DROP RETENTION POLICY years ON {place.Database}{again}",
            $"DROP DATABASE {place.Database}{again}"));
    }

    public static Change DefaultPolicy(Draw draw) =>
        Statement(new Place("home", null), $"ALTER RETENTION POLICY {draw.Pick("years", "autogen")} ON home DEFAULT");

    public static Change Statement(Place place, string text) => Change.Of(Request.Post("/query", ("db", place.Database), ("q", text)), onlyWrites: false);

    private static string DeclarationOf(string database) =>
        $"CREATE DATABASE {database}; CREATE RETENTION POLICY years ON {database} DURATION INF REPLICATION 1";
}
