using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Tsdb.AspNetCore.Dashboards;
using Tsdb.Server.Tests.Application;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Dashboards;

/// <summary>The built-in dashboard against a ledger of the requests, with bursts on routes and statuses that are new.</summary>
public sealed class RequestLedgerTests
{
    [Test]
    public async Task TotalsAndLatency_AfterBursts_AgreeWithTheLedger()
    {
        await using TestApplication app = await TestApplication.StartAsync(
            builder => builder.Services.AddTsdbMetrics(options => options.Interval = TimeSpan.FromMilliseconds(500)),
            host =>
            {
                host.MapGet("/steady", () => "");
                host.MapGet("/slow", () => Task.Delay(110));
                host.MapGet("/failing/{status}", (int status) => Results.StatusCode(status));
            });
        var seconds = new ConcurrentQueue<double>();
        using MeterListener listener = Listen(app.Host.Services.GetRequiredService<IMeterFactory>(), seconds);

        await SendAsync("/steady", 30);
        await Task.Delay(TimeSpan.FromSeconds(4));
        DateTimeOffset start = TimeProvider.System.GetUtcNow();
        await SendAsync("/steady", 200);
        await Task.Delay(TimeSpan.FromSeconds(1));
        await Task.WhenAll(SendAsync("/failing/500", 100), SendAsync("/failing/404", 60), SendAsync("/slow", 40));
        await Eventually.HoldsAsync(
            async () => (await Db().QueryAsync("sum(http_server_request_duration_seconds_count)")).Series is [{ Value: 430 }],
            Eventually.MaxWait,
            () => "The requests were not stored.");

        // Most of an interval after an export, where extrapolation errs most. The range begins in the pause.
        await Task.Delay(400);
        DateTimeOffset end = TimeProvider.System.GetUtcNow();
        string range = $"{(long)(end - start).TotalMilliseconds + 500}ms";
        double p95 = seconds.Skip(30).Order().ElementAt(379);
        double shown = (await ShowAsync("Latency over the time range, p95")).Single().Value;
        await TestContext.Out.WriteLineAsync($"p95: {shown} s shown, {p95} s in the ledger");
        using (Assert.EnterMultipleScope())
        {
            Assert.That(
                (await ShowAsync("Routes over the time range")).Select(route => $"{route.Labels["http_route"]} {route.Value}"),
                Is.EquivalentTo(["/steady 200", "/slow 40", "/failing/{status} 160"]));
            Assert.That((await ShowAsync("Server errors over the time range")).Single().Value, Is.EqualTo(0.25));
            Assert.That(shown, Is.EqualTo(p95).Within(10).Percent);
        }

        ITsdb Db() => app.Database;

        Task SendAsync(string path, int count) => Task.WhenAll(Enumerable.Range(0, count).Select(_ => app.SendAsync($"GET {path}")));

        async Task<IReadOnlyList<TsdbSeries>> ShowAsync(string title)
        {
            string query = BuiltInDashboard.All[0].Document.Dashboard.Panels.Single(panel => panel.Title == title).Queries![0].Query;
            return (await Db().QueryAsync(query.Replace("$job", ".*").Replace("$instance", ".*").Replace("$__range", range), end)).Series;
        }
    }

    // The client's own times would include its queue.
    private static MeterListener Listen(IMeterFactory factory, ConcurrentQueue<double> seconds)
    {
        var listener = new MeterListener
        {
            InstrumentPublished = (instrument, self) =>
            {
                if (instrument.Name == "http.server.request.duration" && instrument.Meter.Scope == factory)
                {
                    self.EnableMeasurementEvents(instrument);
                }
            },
        };
        listener.SetMeasurementEventCallback<double>((_, value, _, _) => seconds.Enqueue(value));
        listener.Start();
        return listener;
    }
}
