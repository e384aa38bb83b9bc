using Tsdb.Model.Labels;
using Tsdb.Storage.Exemplars;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Sending;
using Tsdb.Storage.State;

namespace Tsdb.Monitoring.RemoteWrite;

/// <summary>Collects the footprint of the tenant's samples and exemplars in a WAL that is about to be released. Single use.</summary>
internal sealed class UnsentFootprint(RemoteWriteContext context) : ISampleSink<LabelSet>
{
    private readonly SampleFootprint _footprint = new(OwedRanges.MaxValues);

    public bool IsFull => false;

    public List<CoveredRange> ToRanges() => _footprint.ToRanges();

    public LabelSet? SeriesOf(ReadOnlySpan<byte> storedLabels) =>
        context.IsTenants(storedLabels) ? LabelSet.FromTrusted(SeriesNamespace.AsWritten(storedLabels)) : null;

    public void Add(LabelSet series, long timestampNs, double value) => _footprint.Add(series, timestampNs);

    public void Add(LabelSet series, long timestampNs, ReadOnlySpan<byte> opaque) => _footprint.Add(series, timestampNs);

    public void OnState(IReadOnlyList<StateRecord> records)
    {
        foreach (StoredExemplar exemplar in records.Where(record => record is { Kind: StateKind.Exemplar, Value: not null }).Select(ExemplarFile.Read))
        {
            if (SeriesOf(exemplar.Series.Span) is { } series)
            {
                _footprint.Add(series, exemplar.TimestampNs);
            }
        }
    }
}
