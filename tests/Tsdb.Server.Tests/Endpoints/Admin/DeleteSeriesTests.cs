namespace Tsdb.Server.Tests.Endpoints.Admin;

/// <summary>Deleted data disappears from every read endpoint immediately.</summary>
public sealed class DeleteSeriesTests
{
    private const string Delete = "/api/v1/admin/tsdb/delete_series";
    private const string Lines = "up,job=a value=1 1700000000000000000\nup,job=a value=2 1700000060000000000\nup,job=b,zone=x value=3 1700000000000000000\n";

    [Test]
    public async Task Delete_Series_IsAbsentFromAllResponses([Values] bool isCompacted)
    {
        await using RunningServer server = await StartAsync(isCompacted);

        Response response = await server.PostFormAsync(Delete, ("match[]", "up{job=\"b\"}"));

        Assert.That((response.Status, response.Text), Is.EqualTo((204, "")));
        Assert.That((await server.GetAsync("/api/v1/query?query=up&time=1700000000")).Result, Does.Contain("\"a\"").And.Not.Contain("\"b\""));
        Assert.That((await server.GetAsync("/api/v1/series?match[]=up")).Data.GetRawText(), Is.EqualTo("""[{"__name__":"up","job":"a"}]"""));
        Assert.That((await server.GetAsync("/api/v1/labels")).Data.GetRawText(), Is.EqualTo("""["__name__","job"]"""));
        Assert.That((await server.GetAsync("/api/v1/label/job/values")).Data.GetRawText(), Is.EqualTo("""["a"]"""));
        Assert.That((await server.GetAsync("/api/v1/label/zone/values")).Data.GetRawText(), Is.EqualTo("[]"));
        Assert.That((await server.GetAsync("/federate?match[]={job=~\".%2B\"}")).Text, Does.Not.Contain("\"b\""));
        string status = (await server.GetAsync("/api/v1/status/tsdb")).Data.GetRawText();
        Assert.That(status, Does.Contain("\"numSeries\":1").And.Contain("job=a").And.Not.Contain("job=b").And.Not.Contain("zone"));
    }

    [Test]
    public async Task Delete_TimeRange_KeepsOtherSamples([Values] bool isCompacted)
    {
        await using RunningServer server = await StartAsync(isCompacted);

        using var request = new HttpRequestMessage(HttpMethod.Put, $"{Delete}?match[]=up&match[]=other&start=2023-11-14T22:13:50Z&end=1700000060");
        Response response = await Response.OfAsync(await server.Client.SendAsync(request));

        Assert.That(response.Status, Is.EqualTo(204));
        Assert.That(
            (await server.GetAsync("/api/v1/query?query=up[1h]&time=1700000100")).Result, Does.Contain("[[1700000000,\"1\"]]").And.Not.Contain("1700000060"));
    }

    [Test]
    public async Task Delete_ThenRewrite_SamplesAreVisible()
    {
        await using RunningServer server = await StartAsync(isCompacted: true);
        await server.PostFormAsync(Delete, ("match[]", "up"));
        await server.WriteAsync("/write", Lines);

        Assert.That((await server.GetAsync("/api/v1/query?query=count(up)&time=1700000000")).Result, Does.Contain("\"2\""));
    }

    [Test]
    public async Task CleanTombstones_AfterDeletion_RemovesAllTombstones()
    {
        await using RunningServer server = await StartAsync(isCompacted: true);
        await server.PostFormAsync(Delete, ("match[]", "up{job=\"b\"}"));

        Response response = await server.PostFormAsync("/api/v1/admin/tsdb/clean_tombstones");

        Assert.That(response.Status, Is.EqualTo(204));
        Assert.That((await server.GetAsync("/metrics")).Text, Does.Match("storage_tombstones[^\n]* 0( |\n)").And.Match("storage_block_samples[^\n]* 2( |\n)"));
    }

    [TestCase("", "no match[] parameter provided")]
    [TestCase("match[]=up[5m]", "not a series selector")]
    [TestCase("match[]={}", "non-empty matcher")]
    [TestCase("match[]=up&start=x", "start")]
    [TestCase("match[]=up&start=5&end=4", "end timestamp must not be before start")]
    public async Task Delete_InvalidRequest_ReportsCause(string form, string text)
    {
        await using RunningServer server = await StartAsync(isCompacted: false);

        Response response = await Response.OfAsync(await server.Client.PostAsync($"{Delete}?{form}", null));

        Assert.That(response.Status, Is.EqualTo(400));
        Assert.That(response.Json.GetProperty("error").GetString(), Does.Contain(text));
        Assert.That((await server.GetAsync("/api/v1/label/job/values")).Data.GetArrayLength(), Is.EqualTo(2));
    }

