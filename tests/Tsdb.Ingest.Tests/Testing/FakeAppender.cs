using System.Diagnostics.CodeAnalysis;
using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Schema;
using Tsdb.Model.Writing;

namespace Tsdb.Ingest.Tests.Testing;

/// <summary>A dictionary-backed fake engine. Thread-safe.</summary>
internal sealed class FakeAppender(int shardCount = 2, bool keepsSamples = true) : IAppender
{
    private readonly Lock _gate = new();
    private readonly Dictionary<(LabelSet Labels, bool IsTyped), SeriesHandle> _handles = [];
    private readonly List<LabelSet> _series = [];
    private readonly List<(LabelSet Labels, Sample Sample)> _samples = [];
    private readonly List<bool> _isTyped = []; // per series

    public TenantId Tenant => TenantId.Default;

    public int ShardCount => shardCount;

    public long OldestAcceptedTimestampNs { get; set; } = long.MinValue;

    public long Forgettings { get; set; }

    /// <summary>The handles of evicted series.</summary>
    public HashSet<SeriesHandle> Forgotten { get; } = [];

    public int ResolveCount { get; private set; }

    public List<int> AppendedCounts { get; } = [];

    public List<Durability> Waits { get; } = [];

    public Exception? AppendFailure { get; set; }

    /// <summary>New series beyond this number are rejected.</summary>
    public int MaxSeries { get; set; } = int.MaxValue;

    /// <summary>The second namespace, with handles that are valid for this appender.</summary>
    public IAppender TypedAppender => new TypedNamespace(this);

    /// <summary>The strings and exact integers appended, in order of arrival.</summary>
    public List<(LabelSet Labels, long TimestampNs, FieldValue Value)> TypedValues { get; } = [];

    public IReadOnlyList<LabelSet> Series => _series;

    /// <summary>Everything appended, in order of arrival.</summary>
    public IReadOnlyList<(LabelSet Labels, Sample Sample)> Appended => _samples;

    /// <summary>The histograms appended, in order of arrival.</summary>
    public List<(LabelSet Labels, long TimestampNs, NativeHistogram Histogram)> Histograms { get; } = [];

    /// <summary>Everything appended, in order of series creation, then of arrival: <c>m{a="1"} 2@3</c>.</summary>
    public string[] Samples
    {
        get
        {
            lock (_gate)
            {
                return [.. _samples.Select(s => string.Create(null, $"{s.Labels} {s.Sample.Value:R}@{s.Sample.TimestampNs}"))];
            }
        }
    }

    public bool AreKnown(ReadOnlySpan<SeriesHandle> handles)
    {
        foreach (SeriesHandle handle in handles)
        {
            if (Forgotten.Contains(handle))
            {
                return false;
            }
        }

        return true;
    }

    public SeriesHandle Resolve(ReadOnlySpan<byte> canonicalLabels) => Resolve(canonicalLabels, isTyped: false);

    public bool TryResolve(ReadOnlySpan<byte> canonicalLabels, out SeriesHandle series, [NotNullWhen(false)] out string? refusal)
    {
        bool isAccepted = _series.Count < MaxSeries || _handles.ContainsKey((LabelSet.FromCanonical(canonicalLabels), false));
        (series, refusal) = isAccepted ? (Resolve(canonicalLabels), null) : (default(SeriesHandle), "too many series");
        return isAccepted;
    }

    public void Append(WriteBatch batch)
    {
        lock (_gate)
        {
            if (AppendFailure is not null)
            {
                throw AppendFailure;
            }

            if (keepsSamples)
            {
                AppendedCounts.Add(batch.Count);
                Keep(batch);
            }

            batch.ClearSamples();
        }
    }

    public ValueTask WaitAsync(WriteBatch batch, Durability durability, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            Waits.Add(durability);
        }

        return ValueTask.CompletedTask;
    }

    private SeriesHandle Resolve(ReadOnlySpan<byte> canonicalLabels, bool isTyped)
    {
        Assert.That(CanonicalLabels.IsCanonical(canonicalLabels), Is.True, "labels must be canonical");
        lock (_gate)
        {
            ResolveCount++;
            LabelSet labels = LabelSet.FromCanonical(canonicalLabels);
            if (!_handles.TryGetValue((labels, isTyped), out SeriesHandle handle))
            {
                handle = new SeriesHandle((ushort)(_series.Count % shardCount), new SeriesRef((uint)_series.Count));
                _handles.Add((labels, isTyped), handle);
                _series.Add(labels);
                _isTyped.Add(isTyped);
            }

            return handle;
        }
    }

    private void Keep(WriteBatch batch)
    {
        for (int shard = 0; shard < batch.Shards.Length; shard++)
        {
            ShardColumns columns = batch.Shards[shard];
            for (int i = 0; i < columns.Count; i++)
            {
                int index = (int)columns.Series[i];
                Assert.That(index % shardCount, Is.EqualTo(shard), "a sample must go to its series' shard");
                Assert.That(_isTyped[index], Is.False, "a float must not go to the typed namespace");
                _samples.Add((_series[index], new Sample(columns.TimestampsNs[i], columns.Values[i])));
            }

            KeepHistograms(columns.Histograms);
        }
    }

    private void KeepHistograms(HistogramColumns? columns)
    {
        for (int i = 0; i < (columns?.Count ?? 0); i++)
        {
            int index = (int)columns!.Series[i];
            if (_isTyped[index])
            {
                TypedValues.Add((_series[index], columns.TimestampsNs[i], OpaqueValue.Decode(columns.EncodedAt(i))));
                continue;
            }

            Assert.That(HistogramCodec.TryRead(columns.EncodedAt(i), out NativeHistogram? histogram));
            Histograms.Add((_series[index], columns.TimestampsNs[i], histogram!));
        }
    }

    private sealed class TypedNamespace(FakeAppender engine) : IAppender
    {
        public TenantId Tenant => engine.Tenant;

        public int ShardCount => engine.ShardCount;

        public long OldestAcceptedTimestampNs => engine.OldestAcceptedTimestampNs;

        public SeriesHandle Resolve(ReadOnlySpan<byte> canonicalLabels) => engine.Resolve(canonicalLabels, isTyped: true);

        public void Append(WriteBatch batch) => engine.Append(batch);

        public ValueTask WaitAsync(WriteBatch batch, Durability durability, CancellationToken cancellationToken) =>
            engine.WaitAsync(batch, durability, cancellationToken);
    }
}
