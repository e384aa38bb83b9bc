using System.Net.Http.Headers;
using Google.Protobuf;
using Snappier;
using Tsdb.Testing.RemoteRead;
using Tsdb.Testing.RemoteWrite;
using ExemplarV1 = Tsdb.Testing.RemoteWrite.V1.Exemplar;
using LabelV1 = Tsdb.Testing.RemoteWrite.V1.Label;
using ReadQuery = Tsdb.Testing.RemoteRead.Query;

namespace Tsdb.Server.Tests.Endpoints;

public sealed class WriteParameterTests
{
    private const long TimeMs = 1_700_000_000_000;
    private const string Protobuf = "application/x-protobuf";

    private static readonly string[] Protocols = ["v1", "v2", "otlp", "push", "line", "import"];

    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync() => _server = await RunningServer.StartAsync(("Write:HaReplicaLabel", "replica"));

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCaseSource(nameof(Protocols))]
    public async Task Write_EqualSeriesWithDifferentParameters_StayApart(string protocol)
    {
        string[] queries = ["db=x&rp=autogen", "bucket=y", "database=x&rp=year", "extra_label=a=b", "db=x&extra_label[]=a=c&extra_label=db=z", ""];
        foreach ((int value, string query) in queries.Index().Concat(queries.Index()))
        {
            await WriteAsync(protocol, $"apart_{protocol}", query, value);
        }

        string own = protocol == "line" ? ",own" : "own,"; // the tag of a line stays a tag, and the label of a sample names its database
        Assert.That(
            await ExportAsync($"apart_{protocol}", "db,exported_db,__rp__,a"),
            Is.EquivalentTo((string[])["x,own,,a,0", "y,own,,a,1", "x,own,year,a,2", $"{own},,b,3", "x,z,,c,4", $"{own},,a,5"]));
    }

    [TestCaseSource(nameof(Protocols))]
    public async Task Write_ParametersWithoutEffect_AreAccepted(string protocol)
    {
        await WriteAsync(protocol, $"same_{protocol}", "db=&rp=autogen&extra_label=&precision=ms&extra_filters[]=up&start=", 1);

        Assert.That(await ExportAsync($"same_{protocol}", "db,__rp__,a"), Is.EqualTo((string[])[protocol == "line" ? ",,a,1" : "own,,a,1"]));
    }

    [Test]
    public async Task RemoteWrite_ReplicaInExtraLabels_IsDeduplicated([Values("v1", "v2")] string protocol)
    {
        foreach (int replica in (int[])[1, 2])
        {
            await WriteAsync(protocol, $"ha_{protocol}", $"extra_label=cluster={protocol}&extra_label=replica={replica}", replica);
        }

        Assert.That(await ExportAsync($"ha_{protocol}", "cluster,replica"), Is.EqualTo((string[])[$"{protocol},,1"]));
    }

    [Test]
    public async Task RemoteWrite_Exemplar_BelongsToTheLabeledSeries()
    {
        V1Message message = new V1Message().Series(TimeMs, 1, ("__name__", "traced"));
        message.Request.Timeseries[0].Exemplars.Add(new ExemplarV1 { Labels = { new LabelV1 { Name = "trace", Value = "1f" } }, Timestamp = TimeMs });
        await PostAsync("/api/v1/write?db=x&extra_label=a=b", Protobuf, Snappy.CompressToArray(message.Bytes));

        Assert.That((await _server.GetAsync("/api/v1/query_exemplars?query=traced{db='x',a='b'}")).Text, Does.Contain("\"1f\""));
    }

    [Test]
    public async Task RemoteRead_Database_ReturnsItsSeriesAsSent()
    {
        await WriteAsync("v1", "read", "db=first", 1);
        await WriteAsync("v1", "read", "db=second", 2);
        var query = new ReadQuery { EndTimestampMs = TimeMs };
        query.Matchers.Add(item: new() { Name = "db", Value = "own" });

        byte[] body = await PostAsync("/api/v1/read?db=second", Protobuf, Snappy.CompressToArray(new ReadRequest { Queries = { query } }.ToByteArray()));

        Assert.That(
            ReadResponse.Parser.ParseFrom(Snappy.DecompressToArray(body)).Results[0].Timeseries
                .Select(series => $"{string.Join(',', series.Labels.Select(label => $"{label.Name}={label.Value}"))} {series.Samples[0].Value}"),
            Is.EqualTo((string[])["__name__=read,a=a,db=own 2"]));
    }

    private Task<byte[]> WriteAsync(string protocol, string name, string query, int value)
    {
        (string, string)[] labels = [("__name__", name), ("a", "a"), ("db", "own")];
        byte[] text = Utf8($"{name}{{a=\"a\",db=\"own\"}} {value}\n");
        byte[] otlp = Utf8($$$"""
            {"resourceMetrics":[{"scopeMetrics":[{"metrics":[{"name":"{{{name}}}","gauge":{"dataPoints":[{"asDouble":{{{value}}},
            "timeUnixNano":"{{{TimeMs}}}000000","attributes":[{"key":"a","value":{"stringValue":"a"}},{"key":"db","value":{"stringValue":"own"}}]}]}}]}]}]}
            """);
        return protocol switch
        {
            "v1" => PostAsync($"/api/v1/write?{query}", Protobuf, Snappy.CompressToArray(new V1Message().Series(TimeMs, value, labels).Bytes)),
            "v2" => PostAsync(
                $"/api/v1/write?{query}",
                $"{Protobuf};proto=io.prometheus.write.v2.Request",
                Snappy.CompressToArray(new V2Message().Series([(TimeMs, value)], labels).Bytes)),
            "otlp" => PostAsync($"/v1/metrics?{query}", "application/json", otlp),
            "push" => PostAsync($"/metrics/job/{name}?{query}", "text/plain", text),
            "import" => PostAsync($"/api/v1/import/prometheus?{query}", "text/plain", text),
            _ => PostAsync($"/write?{query}", "text/plain", Utf8($"{name},a=a,db=own value={value}")),
        };

        static byte[] Utf8(string body) => System.Text.Encoding.UTF8.GetBytes(body);
    }

    private async Task<byte[]> PostAsync(string path, string type, byte[] body)
    {
        using var content = new ByteArrayContent(body);
        content.Headers.ContentType = MediaTypeHeaderValue.Parse(type);
        using HttpResponseMessage response = await _server.Client.PostAsync(path, content);
        Assert.That(response.IsSuccessStatusCode, $"{path}: {await response.Content.ReadAsStringAsync()}");
        return await response.Content.ReadAsByteArrayAsync();
    }

    private async Task<string[]> ExportAsync(string name, string labels) =>
        [.. (await _server.GetAsync($"/api/v1/export/csv?match[]={name}&format={labels},__value__")).Text.TrimEnd().Split('\n').Distinct()];
}
