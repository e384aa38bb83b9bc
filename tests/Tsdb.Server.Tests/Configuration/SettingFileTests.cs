using System.Text;
using Tsdb.Embedded.Configuration;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Tests.Configuration;

public sealed class SettingFileTests
{
    private const string Plain = """{ "Tsdb": { "DataDirectory": "Zähler", "Query": { "Timeout": "7s" } } }""";

    private static IEnumerable<TestCaseData> Forms() =>
    [
        Form("plain", Plain, new UTF8Encoding(false)),
        Form("byte order mark", Plain, new UTF8Encoding(true)),
        Form("two byte order marks", "\uFEFF" + Plain, new UTF8Encoding(true)),
        Form("UTF-16", Plain, new UnicodeEncoding(false, true)),
        Form("UTF-16 BE", Plain, new UnicodeEncoding(true, true)),
        Form("CRLF line endings", Plain.Replace(" ", "\r\n", StringComparison.Ordinal), new UTF8Encoding(false)),
        Form("comments", "// mine\n" + Plain.Replace(", ", ", /* long */ ", StringComparison.Ordinal), new UTF8Encoding(false)),
        Form("trailing commas", Plain.Replace(" }", ", }", StringComparison.Ordinal), new UTF8Encoding(false)),
        Form("without the section", """{ "Logging": { }, "DataDirectory": "Zähler", "Query": { "Timeout": "7s" } }""", new UTF8Encoding(false)),
        Form("outside the section", """{ "Tsdb": { }, "Other": 1, "DataDirectory": "Zähler", "Query": { "Timeout": "7s" } }""", new UTF8Encoding(false)),
        Form("flattened keys", """{ "Tsdb:DataDirectory": "Zähler", "tsdb:query:timeout": "7s" }""", new UTF8Encoding(false)),
        Form("lowercase and kebab-case keys", """{ "tsdb": { "data-dir": "Zähler", "query": { "timeout": "7s" } } }""", new UTF8Encoding(false)),
    ];

    [TestCaseSource(nameof(Forms))]
    public void Read_AnyFormat_ReturnsSettings(byte[] content)
    {
        ServerOptions options = Read(content);
        Assert.That((options.DataDirectory, options.Query.Engine.Timeout), Is.EqualTo(("Zähler", TimeSpan.FromSeconds(7))));
    }

    [TestCase("""{ "Tsdb": { "Query": { "Timeout": "7s" """, "invalid JSON (line 1)")]
    [TestCase("", "invalid JSON")]
    [TestCase("[]", "must be a JSON object")]
    [TestCase("Tsdb:\n  Query:\n", "invalid JSON (line 1)")]
    [TestCase("""{ "Tsdb": { "AllowAnonymous": true, "AllowAnonymous": false } }""", "AllowAnonymous")]
    [TestCase("""{ "Qurey": { "Timeout": "7s" } }""", "Query:Timeout")]
    [TestCase("""{ "Tsdb": { "Listen": [] } }""", "is an empty list")]
    [TestCase("""{ "Tsdb": { "Storage": { "Retention": [ "1d", "2d" ] } } }""", "takes one value, but has 2")]
    public void Read_InvalidFile_ErrorNamesCauseAndPath(string json, string expected)
    {
        using var file = new TemporaryFile(System.Text.Encoding.UTF8.GetBytes(json));
        Assert.That(
            () => ServerOptions.Read([SettingLayer.OfFile(SettingFile.Read(file.Path))]),
            Throws.TypeOf<SettingException>().With.Message.Contains(expected).And.Message.Contains(file.Path));
    }

    [Test]
    public void Read_Latin1_IsRejected() =>
        Assert.That(() => Read(System.Text.Encoding.Latin1.GetBytes(Plain)), Throws.TypeOf<SettingException>().With.Message.Contains("Save it as UTF-8"));

    [Test]
    public void Read_Utf16WithoutByteOrderMark_IsRejected([Values] bool isBigEndian) => Assert.That(
        () => Read(new UnicodeEncoding(isBigEndian, false).GetBytes(Plain)), Throws.TypeOf<SettingException>().With.Message.Contains("no byte order mark"));

    [Test]
    public void Read_EmptyRuleList_ClearsRules()
    {
        using var file = new TemporaryFile("""{ "Tsdb": { "Storage": { "RetentionRules": [] } } }"""u8.ToArray());
        SettingLayer lowerPriority = SettingLayer.OfOptions([(StorageSettings.RetentionRules, ["{env=\"dev\"} 7d"])]);
        Assert.That(ServerOptions.Read([lowerPriority, SettingLayer.OfFile(SettingFile.Read(file.Path))]).Storage.RetentionRules, Is.Empty);
    }

    private static ServerOptions Read(byte[] content)
    {
        using var file = new TemporaryFile(content);
        return ServerOptions.Read([SettingLayer.OfFile(SettingFile.Read(file.Path))]);
    }

    private static TestCaseData Form(string name, string text, System.Text.Encoding encoding) =>
        new TestCaseData((object)(byte[])[.. encoding.GetPreamble(), .. encoding.GetBytes(text)]).SetArgDisplayNames(name);
}
