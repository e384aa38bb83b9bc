using Tsdb.Metamorphic.Tests.Deployments;
using Tsdb.Metamorphic.Tests.Drawing;
using Tsdb.Metamorphic.Tests.Steps;

namespace Tsdb.Metamorphic.Tests;

/// <summary>A feature, as a way to draw steps. A new feature joins the test with a line in <see cref="All"/>.</summary>
/// <param name="Name">Its name in the report of pairs.</param>
/// <param name="Weight">How often it is drawn, relative to the others.</param>
/// <param name="Draw">Draws a step.</param>
/// <param name="Only">The layouts that have it; none for all.</param>
internal sealed record Operation(string Name, int Weight, Func<Draw, Step> Draw, params Layout[] Only)
{
    public static IReadOnlyList<Operation> OfWrites { get; } =
    [
        new("lines", 8, Writes.Numbers),
        new("strings", 8, Writes.Strings),
        new("sparse rows", 6, Writes.Sparse),
        new("wide rows", 3, Writes.Wide),
        new("late rows", 6, Writes.Late),
        new("overwrites", 6, Writes.Overwrites),
        new("equal keys", 8, Writes.EqualKeys),
        new("changing types", 6, Writes.ChangingTypes),
        new("changing columns", 3, Writes.ChangingColumns),
        new("colliding names", 3, Writes.CollidingNames),
        new("a tag named db", 2, Writes.TagNamedDb),
        new("many rows", 2, Writes.Many),
        new("records", 4, Writes.Records),
        new("files", 4, Writes.File),
        new("remote write", 6, Writes.RemoteWrite),
    ];

    public static IReadOnlyList<Operation> OfDeletions { get; } =
    [
        new("deletions", 5, Deletions.Rows),
        new("deletions of series", 3, Deletions.Series),
        new("deletions of records", 2, Deletions.Records),
        new("drops", 2, Deletions.Drop),
        new("another default policy", 1, Deletions.DefaultPolicy),
    ];

    public static IReadOnlyList<Operation> All { get; } =
    [
        .. OfWrites,
        .. OfDeletions,
        new("events", 3, Writes.Events),
        new("rules of tables", 2, Writes.TableRule),
        new("flush", 8, Upkeeps.Flush),
        new("compaction", 6, Upkeeps.Compaction),
        new("restart", 4, Upkeeps.Restart),
        new("crash", 3, Upkeeps.Crash),
        new("restore", 1, Upkeeps.Restore),
        new("export and import", 2, Upkeeps.ExportAndImport),
        new("failover", 3, _ => Upkeeps.Failover(), Layout.Replicas),
        new("shard move", 6, Upkeeps.Move, Layout.ShardGroups),
        new("older backup at the center", 3, _ => Upkeeps.OlderCenter(), Layout.Forwarded),
        new("tiering", 10, Upkeeps.Tiering, Layout.Tier),
        new("other tenant", 25, draw => OfNeighbor(draw, "a", [.. OfWrites, .. OfDeletions]), Layout.Tenant),
        new("other site", 25, draw => OfNeighbor(draw, "b", OfWrites), Layout.Scope),
        new("SQL rows", 14, TableQuestions.SqlRows),
        new("SQL aggregates", 14, TableQuestions.SqlAggregates),
        new("InfluxQL rows", 10, TableQuestions.InfluxRows),
        new("InfluxQL aggregates", 10, TableQuestions.InfluxAggregates),
        new("names of tables", 8, TableQuestions.Names),
        new("PromQL", 14, PromQuestions.Query),
        new("charts", 8, ChartQuestions.Chart),
        new("labels", 6, PromQuestions.Labels),
        new("remote read", 3, PromQuestions.RemoteRead),
        new("exports", 6, OtherQuestions.Export),
        new("copies", 2, OtherQuestions.Copy),
        new("reads of records", 5, OtherQuestions.Records),
        new("repeated questions", 14, draw => draw.Questions is [] ? OtherQuestions.Everything : draw.Pick(draw.Questions)), // for the caches
        new("reads during a write", 3, OtherQuestions.DuringWrite),
        new("reads during a deletion", 4, OtherQuestions.DuringDeletion),
    ];

    public bool Fits(Layout layout) => Only is [] || Only.Contains(layout);

    // The neighbor has the same names, and begins at the same time.
    private static Upkeep OfNeighbor(Draw draw, string site, IReadOnlyList<Operation> changes)
    {
        var own = new Draw(draw.Random, site) { Databases = [.. draw.Databases.Where(name => name != Drawing.Draw.Undeclared)], Policies = draw.Policies };
        return Upkeeps.OfNeighbor((Change)draw.Pick(changes).Draw(own));
    }
}
