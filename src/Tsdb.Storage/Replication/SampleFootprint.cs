using Tsdb.Model.Labels;
using Tsdb.Model.Time;

namespace Tsdb.Storage.Replication;

/// <summary>Summarizes samples as a few ranges that cover them all. Not thread-safe.</summary>
/// <remarks>Samples are grouped by time, and selected by the labels that a group shares, so a backfill does not widen the live range.</remarks>
/// <param name="maxValues">The most values by which a label still selects.</param>
internal sealed class SampleFootprint(int maxValues)
{
    /// <summary>Each range costs a selection, and perhaps a request and a tombstone.</summary>
    public const int MaxRanges = 64;

    private const int MaxBuckets = 4096; // beyond that they get wider

    private readonly Dictionary<LabelSet, SeriesCover> _lastCovers = new(ReferenceEqualityComparer.Instance); // saves comparing labels for each sample
    private Dictionary<long, Bucket> _buckets = [];
    private long _bucketNs = 60 * Timestamps.NsPerSecond;

    public void Add(LabelSet series, long timeNs)
    {
        long key = timeNs / _bucketNs;
        if (!_buckets.TryGetValue(key, out Bucket? bucket))
        {
            // Adjacent buckets are joined in the end, so they can share a cover.
            SeriesCover? adjacent = (_buckets.GetValueOrDefault(key - 1) ?? _buckets.GetValueOrDefault(key + 1))?.Series;
            _buckets[key] = bucket = new Bucket { Series = adjacent ?? SeriesCover.Of(series), Range = TimeRange.None };
        }

        bucket.Range = bucket.Range.Hull(new TimeRange(timeNs, timeNs));
        if (_lastCovers.GetValueOrDefault(series) != bucket.Series)
        {
            bucket.Series = bucket.Series.Includes(series) ? bucket.Series : bucket.Series.Union(SeriesCover.Of(series), maxValues);
            _lastCovers[series] = bucket.Series;
        }

        if (_buckets.Count > MaxBuckets)
        {
            Widen();
        }
    }

    /// <summary>Returns sorted, disjoint ranges. Adjacent buckets form one.</summary>
    public List<CoveredRange> ToRanges()
    {
        var ranges = new List<CoveredRange>();
        foreach ((long key, Bucket bucket) in _buckets.OrderBy(entry => entry.Key))
        {
            var range = new CoveredRange(bucket.Series, bucket.Range);
            if (_buckets.ContainsKey(key - 1))
            {
                ranges[^1] = ranges[^1].Union(range, maxValues);
            }
            else
            {
                ranges.Add(range);
            }
        }

        CoveredRange.Shorten(ranges, MaxRanges, maxValues);
        return ranges;
    }

    private void Widen()
    {
        const int factor = 8;
        _bucketNs *= factor;
        _buckets = _buckets.GroupBy(entry => entry.Key / factor, entry => entry.Value).ToDictionary(
            group => group.Key,
            group => group.Aggregate((a, b) => new Bucket { Series = a.Series.Union(b.Series, maxValues), Range = a.Range.Hull(b.Range) }));
    }

    private sealed class Bucket
    {
        public required SeriesCover Series { get; set; }

        public required TimeRange Range { get; set; }
    }
}
