using System.Net.Http.Headers;
using Google.Protobuf;
using Snappier;
using Tsdb.Testing.RemoteRead;
using ReadQuery = Tsdb.Testing.RemoteRead.Query;

namespace Tsdb.Server.Tests.Endpoints.Read;

/// <summary>The Prometheus side of the API shows the numbers of a line, and of its strings or exact integers only the cardinality.</summary>
public sealed class TypedSeriesIsolationTests
{
    private const string All = "%7Bhost%3D~%22.%2B%22%7D"; // {host=~".+"}

    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await RunningServer.StartAsync();
        long nowNs = (TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() - 10) * 1_000_000_000;
        string lines = $"m,host=shown wide=9007199254740993i,hidden_a=\"hidden\" {nowNs}\nhidden_m,host=hidden,hidden_tag=x s=\"hidden\" {nowNs}";
        Assert.That((await _server.WriteAsync("/write?db=db", lines)).Status, Is.EqualTo(204));
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase($"/api/v1/query?query={All}")]
    [TestCase($"/api/v1/query?query={All}[1h]")]
    [TestCase($"/api/v1/stream/poll?query={All}")]
    [TestCase($"/api/v1/series?match[]={All}")]
    [TestCase("/api/v1/label/host/values")]
    [TestCase("/api/v1/label/__name__/values")]
    [TestCase("/api/v1/labels")]
    [TestCase($"/api/v1/export?match[]={All}")]
    [TestCase($"/api/v1/export/csv?match[]={All}&format=__name__,host,__value__")]
    [TestCase($"/federate?match[]={All}")]
    public async Task Get_ShowsOnlyTheFloatSeries(string path)
    {
        Response response = await _server.GetAsync(path);

        Assert.That(response.Status, Is.EqualTo(200), response.Text);
        AssertOnlyFloats(response.Text);
    }

    // The float, its exact copy, and two strings.
    [TestCase("/api/v1/status/tsdb")]
    [TestCase("/api/v1/status/tsdb?date=0")]
    [TestCase($"/api/v1/status/tsdb?date=0&match[]={All}&match[]=hidden_m_s")]
    public async Task Cardinality_CountsTheTypedSeriesToo(string path)
    {
        Response response = await _server.GetAsync(path);

        Assert.That(response.Data.GetProperty("headStats").GetProperty("numSeries").GetInt32(), Is.EqualTo(4));
        Assert.That(response.Text, Does.Contain("hidden_m_s").And.Contain("hidden_tag").And.Not.Contain("g0000000"));
    }

    [TestCase("SHOW SERIES CARDINALITY", "[[2]]")]
    [TestCase("SHOW TAG VALUES CARDINALITY FROM hidden_m WITH KEY = hidden_tag", "[[1]]")]
    public async Task ShowCardinality_CountsTheTagSetsOfStrings(string statement, string values) =>
        Assert.That((await _server.GetAsync($"/query?db=db&q={Uri.EscapeDataString(statement)}")).Text, Does.Contain(values));

    [TestCase("/api/v1/series?match[]=%7B__field__%3D~%22.%2B%22%7D")]
    [TestCase("/api/v1/label/__field__/values")]
    [TestCase("/api/v1/label/%F4%8F%BF%BEg0000000host/values")]
    [TestCase("/api/v1/label/%F4%8F%BF%BE/values")]
    [TestCase("/api/v1/series?match[]=%7B%22%F4%8F%BF%BE%22%3D%22g0000000%22%7D")]
    public async Task Get_LabelsOfTheTypedNamespace_FindsNothing(string path) =>
        Assert.That((await _server.GetAsync(path)).Data.GetRawText(), Is.EqualTo("[]"));

    [Test]
    public async Task RemoteRead_ShowsOnlyTheFloatSeries()
    {
        var matcher = new LabelMatcher { Type = LabelMatcher.Types.Type.Neq, Name = "host", Value = "other" };
        var request = new ReadRequest { Queries = { new ReadQuery { EndTimestampMs = 9_000_000_000_000, Matchers = { matcher } } } };
        using var content = new ByteArrayContent(Snappy.CompressToArray(request.ToByteArray()));
        content.Headers.ContentType = MediaTypeHeaderValue.Parse("application/x-protobuf");
        content.Headers.ContentEncoding.Add("snappy");

        using HttpResponseMessage response = await _server.Client.PostAsync("/api/v1/read", content);

        AssertOnlyFloats(ReadResponse.Parser.ParseFrom(Snappy.DecompressToArray(await response.Content.ReadAsByteArrayAsync())).ToString());
    }

    private static void AssertOnlyFloats(string text) =>
        Assert.That(text, Does.Match("shown|m_wide|\"host\"").And.Not.Match("hidden|__field__|g0000000|9007199254740993"));
}
