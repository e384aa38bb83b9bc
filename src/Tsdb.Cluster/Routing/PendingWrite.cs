using System.Buffers;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Tsdb.Model.Placement;
using Tsdb.Model.Schema;
using Tsdb.Model.Writing;
using Tsdb.Storage;

namespace Tsdb.Cluster.Routing;

/// <summary>The samples of a request that have been appended but not sent. Not thread-safe, but any number of threads may read it.</summary>
/// <remarks>Floats are kept in buckets of consecutive virtual shards. Groups own runs of shards, so each reads little more than its own samples.</remarks>
internal sealed class PendingWrite : RoutedWrite
{
    /// <summary>The number of buckets. Each has the shards of one word of a <see cref="ShardSet"/>.</summary>
    public const int BucketCount = VirtualShard.Count / ShardsPerBucket;

    private const int ShardsPerBucket = 64;
    private const int MinBucketLength = 256;

    private readonly List<RouteGeneration> _generations = []; // keeps the labels readable
    private readonly List<(uint Series, Route Route, long TimestampNs, byte[] Encoded)> _histograms = [];
    private readonly List<(uint Series, Route Route, byte[] Operation)> _operations = [];
    private readonly List<(Route Route, SyntheticSample Sample, double Value, byte[] Histogram)> _synthetic = [];
    private readonly ulong[] _shards = new ulong[BucketCount];
    private readonly Bucket[] _floats = new Bucket[BucketCount];
    private Dictionary<(uint Series, long TimestampNs, double Value), (uint Series, Route Route, byte[] Encoded)>? _colocated; // by their floats

    /// <summary>The approximate size of what is pending.</summary>
    public long SizeBytes { get; private set; }

    /// <summary>The virtual shards of what is pending.</summary>
    public ShardSet Shards => ShardSet.FromBitmap(MemoryMarshal.AsBytes(_shards.AsSpan()));

    /// <summary>The tenants that have appended.</summary>
    public HashSet<TenantStore> Tenants { get; } = [];

    /// <summary>True if it has the exact copy of a wide integer.</summary>
    public bool HasExactCopies => _histograms.Exists(sample => OpaqueValue.IsInteger(sample.Encoded));

    /// <summary>True if <see cref="ColocatedCopyOf"/> can return a copy.</summary>
    public bool HasColocatedCopies => _colocated is not null;

    public IReadOnlyList<(uint Series, Route Route, long TimestampNs, byte[] Encoded)> Histograms => _histograms;

    public IReadOnlyList<(uint Series, Route Route, byte[] Operation)> Operations => _operations;

    public IReadOnlyList<(Route Route, SyntheticSample Sample, double Value, byte[] Histogram)> Synthetic => _synthetic;

    public ReadOnlySpan<RoutedSample> FloatsIn(int bucket) => _floats[bucket].Samples.AsSpan(0, _floats[bucket].Count);

    /// <summary>Copies samples whose slots are series of a table.</summary>
    /// <exception cref="Model.Errors.UnavailableException">A series was resolved too long ago.</exception>
    public void Add(ShardColumns samples, RouteTable table)
    {
        if (samples.Synthetic.Count > 0)
        {
            TakeSynthetic(samples, table);
        }

        ReadOnlySpan<uint> series = samples.Series;
        ReadOnlySpan<long> timestampsNs = samples.TimestampsNs;
        ReadOnlySpan<double> values = samples.Values;
        RouteGeneration? generation = null;
        for (int i = 0; i < series.Length; i++)
        {
            Route route = RouteOf(series[i], table, ref generation);
            _floats[route.Shard.Value / ShardsPerBucket].Add(new RoutedSample(route, timestampsNs[i], values[i], series[i]));
        }

        SizeBytes += series.Length * RoutedSample.SizeBytes;
        for (int i = 0; samples.Histograms is { } histograms && i < histograms.Count; i++)
        {
            uint slot = histograms.Series[i];
            _histograms.Add((slot, RouteOf(slot, table, ref generation), histograms.TimestampsNs[i], histograms.EncodedAt(i).ToArray()));
            SizeBytes += RoutedSample.SizeBytes + histograms.EncodedAt(i).Length;
        }
    }

    /// <summary>Adds a deferred operation.</summary>
    public void Add(uint series, byte[] operation, RouteTable table)
    {
        RouteGeneration? generation = null;
        _operations.Add((series, RouteOf(series, table, ref generation), operation));
        SizeBytes += operation.Length;
    }

    /// <summary>Gives the floats of wide integers their colocated copies, and moves their other exact copies to a write of their own.</summary>
    /// <remarks>The strings go with them, since a string and an integer can overwrite each other.</remarks>
    public PendingWrite TakeExactCopies(RouteTable table)
    {
        var copies = new PendingWrite();
        copies.Tenants.UnionWith(Tenants);
        copies._generations.AddRange(_generations);
        copies._histograms.AddRange(_histograms.Where(sample => OpaqueValue.IsFieldValue(sample.Encoded)));
        copies._histograms.ForEach(sample => copies.Include(sample.Route));
        _histograms.RemoveAll(sample => OpaqueValue.IsFieldValue(sample.Encoded));

        RouteGeneration? generation = null;
        foreach ((RoutedSample number, byte[] exact) in WideIntegers.Pair(this, copies))
        {
            uint series = GenerationOf(number.Series).ColocatedCopyOf(number.Series, table);
            (_colocated ??= [])[(number.Series, number.TimestampNs, number.Value)] = (series, RouteOf(series, table, ref generation), exact);
        }

        return copies;
    }

