using System.Runtime.InteropServices;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Model.Labels;
using Tsdb.Model.Metadata;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Writing;
using Tsdb.Server.Configuration;
using Tsdb.Storage;
using Tsdb.Storage.Groups;

namespace Tsdb.Server.Push;

/// <summary>Buffers the samples that the parser reads from a push, which is accepted or rejected as a whole. Not thread-safe.</summary>
/// <param name="tenant">The tenant; receives the metadata.</param>
/// <param name="receivedNs">The timestamp that the parser gives to samples without one.</param>
/// <param name="maxBytes">The maximum size of the group.</param>
/// <param name="memory">The request's share of the memory for all request bodies.</param>
internal sealed class PushBody(TenantStore tenant, long receivedNs, long maxBytes, RequestMemory memory) : IAppender, IMetadataStore
{
    /// <summary>The maximum size of a series' labels, which the stored group keeps in one label value.</summary>
    public const int MaxLabelBytes = 64 << 10;

    private const int SampleBytes = 48; // in a list that grows by doubling

    private static readonly string[] Suffixes = ["_bucket", "_sum", "_count", "_gsum", "_gcount"];

    private readonly Dictionary<LabelSet, int> _slots = [];
    private readonly List<(LabelSet Labels, Sample? Newest)> _series = [];
    private readonly List<(LabelSet Labels, Sample Sample)> _timestamped = [];
    private readonly List<(LabelSet Labels, long StartNs, long FirstSampleNs)> _starts = [];
    private readonly HashSet<string> _compoundFamilies = [];
    private long _sizeBytes;

    /// <summary>The samples that have a timestamp of their own.</summary>
    public IReadOnlyList<(LabelSet Labels, Sample Sample)> Timestamped => _timestamped;

    /// <summary>The start times of counters.</summary>
    public IReadOnlyList<(LabelSet Labels, long StartNs, long FirstSampleNs)> Starts => _starts;

    /// <inheritdoc/>
    public TenantId Tenant => tenant.Id;

    /// <inheritdoc/>
    public int ShardCount => 1;

    /// <inheritdoc/>
    public long OldestAcceptedTimestampNs => tenant.Appender.OldestAcceptedTimestampNs;

    /// <summary>The newest value of each series.</summary>
    public Dictionary<LabelSet, PushedValue> ToSeries()
    {
        var series = new Dictionary<LabelSet, PushedValue>(_series.Count);
        var families = new Dictionary<string, string>(); // by metric name
        foreach ((LabelSet labels, Sample? newest) in _series)
        {
            string name = labels.MetricName;
            string family = CollectionsMarshal.GetValueRefOrAddDefault(families, name, out _) ??= FamilyOf(name);
            series.Add(labels, new PushedValue(family, newest!.Value.Value));
        }

        return series;
    }

    /// <inheritdoc/>
    public SeriesHandle Resolve(ReadOnlySpan<byte> canonicalLabels)
    {
        var labels = LabelSet.FromTrusted(canonicalLabels);
        if (canonicalLabels.Length > MaxLabelBytes)
        {
            throw new RequestException(
                StatusCodes.Status400BadRequest,
                $"The labels of a series of {labels.MetricName} have {canonicalLabels.Length} bytes; the limit for a pushed series is {MaxLabelBytes}.");
        }

        if (!_slots.TryGetValue(labels, out int slot))
        {
            Grow(PushedGroup.SizeOf(canonicalLabels));
            _slots.Add(labels, slot = _series.Count);
            _series.Add((labels, null));
        }

        return new SeriesHandle(0, new SeriesRef((uint)slot));
    }

    /// <inheritdoc/>
    public void Append(WriteBatch batch)
    {
        ShardColumns columns = batch.Shards[0];
        if (columns.Histograms is { Count: > 0 })
        {
            throw new RequestException(StatusCodes.Status400BadRequest, "Native histograms cannot be pushed: use classic buckets, remote write or OTLP.");
        }

        Grow((long)SampleBytes * columns.Synthetic.Count);
        _starts.AddRange(columns.Synthetic.Select(zero => (_series[(int)zero.Slot].Labels, zero.TimestampNs, zero.FirstSampleNs!.Value)));
        columns.RemoveSynthetic(static _ => true);
        for (int i = 0; i < columns.Count; i++)
        {
            Add((int)columns.Series[i], new Sample(columns.TimestampsNs[i], columns.Values[i]));
        }

        batch.ClearSamples();
    }

    /// <inheritdoc/>
    public ValueTask WaitAsync(WriteBatch batch, Durability durability, CancellationToken cancellationToken) => ValueTask.CompletedTask;

    /// <inheritdoc/>
    public void Set(ReadOnlySpan<byte> family, MetricType type, ReadOnlySpan<byte> help, ReadOnlySpan<byte> unit)
    {
        tenant.Metadata.Set(family, type, help, unit);
        if (type is MetricType.Histogram or MetricType.GaugeHistogram or MetricType.Summary
            && _compoundFamilies.Add(System.Text.Encoding.UTF8.GetString(family)))
        {
            Grow(PushedGroup.SizeOf(family));
        }
    }

    /// <inheritdoc/>
    public ValueTask SaveAsync(CancellationToken cancellationToken) => tenant.Metadata.SaveAsync(cancellationToken);

    /// <inheritdoc/>
    public IReadOnlyList<MetricMetadata> List() => tenant.Metadata.List();

    private void Add(int slot, Sample sample)
    {
        (LabelSet labels, Sample? newest) = _series[slot];
        if (newest is { } other && other.TimestampNs == sample.TimestampNs && !other.Value.Equals(sample.Value))
        {
            throw new RequestException(
                StatusCodes.Status400BadRequest,
                $"The series {labels} occurs twice, with different values. Note that the labels in the path override those in the body.");
        }

        if (newest is null || sample.TimestampNs > newest.Value.TimestampNs)
        {
            _series[slot] = (labels, sample);
        }

        if (sample.TimestampNs != receivedNs)
        {
            Grow(SampleBytes);
            _timestamped.Add((labels, sample));
        }
    }

    private string FamilyOf(string name) =>
        Array.Find(Suffixes, suffix => name.EndsWith(suffix, StringComparison.Ordinal)) is { } found
        && _compoundFamilies.TryGetValue(name[..^found.Length], out string? family) ? family : name;

    private void Grow(long bytes)
    {
        _sizeBytes += bytes;
        if (_sizeBytes > maxBytes)
        {
            throw new RequestException(
                StatusCodes.Status413PayloadTooLarge,
                $"The push needs more than {maxBytes} bytes of memory (setting {PushSettings.MaxBytes.Key}). Send bulk data to /api/v1/import/prometheus.");
        }

        memory.Reserve(2 * bytes); // the parser's cache and the new version of the group take as much again
    }
}
