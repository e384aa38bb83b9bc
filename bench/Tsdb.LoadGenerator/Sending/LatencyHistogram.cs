using System.Numerics;

namespace Tsdb.LoadGenerator.Sending;

/// <summary>
/// A latency histogram with a relative bucket width of at most 1/64; exact below 128 µs. Not thread-safe: use one per connection and merge them.
/// </summary>
internal sealed class LatencyHistogram
{
    private const int SubBits = 6; // 64 buckets per power of 2
    private const int SubCount = 1 << SubBits;

    private readonly long[] _counts = new long[(64 - SubBits) * SubCount];

    public long Count { get; private set; }

    public long MaxMicros { get; private set; }

    /// <summary>Records a non-negative duration.</summary>
    public void Add(long micros)
    {
        _counts[Bucket(micros)]++;
        Count++;
        MaxMicros = Math.Max(MaxMicros, micros);
    }

    public void Merge(LatencyHistogram other)
    {
        for (int i = 0; i < _counts.Length; i++)
        {
            _counts[i] += other._counts[i];
        }

        Count += other.Count;
        MaxMicros = Math.Max(MaxMicros, other.MaxMicros);
    }

    /// <summary>Returns a quantile (0 to 1) in microseconds, rounded up to its bucket's upper bound; 0 if the histogram is empty.</summary>
    public long Quantile(double fraction)
    {
        long rank = Math.Max(1, (long)Math.Ceiling(fraction * Count));
        for (int i = 0; i < _counts.Length && Count > 0; i++)
        {
            rank -= _counts[i];
            if (rank <= 0)
            {
                return Math.Min(BucketEnd(i), MaxMicros);
            }
        }

        return MaxMicros;
    }

    // Values below 2 * SubCount have one bucket each. Larger values are bucketed by their SubBits + 1 most significant bits.
    private static int Bucket(long micros)
    {
        int shift = Math.Max(0, BitOperations.Log2((ulong)micros | 1) - SubBits);
        return (shift << SubBits) + (int)(micros >> shift);
    }

    private static long BucketEnd(int bucket)
    {
        int shift = Math.Max(0, (bucket >> SubBits) - 1);
        long top = bucket - (shift << SubBits);
        return ((top + 1) << shift) - 1;
    }
}
