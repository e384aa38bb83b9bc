using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Endpoints.Export;

/// <summary>The additions to exports, against golden files: docs/formats/exports.md.</summary>
public sealed class ExportGoldenTests
{
    [TestCase("typed-1.jsonl", "/api/v1/import", "/api/v1/export?match[]={db='d'}&lossless=true&typed=true")]
    [TestCase("typed-1.csv", "/api/v1/import/csv", "/api/v1/export/csv?match[]={db='d'}&typed=true")]
    [TestCase("schema-1.jsonl", "/api/v1/import", "/api/v1/export?match[]={db='d'}&lossless=true&typed=true")]
    [TestCase("samples-1.lp", "/write?precision=ns", "/api/v1/export?format=lp&db=d")]
    public async Task GoldenFile_ImportedAndExported_IsUnchanged(string name, string import, string export)
    {
        string golden = await File.ReadAllTextAsync(Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Server.Tests", "Endpoints", "Export", "Golden", name));
        await using RunningServer server = await RunningServer.StartAsync();

        Response response = await server.WriteAsync(import, golden);

        Assert.That((response.Status, response.Text), Is.EqualTo((204, "")));
        bool hasSchema = golden.Contains("schema", StringComparison.Ordinal); // release 0.5.0 wrote the other files, without it
        IEnumerable<string> lines = (await server.GetAsync(export)).Text.Split('\n');
        Assert.That(lines.Where(line => hasSchema || !line.Contains("tsdb_schema", StringComparison.Ordinal)), Is.EquivalentTo(golden.Split('\n')));
    }

    [TestCase("/api/v1/import", """{"metric":{"__name__":"m","__field__":"value"},"values":[],"timestamps":[],"typed":{"version":2,"time":1}}""", "version 2")]
    [TestCase("/api/v1/import", """{"metric":{"__name__":"tsdb_schema"},"values":[],"timestamps":[],"schema":{"version":2}}""", "version 2")]
    [TestCase("/write", """# TSDB-SAMPLES:2 {"metric":{"__name__":"m"},"values":[1],"timestamps":[1700000000000]}""", "\"line\":1")]
    public async Task Import_NewerVersion_IsRejected(string path, string line, string reason)
    {
        await using RunningServer server = await RunningServer.StartAsync();

        Response response = await server.WriteAsync(path, line + "\n");

        Assert.That($"{response.Status} {response.Text}", Does.StartWith("400").And.Contain(reason));
    }

    [TestCase("""{"version":1,"policies":[]}""", "invalid name")]
    [TestCase("""{"version":1,"field":{"name":"v"}}""", "as an export has written it")]
    [TestCase("""{"version":1,"field":{"measurement":"a","name":"v","ownsMetricName":true,"types":["Text"],"periods":[]}}""", "invalid name")]
    [TestCase("""{"version":1,"field":{"measurement":"a","name":"b_c","ownsMetricName":true,"types":["Bool"],"periods":[]}}""", "another field")]
    public async Task Import_SchemaThatCannotApply_IsRejected(string schema, string reason)
    {
        await using RunningServer server = await RunningServer.StartAsync();
        await server.WriteAsync("/write", "a_b c=1");

        Response response = await server.WriteAsync(
            "/api/v1/import", $$"""{"metric":{"__name__":"tsdb_schema"},"values":[],"timestamps":[],"schema":{{schema}}}""" + "\n");

        Assert.That($"{response.Status} {response.Text}", Does.StartWith("400").And.Contain(reason));
    }
}
