using System.Collections.Concurrent;
using System.Diagnostics.Metrics;

namespace Tsdb.Embedded.Tests;

public sealed class CacheGaugeTests
{
    [Test]
    public async Task Open_WithAListener_HasTheGaugesOfUnusedProtocols()
    {
        var instruments = new ConcurrentQueue<Instrument>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, self) =>
        {
            instruments.Enqueue(instrument);
            if (instrument.Name == "ingest_samples_written")
            {
                self.EnableMeasurementEvents(instrument);
            }
        };
        listener.Start();

        await using TimeSeriesDatabase db = await TimeSeriesDatabase.OpenTemporaryAsync();
        int atStart = CountGauges();
        _ = (db.Open.RemoteWrite, db.Open.Otlp, db.Open.Import);

        Assert.That(atStart, Is.Positive.And.EqualTo(CountGauges()));

        int CountGauges() => instruments.Count(gauge => gauge.Meter == db.Open.Telemetry.Meter && gauge.Name == "ingest_series_cache_bytes");
    }
}
