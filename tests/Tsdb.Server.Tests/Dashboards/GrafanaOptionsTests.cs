using System.Text.Json.Nodes;
using Tsdb.AspNetCore.Dashboards;

namespace Tsdb.Server.Tests.Dashboards;

/// <summary>Each case has the members of a Grafana panel, and the options that they become. JSON is written with single quotes here.</summary>
public sealed class GrafanaOptionsTests
{
    private const string Steps = "'thresholds': {'steps': [{'color': 'green', 'value': 0}, {'color': 'rgba(245, 54, 54, 0.9)', 'value': 80}]}";
    private const string Converted = "'thresholds': [{'color': 'green'}, {'color': 'red', 'from': 80}]";
    private const string Tables = """
        'targets': [{'expr': 'a', 'refId': 'A', 'format': 'table', 'instant': true, 'legendFormat': 'ignored'},
                    {'expr': 'b', 'refId': 'Mem', 'format': 'table', 'instant': true}]
        """;

    [TestCase("'type': 'gauge', 'fieldConfig': {'defaults': {'unit': 'kbytes', 'max': 90, " + Steps + "}}",
        "'type': 'gauge', 'unit': 'bytes', 'scale': 1024, 'max': 90, " + Converted)]
    [TestCase("'type': 'stat', 'options': {'colorMode': 'none'}, 'fieldConfig': {'defaults': {" + Steps + "}}", "'type': 'stat'")]
    [TestCase("'type': 'stat', 'fieldConfig': {'defaults': {'color': {'mode': 'fixed', 'fixedColor': 'dark-blue'}, " + Steps + "}}",
        "'type': 'stat', 'color': 'blue'")]
    [TestCase("'type': 'timeseries', 'fieldConfig': {'defaults': {" + Steps + "}}", "'type': 'timeseries'")]
    [TestCase("'type': 'timeseries', 'fieldConfig': {'defaults': {'custom': {'thresholdsStyle': {'mode': 'line'}}, " + Steps + "}}",
        "'type': 'timeseries', " + Converted)]
    [TestCase(
        """
        'type': 'bargauge', 'fieldConfig': {'defaults': {'min': 100, 'max': 300, 'displayName': 'On ${__field.labels.host}',
          'thresholds': {'mode': 'percentage', 'steps': [{'color': 'blue'}, {'color': '#EAB839', 'value': 50}]},
          'mappings': [{'type': 'value', 'options': {'1': {'text': 'Up', 'color': 'green'}}},
                       {'type': 'range', 'options': {'to': 0, 'result': {'text': 'Low'}}},
                       {'type': 'special', 'options': {'match': 'null', 'result': {'text': 'N/A'}}}, {'type': 1, 'value': '2', 'text': 'Old'}]}}
        """,
        """
        'type': 'bargauge', 'min': 100, 'max': 300, 'thresholds': [{'color': 'blue'}, {'color': 'yellow', 'from': 200}], 'noValue': 'N/A',
        'mappings': [{'value': '1', 'text': 'Up', 'color': 'green'}, {'to': 0, 'text': 'Low'}, {'value': '2', 'text': 'Old'}],
        'overrides': [{'rename': 'On {{host}}'}]
        """)]
    [TestCase(
        """
        'type': 'singlestat', 'gauge': {'show': true, 'minValue': 0, 'maxValue': 8}, 'thresholds': '4, 6', 'colors': ['#299c46', '#ed8128', '#d44a3a'],
        'format': 'none', 'postfix': ' fans', 'valueName': 'diff', 'valueMaps': [{'value': 'null', 'text': 'N/A'}], 'rangeMaps': [{'from': '1', 'text': 'x'}]
        """,
        """
        'type': 'gauge', 'min': 0, 'max': 8, 'unit': 'suffix:fans', 'reduce': 'difference', 'noValue': 'N/A',
        'thresholds': [{'color': 'green'}, {'color': 'orange', 'from': 4}, {'color': 'red', 'from': 6}]
        """)]
    [TestCase("'type': 'singlestat', 'valueName': 'avg', 'targets': [{'expr': 'a', 'instant': true}]", "'type': 'stat'")]
    [TestCase("'type': 'stat', 'options': {'reduceOptions': {'fields': '/^version$/'}}, 'targets': [{'expr': 'a', 'format': 'table'}]",
        "'type': 'stat', 'nameOnly': true, 'queries': [{'query': 'a', 'legend': '{{version}}'}]")]
    [TestCase(
        """
        'type': 'graph', 'stack': true, 'percentage': true, 'aliasColors': {'Free': '#7EB26D'}, 'thresholds': [{'value': 5, 'colorMode': 'warning'}],
        'yaxes': [{'format': 'bytes', 'logBase': 2}, {'format': 'percent', 'max': '100'}],
        'seriesOverrides': [{'alias': 'Used %', 'yaxis': 2, 'stack': false}, {'alias': '/out/i', 'transform': 'negative-Y', 'stack': 'B'},
                            {'alias': 'Total', 'lines': false}, {'alias': 'Thick', 'linewidth': 3}]
        """,
        """
        'type': 'timeseries', 'unit': 'bytes', 'stack': true, 'log': true, 'normalize': true, 'thresholds': [{'color': 'orange', 'from': 5}],
        'overrides': [{'name': 'Free', 'color': '#7eb26d'}, {'name': 'Used %', 'unit': 'percent', 'max': 100, 'stack': false, 'axis': 'right', 'log': false},
                      {'pattern': '(?i)out', 'stack': true, 'group': 'B', 'negative': true}, {'name': 'Total', 'hidden': true}]
        """)]
    [TestCase(
        """
        'type': 'timeseries', 'targets': [{'expr': 'x', 'refId': 'A', 'hide': true}, {'expr': 'a', 'refId': 'B'}],
        'fieldConfig': {'defaults': {'custom': {'stacking': {'mode': 'normal', 'group': 'A'}}}, 'overrides': [
          {'matcher': {'id': 'byName', 'options': 'Total'}, 'properties': [{'id': 'custom.stacking', 'value': {'group': false, 'mode': 'normal'}}]},
          {'matcher': {'id': 'byName', 'options': 'Limit'}, 'properties': [{'id': 'custom.drawStyle', 'value': 'points'}]},
          {'matcher': {'id': 'byFrameRefID', 'options': 'B'},
           'properties': [{'id': 'custom.axisPlacement', 'value': 'right'}, {'id': 'unit', 'value': 'volt'}]},
          {'matcher': {'id': 'byRegexp', 'options': '.*out'}, 'properties': [{'id': 'custom.transform', 'value': 'negative-Y'}]},
          {'matcher': {'id': 'byValue'}, 'properties': [{'id': 'custom.hideFrom', 'value': {'legend': true, 'viz': false}}]},
          {'matcher': {'id': 'byNames', 'options': {'names': ['a.b']}}, 'properties': [{'id': 'custom.hideFrom', 'value': {'viz': true}}]}]}
        """,
        """
        'type': 'timeseries', 'stack': true, 'overrides': [
          {'name': 'Total', 'stack': false}, {'name': 'Limit', 'group': 'points'}, {'query': 'A', 'unit': 'suffix:V', 'axis': 'right'},
          {'pattern': '^.*out$', 'negative': true}, {'pattern': '^(?:a\\.b)$', 'hidden': true}]
        """)]
    [TestCase(
        "'type': 'table', " + Tables + ", 'fieldConfig': {'defaults': {" + Steps + """
        }, 'overrides': [{'matcher': {'id': 'byName', 'options': 'RAM'}, 'properties': [{'id': 'custom.cellOptions', 'value': {'type': 'color-text'}}]}]},
        'transformations': [
          {'id': 'joinByField', 'options': {'byField': 'host'}}, {'id': 'filterFieldsByName', 'options': {'include': {'pattern': '/host|job|Value/'}}},
          {'id': 'organize', 'options': {'excludeByName': {'Time 1': true, 'job 2': true, 'Value #A': true, 'host': false},
                                         'renameByName': {'Value #Mem': 'RAM', 'host': ''}, 'indexByName': {'host': 1, 'job 1': 0}}},
          {'id': 'sortBy', 'options': {'sort': [{'field': 'RAM', 'desc': true}]}}, {'id': 'reduce', 'disabled': true}]
        """,
        """
        'type': 'table', 'queries': [{'query': 'a', 'legend': 'Value #A'}, {'query': 'b', 'legend': 'Value #Mem'}],
        'join': ['host'], 'order': ['job', 'host'], 'sortBy': 'RAM', 'descending': true,
        'overrides': [{'pattern': '^(?!.*?(?:host|job|Value))', 'hidden': true}, {'name': 'Value #A', 'hidden': true}, {'name': 'Value #Mem', 'rename': 'RAM'},
                      {'name': 'RAM',
        """ + Converted + "}]")]
    [TestCase(
        "'type': 'table-old', 'sort': {'col': 3, 'desc': true}, " + Tables + """
        , 'styles': [{'pattern': 'Time', 'type': 'date'}, {'pattern': 'Value #Mem', 'alias': 'RAM', 'type': 'number', 'unit': 'percent', 'colorMode': 'cell',
                      'thresholds': ['80'], 'colors': ['green', 'red', 'blue']}, {'pattern': '/.*/', 'type': 'hidden'}]
        """,
        """
        'type': 'table', 'queries': [{'query': 'a', 'legend': 'Value #A'}, {'query': 'b', 'legend': 'Value #Mem'}], 'sortBy': '#3', 'descending': true,
        'overrides': [{'pattern': '.*', 'hidden': true}, {'pattern': '^Value #Mem$', 'rename': 'RAM', 'hidden': false, 'unit': 'percent', 'mappings': [],
        """ + Converted + "}]")]
    [TestCase("'type': 'stat', 'maxDataPoints': 100, 'options': {'reduceOptions': {'calcs': ['lastNotNull']}}", "'type': 'stat', 'reduce': 'last'")]
    [TestCase("'type': 'stat', 'options': {'reduceOptions': {'calcs': ['lastNotNull']}}, 'targets': [{'expr': 'a', 'instant': true}]", "'type': 'stat'")]
    [TestCase("'type': 'timeseries', 'maxDataPoints': 50, 'targets': [{'expr': 'increase(a[$__interval])'}]",
        "'type': 'timeseries', 'interval': '15s', 'steps': 50")]
    [TestCase("'type': 'gauge', 'options': {'reduceOptions': {'fields': 'm.mean'}}, 'targets': [{'measurement': 'm'}]", "'type': 'gauge', 'interval': '10s'")]
    public void Parse_GrafanaOptions_AreConvertedWithoutNotes(string members, string options)
    {
        DashboardDocument document = Parse(members);
        JsonObject panel = JsonNode.Parse(document.ToJson())!["panels"]![0]!.AsObject();
        JsonObject expected = JsonNode.Parse($"{{{options}}}".Replace('\'', '"'))!.AsObject();
        foreach (string common in ((string[])["title", "width", "height", "queries"]).Where(name => !expected.ContainsKey(name)))
        {
            panel.Remove(common);
        }

        Assert.That(JsonNode.DeepEquals(panel, expected), Is.True, panel.ToJsonString());
    }

