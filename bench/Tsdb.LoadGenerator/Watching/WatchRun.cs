using System.Globalization;
using Tsdb.LoadGenerator.Querying;
using Tsdb.LoadGenerator.Sending;

namespace Tsdb.LoadGenerator.Watching;

/// <summary>One run of many live query watchers with a 1 s step. The server must use the same clock as the client.</summary>
internal sealed class WatchRun(Uri server, int watchers, int queries, int stalled) : IDisposable
{
    private const int SeriesPerQuery = 10;
    private const int StalledQuerySeries = 1000; // enough to fill all buffers of a stalled connection within seconds
    private const int ReportSeconds = 10;

    private readonly HttpClient _client = new() { BaseAddress = server };
    private readonly List<EventWatcher> _connections = [];
    private readonly Lock _gate = new();
    private readonly LatencyHistogram _delays = new(); // guarded by _gate
    private (long FromMs, long ToMs) _measured; // guarded by _gate: the measured range of steps

    /// <summary>Connects, warms up, prints the server's memory periodically, and finally prints latencies and evaluation counts.</summary>
    public async Task RunAsync(TimeSpan warmUp, int seconds, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await WriteAsync(cancellationToken);
        await ReportAsync("idle", cancellationToken);
        List<Task> reading = [];
        for (int i = 0; i < watchers; i++)
        {
            EventWatcher watcher = await OpenAsync($"avg by (host) (avg_over_time(watched{{group=\"{i % queries}\"}}[1m]))", cancellationToken);
            reading.Add(watcher.ReadAsync(Arrived, stop.Token));
        }

        for (int i = 0; i < stalled; i++)
        {
            await OpenAsync("unread", cancellationToken);
        }

        await WriteAsync(cancellationToken);
        await Task.Delay(warmUp, cancellationToken);
        double evaluations = await MeasureAsync(seconds, cancellationToken);
        await Task.Delay(TimeSpan.FromSeconds(2), cancellationToken); // wait for messages in flight
        await stop.CancelAsync();
        await Task.WhenAll(reading).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"messages={_delays.Count} due={(long)watchers * seconds} broken={reading.Count(task => task.IsFaulted)} " +
            $"p50_ms={_delays.Quantile(0.5) / 1e3:F1} p99_ms={_delays.Quantile(0.99) / 1e3:F1} max_ms={_delays.MaxMicros / 1e3:F1} " +
            $"evaluations_per_query_and_step={evaluations / queries / seconds:F2}"));
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _connections.ForEach(connection => connection.Dispose());
        _client.Dispose();
    }

    // Returns the number of evaluations during the measurement.
    private async Task<double> MeasureAsync(int seconds, CancellationToken cancellationToken)
    {
        double before = await ReportAsync("0 s", cancellationToken);
        long fromMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        lock (_gate)
        {
            _measured = (fromMs, fromMs + (seconds * 1000L));
        }

        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));
        for (int second = 1; await timer.WaitForNextTickAsync(cancellationToken) && second < seconds; second++)
        {
            await WriteAsync(cancellationToken);
            if (second % ReportSeconds == 0)
            {
                await ReportAsync($"{second} s", cancellationToken);
            }
        }

        return await ReportAsync($"{seconds} s", cancellationToken) - before;
    }

    private async Task<EventWatcher> OpenAsync(string query, CancellationToken cancellationToken)
    {
        var watcher = new EventWatcher();
        _connections.Add(watcher);
        await watcher.OpenAsync(new Uri(server, $"api/v1/stream?step=1s&query={Uri.EscapeDataString(query)}"), cancellationToken);
        return watcher;
    }

    private void Arrived(long stepMs)
    {
        TimeSpan delay = DateTimeOffset.UtcNow - DateTimeOffset.FromUnixTimeMilliseconds(stepMs);
        lock (_gate)
        {
            if (stepMs >= _measured.FromMs && stepMs < _measured.ToMs)
            {
                _delays.Add((long)delay.TotalMicroseconds);
            }
        }
    }

    private async Task WriteAsync(CancellationToken cancellationToken)
    {
        IEnumerable<string> series = Enumerable.Range(0, queries * SeriesPerQuery).Select(i => $"watched,group={i / SeriesPerQuery},host=h{i % SeriesPerQuery}")
            .Concat(Enumerable.Range(0, StalledQuerySeries).Select(i => $"unread,host=h{i}"));
        using var lines = new StringContent(string.Concat(series.Select(name => $"{name} value={Random.Shared.Next(100)}\n")));
        using HttpResponseMessage response = await _client.PostAsync("write", lines, cancellationToken);
        response.EnsureSuccessStatusCode();
    }

    // Returns the total number of evaluations.
    private async Task<double> ReportAsync(string when, CancellationToken cancellationToken)
    {
        string metrics = await _client.GetStringAsync("metrics", cancellationToken);
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{when}: watchers={Read("stream_watchers")} memory_mb={Read("dotnet_process_memory_working_set_bytes") / 1e6:F0} " +
            $"cpu_s={Read("dotnet_process_cpu_time_seconds_total"):F1}"));
        return Read("stream_evaluations_total");

        double Read(string name) => new MetricWatch(server, name).Sum(metrics);
    }
}
