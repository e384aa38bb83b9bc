using System.Diagnostics.Metrics;
using Tsdb.Ingest.Writing;

namespace Tsdb.Ingest;

/// <summary>Ingestion metrics, each with a <c>protocol</c> tag. Thread-safe.</summary>
internal sealed class IngestMetrics
{
    private readonly Meter _meter;
    private readonly Counter<long> _samplesWritten;
    private readonly Counter<long> _linesRejected;
    private readonly Counter<long> _stringsWritten;
    private readonly Counter<long> _stringsSkipped;
    private readonly Counter<long> _integersRounded;
    private readonly Counter<long> _seriesLookups;
    private readonly Counter<long> _bytesRead;
    private readonly Counter<long> _samplesRejected;
    private readonly Counter<long> _exemplarsDropped;
    private readonly Counter<long> _exemplarsWritten;
    private readonly Counter<long> _histogramsWritten;
    private readonly Counter<long> _samplesDropped;
    private readonly Counter<long> _samplesDeduplicated;

    /// <summary>Creates the instruments on <paramref name="meter"/>, which the caller owns.</summary>
    public IngestMetrics(Meter meter)
    {
        ArgumentNullException.ThrowIfNull(meter);
        _meter = meter;
        _samplesWritten = meter.CreateCounter<long>("ingest_samples_written", "{sample}", "Samples written to the storage engine.");
        _linesRejected = meter.CreateCounter<long>("ingest_lines_refused", "{line}", "Lines rejected and reported to the client.");
        _stringsWritten = meter.CreateCounter<long>("ingest_string_fields_written", "{field}", "String fields written to the storage engine.");
        _stringsSkipped = meter.CreateCounter<long>("ingest_string_fields_skipped", "{field}", "String fields skipped because StoreStrings is off.");
        _integersRounded = meter.CreateCounter<long>(
            "ingest_integers_rounded", "{sample}", "Integers with a magnitude above 2^53, which PromQL reads rounded to float64.");
        _seriesLookups = meter.CreateCounter<long>(
            "ingest_series_lookups", "{series}", "Series lookups by label set after a series cache miss.");
        _bytesRead = meter.CreateCounter<long>("ingest_bytes_read", "By", "Bytes read, after decompression.");
        _samplesRejected = meter.CreateCounter<long>(
            "ingest_samples_refused", "{sample}", "Samples rejected and reported to the client.");
        _exemplarsDropped = meter.CreateCounter<long>(
            "ingest_exemplars_dropped", "{exemplar}", "Exemplars dropped because exemplar storage is disabled or their labels are too long.");
        _exemplarsWritten = meter.CreateCounter<long>("ingest_exemplars_written", "{exemplar}", "Exemplars stored.");
        _histogramsWritten = meter.CreateCounter<long>("ingest_histograms_written", "{histogram}", "Native histograms written to the storage engine.");
        _samplesDropped = meter.CreateCounter<long>("ingest_samples_dropped", "{sample}", "Samples dropped by relabeling.");
        _samplesDeduplicated = meter.CreateCounter<long>("ingest_samples_deduplicated", "{sample}", "Samples discarded as duplicates from an HA replica.");
    }

    internal bool HasListener => _samplesWritten.Enabled;

    /// <summary>Registers a gauge for the memory of a series cache.</summary>
    internal void ObserveCache(string protocol, Func<long> sizeBytes) => _meter.CreateObservableGauge(
        "ingest_series_cache_bytes",
        () => new Measurement<long>(sizeBytes(), new KeyValuePair<string, object?>("protocol", protocol)),
        "By",
        "Memory used by the ingest series cache.");

    /// <summary>Records the counts of one request.</summary>
    internal void Record(string protocol, in IngestTally tally)
    {
        var tag = new KeyValuePair<string, object?>("protocol", protocol);
        Add(_samplesWritten, tally.SamplesWritten, tag);
        Add(_linesRejected, tally.LinesRejected, tag);
        Add(_stringsWritten, tally.StringsWritten, tag);
        Add(_stringsSkipped, tally.StringsSkipped, tag);
        Add(_integersRounded, tally.IntegersRounded, tag);
        Add(_seriesLookups, tally.SeriesLookups, tag);
        Add(_bytesRead, tally.BytesRead, tag);
        Add(_samplesRejected, tally.SamplesRejected, tag);
        Add(_exemplarsDropped, tally.ExemplarsDropped, tag);
        Add(_exemplarsWritten, tally.ExemplarsWritten, tag);
        Add(_histogramsWritten, tally.HistogramsWritten, tag);
        Add(_samplesDropped, tally.SamplesDropped, tag);
        Add(_samplesDeduplicated, tally.SamplesDeduplicated, tag);
    }

    private static void Add(Counter<long> counter, long count, KeyValuePair<string, object?> tag)
    {
        if (count > 0)
        {
            counter.Add(count, tag);
        }
    }
}
