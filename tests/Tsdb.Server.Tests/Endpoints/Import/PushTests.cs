using System.Globalization;
using System.Net.Http.Headers;

namespace Tsdb.Server.Tests.Endpoints.Import;

public sealed class PushTests
{
    private RunningServer _server = null!;

    [SetUp]
    public async Task StartAsync() => _server = await RunningServer.StartAsync();

    [TearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase("/metrics/job/backup", """{"__name__":"took_seconds","job":"backup"}""")]
    [TestCase(
        "/metrics/job/backup/instance/web1/path@base64/L3Zhci90bXA",
        """{"__name__":"took_seconds","instance":"web1","job":"backup","path":"/var/tmp"}""")]
    [TestCase("/metrics/job/backup/instance@base64/=", """{"__name__":"took_seconds","job":"backup"}""")]
    [TestCase("/metrics/job@base64/ZGIvbWFpbg==", """{"__name__":"took_seconds","job":"db/main"}""")]
    [TestCase("/metrics/job/a%2Fb", """{"__name__":"took_seconds","job":"a/b"}""")]
    public async Task Push_PathWithLabels_LabelsTheSeries(string path, string labels)
    {
        Response pushed = await SendAsync(HttpMethod.Post, path, "# TYPE took_seconds gauge\ntook_seconds{job=\"other\"} 42\n");
        Response found = await _server.GetAsync("/api/v1/query?query=took_seconds");

        Assert.That(pushed.Status, Is.EqualTo(200), pushed.Text);
        Assert.That(found.Data.GetProperty("result")[0].GetProperty("metric").GetRawText(), Is.EqualTo(labels));
    }

    [Test]
    public async Task PutAndDelete_ReplaceOrRemoveOnlyTheirGroup()
    {
        await SendAsync(HttpMethod.Post, "/metrics/job/a", "one 1\ntwo 2\n");
        await SendAsync(HttpMethod.Post, "/metrics/job/a/instance/i", "one 3\n");
        await SendAsync(HttpMethod.Post, "/metrics/job/a/db/x", "one 5\n");
        await SendAsync(HttpMethod.Put, "/metrics/job/a", "one 4\n");
        string afterPut = await QueryValuesAsync();

        Response deleted = await SendAsync(HttpMethod.Delete, "/metrics/job/a", null);
        string afterDelete = await QueryValuesAsync();

        Assert.That((afterPut, deleted.Status, afterDelete), Is.EqualTo(("3 4 5", 202, "3 5")));
    }

    [TestCase("one 12.5")]
    [TestCase("# TYPE one gauge\r\none 12.5 \r\n")]
    [TestCase("\uFEFFone 12.5\r\n")]
    public async Task Push_BodyFromWindowsShell_IsAccepted(string body)
    {
        Response pushed = await SendAsync(HttpMethod.Post, "/metrics/job/a", body);
        Assert.That((pushed.Status, await QueryValuesAsync()), Is.EqualTo((200, "12.5")), pushed.Text);
    }

    [Test]
    public async Task Push_RecordsPushTime()
    {
        await SendAsync(HttpMethod.Post, "/metrics/job/backup/instance/", "one 1\n");
        Response found = await _server.GetAsync("/api/v1/query?query=time()-push_time_seconds{job='backup',instance=''}");

        Assert.That(
            double.Parse(found.Data.GetProperty("result")[0].GetProperty("value")[1].GetString()!, CultureInfo.InvariantCulture), Is.InRange(-1, 60));
    }

    [TestCase("/metrics/job/a/instance", "has no value")]
    [TestCase("/metrics/job/a/job/b", "occurs twice")]
    [TestCase("/metrics/job@base64/***", "is not valid base64url")]
    [TestCase("/metrics/job@base64/_w", "does not decode to UTF-8")]
    [TestCase("/metrics/job/a/__name__/b", "cannot be part of a grouping key")]
    public async Task Push_InvalidPath_Returns400(string path, string reason)
    {
        Response response = await SendAsync(HttpMethod.Post, path, "one 1\n");
        Assert.That(response.Status, Is.EqualTo(400));
        Assert.That(response.Text, Does.Contain(reason));
    }

    [Test]
    public async Task Import_OpenMetricsByContentType_AndTimestamp()
    {
        Response text = await SendAsync(HttpMethod.Post, "/api/v1/import/prometheus?timestamp=1700000000000&extra_label=dc=x", "m 1\n");
        Response metrics = await SendAsync(
            HttpMethod.Post, "/api/v1/import/prometheus", "m 2 1700000000.5\n# EOF\n", "application/openmetrics-text; version=1.0.0; charset=utf-8");
        Response found = await _server.GetAsync("/api/v1/query?query=sum(m)&time=1700000001");

        Assert.That((text.Status, metrics.Status), Is.EqualTo((204, 204)));
        Assert.That(found.Data.GetProperty("result")[0].GetProperty("value")[1].GetString(), Is.EqualTo("3"));
    }

    [Test]
    public async Task Push_CreatedAtAnEarlierSample_KeepsThatSample()
    {
        foreach (string lines in (string[])["m_total 5 1700000010\nm_created 1700000000", "m_total 6 1700000020\nm_created 1700000010"])
        {
            await SendAsync(HttpMethod.Post, "/metrics/job/a", $"# TYPE m counter\n{lines}\n# EOF\n", "application/openmetrics-text; version=1.0.0");
        }

        Response found = await _server.GetAsync("/api/v1/query?query=m_total[1m]&time=1700000020");
        Assert.That(found.Result, Does.Contain("""[[1700000000,"0"],[1700000010,"5"],[1700000020,"6"]]"""));
    }

    private async Task<string> QueryValuesAsync()
    {
        Response found = await _server.GetAsync("/api/v1/query?query={job='a',__name__!='push_time_seconds'}");
        return string.Join(' ', found.Data.GetProperty("result").EnumerateArray().Select(series => series.GetProperty("value")[1].GetString()).Order());
    }

    private async Task<Response> SendAsync(HttpMethod method, string path, string? text, string type = "text/plain; version=0.0.4")
    {
        using var request = new HttpRequestMessage(method, path);
        if (text is not null)
        {
            request.Content = new StringContent(text);
            request.Content.Headers.ContentType = MediaTypeHeaderValue.Parse(type);
        }

        return await Response.OfAsync(await _server.Client.SendAsync(request));
    }
}
