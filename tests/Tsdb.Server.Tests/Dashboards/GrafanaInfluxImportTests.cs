using Tsdb.AspNetCore.Dashboards;

namespace Tsdb.Server.Tests.Dashboards;

/// <summary>In the JSON of these tests, ` stands for a double quote.</summary>
public sealed class GrafanaInfluxImportTests
{
    private const string Raw = "{`rawQuery`: true, `query`: `SELECT v FROM m`}";

    [TestCase("`measurement`: `m`", "SELECT mean(`value`) FROM `m` WHERE $timeFilter GROUP BY time($__interval) fill(null)")]
    [TestCase("`measurement`: `m`, `rawQuery`: true, `query`: ` select 1 `", "select 1")]
    [TestCase(
        """
        `measurement`: `net`, `policy`: `week`, `query`: `SELECT outdated`, `rawQuery`: false,
        `select`: [[{`type`: `field`, `params`: [`sent`]}, {`type`: `percentile`, `params`: [95]}, {`type`: `derivative`, `params`: [`1s`]},
                    {`type`: `math`, `params`: [` * 8`]}, {`type`: `alias`, `params`: [`out`]}],
                   [{`type`: `field`, `params`: [`*`]}, {`type`: `last`}]],
        `groupBy`: [{`type`: `time`, `params`: [`auto`]}, {`type`: `tag`, `params`: [`host::tag`]}, {`type`: `fill`, `params`: [0]}],
        `orderByTime`: `DESC`, `limit`: 5, `slimit`: `2`, `tz`: `Europe/Oslo`
        """,
        "SELECT derivative(percentile(`sent`, 95), 1s) * 8 AS `out`, last(*) FROM `week`.`net` WHERE $timeFilter "
        + "GROUP BY time($__interval), `host`::tag fill(0) ORDER BY time DESC LIMIT 5 SLIMIT 2 tz('Europe/Oslo')")]
    [TestCase(
        """
        `measurement`: `/^$m$/`, `policy`: `default`, `groupBy`: [], `select`: [[{`type`: `field`, `params`: [`v::field`]}]],
        `tags`: [{`key`: `a`, `value`: `/^$a$/`}, {`key`: `b`, `value`: `it's`, `condition`: `OR`}, {`key`: `c`, `operator`: `>=`, `value`: `1`},
                 {`key`: `d::tag`, `operator`: `Is`, `value`: `1`}, {`key`: `e::field`, `operator`: `Is Not`, `value`: `true`},
                 {`key`: `f`, `operator`: `<>`, `value`: `/^$f$/`}]
        """,
        "SELECT `v`::field FROM /^$m$/ WHERE (`a` =~ /^$a$/ OR `b` = 'it\\'s' AND `c` >= 1 AND `d`::tag = '1' AND `e`::field != true AND `f` <> '$f') "
        + "AND $timeFilter")]
    public void Parse_InfluxTarget_BecomesItsStatement(string members, string statement) => Assert.That(
        PanelOf("`targets`: [{`alias`: `$tag_host`, " + members + "}]").Queries, Is.EqualTo(new[] { new PanelQuery(Quoted(statement), "$tag_host") }));

    [TestCase("`interval`: `>10s`, `targets`: [" + Raw + "]", "10s")]
    [TestCase("`interval`: `$step`, `targets`: [" + Raw + "]", "$step")]
    [TestCase("`interval`: `1m`, `targets`: [{`expr`: `a`, `interval`: `1d`}]", "1d")]
    [TestCase("`targets`: [{`measurement`: `m`}]", "10s")]
    [TestCase("`interval`: null, `targets`: [{`expr`: `a`, `interval`: ``}]", null)]
    public void Parse_MinInterval_IsKept(string members, string? interval) => Assert.That(PanelOf(members).Interval, Is.EqualTo(interval));

    [TestCase("`query`: `SHOW TAG VALUES WITH KEY = host`, `regex`: `/web-(.*)/`", "SHOW TAG VALUES WITH KEY = host", "/web-(.*)/")]
    [TestCase("`query`: {`query`: `show measurements`}, `regex`: `/.*/`", "show measurements", null)]
    [TestCase("`query`: `label_values(instance)`, `regex`: `/(.*):9100/`", null, "/(.*):9100/")]
    public void Parse_QueryVariable_KeepsItsStatementAndRegex(string members, string? query, string? regex)
    {
        DashboardDocument document = Parse("`templating`: {`list`: [{`name`: `a`, `type`: `query`, `current`: {`value`: `theirs`}, " + members + "}]}");
        Assert.That(document.Dashboard.Variables, Is.EqualTo(new[] { new Variable("a", query is null ? "instance" : null, Query: query, Regex: regex) }));
        Assert.That(document.Skipped, Is.Empty);
    }

    [Test]
    public void Parse_SavedCopiesOfARepeat_AreDropped() => Assert.That(
        Parse($$"""
            `panels`: [{`type`: `row`, `id`: 1, `repeat`: `disk`}, {`type`: `graph`, `id`: 2, `targets`: [{{Raw}}]},
                       {`type`: `row`, `repeatPanelId`: 1}, {`type`: `graph`, `repeatPanelId`: 2, `targets`: [{{Raw}}]}]
            """).Dashboard.Panels.Select(panel => panel.Repeat),
        Is.EqualTo(new[] { "disk", null }));

    [TestCase("`measurement`: `outdated`, `query`: `from(bucket: b) |> last()`")]
    [TestCase("`rawQuery`: true, `rawSql`: `SELECT 1`, `query`: `SELECT outdated`")]
    public void Parse_NoPanelRemains_Fails(string members) => Assert.That(
        () => Parse("`panels`: [{`type`: `row`}, {`type`: `graph`, `title`: `P`, `targets`: [{" + members + "}]}]"),
        Throws.TypeOf<DashboardException>().With.Message.StartsWith("No panel can be imported. Panel \"P\""));

    [Test]
    public void Parse_FluxAndSql_AreNamedOnTheirPanels()
    {
        IReadOnlyList<Panel> panels = Parse($$"""
            `panels`: [{`type`: `stat`, `targets`: [{`query`: `from(bucket: b) |> last()`}]},
                       {`type`: `stat`, `targets`: [{{Raw}}, {`refId`: `B`, `rawSql`: `SELECT 1`}]}]
            """).Dashboard.Panels;

        Assert.That(panels[0].Queries, Is.Null);
        Assert.That(panels[0].Notes!.Single(), Does.StartWith("Flux is not supported."));
        Assert.That(panels[1].Notes!.Single(), Is.EqualTo("Skipped query B, which is SQL and not supported."));
    }

    private static string Quoted(string text) => text.Replace('`', '"');

    private static Panel PanelOf(string members) => Parse("`panels`: [{`type`: `graph`, " + members + "}]").Dashboard.Panels.Single();

    private static DashboardDocument Parse(string members) =>
        DashboardDocument.Parse(System.Text.Encoding.UTF8.GetBytes(Quoted("{`schemaVersion`: 39, " + members + "}")));
}
