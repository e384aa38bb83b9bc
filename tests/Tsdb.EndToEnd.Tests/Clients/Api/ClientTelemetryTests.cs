using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Tsdb.Client;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Clients.Api;

/// <summary>The health check, metrics and traces of the client. Listeners hear every client of the process.</summary>
[NonParallelizable]
public sealed class ClientTelemetryTests
{
    private static Uri Closed => new($"http://127.0.0.1:{PeerProcess.FreePort()}");

    [Test]
    public async Task HealthCheck_EachClient_ReportsItsServer()
    {
        var services = new ServiceCollection();
        services.AddLogging().AddHealthChecks();
        services.AddTsdbClient(options => options.Endpoints = [Closed, new(SharedServer.Address)]);
        services.AddTsdbClient(Closed).AddTsdbClient(new Uri($"{SharedServer.Address}/elsewhere"));
        await using ServiceProvider provider = services.BuildServiceProvider();

        var health = provider.GetRequiredService<HealthCheckService>();
        HealthReport report = await health.CheckHealthAsync();
        while (report.Entries.Values.Any(entry => entry.Description == "The server has not responded yet.")) // until a probe's timeout at most
        {
            await Task.Delay(50);
            report = await health.CheckHealthAsync();
        }

        Assert.That(
            report.Entries.Select(entry => $"{entry.Key} {entry.Value.Status}"),
            Is.EquivalentTo(["tsdb-client Healthy", "tsdb-client-2 Degraded", "tsdb-client-3 Degraded"]));
        Assert.That(report.Entries["tsdb-client-3"].Description, Does.Contain("404"));
    }

    [Test]
    public async Task Listeners_WritesAndQueries_AreRecorded()
    {
        (ConcurrentQueue<Activity> spans, ConcurrentDictionary<string, long> totals) = ([], []);
        using var traces = new ActivityListener
        {
            ShouldListenTo = source => source.Name == TsdbClient.TelemetryName,
            Sample = (ref _) => ActivitySamplingResult.AllData,
            ActivityStopped = spans.Enqueue,
        };
        ActivitySource.AddActivityListener(traces);
        using var metrics = new MeterListener();
        metrics.Start();
        metrics.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Meter.Name == TsdbClient.TelemetryName)
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        metrics.SetMeasurementEventCallback<long>((instrument, value, tags, _) => Add($"{instrument.Name} {tags[0].Value}", value));
        metrics.SetMeasurementEventCallback<double>((instrument, _, _, _) => Add(instrument.Name, 1));
        await using var client = new TsdbClient(
            new TsdbClientOptions { Endpoints = [Closed, new(SharedServer.Address)], FlushInterval = TimeSpan.FromHours(1) });

        client.Write("client_measured", 1);
        client.Write("client_measured", 2);
        client.Write("client_measured", 3, (new string('n', 100_000), "1"));
        metrics.RecordObservableInstruments();
        await ClientTests.CatchAsync<PartialWriteException>(client.SyncAsync().AsTask());
        await client.QueryAsync("1 + 1");

        Assert.That(totals.Select(total => $"{total.Key}: {total.Value}"), Is.EquivalentTo(
        [
            "tsdb.client.buffered 127.0.0.1: 3", "tsdb.client.endpoint.failures 127.0.0.1: 1", "tsdb.client.writes acknowledged: 2",
            "tsdb.client.writes rejected: 1", "db.client.operation.duration: 2",
        ]));
        Assert.That(
            spans.Select(span => $"{span.OperationName},{span.Status},{span.GetTagItem("error.type")},{span.GetTagItem("db.query.text")}"),
            Is.EqualTo(["write,Error,400,", "query,Unset,,1 + 1"]));

        void Add(string name, long value) => totals.AddOrUpdate(name, value, (_, sum) => sum + value);
    }
}
