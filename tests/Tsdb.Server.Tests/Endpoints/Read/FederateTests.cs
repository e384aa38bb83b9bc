using System.Globalization;
using System.Text.RegularExpressions;
using ZstdSharp;

namespace Tsdb.Server.Tests.Endpoints.Read;

public sealed partial class FederateTests
{
    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await RunningServer.StartAsync();
        await _server.WriteAsync(
            "/write",
            "up,job=b value=1\nup,job=a,instance=x\\ \"y\" value=0.5\nmy.metric,a.b=c value=NaN\nmy.metric,a.b=c value=2\nold value=1 1700000000000000000\n");
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [Test]
    public async Task Federate_SeveralSelectors_ReturnsLatestSamplesByFamily()
    {
        Response response = await _server.GetAsync("/federate?match[]={job=\"b\"}&match[]=up&match[]=old&match[]={__name__=\"my.metric\"}");
        Assert.That(response.ContentHeaders.ContentType?.ToString(), Is.EqualTo("text/plain; version=0.0.4; charset=utf-8; escaping=underscores"));
        Assert.That(Times().Replace(response.Text, " T\n"), Is.EqualTo(
            "# TYPE my_metric untyped\nmy_metric{a_b=\"c\",instance=\"\"} 2 T\n" +
            "# TYPE up untyped\nup{instance=\"x \\\"y\\\"\",job=\"a\"} 0.5 T\nup{job=\"b\",instance=\"\"} 1 T\n"));
        long timeMs = long.Parse(Times().Match(response.Text).Value, CultureInfo.InvariantCulture);
        Assert.That(DateTimeOffset.FromUnixTimeMilliseconds(timeMs), Is.EqualTo(TimeProvider.System.GetUtcNow()).Within(TimeSpan.FromMinutes(2)));
    }

    [Test]
    public async Task Federate_ScraperAcceptsUtf8_GetsQuotedNames()
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, "/federate?match[]={__name__=\"my.metric\"}");
        request.Headers.TryAddWithoutValidation("Accept", "text/plain;version=1.0.0;escaping=allow-utf-8;q=0.4,text/plain;version=0.0.4;q=0.3,*/*;q=0.2");
        Response response = await Response.OfAsync(await _server.Client.SendAsync(request));
        Assert.That(response.ContentHeaders.ContentType?.ToString(), Is.EqualTo("text/plain; version=1.0.0; charset=utf-8; escaping=allow-utf-8"));
        Assert.That(Times().Replace(response.Text, " T\n"), Is.EqualTo("# TYPE \"my.metric\" untyped\n{\"my.metric\",\"a.b\"=\"c\",instance=\"\"} 2 T\n"));
    }

    [TestCase("/federate", 200, "")]
    [TestCase("/federate?match[]=nothing", 200, "")]
    [TestCase("/federate?match[]=up[5m]", 400, "not a series selector")]
    [TestCase("/federate?match[]=sum(", 400, "parse error")]
    public async Task Federate_NoMatchOrInvalidSelector_ReturnsEmptyBodyOrError(string path, int status, string text)
    {
        Response response = await _server.GetAsync(path);
        Assert.That(response.Status, Is.EqualTo(status));
        Assert.That(response.Text, text.Length == 0 ? Is.Empty : Does.Contain(text));
    }

    [TestCase("zstd", "zstd")]
    [TestCase("gzip", "gzip")]
    [TestCase("gzip, deflate, br, zstd", "gzip")]
    [TestCase("zstd, gzip", "gzip")]
    [TestCase("zstd, gzip;q=0.5", "zstd")]
    [TestCase("deflate", null)]
    public async Task AnyResponse_AcceptEncoding_IsHonored(string accept, string? encoding)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, "/api/v1/status/flags");
        request.Headers.TryAddWithoutValidation("Accept-Encoding", accept);
        using HttpResponseMessage response = await _server.Client.SendAsync(request);
        Assert.That(response.Content.Headers.ContentEncoding.SingleOrDefault(), Is.EqualTo(encoding));
        byte[] body = await response.Content.ReadAsByteArrayAsync();
        if (encoding == "zstd")
        {
            using var stream = new DecompressionStream(new MemoryStream(body));
            using var reader = new StreamReader(stream);
            Assert.That(await reader.ReadToEndAsync(), Does.StartWith("{\"status\":\"success\"").And.EndWith("}}"));
        }
    }

    [GeneratedRegex(@" [0-9]+\n")]
    private static partial Regex Times();
}
