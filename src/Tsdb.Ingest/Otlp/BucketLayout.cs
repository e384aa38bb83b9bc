using Tsdb.Ingest.Writing;
using Tsdb.Model.Histograms;

namespace Tsdb.Ingest.Otlp;

/// <summary>Lays out the buckets of one side of a native histogram: those that count something, and short gaps between. Not thread-safe; reused.</summary>
internal sealed class BucketLayout
{
    /// <summary>Spans, buckets and bounds a histogram may have in all: ten bytes each, it then fits what the engine stores as one.</summary>
    public const int MaxParts = SeriesLimits.MaxHistogramBuckets;

    /// <summary>Empty buckets in a row that take less room as zeros than as the gap between two spans.</summary>
    private const long LongestGap = 2;

    private readonly List<HistogramSpan> _spans = [];
    private readonly List<ulong> _counts = [];
    private long _last;

    /// <summary>The spans; a copy.</summary>
    public HistogramSpan[] Spans => [.. _spans];

    /// <summary>What each bucket of the spans counts; a copy.</summary>
    public ulong[] Counts => [.. _counts];

    /// <summary>How many spans and buckets there are.</summary>
    public int PartCount => _spans.Count + _counts.Count;

    /// <summary>What all of them count.</summary>
    public ulong Total { get; private set; }

    /// <summary>Forgets all buckets.</summary>
    public void Clear()
    {
        _spans.Clear();
        _counts.Clear();
        Total = 0;
    }

    /// <summary>Adds to a bucket.</summary>
    /// <param name="index">Its index, within 32 bits; not before that of the call before.</param>
    /// <param name="count">What it counts.</param>
    public void Add(long index, ulong count)
    {
        if (count == 0)
        {
            return;
        }

        Total += count;
        if (PartCount > MaxParts)
        {
            return; // the histogram will be refused
        }

        if (_counts.Count > 0 && index == _last)
        {
            _counts[^1] += count;
            return;
        }

        long gap = _counts.Count == 0 ? index : index - _last - 1;
        if (_counts.Count > 0 && gap <= LongestGap)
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
