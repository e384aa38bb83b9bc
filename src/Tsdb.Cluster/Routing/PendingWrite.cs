using System.Buffers;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Tsdb.Model.Placement;
using Tsdb.Model.Schema;
using Tsdb.Model.Writing;
using Tsdb.Storage;
using Tsdb.Storage.Postings;

namespace Tsdb.Cluster.Routing;

/// <summary>The samples of a request that have been appended but not sent. Not thread-safe, but any number of threads may read it.</summary>
/// <remarks>
/// They are kept in buckets of consecutive virtual shards, in which the values of a row are adjacent. Groups own runs of shards, so each reads little more
/// than its own samples.
/// </remarks>
internal sealed class PendingWrite : RoutedWrite
{
    /// <summary>The number of buckets. Each has the shards of one word of a <see cref="ShardSet"/>.</summary>
    public const int BucketCount = VirtualShard.Count / ShardsPerBucket;

    private const int ShardsPerBucket = 64;
    private const int MinBucketLength = 256;

    private readonly List<RouteGeneration> _generations = []; // keeps the labels readable
    private readonly List<byte[]> _opaque = [];
    private readonly List<(uint Series, Route Route, byte[] Operation)> _operations = [];
    private readonly List<(Route Route, SyntheticSample Sample, double Value, byte[] Histogram)> _synthetic = [];
    private readonly ulong[] _shards = new ulong[BucketCount];
    private readonly Bucket[] _buckets = new Bucket[BucketCount];
    private ulong _routeBits; // of all routes

    /// <summary>The approximate size of what is pending.</summary>
    public long SizeBytes { get; private set; }

    /// <summary>The virtual shards of what is pending.</summary>
    public ShardSet Shards => ShardSet.FromBitmap(MemoryMarshal.AsBytes(_shards.AsSpan()));

    /// <summary>The tenants that have appended.</summary>
    public HashSet<TenantStore> Tenants { get; } = [];

    /// <summary>The rows that have a rule, in order. They are sent after the samples.</summary>
    public List<PendingRows> Rows { get; } = [];

    /// <summary>True if the placement decides the virtual shard of any of its series.</summary>
    public bool FollowsRows => new Route(_routeBits).FollowsRow;

    public IReadOnlyList<(uint Series, Route Route, byte[] Operation)> Operations => _operations;

    public IReadOnlyList<(Route Route, SyntheticSample Sample, double Value, byte[] Histogram)> Synthetic => _synthetic;

    public ReadOnlySpan<RoutedSample> SamplesIn(int bucket) => _buckets[bucket].Samples.AsSpan(0, _buckets[bucket].Count);

    /// <summary>Returns the value of a sample that is no float.</summary>
    public byte[] OpaqueOf(in RoutedSample sample) => _opaque[sample.Opaque - 1];

    /// <summary>Copies samples whose slots are series of a table.</summary>
    /// <exception cref="Model.Errors.UnavailableException">A series was resolved too long ago.</exception>
    public void Add(ShardColumns samples, RouteTable table)
    {
        if (samples.Synthetic.Count > 0)
        {
            TakeSynthetic(samples, table);
        }

        int added = 0;
        RouteGeneration? generation = null;
        for (int i = 0; samples.Histograms is { } opaque && i < opaque.Count; i++)
        {
            added = AddFloats(samples, added, end: i < samples.FloatsBeforeOpaque.Count ? samples.FloatsBeforeOpaque[i] : samples.Count, table);
            Add(new RoutedSample(RouteOf(opaque.Series[i], table, ref generation), opaque.TimestampsNs[i], 0, opaque.Series[i]), opaque.EncodedAt(i).ToArray());
        }

        AddFloats(samples, added, samples.Count, table);
    }

    /// <summary>Adds a sample of a series whose labels it has.</summary>
    /// <param name="sample">The sample.</param>
    /// <param name="opaque">Its value; null for a float.</param>
    public void Add(RoutedSample sample, byte[]? opaque)
    {
        if (opaque is not null)
        {
            _opaque.Add(opaque);
        }

        Include(sample.Route);
        _buckets[sample.Route.Shard.Value / ShardsPerBucket].Add(sample with { Opaque = opaque is null ? 0 : _opaque.Count });
        SizeBytes += RoutedSample.SizeBytes + (opaque?.Length ?? 0);
    }

