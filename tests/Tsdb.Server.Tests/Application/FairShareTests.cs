using System.Diagnostics;
using System.Globalization;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Tsdb.Embedded;
using Tsdb.Model.Labels;
using Tsdb.Testing.Samples;

namespace Tsdb.Server.Tests.Application;

/// <summary>A query of about 1 s of CPU time, in an application whose own work saturates all cores.</summary>
[NonParallelizable] // it measures time
public sealed class FairShareTests
{
    private const int SeriesCount = 200;
    private const int SampleCount = 20_000;
    private const int MaxSlowdown = 8;

    private TestApplication _app = null!;
    private int _subqueryStepMs = 1000;
    private long _batches;

    private string Query => $"sum(quantile_over_time(0.9, rate(m[1m])[5h:{_subqueryStepMs}ms]))";

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        if (!TestSize.IsLong)
        {
            throw new IgnoreException("Needs an idle machine and TSDB_LONG=1.");
        }

        _app = await TestApplication.StartAsync(_ => { }, app =>
        {
            app.MapTsdb("/tsdb", options => options.AllowWrites = true).AllowAnonymous();
            app.MapGet("/work", () => Work(TimeSpan.FromMilliseconds(5)));
        });
        var random = new Random(TestSize.Seed);
        for (int series = 0; series < SeriesCount; series++)
        {
            var labels = LabelSet.OfMetric("m", ("id", $"{series}"));
            var batch = new SampleBatch();
            for (int second = 0; second < SampleCount; second++)
            {
                batch.Add(labels, DateTimeOffset.UnixEpoch.AddSeconds(second), (100 * second) + random.Next(100));
            }

            await _app.Database.WriteAsync(batch);
        }

        // Twice, because the process also compiles code now and then.
        while (await CpuSecondsAsync() < 1 || await CpuSecondsAsync() < 1)
        {
            _subqueryStepMs = _subqueryStepMs * 3 / 4;
        }

        async Task<double> CpuSecondsAsync()
        {
            TimeSpan before = Environment.CpuUsage.TotalTime;
            await QueryAsync(overHttp: true);
            return (Environment.CpuUsage.TotalTime - before).TotalSeconds;
        }
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await (_app?.DisposeAsync() ?? default);

    [Test]
    public async Task Query_BesideSaturatingWork_IsSlowedByABoundedFactor([Values("requests", "writes")] string load, [Values] bool overHttp)
    {
        double alone = await MedianSecondsAsync(overHttp);
        using var stop = new CancellationTokenSource();
        Task clients = Task.WhenAll(Enumerable.Range(0, 4 * Environment.ProcessorCount).Select(client => Task.Run(async () =>
        {
            while (!stop.IsCancellationRequested)
            {
                string response = await (load == "writes" ? _app.SendAsync("POST /tsdb/write", LinesOf(client)) : _app.SendAsync("GET /work"));
                Assert.That(response, Does.StartWith("20"));
            }
        })));

        double beside = await MedianSecondsAsync(overHttp);
        await stop.CancelAsync();
        await clients;

        await TestContext.Out.WriteLineAsync($"Alone {alone:F2} s, beside {load} {beside:F2} s: {beside / alone:F1} times");
        Assert.That(beside / alone, Is.LessThanOrEqualTo(MaxSlowdown));
    }

    private static void Work(TimeSpan duration)
    {
        for (long started = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(started) < duration;)
        {
            Thread.SpinWait(100);
        }
    }

    private string LinesOf(int client)
    {
        long batch = Interlocked.Increment(ref _batches);
        var lines = new StringBuilder();
        for (int id = 0; id < 2000; id++)
        {
            lines.Append(CultureInfo.InvariantCulture, $"load,client={client},id={id} a={batch},b={id},c=0.5 {batch}000000000\n");
        }

        return lines.ToString();
    }

    private async Task<double> MedianSecondsAsync(bool overHttp)
    {
        double[] seconds = new double[5];
        for (int i = 0; i < seconds.Length; i++)
        {
            long started = Stopwatch.GetTimestamp();
            await QueryAsync(overHttp);
            seconds[i] = Stopwatch.GetElapsedTime(started).TotalSeconds;
        }

        return seconds.Order().ElementAt(seconds.Length / 2);
    }

    private async Task QueryAsync(bool overHttp)
    {
        if (overHttp)
        {
            Assert.That(await _app.SendAsync($"GET /tsdb/api/v1/query?nocache=1&time={SampleCount}&query={Query}"), Does.StartWith("200"));
        }
        else
        {
            (await _app.Database.QueryAsync(Query, DateTimeOffset.UnixEpoch.AddSeconds(SampleCount), new() { BypassCache = true })).Dispose();
        }
    }
}
