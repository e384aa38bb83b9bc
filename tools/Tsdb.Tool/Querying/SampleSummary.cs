namespace Tsdb.Tool.Querying;

/// <summary>Sums up the values of one series in bounded memory.</summary>
internal sealed class SampleSummary
{
    private const int MaxBuckets = 1 << 14; // more than the steps of a range query, by default

    private readonly List<(double Sum, long Count)> _buckets = []; // of the finite values
    private long _valuesPerBucket = 1;

    public long Count { get; private set; }

    /// <summary>The least value; NaN only if all are.</summary>
    public double Min { get; private set; } = double.NaN;

    /// <summary>The greatest value; NaN only if all are.</summary>
    public double Max { get; private set; } = double.NaN;

    public void Add(double value)
    {
        (Min, Max) = (double.MinNumber(Min, value), double.MaxNumber(Max, value));
        if (Count == MaxBuckets * _valuesPerBucket)
        {
            (double, long)[] merged = [.. _buckets.Chunk(2).Select(pair => (pair[0].Sum + pair[1].Sum, pair[0].Count + pair[1].Count))];
            _buckets.Clear();
            _buckets.AddRange(merged);
            _valuesPerBucket *= 2;
        }

        if (Count++ % _valuesPerBucket == 0)
        {
            _buckets.Add(default);
        }

        if (double.IsFinite(value))
        {
            _buckets[^1] = (_buckets[^1].Sum + value, _buckets[^1].Count + 1);
        }
    }

    /// <summary>Returns the values as a <see cref="Sparkline"/>.</summary>
    public string Draw() => Sparkline.Of(_buckets.ConvertAll(bucket => bucket.Sum / bucket.Count));
}
