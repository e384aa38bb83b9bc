using Tsdb.AspNetCore.Dashboards;

namespace Tsdb.Server.Tests.Dashboards;

/// <summary>In the JSON of these tests, ' stands for a double quote.</summary>
public sealed class GrafanaSqlImportTests
{
    private const string Source = "'datasource': {'type': 'influxdb', 'uid': 'three'}";
    private const string Query = "SELECT $__dateBin(time), avg(v) FROM m WHERE host IN ($host) GROUP BY 1";
    private const string Target = "{" + Source + ", 'rawSql': '" + Query + "'}";

    [TestCase(Source)]
    [TestCase("'dataset': 'iox', 'rawQuery': true, 'query': 'SELECT outdated', 'alias': 'outdated'")]
    public void Parse_SqlTarget_BecomesASqlPanel(string members)
    {
        DashboardDocument document = Import($"{{{members}, 'rawSql': '{Query}'}}");

        Panel panel = document.Dashboard.Panels.Single();
        Assert.That((panel.Language, panel.Interval, panel.Queries!.Single()), Is.EqualTo(("sql", "10s", new PanelQuery(Query))));
        Assert.That(document.Dashboard.FormatVersion, Is.EqualTo(4));
        Assert.That(document.Skipped, Is.Empty);
    }

    [TestCase("{'refId': 'B', 'datasource': {'type': 'mysql'}, 'rawSql': 'SELECT 1'}", "skipped query B")]
    [TestCase("{'refId': 'B', 'expr': 'up'}", "cannot share a panel")]
    [TestCase("{" + Source + ", 'rawSql': 'SELECT * FROM $table'}", "cannot name a table")]
    [TestCase(Target, "are not joined")]
    public void Parse_WhatDiffersFromGrafana_IsReported(string second, string report) =>
        Assert.That(Import($"{Target}, {second}").Skipped.Single(), Does.Contain(report));

    [TestCase(Source + ", 'query': {'query': 'SELECT DISTINCT host FROM m'}", "sql")]
    [TestCase("'query': {'rawSql': 'WITH a AS (SELECT 1) SELECT * FROM a'}", "sql")]
    [TestCase("'datasource': {'uid': 'one'}, 'query': 'SELECT DISTINCT host FROM m'", null)]
    [TestCase("'query': 'SHOW TAG VALUES WITH KEY = host'", null)]
    public void Parse_QueryVariable_HasTheLanguageOfItsDataSource(string members, string? language)
    {
        Variable variable = Import(Target, $"{{'name': 'host', 'type': 'query', {members}}}").Dashboard.Variables!.Single();
        Assert.That(variable.Query, Is.Not.Null);
        Assert.That(variable.Language, Is.EqualTo(language));
    }

    [Test]
    public void Parse_SqlTextForAll_IsNotTakenForARegularExpression()
    {
        DashboardDocument document = Import(Target, "{'name': 'host', 'type': 'custom', 'query': 'a,b', 'includeAll': true, 'allValue': '%'}");
        Assert.That(document.Dashboard.Variables!.Single().All, Is.Null);
        Assert.That(document.Skipped.Single(), Does.Contain("not for %"));
    }

    [TestCase("'panels': [{'type': 'stat', 'language': 'flux', 'queries': [{'query': 'a'}]}]", "panels[0].language must be one of sql")]
    [TestCase("'panels': [], 'variables': [{'name': 'a', 'language': 'sql'}]", "variables[0].language needs a query")]
    public void Parse_InvalidLanguage_Fails(string members, string message) =>
        Assert.That(() => Parse($"'formatVersion': 3, 'title': 'a', {members}"), Throws.TypeOf<DashboardException>().With.Message.Contains(message));

    private static DashboardDocument Import(string targets, string variables = "") =>
        Parse($"'panels': [{{'type': 'table', 'targets': [{targets}]}}], 'templating': {{'list': [{variables}]}}");

    private static DashboardDocument Parse(string members) => DashboardDocument.Parse(System.Text.Encoding.UTF8.GetBytes($"{{{members}}}".Replace('\'', '"')));
}
