namespace Tsdb.LoadGenerator.Preparing;

/// <summary>A native histogram that simulates a latency metric: 30 buckets, 3 of which grow with each field of a line.</summary>
/// <remarks>
/// Wire format (remote write Histogram): { 1: count, 3: sum, 4: schema, 5: zero threshold, 6: zero count, 11: BucketSpan { 1: offset, 2: length }, 12: packed
/// deltas, 15: timestamp ms }.
/// </remarks>
internal sealed class SyntheticHistogram
{
    private const int BucketsPerField = 3;
    private const int Schema = 3; // 8 buckets per power of 2
    private const int FirstBucket = -40;

    private readonly ProtobufBuffer _span = new();
    private readonly ProtobufBuffer _deltas = new();
    private long[] _counts = [];
    private double _sum;

    /// <summary>Adds a line's fields to the bucket counts and encodes the histogram into an empty buffer.</summary>
    public void Write(IEnumerable<double> fields, long timestampMs, ProtobufBuffer histogram)
    {
        long[] growth = [.. fields.SelectMany(value => Enumerable.Range(1, BucketsPerField).Select(share => (long)value / share))];
        Array.Resize(ref _counts, growth.Length);
        for (int i = 0; i < growth.Length; i++)
        {
            _counts[i] += growth[i];
            _sum += growth[i] * Math.Pow(2, (FirstBucket + i) / 8.0);
        }

        _span.Clear();
        AppendNumber(_span, 1, ZigZag(FirstBucket));
        AppendNumber(_span, 2, (ulong)_counts.Length);
        _deltas.Clear();
        long before = 0;
        foreach (long count in _counts)
        {
            _deltas.AppendVarint(ZigZag(count - before));
            before = count;
        }

        AppendNumber(histogram, 1, (ulong)_counts.Sum());
        histogram.AppendByte((3 << 3) | 1);
        histogram.AppendDouble(_sum);
        AppendNumber(histogram, 4, ZigZag(Schema));
        AppendNumber(histogram, 6, 0);
        histogram.AppendNested((11 << 3) | 2, _span.Written);
        histogram.AppendNested((12 << 3) | 2, _deltas.Written);
        AppendNumber(histogram, 15, (ulong)timestampMs);
    }

    private static void AppendNumber(ProtobufBuffer message, int field, ulong number)
    {
        message.AppendByte((byte)(field << 3));
        message.AppendVarint(number);
    }

    private static ulong ZigZag(long number) => (ulong)((number << 1) ^ (number >> 63));
}
