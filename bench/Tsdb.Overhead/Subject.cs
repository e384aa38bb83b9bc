using System.Diagnostics;

namespace Tsdb.Overhead;

/// <summary>A running <see cref="Application"/>, and what it has used under load.</summary>
internal sealed class Subject(Variant variant, Process process, DirectoryInfo directory, HttpClient client) : IAsyncDisposable
{
    private const int RequestsPerSecond = 5000;
    private const int Connections = 20;

    private TimeSpan _cpuTime;
    private TimeSpan _elapsed;
    private long _requests;

    public Variant Variant => variant;

    public double MicrosecondsPerRequest => _cpuTime.TotalMicroseconds / _requests;

    /// <summary>The rate that was reached, which is lower than wanted on a busy machine.</summary>
    public double Rate => _requests / _elapsed.TotalSeconds;

    /// <summary>The highest resident memory at the end of a measured second, in millions of bytes.</summary>
    public double ResidentMegabytes { get; private set; }

    public static async Task<Subject> StartAsync(Variant variant)
    {
        DirectoryInfo directory = Directory.CreateTempSubdirectory("tsdb-overhead-");
        var start = new ProcessStartInfo("dotnet", [typeof(Subject).Assembly.Location, "serve", $"{variant}", directory.FullName])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        Process process = Process.Start(start)!;
        string url = await process.StandardOutput.ReadLineAsync() ?? throw new InvalidOperationException($"The variant {variant} did not start.");
        return new Subject(variant, process, directory, new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new Uri(url) });
    }

    /// <summary>Sends requests for 1 s.</summary>
    public async Task LoadAsync(bool isMeasured)
    {
        process.Refresh();
        TimeSpan cpuBefore = process.TotalProcessorTime;
        long start = Stopwatch.GetTimestamp();
        int[] sent = await Task.WhenAll(Enumerable.Range(0, Connections).Select(connection => SendAsync(connection, start)));
        if (isMeasured)
        {
            process.Refresh();
            _cpuTime += process.TotalProcessorTime - cpuBefore;
            _elapsed += Stopwatch.GetElapsedTime(start);
            _requests += sent.Sum();
            ResidentMegabytes = Math.Max(ResidentMegabytes, process.WorkingSet64 / 1e6);
        }
    }

    /// <summary>Returns the response of the application's database to a query.</summary>
    public Task<string> QueryAsync(string query) => client.GetStringAsync($"/tsdb/api/v1/query?query={Uri.EscapeDataString(query)}");

    public async ValueTask DisposeAsync()
    {
        client.Dispose();
        process.StandardInput.Close();
        await process.WaitForExitAsync();
        process.Dispose();
        directory.Delete(recursive: true);
    }

    private async Task<int> SendAsync(int connection, long start)
    {
        int sent = 0;
        for (int i = connection; i < RequestsPerSecond && Stopwatch.GetElapsedTime(start).TotalSeconds < 1.05; i += Connections, sent++)
        {
            if (TimeSpan.FromSeconds((double)i / RequestsPerSecond) - Stopwatch.GetElapsedTime(start) is { Ticks: > 0 } wait)
            {
                await Task.Delay(wait);
            }

            await client.GetByteArrayAsync($"/orders/{i}");
        }

        return sent;
    }
}
