using System.Buffers;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Deletion;

/// <summary>
/// Finds the matching series of a shard in two phases: a scan concurrent with writes, then a check of only the series added since, under the shard lock.
/// </summary>
/// <remarks>A series that several selectors match is listed once, because the writes of all tenants wait while the list is deleted.</remarks>
internal sealed class HeadMatches
{
    private readonly IReadOnlyList<LabelMatcher>[] _selectors;
    private readonly ShardSet? _shards;
    private readonly PostingBuffer _slots = new();
    private readonly uint _limit; // slots from here on were not scanned

    /// <summary>Runs the first phase.</summary>
    public HeadMatches(SeriesTable series, IReadOnlyList<LabelMatcher>[] selectors, ShardSet? shards, CancellationToken cancellationToken)
    {
        _selectors = selectors;
        _shards = shards;
        _limit = series.SeriesLimit;
        var matches = new PostingBuffer();
        int distinct = 0;
        foreach (IReadOnlyList<LabelMatcher> matchers in selectors)
        {
            SeriesSelector.Select(series, matchers, matches, cancellationToken);
            _slots.AddRange(matches.Items);
            if (_slots.Count > 2 * distinct)
            {
                _slots.SortDistinct();
                distinct = _slots.Count;
            }
        }

        _slots.SortDistinct();
        _slots.TruncateAt(_limit);
        ShardFilter.Apply(series, shards, _slots, cancellationToken);
    }

    /// <summary>Returns the slots of all matching series. Call once, as the shard's writer.</summary>
    /// <param name="series">The shard's current series; idle ones may have been evicted.</param>
    public ReadOnlySpan<uint> Complete(SeriesTable series)
    {
        var labels = new ArrayBufferWriter<byte>(512);
        for (uint slot = _limit; slot < series.SeriesLimit; slot++)
        {
            if (series.Contains(slot))
            {
                labels.ResetWrittenCount();
                series.CopyLabels(slot, labels);
                if (Array.Exists(_selectors, matchers => SeriesSelector.Matches(matchers, labels.WrittenSpan))
                    && ShardFilter.Includes(_shards, labels.WrittenSpan))
                {
                    _slots.Add(slot);
                }
            }
        }

        return _slots.Items;
    }
}
