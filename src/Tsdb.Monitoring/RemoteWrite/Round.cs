using Tsdb.Ingest.RemoteWrite;
using Tsdb.Model.Errors;
using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Monitoring.Relabeling;
using Tsdb.Storage.Exemplars;
using Tsdb.Storage.Sending;
using Tsdb.Storage.State;

namespace Tsdb.Monitoring.RemoteWrite;

/// <summary>Collects the samples to send next, without those that the endpoint's configuration excludes. Not thread-safe; reused.</summary>
internal sealed class Round : ISampleSink<OutgoingSeries>
{
    private readonly RemoteWriteContext _context;
    private readonly EndpointStatistics _statistics;
    private readonly Func<LabelSet, LabelSet?> _relabel;
    private readonly TableFilter _tables;
    private List<OutgoingSample> _samples = [];

    public Round(RemoteWriteContext context, EndpointStatistics statistics, LabelSet externalLabels)
    {
        (_context, _statistics, _tables) = (context, statistics, new TableFilter(context));
        _relabel = labels => statistics.Config.Relabeling.Apply(LabelMaps.WithDefaults(labels, externalLabels));
    }

    public int Count => _samples.Count;

    public bool IsFull => Count >= _statistics.Config.Queue.RoundSamples;

    /// <inheritdoc cref="TableFilter.BeginRead"/>
    public void BeginRead(CancellationToken cancellationToken) => _tables.BeginRead(cancellationToken);

    public OutgoingSeries? SeriesOf(ReadOnlySpan<byte> storedLabels) => _context.IsTenants(storedLabels) ? OwnSeries(storedLabels) : null;

    /// <summary>Returns a series of the tenant, from its labels as stored or as written.</summary>
    public OutgoingSeries OwnSeries(ReadOnlySpan<byte> labels) => new(labels, _relabel);

    public void Add(OutgoingSeries series, long timestampNs, double value)
    {
        if (series.Labels is null || _tables.Passes(series, timestampNs))
        {
            Add(series, timestampNs, value, detail: null);
        }
        else
        {
            _statistics.Drop(OutgoingKind.Samples, "database_not_sent", explanation: null);
        }
    }

    public void Add(OutgoingSeries series, long timestampNs, ReadOnlySpan<byte> opaque)
    {
        if (!OpaqueValue.IsFieldValue(opaque))
        {
            Add(series, timestampNs, 0, HistogramCodec.TryRead(opaque, out NativeHistogram? histogram)
                ? histogram
                : throw new CorruptionException("A histogram", 0, "it cannot be decoded"));
        }
        else if (series.Labels is not null && !ColocatedCopies.Contains(series.Written.Canonical) && _tables.Passes(series, timestampNs))
        {
            _statistics.CannotCarry(isInteger: OpaqueValue.IsInteger(opaque), series.Written);
        }
    }

    public void OnState(IReadOnlyList<StateRecord> records) => AddExemplars(records, TimeRange.All, shards: null);

    /// <summary>Adds the exemplars among state records, if the endpoint takes them.</summary>
    public void AddExemplars(IEnumerable<StateRecord> records, TimeRange range, ShardSet? shards)
    {
        foreach (StateRecord record in _statistics.Config.SendsExemplars ? records : [])
        {
            if (record is { Kind: StateKind.Exemplar, Value: not null } && record.Tenant == _context.Tenant.Tenant && record.IsIn(shards ?? ShardSet.All)
                && ExemplarFile.Read(record) is var exemplar && range.Contains(exemplar.TimestampNs))
            {
                Add(OwnSeries(exemplar.Series.Span), exemplar.TimestampNs, exemplar.Value, LabelSet.FromTrusted(exemplar.Labels.Span));
            }
        }
    }

    /// <summary>Removes and returns the samples.</summary>
    public List<OutgoingSample> Take()
    {
        List<OutgoingSample> taken = _samples;
        _samples = [];
        return taken;
    }

    private void Add(OutgoingSeries series, long timestampNs, double value, object? detail)
    {
        var sample = new OutgoingSample(series, Timestamps.ToMilliseconds(timestampNs), value, detail);
        if (series.Labels is null)
        {
            _statistics.Drop(sample.Kind, "dropped_series", explanation: null);
        }
        else if (detail is NativeHistogram && !_statistics.Config.SendsHistograms)
        {
            _statistics.Drop(sample.Kind, "native_histograms_disabled", "send_native_histograms is not set");
        }
        else if (detail is NativeHistogram { Schema: NativeHistogram.CustomBucketsSchema } && _statistics.Config.Version == RemoteWriteVersion.V1)
        {
            _statistics.Drop(sample.Kind, "nhcb_in_rw1_not_supported", "histograms with custom buckets need protocol 2.0");
        }
        else
        {
            _samples.Add(sample);
        }
    }
}
