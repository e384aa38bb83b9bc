using System.Text.Json.Nodes;
using Tsdb.AspNetCore.Dashboards;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Dashboards;

/// <summary>JSON is written with single quotes here.</summary>
public sealed class DashboardDocumentTests
{
    private const string Own = "{'formatVersion': 1, 'title': 'a', ";
    private const string Queries = "'queries': [{'query': 'a'}]";
    private const string Stat = Own + "'panels': [{'type': 'stat', " + Queries + ", ";

    [Test]
    public void GoldenFile_IsReadAndWritten([Values(1, 2, 3, 4)] int version)
    {
        string golden = File.ReadAllText(Path.Combine(RepositoryPaths.Root, "tests/Tsdb.Server.Tests/Dashboards", $"dashboard-{version}.json")).TrimEnd();

        Assert.That(DashboardDocument.OfStored("a", golden).ToJson(), Is.EqualTo(golden));
        Assert.That(Parse(golden).ToJson(), Is.EqualTo($"{{\"formatVersion\":4{golden[golden.IndexOf(',')..]}"));
    }

    [Test]
    public void OfStored_NewerFormat_NamesTheDashboard() => Assert.That(
        () => DashboardDocument.OfStored("pumps", """{"formatVersion": 99, "new": 1}"""),
        Throws.TypeOf<DashboardException>().With.Message.StartWith("The dashboard pumps has the format version 99"));

    [TestCase(Stat + "'unit': 'suffix:'}]}", "panels[0].unit must be one of number")]
    [TestCase(Stat + "'scale': 0}]}", "panels[0].scale must be above 0")]
    [TestCase(Stat + "'thresholds': [{'color': 'red', 'from': 2}, {'color': 'red'}]}]}", "panels[0].thresholds[1].from must be a number above")]
    [TestCase(Stat + "'mappings': [{'value': '1', 'to': 2}]}]}", "panels[0].mappings[0] must have either a value or a range")]
    [TestCase(Stat + "'overrides': [{'color': 'url(x)'}]}]}", "panels[0].overrides[0].color must be #rrggbb or one of")]
    [TestCase(Stat + "'overrides': [{'query': 'B'}]}]}", "panels[0].overrides[0].query names no query")]
    [TestCase("", "line 1, column 1: The text is empty.")]
    [TestCase("[]", "This is not a dashboard")]
    [TestCase("{'title': 'a', 'panels': []}", "This is not a dashboard")]
    [TestCase("{'spec': {'elements': {}}}", "Grafana's V2 model")]
    [TestCase("{'formatVersion': 99}", "reads only 1 to ")]
    [TestCase("{'formatVersion': 1, 'title': ' ', 'panels': []}", "title must have 1 to 200")]
    [TestCase("{'schemaVersion': 1, 'title': '\\ud800'}", "not valid Unicode")]
    [TestCase(Own + "\n'panels': [{'type': 'stat', 'witdh': 1}]}", "line 2, column 37 (panels[0].witdh): ")]
    [TestCase(Own + "'panels': null}", "(panels): ")]
    [TestCase(Own + "'panels': [null]}", "panels[0] must not be null")]
    [TestCase(Own + "'panels': [{'type': 'pie'}]}", "panels[0].type must be one of timeseries")]
    [TestCase(Own + "'panels': [{'type': 'stat'}]}", "panels[0].queries must have a query")]
    [TestCase(Own + "'panels': [{'type': 'stat', 'width': 25}]}", "panels[0].width must be 1 to 24")]
    [TestCase(Own + "'panels': [], 'end': '2026-11-24T10:55:00'}", "end must be a time with a zone")]
    [TestCase(Own + "'panels': [], 'range': 'soon'}", "range must be a duration")]
    [TestCase(Own + "'panels': [], 'variables': [{'name': 'a'}, {'name': 'a'}]}", "variables[1].name is used by another")]
    public void Parse_Invalid_NamesThePosition(string json, string message) =>
        Assert.That(() => Parse(json), Throws.TypeOf<DashboardException>().With.Message.Contain(message).And.Message.Not.Contain("Tsdb."));

