using System.Text.Json;

namespace Tsdb.Server.Tests.Endpoints.Charts;

public sealed class ChartVariableTests
{
    private const string Variables = """
        [
          {"name": "one", "values": ["a.b"]},
          {"name": "host", "values": ["a.b", "c'd"], "isMultiple": true},
          {"name": "path", "values": ["/", "C:\\"], "isMultiple": true},
          {"name": "odd", "values": ["x\"}'\\$one"]},
          {"name": "free", "values": ["sd[a-z]"], "isLiteral": false},
          {"name": "every", "values": [], "pattern": ".+"},
          {"name": "web", "values": [], "pattern": "web.*"},
          {"name": "n", "values": ["2"]},
          {"name": "window", "values": ["5m"], "isLiteral": false}
        ]
        """;

    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await RunningServer.StartAsync();
        await _server.WriteAsync("/write?db=tsdb&precision=s", "m,id=a.b v=1 10\nm,id=axb v=2 10\nm,id=c'd v=3 10\nm,id=web10 v=4 10\nm,id=web2 v=5 100\n");
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase("""up{h=~"$host"}""", """up{h=~"(a\\.b|c'd)"}""")]
    [TestCase("""up{h !~ "${host:pipe}:9100"}""", """up{h !~ "(a.b|c'd):9100"}""")]
    [TestCase("""up{h="[[odd]]"}""", """up{h="x\"}'\\$one"}""")]
    [TestCase("""up{h='$odd'}""", """up{h='x"}\'\\$one'}""")]
    [TestCase("""up{h="$host", i != "$every.x", j="$window"}""", """up{h=~"(?:(a\\.b|c'd))", i !~"(?:.+)\\.x", j="5m"}""")]
    [TestCase("""rate(io{d=~"$free",e=~"$every"}[$window]) != 0""", """rate(io{d=~"sd[a-z]",e=~".+"}[5m]) != 0""")]
    [TestCase("""label_replace(x[$__range], "a", "$1", "$hostname")""", """label_replace(x[$__range], "a", "$1", "$hostname")""")]
    public async Task PromQl_HasValuesThatCannotEndTheirString(string query, string expected) =>
        Assert.That(await TextAsync(("query", query)), Is.EqualTo(expected));

    [TestCase("h =~ /$one$/ AND path !~ /^$path$/AND $timeFilter", @"h =~ /a\.b$/ AND path !~ /^(\/|C:\\)$/AND $timeFilter")]
    [TestCase("\"$odd\" = '[[odd]]'", """ "x\"}'\\$one" = 'x"}\'\\$one'""")]
    [TestCase("d =~ /$free|$every/ AND a / $n / 2 > 1", "d =~ /sd[a-z]|.+/ AND a / 2 / 2 > 1")]
    [TestCase("path ='$path' OR e <>'$every'", @"path =~ /^(?:(\/|C:\\))$/ OR e !~ /^(?:.+)$/")]
    [TestCase("h =~ /${one:raw}/ -- it's\nGROUP BY ${path:doublequote}", "h =~ /a.b/ -- it's\nGROUP BY \"/\",\"C:\\\\\"")]
    public async Task InfluxQL_HasValuesEscapedForTheirPlace(string condition, string expected) => Assert.That(
        await TextAsync(("language", "influxql"), ("query", $"SELECT v FROM /^$one/ WHERE {condition}")),
        Is.EqualTo($@"SELECT v FROM /^a\.b/ WHERE {expected.Trim()}"));

    [TestCase("a[${__range}:$__interval]", "a[1h:15s]")]
    [TestCase("count_over_time(a[${__range_s}s])/$__range_ms*$__interval_ms", "count_over_time(a[3600s])/3600000*15000")]
    [TestCase("a{b=\"$__range\"}#$__range", "a{b=\"$__range\"}#$__range")]
    public async Task Macros_KeepTheTextAroundThemInPlace(string query, string expected)
    {
        string text = await TextAsync(("query", query), ("start", "0"), ("end", "3600"), ("step", "15s"));
        Assert.That((text.Replace(" ", "", StringComparison.Ordinal), text.Length), Is.EqualTo((expected, query.Length)));
    }

    [TestCase("id = $one OR id = '[[one]]'", "a.b")]
    [TestCase("id = '$odd' OR id LIKE '%$one%' -- $odd", "a.b")]
    [TestCase("id IN ('axb', ${host:singlequote})", "a.b axb c'd")]
    [TestCase("id<>'$host'", "axb web10 web2")]
    [TestCase("id ~ '^$host$'", "a.b c'd")]
    [TestCase("id NOT IN ($web)", "a.b axb c'd")]
    [TestCase("v > $n ORDER BY v LIMIT $n", "c'd web10")]
    [TestCase("$__timeFilter(m.time) AND v > 3", "web10")]
    [TestCase("time > $__timeTo() - INTERVAL '$window' AND time < $__timeFrom() + INTERVAL '$n minutes' AND v > 3", "web10 web2")]
    public async Task Sql_TakesValuesAsParameters(string condition, string ids) => Assert.That(
        (await new ChartClient(_server, 0, 60_000).SeriesAsync("sql", $"SELECT time, id, v FROM m WHERE {condition}", ("variables", Variables)))
            .Select(series => series.Id),
        Is.EquivalentTo(ids.Split(' ')));

    [TestCase("FROM $one", "cannot name a table")]
    [TestCase("FROM m WHERE \"$one\" = 1", "cannot name a table")]
    [TestCase("FROM m WHERE id LIKE '$host%'", "several values")]
    [TestCase("FROM m WHERE id IN ('x', $web)", "several values")]
    [TestCase("FROM m WHERE $timeFilter", "not a variable")]
    [TestCase("FROM m WHERE $__timeFilter", "like $__timeFilter(time)")]
    [TestCase("FROM m GROUP BY $__dateBin(time", "not closed")]
    [TestCase("FROM m WHERE id = ${one:json}", "format json")]
    public async Task Sql_WithAMisplacedVariable_SaysWhy(string rest, string cause) =>
        Assert.That((await new ChartClient(_server, 0, 60_000).SendAsync("sql", $"SELECT * {rest}", ("variables", Variables))).Text, Does.Contain(cause));

    [TestCase("/web[0-9]/", "web10 web2")]
    [TestCase("web[0-9]", "web2")]
    [TestCase("/WEB(.+)/i", "10 2")]
    [TestCase("/(?<text>b)(?<value>\\d+)/", "10 2")]
    public async Task Options_AreFilteredAndExtracted(string regex, string expected)
    {
        (string, string)[][] sources =
            [[("label", "id")], [("query", "SHOW TAG VALUES WITH KEY = id")], [("language", "sql"), ("query", "SELECT DISTINCT id FROM m")]];
        foreach ((string, string)[] source in sources)
        {
            Response response = await _server.PostFormAsync(
                "/api/v1/chart/options", [("db", "tsdb"), ("start", "0"), ("end", "200"), ("regex", regex), .. source]);
            Assert.That(response.Data.GetProperty("options").Deserialize<string[]>(), Is.EquivalentTo(expected.Split(' ')));
        }
    }

    private async Task<string> TextAsync(params (string, string)[] fields) =>
        (await _server.PostFormAsync("/api/v1/chart/text", [("variables", Variables), .. fields])).Data.GetString()!;
}
