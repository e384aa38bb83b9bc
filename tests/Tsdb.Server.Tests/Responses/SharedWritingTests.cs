using System.Globalization;
using System.Text;

namespace Tsdb.Server.Tests.Responses;

/// <summary>Responses that are large enough to be serialized by several threads.</summary>
public sealed class SharedWritingTests
{
    private const int Hosts = 1_500;
    private const int Steps = 20;

    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await RunningServer.StartAsync();
        var lines = new StringBuilder();
        for (int host = 0; host < Hosts; host++)
        {
            for (int step = 0; step < Steps; step++)
            {
                lines.Append(CultureInfo.InvariantCulture, $"load,host=h{host:D4} value={Value(host, step):R} {step * 10}000000000\n");
            }
        }

        Assert.That((await _server.WriteAsync("/write", lines.ToString())).Status, Is.EqualTo(204));
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [Test]
    public async Task QueryRange_ManySeries_AreCompleteAndOrdered()
    {
        var expected = new StringBuilder("[");
        for (int host = 0; host < Hosts; host++)
        {
            IEnumerable<string> points = Enumerable.Range(0, Steps).Select(
                step => string.Create(CultureInfo.InvariantCulture, $"[{step * 10},\"{Value(host, step):R}\"]"));
            expected.Append(host == 0 ? "" : ",").Append("{\"metric\":{\"__name__\":\"load\",\"host\":\"h").Append(
                host.ToString("D4", CultureInfo.InvariantCulture))
                .Append("\"},\"values\":[").AppendJoin(',', points).Append("]}");
        }

        Response[] responses = await Task.WhenAll(
            Enumerable.Range(0, 8).Select(_ => _server.GetAsync($"/api/v1/query_range?query=load&start=0&end={(Steps - 1) * 10}&step=10")));
        Assert.That(responses.Select(response => response.Result), Is.All.EqualTo(expected.Append(']').ToString()));
    }

    [Test]
    public async Task Query_ManySeries_AreCompleteAndOrdered()
    {
        Response response = await _server.GetAsync($"/api/v1/query?query=load&time={(Steps - 1) * 10}");
        Assert.That(
            response.Data.GetProperty("result").EnumerateArray().Select(series => series.GetProperty("metric").GetProperty("host").GetString()),
            Is.EqualTo(Enumerable.Range(0, Hosts).Select(host => string.Create(CultureInfo.InvariantCulture, $"h{host:D4}"))));
    }

    // Half of the values are integers; the others need full precision.
    private static double Value(int host, int step) => (host + step) % 2 == 0 ? host * step : (host + 1) / (step + 3.0);
}
