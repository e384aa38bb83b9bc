using Tsdb.Ingest.Writing;
using Tsdb.Model.Histograms;

namespace Tsdb.Ingest.Otlp;

/// <summary>Builds the spans of one side of a native histogram from the nonempty buckets and the short gaps between them. Not thread-safe; reused.</summary>
internal sealed class BucketLayout
{
    /// <summary>The maximum total of spans, buckets and bounds. At 10 bytes each, the histogram fits the engine's size limit.</summary>
    public const int MaxParts = SeriesLimits.MaxHistogramBuckets;

    /// <summary>The longest run of empty buckets that is smaller as zeros than as a gap between spans.</summary>
    private const long MaxGap = 2;

    private readonly List<HistogramSpan> _spans = [];
    private readonly List<ulong> _counts = [];
    private long _last;

    /// <summary>The spans; a copy.</summary>
    public HistogramSpan[] Spans => [.. _spans];

    /// <summary>A copy of the bucket counts.</summary>
    public ulong[] Counts => [.. _counts];

    /// <summary>How many spans and buckets there are.</summary>
    public int PartCount => _spans.Count + _counts.Count;

    /// <summary>The sum of the bucket counts.</summary>
    public ulong Total { get; private set; }

    public void Clear()
    {
        _spans.Clear();
        _counts.Clear();
        Total = 0;
    }

    /// <summary>Adds to a bucket.</summary>
    /// <param name="index">The bucket index; must fit in 32 bits and not decrease between calls.</param>
    /// <param name="count">The count to add.</param>
    public void Add(long index, ulong count)
    {
        if (count == 0)
        {
            return;
        }

        Total += count;
        if (PartCount > MaxParts)
        {
            return; // the histogram will be rejected
        }

        if (_counts.Count > 0 && index == _last)
        {
            _counts[^1] += count;
            return;
        }

        long gap = _counts.Count == 0 ? index : index - _last - 1;
        if (_counts.Count > 0 && gap <= MaxGap)
        {
            _counts.AddRange(Enumerable.Repeat(0UL, (int)gap));
            _spans[^1] = _spans[^1] with { Length = _spans[^1].Length + (uint)gap + 1 };
        }
        else
        {
            _spans.Add(new HistogramSpan((int)gap, 1));
        }

        _counts.Add(count);
        _last = index;
    }
}