    [TestCase("'type': 'stat', 'transformations': [{'id': 'calculateField'}]", "Skipped the transformation calculateField.")]
    [TestCase("'type': 'stat', 'timeShift': '1d'", "It shows the dashboard's time range, not its own.")]
    [TestCase("'type': 'stat', 'options': {'reduceOptions': {'calcs': ['p95']}}", "The last value is shown in place of p95.")]
    [TestCase("'type': 'stat', 'fieldConfig': {'defaults': {'unit': 'accG'}}", "The unit accG is shown as a plain number.")]
    [TestCase("'type': 'stat', 'fieldConfig': {'defaults': {'mappings': [{'type': 'regex'}]}}", "Skipped a value mapping of the type regex.")]
    [TestCase("'type': 'stat', 'targets': [{'expr': 'a'}, {'refId': 'B', 'expression': '$A * 2'}]", "Skipped query B, which is not PromQL or InfluxQL.")]
    [TestCase("'type': 'table'", "It shows the last value of each series, not a row for each time.")]
    [TestCase("'type': 'stat', 'options': {'reduceOptions': {'values': true}}", "It shows the last value of each series, not all values.")]
    [TestCase("'type': 'piechart'", "The chart is shown as a bar gauge, with one value for each series.")]
    [TestCase(
        "'type': 'gauge', 'fieldConfig': {'overrides': [{'matcher': {'id': 'byValue'}, 'properties': [{'id': 'unit', 'value': 's'}]}]}",
        "Skipped an override that selects byValue.")]
    [TestCase("'type': 'stat', 'options': {'reduceOptions': {'fields': 'a'}}, 'targets': [{'rawQuery': true, 'query': 'SELECT a, b FROM m'}]",
        "It shows all values, not only the field a.")]
    [TestCase("'type': 'stat', 'options': {'reduceOptions': {'fields': 'a'}}, 'targets': [{'rawQuery': true, 'query': 'SELECT a FROM m GROUP BY t'}]",
        "It shows all values, not only the field a.")]
    [TestCase("'type': 'heatmap', 'dataFormat': 'tsbuckets', 'targets': [{'measurement': 'm'}]",
        "Series without the tag le are not shown as rows: their values are counted.")]
    public void Parse_UnconvertedOption_IsStoredWithThePanelAndListed(string members, string note)
    {
        DashboardDocument document = Parse(members);
        Assert.That(DashboardDocument.OfStored("a", document.ToJson()).Dashboard.Panels[0].Notes, Is.EqualTo(new[] { note }));
        Assert.That(document.Skipped.Single(), Does.EndWith(note[1..]));
    }

