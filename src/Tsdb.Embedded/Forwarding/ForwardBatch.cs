using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Sending;
using Tsdb.Storage.Tombstones;

namespace Tsdb.Embedded.Forwarding;

/// <summary>The samples to send next, from the WAL or from storage. Not thread-safe; reused.</summary>
internal sealed class ForwardBatch(ForwardedData data) : ISampleSink<ForwardedSeries>
{
    private readonly List<ForwardedSeries> _series = [];
    private readonly Dictionary<(LabelSet Labels, bool IsTyped), ForwardedSeries> _byLabels = [];
    private readonly List<ForwardedSeries> _aliases = []; // each shares the samples of an equal series in _series
    private SampleFootprint? _footprint; // set while it receives the samples

    /// <summary>The series that have been added to.</summary>
    public IReadOnlyList<ForwardedSeries> Series => _series;

    /// <summary>About the size of the samples as text.</summary>
    public long SizeBytes { get; private set; }

    public long MaxBytes { get; set; }

    public bool IsEmpty => SizeBytes == 0;

    public bool IsFull => SizeBytes >= MaxBytes;

    /// <summary>The deletions that were read from the WAL. The caller clears them.</summary>
    public List<Tombstone> Deletions { get; } = [];

    public ForwardedSeries? SeriesOf(ReadOnlySpan<byte> storedLabels) =>
        SeriesNamespace.OwnerOf(storedLabels) == TenantId.Default && SeriesNamespace.AsWritten(storedLabels) is var labels && data.Includes(labels)
            ? new ForwardedSeries(LabelSet.FromTrusted(labels), SeriesNamespace.KindOf(storedLabels) == NamespaceKind.Typed)
            : null;

    public void Add(ForwardedSeries series, long timestampNs, double value) => Add(series, new ForwardedSample(timestampNs, value, null));

    public void Add(ForwardedSeries series, long timestampNs, ReadOnlySpan<byte> opaque) => Add(series, new ForwardedSample(timestampNs, 0, opaque.ToArray()));

    public void OnDeletion(Tombstone deletion) => Deletions.Add(deletion);

    /// <summary>Keeps the earliest samples that fit a size, and at least those of one time. Returns the last time that is kept.</summary>
    public long Truncate(long maxBytes)
    {
        long[] timesNs = [.. _series.SelectMany(series => series.Samples!).Select(sample => sample.TimeNs)];
        int[] sizes = [.. _series.SelectMany(series => series.Samples!).Select(sample => sample.SizeBytes)];
        Array.Sort(timesNs, sizes);
        int kept = 0;
        for (SizeBytes = 0; kept < timesNs.Length && (SizeBytes < maxBytes || timesNs[kept] == timesNs[kept - 1]); kept++)
        {
            SizeBytes += sizes[kept];
        }

        long lastNs = timesNs[kept - 1];
        _series.ForEach(series => series.Samples!.RemoveAll(sample => sample.TimeNs > lastNs));
        return lastNs;
    }

    /// <summary>Empties the batch, and returns the footprint of its samples and of those that an action adds, which take no memory.</summary>
    public List<CoveredRange> TakeFootprint(Action addMore)
    {
        SampleFootprint footprint = _footprint = new SampleFootprint(OwedRanges.MaxValues);
        try
        {
            _series.ForEach(series => series.Samples!.ForEach(sample => footprint.Add(series.Labels, sample.TimeNs)));
            Clear();
            addMore();
            return footprint.ToRanges();
        }
        finally
        {
            _footprint = null;
        }
    }

    public void Clear()
    {
        _series.ForEach(series => series.Samples = null);
        _aliases.ForEach(series => series.Samples = null);
        _series.Clear();
        _byLabels.Clear();
        _aliases.Clear();
        SizeBytes = 0;
    }

    private void Add(ForwardedSeries series, ForwardedSample sample)
    {
        if (_footprint is not null)
        {
            _footprint.Add(series.Labels, sample.TimeNs);
            return;
        }

        (series.Samples ??= Join(series)).Add(sample);
        SizeBytes += sample.SizeBytes;
    }

    // The WAL names a series by a second slot after its eviction, or after an upgrade has moved it to another shard.
    private List<ForwardedSample> Join(ForwardedSeries series)
    {
        if (_byLabels.TryAdd((series.Labels, series.IsTyped), series))
        {
            _series.Add(series);
            return [];
        }

        _aliases.Add(series);
        return _byLabels[(series.Labels, series.IsTyped)].Samples!;
    }
}
