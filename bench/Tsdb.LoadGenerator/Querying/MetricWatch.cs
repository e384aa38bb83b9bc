using System.Globalization;

namespace Tsdb.LoadGenerator.Querying;

/// <summary>Polls a server metric every 500 ms and tracks its maximum. Not thread-safe.</summary>
/// <param name="server">The server whose <c>/metrics</c> is polled.</param>
/// <param name="name">The metric name. Its series are summed.</param>
internal sealed class MetricWatch(Uri server, string name)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>The highest value seen; 0 before the first poll.</summary>
    public double Max { get; private set; }

    /// <summary>Polls until canceled.</summary>
    /// <param name="stop">Ends the polling.</param>
    /// <exception cref="HttpRequestException">The request failed.</exception>
    /// <exception cref="FormatException">The server does not export the metric.</exception>
    public async Task RunAsync(CancellationToken stop)
    {
        using var client = new HttpClient();
        while (!stop.IsCancellationRequested)
        {
            Max = Math.Max(Max, Sum(await client.GetStringAsync(new Uri(server, "metrics"), CancellationToken.None)));
            await Task.Delay(PollInterval, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Sums the metric's series in a text exposition.</summary>
    /// <exception cref="FormatException">The metric is missing.</exception>
    internal double Sum(string metrics)
    {
        double[] values =
        [
            .. metrics.Split('\n')
                .Where(line => line.StartsWith(name, StringComparison.Ordinal) && line.Length > name.Length && line[name.Length] is ' ' or '{')
                .Select(line => double.Parse(line[(line.LastIndexOf(' ') + 1)..], CultureInfo.InvariantCulture)),
        ];
        return values.Length > 0 ? values.Sum() : throw new FormatException($"The server has no metric {name}.");
    }
}
