using System.Text;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Ingest.Tests.Testing;

namespace Tsdb.Ingest.Tests.LineProtocol;

/// <summary>The retention policy of a request, and those that a dump declares.</summary>
public sealed class RetentionPolicyTests
{
    private const string TwoPolicies = "CREATE DATABASE d WITH NAME year\nCREATE DATABASE d WITH NAME autogen\n";

    private static readonly LineProtocolRequest Dump = WriterFixture.Request with { TakesDatabasesFromComments = true, TakesPoliciesFromComments = true };

    [TestCase("year", "__rp__=\"year\",")]
    [TestCase("autogen", "")]
    [TestCase("undeclared", "__rp__=\"undeclared\",")]
    [TestCase(null, "")]
    public async Task Write_RequestedPolicy_IsALabelUnlessItIsTheBase(string? policy, string label)
    {
        using var fixture = new WriterFixture();
        await WriteAsync(fixture, TwoPolicies);

        fixture.Write("m v=1,s=\"a\" 1", WriterFixture.Request with { DatabaseLabel = "d", RetentionPolicy = policy });

        Assert.That(fixture.Appender.Samples, Is.EqualTo(new[] { $"m_v{{{label}db=\"d\"}} 1@1" }));
        Assert.That(fixture.TypedValues, Is.EqualTo(new[] { $"m_s{{__field__=\"s\",{label}db=\"d\"}} Text:a@1" }));
    }

    [TestCase(TwoPolicies, "autogen", "year")]
    [TestCase("CREATE DATABASE \"d\"\n", "year", "autogen")]
    [TestCase("create database \"d\" with duration 1d replication 1 shard duration 1h name \"autogen\";\n", "autogen", "year")]
    public async Task WriteAsync_Dump_DeclaresItsPolicies(string ddl, string basePolicy, string other)
    {
        using var fixture = new WriterFixture();
        string dump = $"# DDL\n{ddl}# DML\n# CONTEXT-DATABASE:d\n# CONTEXT-RETENTION-POLICY:year\nm,p=year v=1 1\n"
            + "# CONTEXT-DATABASE:d\n# CONTEXT-RETENTION-POLICY:autogen\nm,p=autogen v=1 1\n# CONTEXT-DATABASE:e\nm,p=none v=1 1\n";

        WriteReport first = await WriteAsync(fixture, dump);
        long generation = fixture.Catalog.Generation;
        await WriteAsync(fixture, dump);

        Assert.That(first.Databases, Is.EqualTo(new[] { "d", "e" }));
        Assert.That(
            fixture.Catalog.Read("d").Policies.Select(policy => (policy.Name, policy.IsBase, policy.IsDefault)),
            Is.EqualTo(new[] { (basePolicy, true, true), (other, false, false) }));
        Assert.That(fixture.Appender.Samples.Distinct(), Is.EquivalentTo(new[]
        {
            $"m_v{{db=\"d\",p=\"{basePolicy}\"}} 1@1", $"m_v{{__rp__=\"{other}\",db=\"d\",p=\"{other}\"}} 1@1", "m_v{db=\"e\",p=\"none\"} 1@1",
        }));
        Assert.That(fixture.Catalog.Generation, Is.EqualTo(generation), "the second import declares nothing");
    }

    [Test]
    public async Task WriteAsync_QuotedNames_AreUnescaped()
    {
        using var fixture = new WriterFixture();

        await WriteAsync(fixture, "CREATE DATABASE \"a \\\"b\\\\\" WITH NAME \"1 year\"\n");

        Assert.That(fixture.Catalog.Read("a \"b\\").Policies.Single().Name, Is.EqualTo("1 year"));
    }

    [Test]
    public async Task WriteAsync_DumpIntoTheRequestsDatabase_DeclaresThePoliciesThere()
    {
        using var fixture = new WriterFixture();

        await WriteAsync(fixture, $"{TwoPolicies}# CONTEXT-DATABASE:d\n# CONTEXT-RETENTION-POLICY:year\nm v=1 1\n", Dump with { DatabaseLabel = "x" });

        Assert.That(fixture.Catalog.Databases, Is.EqualTo(new[] { "x" }));
        Assert.That(fixture.Appender.Samples, Is.EqualTo(new[] { "m_v{__rp__=\"year\",db=\"x\"} 1@1" }));
    }

    [Test]
    public async Task WriteAsync_RequestedPolicy_TakesPrecedenceOverTheDump()
    {
        using var fixture = new WriterFixture();

        await WriteAsync(fixture, $"{TwoPolicies}# CONTEXT-DATABASE:d\n# CONTEXT-RETENTION-POLICY:year\nm v=1 1\n", Dump with { RetentionPolicy = "autogen" });

        Assert.That(fixture.Catalog.Read("d").DeclaredPolicies.Keys, Is.EqualTo(new[] { "autogen" }));
        Assert.That(fixture.Appender.Samples, Is.EqualTo(new[] { "m_v{db=\"d\"} 1@1" }));
    }

    [TestCase("# CONTEXT-RETENTION-POLICY:p")]
    [TestCase("CREATE DATABASE d WITH NAME p")]
    public async Task WriteAsync_TooManyPolicies_AreRejected(string prefix)
    {
        using var fixture = new WriterFixture();

        string text = string.Concat(Enumerable.Range(0, 1001).Select(i => $"{prefix}{i}\n"));
        WriteReport report = await WriteAsync(fixture, text, Dump with { DatabaseLabel = "d" });

        Assert.That(report.Errors.Select(error => (error.Line, error.Reason)), Is.EqualTo(new[]
        {
            (1001L, "a request may declare at most 1000 retention policies (at byte 1)"),
        }));
        Assert.That(fixture.Catalog.Read("d").Policies, Has.Length.EqualTo(1000));
    }

    private static Task<WriteReport> WriteAsync(WriterFixture fixture, string text, LineProtocolRequest? request = null) =>
        fixture.WritePiecesAsync(Encoding.UTF8.GetBytes(text), [7, 30], request ?? Dump);
}
