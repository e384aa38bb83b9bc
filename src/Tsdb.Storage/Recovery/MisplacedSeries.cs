using System.Buffers;
using Tsdb.Model.Matching;
using Tsdb.Model.Schema;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Postings;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Storage.Recovery;

/// <summary>Finds the series that a release up to 0.6.0 has written to another shard than that of their row.</summary>
internal static class MisplacedSeries
{
    /// <summary>Returns true if the table of a shard has a series that belongs in another.</summary>
    public static bool AreIn(SeriesTable series, int shard, int shardCount)
    {
        var slots = new PostingBuffer();
        var labels = new ArrayBufferWriter<byte>();
        foreach (SeriesNamespace space in SeriesNamespace.In(series).Append(SeriesNamespace.Default))
        {
            SeriesSelector.Select(series, space.Stored(space.IsTyped ? [] : [new LabelMatcher(MatchType.NotEqual, SchemaNames.FieldLabel, "")]), slots);
            foreach (uint slot in slots.Items)
            {
                labels.ResetWrittenCount();
                series.CopyLabels(slot, labels);
                if (SeriesPlacement.ShardOf(labels.WrittenSpan, shardCount) != shard)
                {
                    return true;
                }
            }
        }

        return false;
    }
}