    [Test]
    public void Parse_GrafanaApiResponse_ConvertsPanelsInReadingOrderAndListsTheRest() => Check(
        """
        {'meta': {}, 'dashboard': {'schemaVersion': 39, 'title': 'Shop', 'refresh': '1m', 'time': {'from': 'now-6h', 'to': 'now'},
          'annotations': {'list': [{'builtIn': 1}, {'name': 'Deploys'}]},
          'templating': {'list': [
            {'name': 'ds', 'type': 'datasource'}, {'name': 'f', 'type': 'adhoc'},
            {'name': 'job', 'type': 'query', 'query': {'query': 'label_values(up{a=`1,2`}, job)'}, 'multi': true, 'current': {'value': ['theirs']}},
            {'name': 'top', 'type': 'query', 'query': 'query_result(up)', 'current': {'value': 'x'}},
            {'name': 'q', 'type': 'custom', 'query': 'median : 0.5, 0.9', 'current': {'value': '0.9'}}]},
          'panels': [
            {'type': 'row', 'title': 'More', 'collapsed': true, 'gridPos': {'y': 8}, 'panels': [
              {'type': 'heatmap', 'title': 'H', 'options': {'yAxis': {'unit': 's'}}, 'targets': [{'expr': 'h'}]},
              {'type': 'table', 'title': 'T', 'transformations': [{'id': 'groupBy'}], 'repeat': 'job', 'targets': [{'expr': 't', 'instant': true}]},
              {'type': 'timeseries', 'title': 'Logs', 'datasource': {'type': 'loki'}, 'targets': [{'expr': 'l'}]}, {'type': 'text', 'title': 'Notes'}]},
            {'type': 'gauge', 'title': 'G', 'gridPos': {'x': 18, 'y': 0, 'w': 6, 'h': 8}, 'options': {'reduceOptions': {'calcs': ['max']}},
             'fieldConfig': {'defaults': {'unit': 'celsius'}}, 'targets': [{'expr': 'g', 'legendFormat': '__auto'}]},
            {'type': 'timeseries', 'title': 'S', 'gridPos': {'x': 0, 'y': 0, 'w': 18, 'h': 8},
             'fieldConfig': {'defaults': {'unit': 'percentunit', 'min': 0, 'custom': {'stacking': {'mode': 'normal'}}}},
             'targets': [{'expr': 's', 'legendFormat': '{{a}}'}, {'expr': 'x', 'refId': 'B', 'hide': true}]}]}}
        """,
        """
        {'formatVersion': 4, 'title': 'Shop', 'range': '6h', 'refresh': '1m',
         'variables': [
           {'name': 'job', 'label': 'job', 'match': 'up{a=`1,2`}', 'multiple': true}, {'name': 'top', 'default': ['x']},
           {'name': 'q', 'values': ['0.5', '0.9'], 'default': ['0.9']}],
         'panels': [
           {'type': 'timeseries', 'title': 'S', 'width': 18, 'height': 8, 'unit': 'ratio', 'stack': true, 'min': 0,
            'queries': [{'query': 's', 'legend': '{{a}}'}]},
           {'type': 'gauge', 'title': 'G', 'width': 6, 'height': 8, 'unit': 'suffix:°C', 'reduce': 'max', 'queries': [{'query': 'g'}]},
           {'type': 'section', 'title': 'More', 'collapsed': true},
           {'type': 'heatmap', 'title': 'H', 'width': 12, 'height': 8, 'unit': 'seconds', 'queries': [{'query': 'h'}]},
           {'type': 'table', 'title': 'T', 'repeat': 'job', 'width': 12, 'height': 8, 'queries': [{'query': 't'}],
            'notes': ['Skipped the transformation groupBy.']}]}
        """,
        "Variable 'f' was skipped: its name or its type adhoc is not supported.",
        "Variable 'top' became a text field: only label_values and InfluxQL are supported, not query_result(up).",
        "Variable 'q' shows its values in place of their labels.",
        "Panel 'S': skipped query B, which is hidden.",
        "Panel 'T': skipped the transformation groupBy.",
        "Panel 'Logs' was skipped: it has no PromQL or InfluxQL query.",
        "Panel 'Notes' was skipped: the type text is not supported.",
        "Annotation 'Deploys' was skipped.");