    /// <summary>Adds a deferred operation.</summary>
    public void Add(uint series, byte[] operation, RouteTable table)
    {
        RouteGeneration? generation = null;
        _operations.Add((series, RouteOf(series, table, ref generation), operation));
        SizeBytes += operation.Length;
    }

    /// <summary>Returns a write that has the same tenants and labels, and no samples.</summary>
    /// <param name="keepsOthers">True to give it the synthetic samples and the operations.</param>
    /// <param name="place">Returns the route that their series has there.</param>
    public PendingWrite WithoutSamples(bool keepsOthers, Func<uint, Route, Route> place)
    {
        var copy = new PendingWrite { IsNeverRetried = IsNeverRetried };
        copy.Tenants.UnionWith(Tenants);
        copy._generations.AddRange(_generations);
        copy._synthetic.AddRange(keepsOthers ? _synthetic.Select(one => one with { Route = place(one.Sample.Slot, one.Route) }) : []);
        copy._operations.AddRange(keepsOthers ? _operations.Select(one => one with { Route = place(one.Series, one.Route) }) : []);
        copy._synthetic.ForEach(one => copy.Include(one.Route));
        copy._operations.ForEach(one => copy.Include(one.Route));
        return copy;
    }

    /// <summary>Returns the series of a pending float's colocated copy, whose labels it then has too.</summary>
    public (uint Series, Route Route) ColocatedCopyOf(uint series, RouteTable table)
    {
        uint copy = GenerationOf(series).ColocatedCopyOf(series, table);
        RouteGeneration generation = table.GenerationOf(copy);
        Keep(generation);
        return (copy, generation[copy]);
    }

    /// <summary>Returns the route of a series, whose labels it then has.</summary>
    /// <param name="series">The series.</param>
    /// <param name="table">Its table.</param>
    /// <param name="generation">That of the call before; null for the first.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public Route RouteOf(uint series, RouteTable table, ref RouteGeneration? generation)
    {
        if (generation is null || !generation.Contains(series))
        {
            Keep(generation = table.GenerationOf(series));
        }

        Route route = generation[series];
        Include(route);
        return route;
    }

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
        for (int bucket = 0; bucket < BucketCount; bucket++)
        {
            foreach (RoutedSample sample in SamplesIn(bucket))
            {
                RejectedFloats += sample.IsFloat && shards.Contains(sample.Route.Shard) ? 1 : 0;
                RejectedHistograms += IsSentOpaque(sample) && shards.Contains(sample.Route.Shard) ? 1 : 0;
            }
        }
    }

    /// <summary>Drops what is pending, and keeps what the owners have reported.</summary>
    public void Clear()
    {
        foreach (ref Bucket bucket in _buckets.AsSpan())
        {
            bucket.Clear();
        }

        (SizeBytes, _routeBits) = (0, 0);
        _opaque.Clear();
        _operations.Clear();
        _synthetic.Clear();
        _generations.Clear();
        Tenants.Clear();
        Array.Clear(_shards);
    }

    // No client has sent a colocated copy.
    private bool IsSentOpaque(in RoutedSample sample) => !sample.IsFloat
        && !(OpaqueValue.IsInteger(OpaqueOf(sample)) && SeriesNamespace.IsColocated(LabelsOf(sample.Series, new ArrayBufferWriter<byte>())));

    // Returns the end.
    private int AddFloats(ShardColumns samples, int start, int end, RouteTable table)
    {
        ReadOnlySpan<uint> series = samples.Series[start..end];
        ReadOnlySpan<long> timestampsNs = samples.TimestampsNs[start..end];
        ReadOnlySpan<double> values = samples.Values[start..end];
        RouteGeneration? generation = null;
        for (int i = 0; i < series.Length; i++)
        {
            Route route = RouteOf(series[i], table, ref generation);
            _buckets[route.Shard.Value / ShardsPerBucket].Add(new RoutedSample(route, timestampsNs[i], values[i], series[i]));
        }

        SizeBytes += series.Length * RoutedSample.SizeBytes;
        return end;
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

    private void Include(Route route)
    {
        _shards[route.Shard.Value / ShardsPerBucket] |= 1UL << route.Shard.Value;
        _routeBits |= route.Bits;
    }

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