    /// <summary>Returns the colocated copy of a float; null if it has none.</summary>
    public (uint Series, Route Route, byte[] Encoded)? ColocatedCopyOf(in RoutedSample number) =>
        _colocated is not null && _colocated.TryGetValue((number.Series, number.TimestampNs, number.Value), out var copy) ? copy : null;

    /// <summary>Returns the labels of a pending series.</summary>
    /// <param name="series">The series.</param>
    /// <param name="scratch">Is overwritten, and holds the result.</param>
    public ReadOnlySpan<byte> LabelsOf(uint series, ArrayBufferWriter<byte> scratch)
    {
        scratch.ResetWrittenCount();
        GenerationOf(series).CopyLabels(series, scratch);
        return scratch.WrittenSpan;
    }

    /// <summary>Returns the <see cref="SeriesPriority"/> of each of some pending series; empty if all are ordinary.</summary>
    public byte[] PrioritiesOf(uint[] series)
    {
        byte[]? priorities = null;
        for (int i = 0; i < series.Length; i++)
        {
            if (GenerationOf(series[i]).PriorityOf(series[i]) is not SeriesPriority.Ordinary and var priority)
            {
                (priorities ??= new byte[series.Length])[i] = (byte)priority;
            }
        }

        return priorities ?? [];
    }

    /// <summary>Records the slot that an owner has reported for a pending series.</summary>
    public void Remember(uint series, KnownOwner owner, int? writer, uint slot)
    {
        RouteGeneration generation = GenerationOf(series);
        generation[series] = generation[series].At(owner, writer, slot);
    }

    /// <summary>Counts the pending samples of some virtual shards as rejected.</summary>
    public void Reject(ShardSet shards)
    {
        RejectedFloats += _synthetic.Count(one => !one.Sample.IsHistogram && shards.Contains(one.Route.Shard));
        RejectedHistograms += _synthetic.Count(one => one.Sample.IsHistogram && shards.Contains(one.Route.Shard));
        RejectedHistograms += _histograms.Count(histogram => shards.Contains(histogram.Route.Shard));
        for (int bucket = 0; bucket < BucketCount; bucket++)
        {
            foreach (RoutedSample sample in FloatsIn(bucket))
            {
                RejectedFloats += shards.Contains(sample.Route.Shard) ? 1 : 0;
            }
        }
    }

    /// <summary>Drops what is pending, and keeps what the owners have reported.</summary>
    public void Clear()
    {
        foreach (ref Bucket bucket in _floats.AsSpan())
        {
            bucket.Clear();
        }

        (SizeBytes, _colocated) = (0, null);
        _histograms.Clear();
        _operations.Clear();
        _synthetic.Clear();
        _generations.Clear();
        Tenants.Clear();
        Array.Clear(_shards);
    }

    private void TakeSynthetic(ShardColumns samples, RouteTable table)
    {
        RouteGeneration? generation = null;
        foreach (SyntheticSample sample in samples.Synthetic)
        {
            byte[] histogram = sample.IsHistogram ? samples.Histograms!.EncodedAt(sample.Index).ToArray() : [];
            _synthetic.Add((RouteOf(sample.Slot, table, ref generation), sample, sample.IsHistogram ? 0 : samples.Values[sample.Index], histogram));
            SizeBytes += RoutedSample.SizeBytes + histogram.Length;
        }

        samples.RemoveSynthetic(static _ => true);
    }

    private RouteGeneration GenerationOf(uint series)
    {
        int index = 0;
        while (!_generations[index].Contains(series))
        {
            index++;
        }

        return _generations[index];
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private Route RouteOf(uint series, RouteTable table, ref RouteGeneration? generation)
    {
        if (generation is null || !generation.Contains(series))
        {
            Keep(generation = table.GenerationOf(series));
        }

        Route route = generation[series];
        Include(route);
        return route;
    }

    private void Include(Route route) => _shards[route.Shard.Value / ShardsPerBucket] |= 1UL << route.Shard.Value;

    private void Keep(RouteGeneration generation)
    {
        if (!_generations.Contains(generation))
        {
            _generations.Add(generation);
        }
    }

    private struct Bucket
    {
        public RoutedSample[]? Samples; // pooled
        public int Count;

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public void Add(RoutedSample sample)
        {
            if (Samples is null || Samples.Length == Count)
            {
                Grow();
            }

            Samples![Count++] = sample;
        }

        public void Clear()
        {
            if (Samples is not null)
            {
                ArrayPool<RoutedSample>.Shared.Return(Samples);
            }

            this = default;
        }

        private void Grow()
        {
            var larger = new Bucket { Samples = ArrayPool<RoutedSample>.Shared.Rent(Math.Max(MinBucketLength, 2 * Count)), Count = Count };
            Samples.AsSpan(0, Count).CopyTo(larger.Samples);
            Clear();
            this = larger;
        }
    }
}
