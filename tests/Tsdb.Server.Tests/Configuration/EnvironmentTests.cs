using System.Collections;
using Tsdb.Embedded.Configuration;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Tests.Configuration;

public sealed class EnvironmentTests
{
    [TestCase("TSDB__QUERY__MAX_SAMPLES", "5")]
    [TestCase("tsdb_query_max_samples", "5")]
    [TestCase("TSDB__Query__MaxSamples", "\"5\"")]
    [TestCase("TSDB__Query__MaxSamples", "5\r")]
    public void Read_AnySpelling_SetsValue(string name, string value) => Assert.That(Read((name, value)).Query.Engine.MaxSamplesPerQuery, Is.EqualTo(5));

    [Test]
    public void Read_NumberedVariables_AreOneList()
    {
        ServerOptions options = Read(
            ("TSDB__Listen__1", "http://127.0.0.1:2"), ("TSDB__Listen__0", "http://127.0.0.1:1"), ("TSDB__Listen__10", "http://127.0.0.1:3"));
        Assert.That(options.Listen.Select(address => address.Port), Is.EqualTo(new[] { 1, 2, 3 }));
        Assert.That(Read(("TSDB_LISTEN_0", "http://127.0.0.1:1"), ("TSDB_LISTEN_1", "http://127.0.0.1:2")).Listen, Has.Count.EqualTo(2));
    }

    [Test]
    public void Read_UnknownNameWithDoubleUnderscore_IsRejected() => Assert.That(
        () => Read(("TSDB__Query__Timeuot", "5s")),
        Throws.TypeOf<SettingException>().With.Message.Contains("TSDB__Query__Timeuot").And.Message.Contains("Query:Timeout"));

    [Test]
    public void Warnings_KubernetesServiceVariables_AreIgnored()
    {
        // Kubernetes sets these in every container when there are services named tsdb and tsdb-http.
        string[] names = ["TSDB_SERVICE_HOST", "TSDB_SERVICE_PORT", "TSDB_PORT", "TSDB_PORT_9201_TCP_ADDR", "TSDB_HTTP_PORT", "TSDB_HTTP_SERVICE_HOST", "TSDB"];
        var layer = SettingLayer.OfEnvironment(new Hashtable(names.ToDictionary(name => name, _ => "tcp://10.0.0.1:9201")));
        Assert.That(layer.Warnings, Is.Empty);
        Assert.That(layer.Keys, Is.Empty);
    }

    [Test]
    public void Warnings_PartialName_SuggestsClosestSetting()
    {
        var layer = SettingLayer.OfEnvironment(new Hashtable { ["TSDB_RETENTION"] = "30d" });
        Assert.That(layer.Warnings, Has.Exactly(1).Contains("TSDB_RETENTION is not a setting").And.Exactly(1).Contains("TSDB__Storage__Retention"));
        Assert.That(layer.Keys, Is.Empty);
    }

    private static ServerOptions Read(params (string Name, string Value)[] variables) =>
        ServerOptions.Read([SettingLayer.OfEnvironment(new Hashtable(variables.ToDictionary(variable => variable.Name, variable => variable.Value)))]);
}
