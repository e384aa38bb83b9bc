using System.Buffers;
using Tsdb.Model.Placement;
using Tsdb.Model.Writing;
using Tsdb.Storage;

namespace Tsdb.Cluster.Routing;

/// <summary>The samples of a request that have been appended but not sent. Not thread-safe, but any number of threads may read it.</summary>
internal sealed class PendingWrite : RoutedWrite
{
    private readonly List<RouteGeneration> _generations = []; // keeps the labels readable
    private readonly List<(uint Series, Route Route, long TimestampNs, byte[] Encoded)> _histograms = [];
    private readonly List<(uint Series, Route Route, byte[] Operation)> _operations = [];
    private readonly byte[] _shards = new byte[ShardSet.BitmapBytes];
    private RoutedSample[] _floats = [];
    private int _floatCount;

    /// <summary>The approximate size of what is pending.</summary>
    public long SizeBytes { get; private set; }

    /// <summary>The virtual shards of what is pending.</summary>
    public ShardSet Shards => ShardSet.FromBitmap(_shards);

    /// <summary>The tenants that have appended.</summary>
    public HashSet<TenantStore> Tenants { get; } = [];

    public ReadOnlySpan<RoutedSample> Floats => _floats.AsSpan(0, _floatCount);

    public IReadOnlyList<(uint Series, Route Route, long TimestampNs, byte[] Encoded)> Histograms => _histograms;

    public IReadOnlyList<(uint Series, Route Route, byte[] Operation)> Operations => _operations;

    /// <summary>Copies samples whose slots are series of a table.</summary>
    /// <exception cref="Model.Errors.UnavailableException">A series was resolved too long ago.</exception>
    public void Add(ShardColumns samples, RouteTable table)
    {
        Span<RoutedSample> added = Reserve(samples.Count);
        ReadOnlySpan<uint> series = samples.Series;
        ReadOnlySpan<long> timestampsNs = samples.TimestampsNs;
        ReadOnlySpan<double> values = samples.Values;
        RouteGeneration? generation = null;
        for (int i = 0; i < added.Length; i++)
        {
            added[i] = new RoutedSample(RouteOf(series[i], table, ref generation), timestampsNs[i], values[i], series[i]);
        }

        _floatCount += added.Length;
        SizeBytes += added.Length * RoutedSample.SizeBytes;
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

    /// <summary>Returns the labels of a pending series.</summary>
    /// <param name="series">The series.</param>
    /// <param name="scratch">Is overwritten, and holds the result.</param>
    public ReadOnlySpan<byte> LabelsOf(uint series, ArrayBufferWriter<byte> scratch)
    {
        scratch.ResetWrittenCount();
        GenerationOf(series).CopyLabels(series, scratch);
        return scratch.WrittenSpan;
    }

    /// <summary>Records the slot that an owner has reported for a pending series.</summary>
    public void Remember(uint series, KnownOwner owner, uint slot)
    {
        RouteGeneration generation = GenerationOf(series);
        generation[series] = generation[series].At(owner, slot);
    }

    /// <summary>Drops what is pending, and keeps what the owners have reported.</summary>
    public void Clear()
    {
        ArrayPool<RoutedSample>.Shared.Return(_floats);
        (_floats, _floatCount, SizeBytes) = ([], 0, 0);
        _histograms.Clear();
        _operations.Clear();
        _generations.Clear();
        Tenants.Clear();
        Array.Clear(_shards);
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

    private Route RouteOf(uint series, RouteTable table, ref RouteGeneration? generation)
    {
        if (generation is null || !generation.Contains(series))
        {
            generation = table.GenerationOf(series);
            if (!_generations.Contains(generation))
            {
                _generations.Add(generation);
            }
        }

        Route route = generation[series];
        _shards[route.Shard.Value / 8] |= (byte)(1 << (route.Shard.Value % 8));
        return route;
    }

    private Span<RoutedSample> Reserve(int count)
    {
        if (_floats.Length - _floatCount < count)
        {
            RoutedSample[] larger = ArrayPool<RoutedSample>.Shared.Rent(_floatCount + count);
            Floats.CopyTo(larger);
            ArrayPool<RoutedSample>.Shared.Return(_floats);
            _floats = larger;
        }

        return _floats.AsSpan(_floatCount, count);
    }
}
