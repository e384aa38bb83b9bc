using System.Text.Json;

namespace Tsdb.Server.Tests.Endpoints.Read;

public sealed class ExplainEndpointTests
{
    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await RunningServer.StartAsync();
        await _server.WriteAsync("/write", "cpu,host=a v=1 10000000000\ncpu,host=b v=2 10000000000\ncpu,host=a v=3 20000000000\n");
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [Test]
    public async Task Get_WithoutAnalyze_ReturnsOnlyPlan()
    {
        JsonElement data = (await _server.GetAsync("/api/v1/explain?query=sum(cpu_v)&time=20")).Data;
        Assert.That(data.GetRawText(), Is.EqualTo(
            """{"query":"sum(cpu_v)","plan":{"operator":"sum","expression":"sum(cpu_v)","steps":1,"estimatedSeries":1,"children":["""
            + """{"operator":"selector","expression":"cpu_v","steps":1,"estimatedSeries":2,"children":[]}]}}"""));
    }

    [Test]
    public async Task Post_WithAnalyze_ReturnsMeasurementsPerOperator()
    {
        Response response = await _server.PostFormAsync(
            "/api/v1/explain", ("query", "sum(cpu_v)"), ("start", "10"), ("end", "30"), ("step", "10"), ("analyze", "true"));
        JsonElement selector = response.Data.GetProperty("plan").GetProperty("children")[0];
        JsonElement measured = selector.GetProperty("measured");
        Assert.That(selector.GetProperty("steps").GetInt32(), Is.EqualTo(3));
        Assert.That(measured.GetProperty("series").GetInt32(), Is.EqualTo(2));
        Assert.That(measured.GetProperty("samples").GetInt32(), Is.EqualTo(3));
        Assert.That(measured.GetProperty("seconds").GetDouble(), Is.GreaterThanOrEqualTo(0));
        Assert.That(measured.GetProperty("peakBytes").GetInt64(), Is.Positive);
    }

    [TestCase("query=sum(", "query")]
    [TestCase("query=up&analyze=perhaps", "analyze")]
    [TestCase("query=up&start=1&end=2", "step")]
    public async Task Get_InvalidParameter_ErrorNamesIt(string parameters, string name)
    {
        Response response = await _server.GetAsync($"/api/v1/explain?{parameters}");
        Assert.That((int)response.Status, Is.EqualTo(400));
        Assert.That(response.Text, Does.Contain(name));
    }
}
