using System.Text.RegularExpressions;
using Google.Protobuf;
using Snappier;
using Tsdb.Testing.Files;
using Tsdb.Testing.RemoteRead;
using ReadQuery = Tsdb.Testing.RemoteRead.Query;

namespace Tsdb.Server.Tests.Endpoints.Read;

/// <summary>The <c>external_labels</c> in federation and remote read.</summary>
public sealed partial class ExternalLabelsTests
{
    private const string Lines = "a value=1\na,site=bergen,instance=i value=2\n";

    [Test]
    public async Task Read_TenantOfTheFile_GetsTheCurrentLabels()
    {
        using var directory = new TemporaryDirectory();
        await File.WriteAllTextAsync(directory["p.yml"], "global: {external_labels: {site: oslo}}");
        await using RunningServer server = await RunningServer.StartAsync(("Prometheus:Config", directory["p.yml"]));
        await server.WriteAsync("/write", Lines);

        Assert.That(await FederateAsync(server), Is.EqualTo("""{instance="i",site="bergen"} {site="oslo",instance=""}"""));
        Assert.That(await ReadAsync(server, "__name__", "a"), Is.EqualTo("a,i,bergen a,oslo"));
        Assert.That(await ReadAsync(server, "site", "oslo"), Is.EqualTo("a,oslo"));
        Assert.That(await ReadAsync(server, "site", "bergen"), Is.EqualTo("a,i,bergen"));

        await File.WriteAllTextAsync(directory["p.yml"], "global: {external_labels: {instance: x}}");
        await server.PostFormAsync("/-/reload");

        Assert.That(await FederateAsync(server), Is.EqualTo("""{instance="i",site="bergen"} {instance="x"}"""));
    }

    [Test]
    public async Task Read_OtherTenant_GetsNone()
    {
        using var directory = new TemporaryDirectory();
        await File.WriteAllTextAsync(directory["p.yml"], "global: {external_labels: {site: oslo}}");
        await using RunningServer server = await RunningServer.StartAsync(("Prometheus:Config", directory["p.yml"]), ("Prometheus:Tenant", "shop"));
        await server.WriteAsync("/write", Lines);

        Assert.That(await FederateAsync(server), Is.EqualTo("""{instance=""} {instance="i",site="bergen"}"""));
        Assert.That(await ReadAsync(server, "site", "oslo"), Is.Empty);
    }

    [GeneratedRegex("{.*}")]
    private static partial Regex Labels();

    private static async Task<string> FederateAsync(RunningServer server) =>
        string.Join(' ', Labels().Matches((await server.GetAsync("/federate?match[]=a")).Text).Select(match => match.Value));

    // Each series as the values of its labels.
    private static async Task<string> ReadAsync(RunningServer server, string name, string value)
    {
        var query = new ReadQuery { EndTimestampMs = TimeProvider.System.GetUtcNow().AddHours(1).ToUnixTimeMilliseconds() };
        query.Matchers.Add(new LabelMatcher { Name = name, Value = value });
        using var content = new ByteArrayContent(Snappy.CompressToArray(new ReadRequest { Queries = { query } }.ToByteArray()));
        content.Headers.Add("Content-Type", "application/x-protobuf");
        content.Headers.ContentEncoding.Add("snappy");
        using HttpResponseMessage response = await server.Client.PostAsync("/api/v1/read", content);
        return string.Join(' ', ReadResponse.Parser.ParseFrom(Snappy.DecompressToArray(await response.Content.ReadAsByteArrayAsync())).Results[0].Timeseries
            .Select(series => string.Join(',', series.Labels.Select(label => label.Value))));
    }
}
