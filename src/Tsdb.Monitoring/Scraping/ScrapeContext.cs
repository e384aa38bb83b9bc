using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Tsdb.Monitoring.Sources;

namespace Tsdb.Monitoring.Scraping;

/// <summary>What the scrapes of all targets share. Safe for concurrent use.</summary>
internal sealed class ScrapeContext(MonitoringServices services, IScrapeHost host, ScrapeOptions options)
{
    private const int MaxIdleSamples = 200_000;

    private readonly ConcurrentQueue<ScrapedSamples> _idle = [];

    public IScrapeHost Host => host;

    public ScrapeOptions Options => options;

    public TimeProvider Time => services.Time;

    public ILogger Log { get; } = services.Logging.CreateLogger<ScrapeManager>();

    public ScrapeMetrics Metrics { get; } = new(services.Meter);

    public ScrapeIntervals Intervals { get; } = new(services.Meter, services.Time);

    public ScrapeFailureLog Failures { get; } = new(services);

    public ScrapeBody.Budget Bodies { get; } = new(options.MaxBodyBytes);

    public ScrapedSamples Rent() => _idle.TryDequeue(out ScrapedSamples? samples) ? samples : new ScrapedSamples(options.MaxNewSeriesBytes);

    public void Return(ScrapedSamples samples)
    {
        samples.Release();
        if (_idle.Count < Environment.ProcessorCount && samples.Samples.Capacity <= MaxIdleSamples)
        {
            _idle.Enqueue(samples);
        }
    }
}