    [Test]
    public void Parse_OldGrafanaExportWithInputs_ConvertsRowsGraphsAndSinglestats() => Check(
        """
        {'__inputs': [{'name': 'DS_P', 'type': 'datasource', 'pluginId': 'prometheus'}, {'name': 'DS_L', 'type': 'datasource', 'pluginId': 'loki'},
                      {'name': 'VAR_PORT', 'type': 'constant', 'value': '9100'}],
         'title': 'Old', 'refresh': false, 'time': {'from': 'now/d', 'to': 'now'},
         'templating': {'list': [
           {'name': 'port', 'type': 'constant', 'query': '${VAR_PORT}'},
           {'name': 'i', 'type': 'interval', 'auto': true, 'query': '1m,5m', 'current': {'value': '$__auto_interval'}}]},
         'rows': [{'title': 'Row', 'showTitle': true, 'height': '150px', 'panels': [
           {'type': 'graph', 'title': 'G', 'span': 9, 'datasource': '${DS_P}', 'stack': true, 'targets': [{'expr': 'g'}],
            'yaxes': [{'format': 'bps', 'min': '0', 'max': null, 'logBase': 1}, {'format': 'short'}]},
           {'type': 'singlestat', 'title': 'S', 'span': 3, 'format': 'ms', 'valueName': 'avg', 'thresholds': '1,2', 'targets': [{'expr': 's'}]},
           {'type': 'graph', 'title': 'L', 'datasource': '${DS_L}', 'targets': [{'expr': 'l'}]}]}]}
        """,
        """
        {'formatVersion': 4, 'title': 'Old',
         'variables': [
           {'name': 'VAR_PORT', 'default': ['9100'], 'hidden': true}, {'name': 'port', 'default': ['${VAR_PORT}'], 'hidden': true},
           {'name': 'i', 'values': ['$__rate_interval', '1m', '5m']}],
         'panels': [
           {'type': 'section', 'title': 'Row'},
           {'type': 'timeseries', 'title': 'G', 'width': 18, 'height': 4, 'unit': 'bits-per-second', 'stack': true, 'min': 0, 'queries': [{'query': 'g'}]},
           {'type': 'stat', 'title': 'S', 'width': 6, 'height': 4, 'unit': 'milliseconds', 'reduce': 'mean', 'queries': [{'query': 's'}]}]}
        """,
        "The time range from now/d was replaced by the last 1h.",
        "Panel 'L' was skipped: it has no PromQL or InfluxQL query.");

    [Test]
    public void Parse_AbsoluteGrafanaRange_IsFixed() => Check(
        "{'schemaVersion': 39, 'title': 'a', 'time': {'from': '2026-11-24T10:00:00.000Z', 'to': '2026-11-24T10:30:00.000Z'}}",
        "{'formatVersion': 4, 'title': 'a', 'panels': [], 'range': '1800s', 'end': '2026-11-24T10:30:00.000Z'}");

    [Test]
    public void Parse_GrafanaText_LosesOnlyItsMarkup() => Assert.That(
        Parse("{'panels': [{'type': 'text', 'content': '<h1>A &amp; B</h1>1 < 2'}, {'type': 'stat', 'targets': [{'expr': 'a'}]}]}").Dashboard.Panels[0],
        Is.EqualTo(new Panel(Panel.Text, Description: "A & B\n1 < 2", Width: 12, Height: 8)));

    [TestCase("utf-8")]
    [TestCase("utf-16")]
    [TestCase("utf-16BE")]
    public void Parse_ByteOrderMark_SelectsTheEncoding(string name)
    {
        byte[] bytes = System.Text.Encoding.GetEncoding(name).GetBytes("\uFEFF{\"formatVersion\": 1,\r\n\"title\": \"温度\", \"panels\": []}");
        Assert.That(DashboardDocument.Parse(bytes).Dashboard.Title, Is.EqualTo("温度"));
    }

    private static DashboardDocument Parse(string json) => DashboardDocument.Parse(System.Text.Encoding.UTF8.GetBytes(json.Replace('\'', '"')));

    private static void Check(string grafana, string expected, params string[] skipped)
    {
        DashboardDocument converted = Parse(grafana);
        Assert.That(JsonNode.DeepEquals(JsonNode.Parse(converted.ToJson()), JsonNode.Parse(expected.Replace('\'', '"'))), Is.True, converted.ToJson());
        Assert.That(converted.Skipped.Select(text => text.Replace('"', '\'')), Is.EqualTo(skipped));
        Assert.That(Parse(expected).ToJson(), Is.EqualTo(converted.ToJson()), "an export can be imported");
    }
}
