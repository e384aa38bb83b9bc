using System.Buffers;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Deletion;

/// <summary>
/// The series of a shard that match: looked for while writers go on, and completed with those that came meanwhile under the shard's lock, which takes no
/// longer than there are new ones.
/// </summary>
internal sealed class HeadMatches
{
    private readonly IReadOnlyList<LabelMatcher> _matchers;
    private readonly ShardSet? _shards;
    private readonly PostingBuffer _slots = new();
    private readonly uint _limit; // series from here on were not looked at

    /// <summary>Looks for them.</summary>
    public HeadMatches(SeriesTable series, IReadOnlyList<LabelMatcher> matchers, ShardSet? shards, CancellationToken cancellationToken)
    {
        _matchers = matchers;
        _shards = shards;
        _limit = series.SeriesLimit;
        SeriesSelector.Select(series, matchers, _slots, cancellationToken);
        _slots.TruncateAt(_limit);
        ShardFilter.Apply(series, shards, _slots, cancellationToken);
    }

    /// <summary>The slots of all that match. To be called once, by the writer of the shard.</summary>
    /// <param name="series">The shard's series now; idle ones may have left.</param>
    public ReadOnlySpan<uint> Complete(SeriesTable series)
    {
        var labels = new ArrayBufferWriter<byte>(512);
        for (uint slot = _limit; slot < series.SeriesLimit; slot++)
        {
            if (series.Contains(slot))
            {
                labels.ResetWrittenCount();
                series.CopyLabels(slot, labels);
                if (SeriesSelector.Matches(_matchers, labels.WrittenSpan) && ShardFilter.Includes(_shards, labels.WrittenSpan))
                {
                    _slots.Add(slot);
                }
            }
        }

        return _slots.Items;
    }
}