    [TestCase("'type': 'table'", "SELECT v FROM m", "table", null)]
    [TestCase("'type': 'stat', 'options': {'reduceOptions': {'calcs': ['sum']}}", "SELECT v FROM m", "stat", null)]
    [TestCase("'type': 'barchart'", "SELECT sum(v) FROM m GROUP BY time(1d)", "timeseries", true)]
    public void Parse_StatementThatIsShownAsInGrafana_HasNoNote(string members, string query, string type, bool? hasBars)
    {
        Panel panel = Parse($"{members}, 'targets': [{{'rawQuery': true, 'query': '{query}'}}]").Dashboard.Panels[0];
        Assert.That((panel.Type, panel.Bars, panel.Notes?.Count), Is.EqualTo((type, hasBars, (int?)null)));
    }

    [Test]
    public void Parse_PartsThatAreNotDrawn_AreListed() => Assert.That(
        Parse("'type': 'graph', 'title': 'P', 'timeRegions': [{}], 'alert': {}").Skipped,
        Is.EqualTo(new[] { "Time regions were skipped in \"P\".", "Alerts were skipped in \"P\"." }));

    // Of two members with one name, the last is read.
    private static DashboardDocument Parse(string members) => DashboardDocument.Parse(
        System.Text.Encoding.UTF8.GetBytes(("{'schemaVersion': 39, 'panels': [{'targets': [{'expr': 'a'}], " + members + "}]}").Replace('\'', '"')));
}
