using System.Net.Http.Headers;
using Microsoft.Extensions.DependencyInjection;
using Tsdb.Embedded.Configuration;
using Tsdb.Server.Hosting;
using Tsdb.Server.Tests.Configuration;
using Tsdb.Testing.Files;
using Tsdb.Testing.RemoteWrite;

namespace Tsdb.Server.Tests.Endpoints.RemoteWrite;

[TestFixture(false)]
[TestFixture(true)]
public sealed class WriteRelabelingTests(bool isV2)
{
    private const string Rules = """
        - {action: drop, source_labels: [__name__], regex: '.*(junk|_bucket)'}
        - {action: drop, source_labels: [replica], regex: '.+'}
        - {action: labeldrop, regex: 'pod|db'}
        - {source_labels: [__name__], regex: '(.*)_old', target_label: __name__, replacement: '${1}_new'}
        - {source_labels: [__name__], regex: nameless, target_label: __name__, replacement: ''}
        - {target_label: __tmp_site, replacement: x}
        - {source_labels: [__tmp_site], target_label: site}
        """;

    private readonly TemporaryDirectory _directory = new();
    private HaServer _ha = null!;

    private RunningServer Server => _ha.Server;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        await File.WriteAllTextAsync(_directory["relabel.yml"], Rules);
        _ha = await new HaServer(isV2, ("Write:RelabelConfig", _directory["relabel.yml"])).StartAsync();
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _ha.DisposeAsync();
        _directory.Dispose();
    }

    [Test]
    public async Task RemoteWrite_Twice_RelabelsEachSeriesOnceAfterDeduplication()
    {
        for (long time = -2; time < 0; time++)
        {
            Response response = await _ha.WriteAsync([("r_old", "c", "a", [time]), ("r_old", "c", "b", [time]), ("r_junk", "c", "a", [time])]);
            Assert.That((response.Status, response.Header("X-Prometheus-Remote-Write-Samples-Written")), Is.EqualTo((204, isV2 ? "3" : null)));
        }

        Assert.That(await SeriesAsync("r_.*"), Is.EqualTo("""[{"__name__":"r_new","cluster":"c","site":"x"}]"""));
        Assert.That(await _ha.ReadAsync("r_new"), Is.EqualTo("a-2 a-1"));
        Assert.That(
            (await Server.GetAsync("/metrics")).Text,
            Does.Match("""\ningest_samples_dropped_total\{.*remote_write"\} 2\b""").And.Match("""\ningest_series_lookups_total\{.*remote_write"\} 2\b"""));
    }

    [Test]
    public async Task RemoteWrite_RulesRemoveTheName_RejectsTheSeries()
    {
        (string, string) name = ("__name__", "nameless");
        Response response = await _ha.PostAsync(isV2 ? new V2Message().Series(1, 1, name).Bytes : new V1Message().Series(1, 1, name).Bytes);

        Assert.That(response.Status, Is.EqualTo(400));
        Assert.That(response.Text, Does.Contain("after relabeling, the __name__ label is missing"));
    }

    [TestCase("t", "/api/v1/import/prometheus", "t_old{pod=\"p\",job=\"j\"} 1\nt_junk 1\n")]
    [TestCase("p", "/metrics/job/j", "p_old{pod=\"p\"} 1\np_junk 1\n")]
    [TestCase("c", "/api/v1/import/csv?format=1:label:job,2:label:pod,3:metric:c_old,4:metric:c_junk", "j,p,1,1\n")]
    [TestCase("j", "/api/v1/import", """
        {"metric":{"__name__":"j_old","pod":"p","job":"j"},"values":[1],"timestamps":[1700000000000]}
        {"metric":{"__name__":"j_junk"},"values":[1],"timestamps":[1700000000000]}
        """)]
    public async Task Import_EachFormat_IsRelabeled(string prefix, string path, string body)
    {
        Assert.That((await Server.WriteAsync(path, body)).Status, Is.InRange(200, 204));
        Assert.That((await Server.WriteAsync(path, body)).Status, Is.InRange(200, 204));

        Assert.That(await SeriesAsync(prefix + "_.*"), Is.EqualTo($$"""[{"__name__":"{{prefix}}_new","job":"j","site":"x"}]"""));
    }

    [Test]
    public async Task Otlp_DeltasAndHistograms_AddUpWhenMergedAndDropBuckets()
    {
        for (int second = 8; second < 10; second++)
        {
            string times = $"""  "startTimeUnixNano": "169999999{second - 1}000000000", "timeUnixNano": "169999999{second}000000000"  """;
            string Point(string pod) => $$"""{ {{times}}, "asInt": "1", "attributes": [{"key": "pod", "value": {"stringValue": "{{pod}}"} }] }""";
            string buckets = $$"""{ {{times}}, "count": "3", "sum": 4, "bucketCounts": ["1", "2"], "explicitBounds": [1] }""";
            using var content = new StringContent(
                $$"""
                {"resourceMetrics": [{"scopeMetrics": [{"metrics": [
                  {"name": "o_old", "sum": {"aggregationTemporality": 1, "dataPoints": [{{Point("a")}}, {{Point("b")}}] } },
                  {"name": "o_delta_junk", "sum": {"aggregationTemporality": 1, "dataPoints": [{{Point("a")}}] } },
                  {"name": "o_junk", "gauge": {"dataPoints": [{{Point("a")}}, {{Point("b")}}] } },
                  {"name": "o_h", "histogram": {"aggregationTemporality": 2, "dataPoints": [{{buckets}}] } }]}]}]}
                """,
                MediaTypeHeaderValue.Parse("application/json"));
            Response response = await Response.OfAsync(await Server.Client.PostAsync("/v1/metrics", content));
            Assert.That((response.Status, response.Text), Is.EqualTo((200, "{}")));
        }

        Assert.That(
            await SeriesAsync("o_.*"),
            Is.EqualTo("""[{"__name__":"o_h_count","site":"x"},{"__name__":"o_h_sum","site":"x"},{"__name__":"o_new","site":"x"}]"""));
        Assert.That((await Server.GetAsync("/api/v1/query?query=o_new")).Result, Does.Contain("\"4\""));
    }

    [Test]
    public async Task LineProtocol_Relabeled_KeepsSchemaAndSeriesInAgreement()
    {
        for (int time = 1; time <= 2; time++)
        {
            string lines = $"l,pod=p junk=9007199254740993i,n=9007199254740993i,old=2,s=\"text\",sjunk=\"text\" {time}\nl,pod=q junk=1,f=1.5 {time}\n";
            Assert.That((await Server.WriteAsync("/write?db=d", lines)).Status, Is.EqualTo(204));
        }

        Assert.That(await InfluxAsync("SHOW FIELD KEYS FROM l"), Does.Contain("""[["f","float"],["n","integer"],["s","string"]]"""));
        Assert.That(await InfluxAsync("SELECT * FROM l"), Does.Contain("""[[1,1.5,9007199254740993,"text","x"],[2,1.5,9007199254740993,"text","x"]]"""));
        Assert.That(await SeriesAsync("l_new"), Is.EqualTo("""[{"__name__":"l_new","db":"d","site":"x"}]"""));

        // The results of a query are not pushed data, also if the same line was dropped before.
        await Server.WriteAsync("/write?db=d", "into junk=1.5 1\n");
        await InfluxAsync("SELECT f AS junk INTO \"into\" FROM l");
        Assert.That(await InfluxAsync("SELECT junk FROM \"into\""), Does.Contain("[[1,1.5],[2,1.5]]"));
    }

    [TestCase("/api/v1/import/prometheus", "hits{pod=\"POD\"} 1\n")]
    [TestCase("/write?db=d", "hits,pod=POD value=1\n")]
    public async Task Write_SeriesBecomeEqual_IsCountedAndLogged(string path, string body)
    {
        await using HaServer ha = await new HaServer(isV2, ("Write:RelabelConfig", _directory["relabel.yml"])).StartAsync();
        await ha.Server.WriteAsync("/write?db=elsewhere", "hits,pod=c value=1\n");
        foreach ((string pod, int merges) in new[] { ("a", 0), ("a", 0), ("b", 1) })
        {
            await ha.Server.WriteAsync(path, body.Replace("POD", pod, StringComparison.Ordinal));
            Assert.That(ha.Log, Has.Exactly(merges).Contains("Relabeling merges"));
        }

        Assert.That((await ha.Server.GetAsync("/metrics")).Text, Does.Match(@"\ningest_series_merged_total\S* 1\b"));
    }

    [TestCase("- action: explode", "relabel-bad.yml:1: [0].action: unknown relabel action")]
    [TestCase("action: drop", "expected a list")]
    public async Task Start_InvalidFile_NamesTheLine(string text, string message)
    {
        await File.WriteAllTextAsync(_directory["relabel-bad.yml"], text);
        await using var application = ServerApplication.Create(
            SettingTests.Read(("DataDirectory", _directory["bad"]), ("Write:RelabelConfig", _directory["relabel-bad.yml"])));

        Assert.That(application.Services.GetRequiredService<DatabaseHost>, Throws.TypeOf<SettingException>().With.Message.Contains(message));
    }

    private async Task<string> SeriesAsync(string names) =>
        (await Server.GetAsync($"/api/v1/series?start=0&match[]={Uri.EscapeDataString($"{{__name__=~'{names}'}}")}")).Data.GetRawText();

    private async Task<string> InfluxAsync(string query) => (await Server.PostFormAsync("/query?db=d&epoch=ns", ("q", query))).Text;
}
