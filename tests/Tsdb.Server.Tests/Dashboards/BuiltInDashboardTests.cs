using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry.Metrics;
using Tsdb.AspNetCore.Dashboards;
using Tsdb.Server.Tests.Application;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Dashboards;

/// <summary>The browser tests run the dashboard of node_exporter, and <c>MonitoringFilesTests</c> that of the server.</summary>
public sealed class BuiltInDashboardTests
{
    [Test]
    public void All_AreValidAndLoseNothing() => Assert.That(BuiltInDashboard.All.SelectMany(builtIn => builtIn.Document.Skipped), Is.Empty);

    [Test]
    public async Task RequestRateAndLatency_OfOnlyOneRequestAtTheStart_AreShown()
    {
        await using TestApplication app = await TestApplication.StartAsync(
            builder => builder.Services.AddTsdbMetrics(options => options.Interval = TimeSpan.FromMilliseconds(500)),
            host =>
            {
                host.MapGet("/once", () => "");
                host.MapTsdb("/tsdb").AllowAnonymous();
            });
        await app.SendAsync("GET /once");

        foreach (Panel panel in BuiltInDashboard.All[0].Document.Dashboard.Panels.Where(panel => panel.Title is "Request rate" or "Latency"))
        {
            string request = RequestOf($"({panel.Queries![0].Query}) > 0".Replace("job=~\"$job\"", "http_route=\"/once\""));
            await Eventually.HoldsAsync(async () => (await app.SendAsync(request)).Contains("\"metric\""), TimeSpan.FromSeconds(30), () => panel.Title);
        }
    }

    [Test]
    public async Task EveryQuery_OverTheMetricsOfAnApplication_ReturnsSeries([Values] bool isNative)
    {
        await using TestApplication app = await TestApplication.StartAsync(
            builder => builder.Services.AddTsdbMetrics(options =>
            {
                options.Interval = TimeSpan.FromMilliseconds(200);
                options.ConfigureProvider = isNative
                    ? provider => provider.AddView("http.*.request.duration", new Base2ExponentialBucketHistogramConfiguration())
                    : null;
            }),
            host =>
            {
                host.MapGet("/failing", () => Results.StatusCode(500));
                host.MapTsdb("/tsdb").AllowAnonymous();
            });
        Assert.That(() => throw new InvalidOperationException("counted by the runtime"), Throws.Exception);
        GC.Collect();
        List<string> pending =
        [
            .. from builtIn in BuiltInDashboard.All
               where builtIn.Id is "built-in:aspnetcore" or "built-in:dotnet"
               from panel in builtIn.Document.Dashboard.Panels
               from entry in panel.Queries ?? []
               select entry.Query,
        ];
        Assert.That(pending, Has.Count.GreaterThan(25));

        string last = "";
        await Eventually.HoldsAsync(
            async () =>
            {
                await app.SendAsync("GET /failing");
                while (pending.Count > 0 && (last = await app.SendAsync(RequestOf(pending[0]))).Contains("\"metric\"") && !last.Contains("NaN"))
                {
                    pending.RemoveAt(0);
                }

                return pending.Count == 0;
            },
            TimeSpan.FromSeconds(30),
            () => $"{pending[0]}: {last}");
        Assert.That(await app.SendAsync("GET /tsdb/api/v1/dashboards/built-in:aspnetcore"), Does.StartWith("200 "));
    }

    private static string RequestOf(string query) => "GET /tsdb/api/v1/query?query="
        + Uri.EscapeDataString(query.Replace("$job", ".*").Replace("$instance", ".*").Replace("$__rate_interval", "1m").Replace("$__range", "15m"));
}
