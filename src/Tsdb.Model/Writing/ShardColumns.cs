using System.Runtime.CompilerServices;
using Tsdb.Model.Placement;

namespace Tsdb.Model.Writing;

/// <summary>One shard's part of a batch, as equal-length columns with floats and histograms stored separately. Not thread-safe.</summary>
internal sealed class ShardColumns
{
    private const int FirstCapacity = 1024;
    private const int MaxCapacityKept = 8 << 10;

    private uint[] _series = new uint[FirstCapacity];
    private long[] _timestampsNs = new long[FirstCapacity];
    private double[] _values = new double[FirstCapacity];

    /// <summary>The number of float samples.</summary>
    public int Count { get; private set; }

    /// <summary>The histogram samples. Allocated on first use, so that float-only batches avoid the cost.</summary>
    public HistogramColumns? Histograms { get; private set; }

    /// <summary>True when there is no sample of either kind.</summary>
    public bool IsEmpty => Count == 0 && (Histograms is null || Histograms.Count == 0);

    /// <summary>The slot of each float sample's series (a <see cref="SeriesRef"/> each).</summary>
    public ReadOnlySpan<uint> Series => _series.AsSpan(0, Count);

    /// <summary>Each float sample's timestamp in nanoseconds.</summary>
    public ReadOnlySpan<long> TimestampsNs => _timestampsNs.AsSpan(0, Count);

    /// <summary>Each float sample's value.</summary>
    public ReadOnlySpan<double> Values => _values.AsSpan(0, Count);

    /// <summary>The WAL position at the end of the appended samples, or 0 if there are none. For engine use only.</summary>
    public long LogPosition { get; set; }

    /// <summary>For each opaque value, the number of floats that were added before it. Empty once synthetic samples have been removed.</summary>
    internal List<int> FloatsBeforeOpaque { get; } = [];

    /// <summary>The samples in the columns that no client sent, in the order in which they were added.</summary>
    internal List<SyntheticSample> Synthetic { get; private set; } = [];

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal void Add(SeriesRef series, long timestampNs, double value)
    {
        int at = Count;
        if (at == _series.Length)
        {
            Grow(at + 1);
        }

        _series[at] = series.Value;
        _timestampsNs[at] = timestampNs;
        _values[at] = value;
        Count = at + 1;
    }

    internal void Add(ReadOnlySpan<SeriesHandle> series, long timestampNs, ReadOnlySpan<double> values)
    {
        int count = Count + series.Length;
        if (count > _series.Length)
        {
            Grow(count);
        }

        Span<uint> slots = _series.AsSpan(Count, series.Length);
        for (int i = 0; i < slots.Length; i++)
        {
            slots[i] = series[i].Series.Value;
        }

        _timestampsNs.AsSpan(Count, series.Length).Fill(timestampNs);
        values.CopyTo(_values.AsSpan(Count));
        Count = count;
    }

    internal HistogramColumns WithOpaque() => Histograms ??= new HistogramColumns();

    /// <summary>Removes some of the synthetic samples from the columns. Nothing changes if the predicate throws.</summary>
    internal void RemoveSynthetic(Func<SyntheticSample, bool> isRemoved)
    {
        (List<int> floats, List<int> histograms, List<SyntheticSample> kept) = ([], [], []);
        foreach (SyntheticSample sample in Synthetic)
        {
            List<int> removed = sample.IsHistogram ? histograms : floats;
            if (isRemoved(sample))
            {
                removed.Add(sample.Index);
            }
            else
            {
                kept.Add(sample with { Index = sample.Index - removed.Count });
            }
        }

        for (int i = 0; i < floats.Count; i++)
        {
            (int from, int to) = (floats[i] + 1, floats[i] - i);
            int length = (i + 1 < floats.Count ? floats[i + 1] : Count) - from;
            Array.Copy(_series, from, _series, to, length);
            Array.Copy(_timestampsNs, from, _timestampsNs, to, length);
            Array.Copy(_values, from, _values, to, length);
        }

        Count -= floats.Count;
        Histograms = histograms.Count == 0 ? Histograms : Histograms!.Without(histograms);
        Synthetic = kept;
        FloatsBeforeOpaque.Clear();
    }

    internal void Clear()
    {
        Synthetic.Clear();
        FloatsBeforeOpaque.Clear();
        Count = 0;
        Histograms?.Clear();
    }

    internal void Trim()
    {
        if (_series.Length > MaxCapacityKept)
        {
            _series = new uint[FirstCapacity];
            _timestampsNs = new long[FirstCapacity];
            _values = new double[FirstCapacity];
        }
    }

    // Grow aggressively, because each step leaves garbage arrays. Untouched pages use no physical memory.
    private void Grow(int minCapacity)
    {
        int capacity = Math.Max(_series.Length * (_series.Length <= MaxCapacityKept ? 8 : 2), minCapacity);
        (_series, _timestampsNs, _values) = (Larger(_series, capacity), Larger(_timestampsNs, capacity), Larger(_values, capacity));
    }

    private static T[] Larger<T>(T[] column, int capacity)
    {
        T[] larger = GC.AllocateUninitializedArray<T>(capacity);
        column.AsSpan().CopyTo(larger);
        return larger;
    }
}