    [Test]
    public async Task Delete_MatchAllSelector_DeletesEverything()
    {
        await using RunningServer server = await StartAsync(isCompacted: true);

        Response response = await server.PostFormAsync(Delete, ("match[]", "{__name__=~\".*\"}"));

        Assert.That(response.Status, Is.EqualTo(204));
        Assert.That((await server.GetAsync("/api/v1/labels")).Data.GetArrayLength(), Is.Zero);
    }

    [TestCase("POST")]
    [TestCase("PUT")]
    public async Task Delete_RangeInForm_KeepsOtherSamples(string method)
    {
        await using RunningServer server = await StartAsync(isCompacted: false);
        using var request = new HttpRequestMessage(new HttpMethod(method), $"{Delete}?match[]=up")
        {
            Content = new FormUrlEncodedContent([KeyValuePair.Create("start", "1700000060"), KeyValuePair.Create("end", "1700000061")]),
        };

        Response response = await Response.OfAsync(await server.Client.SendAsync(request));

        Assert.That(response.Status, Is.EqualTo(204));
        Assert.That(await CountSamplesAsync(server), Is.EqualTo(2));
    }

    [TestCase("from=1700000060", "unknown parameter \"from\"")]
    [TestCase("strat=1700000060", "unknown parameter \"strat\"")]
    [TestCase("start=", "must not be empty")]
    [TestCase("end=", "must not be empty")]
    [TestCase("start=1700000000&start=1700000060", "specified 2 times")]
    [TestCase("end=1700000060000", "beyond the year 9999")]
    [TestCase("start=tomorrow", "cannot parse")]
    [TestCase("start=1700000060&end=1700000000", "must not be before")]
    public async Task Delete_InvalidForm_DeletesNothing(string form, string reason)
    {
        await using RunningServer server = await StartAsync(isCompacted: false);
        foreach (string method in new[] { "POST", "PUT" })
        {
            Response response = await SendAsync(server, method, form, "application/x-www-form-urlencoded");

            Assert.That(response.Status, Is.EqualTo(400));
            Assert.That(response.Json.GetProperty("error").GetString(), Does.Contain(reason));
        }

        Assert.That(await CountSamplesAsync(server), Is.EqualTo(3));
    }

    [TestCase("start=1700000060", "text/plain")]
    [TestCase("start=1700000060", null)]
    [TestCase("{\"start\":1700000060}", "application/json")]
    public async Task Delete_BodyIsNotForm_DeletesNothing(string body, string? contentType)
    {
        await using RunningServer server = await StartAsync(isCompacted: false);

        Response response = await SendAsync(server, "PUT", body, contentType);

        Assert.That(response.Status, Is.EqualTo(415));
        Assert.That(response.Json.GetProperty("error").GetString(), Does.Contain("application/x-www-form-urlencoded"));
        Assert.That(await CountSamplesAsync(server), Is.EqualTo(3));
    }

    [TestCase("{}")]
    [TestCase(" null\n")]
    public async Task Delete_EmptyJsonBody_IsAccepted(string body)
    {
        await using RunningServer server = await StartAsync(isCompacted: false);

        Assert.That((await SendAsync(server, "POST", body, "application/json")).Status, Is.EqualTo(204));
        Assert.That(await CountSamplesAsync(server), Is.Zero);
    }

    private static async Task<Response> SendAsync(RunningServer server, string method, string body, string? contentType)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), $"{Delete}?match[]=up") { Content = new StringContent(body) };
        request.Content.Headers.ContentType = contentType is null ? null : new(contentType);
        return await Response.OfAsync(await server.Client.SendAsync(request));
    }

    private static async Task<int> CountSamplesAsync(RunningServer server)
    {
        Response response = await server.GetAsync("/api/v1/query?query=sum(count_over_time(up[1h]))&time=1700000100");
        return response.Data.GetProperty("result") is var result && result.GetArrayLength() == 0
            ? 0
            : int.Parse(result[0].GetProperty("value")[1].GetString()!, System.Globalization.CultureInfo.InvariantCulture);
    }

    private static async Task<RunningServer> StartAsync(bool isCompacted)
    {
        RunningServer server = await RunningServer.StartAsync();
        await server.WriteAsync("/write", Lines);
        if (isCompacted)
        {
            await server.Client.PostAsync("/api/v1/admin/tsdb/compact", null);
        }

        return server;
    }
}
