using System.Net;
using Tsdb.Embedded.Configuration;

namespace Tsdb.Server.Tests.Configuration;

public sealed class ClusterOptionsTests
{
    private static readonly (string Key, string Value) Listening = ("Cluster:Listen", "0.0.0.0:9202");

    [TestCase("0.0.0.0:9202", "0.0.0.0:9202")]
    [TestCase("[::1]:9202", "[::1]:9202")]
    [TestCase("*:9202", "[::]:9202")]
    [TestCase("localhost:0", "127.0.0.1:0")]
    public void Listen_ValidAddress_IsParsed(string text, string expected) =>
        Assert.That(SettingTests.Read(("Cluster:Listen", text)).Cluster.Listen, Is.EqualTo(IPEndPoint.Parse(expected)));

    [TestCase("first:9202", "https://first:9202/")]
    [TestCase("[::1]:9202", "https://[::1]:9202/")]
    [TestCase("node.example:443", "https://node.example/")]
    public void Follow_ValidAddress_IsParsed(string text, string expected) =>
        Assert.That(SettingTests.Read(Listening, ("Follow", text)).Cluster.Follow, Is.EqualTo(new Uri(expected)));

    [TestCase("Cluster:Listen", "9202")]
    [TestCase("Cluster:Listen", "0.0.0.0")]
    [TestCase("Cluster:Listen", "first:9202")]
    [TestCase("Cluster:Listen", "https://0.0.0.0:9202")]
    [TestCase("Cluster:Listen", "0.0.0.0:99999")]
    [TestCase("Follow", "first")]
    [TestCase("Follow", "9202")]
    [TestCase("Follow", ":9202")]
    [TestCase("Follow", "first:0")]
    [TestCase("Follow", "first:99999")]
    [TestCase("Follow", "http://first:9201")]
    [TestCase("Follow", "me@first:9202")]
    public void Address_Invalid_IsRejected(string key, string text) => Assert.That(
        () => SettingTests.Read([.. key == "Follow" ? [Listening] : Array.Empty<(string, string)>(), (key, text)]),
        Throws.TypeOf<SettingException>().With.Message.Contains($"\"{text}\"").And.Message.Contains("must be"));

    [TestCase("Follow", "first:9202", "--follow requires --cluster-listen")]
    [TestCase("Cluster:JoinSecret", "short", "Cluster:JoinSecret (--cluster-join-secret) is \"<secret>\"")]
    [TestCase("Cluster:Token", "0123", "--cluster-token requires the node that issued the token")]
    public void Setting_WithoutItsPrerequisite_IsRejected(string key, string text, string expected) =>
        Assert.That(() => SettingTests.Read((key, text)), Throws.TypeOf<SettingException>().With.Message.Contains(expected));
}
