using System.Buffers;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Masking;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Selecting;

/// <summary>Drops the synthetic samples of a batch that conflict with stored or received ones. Safe for concurrent use; never reads a storage tier.</summary>
/// <param name="blocks">The published blocks.</param>
/// <param name="masks">Hides deleted samples.</param>
internal sealed class SyntheticFilter(BlockSet blocks, SampleMasks masks)
{
    private const int Head = 0; // among the sources of a snapshot of one shard

    /// <summary>Filters a shard's part of a batch. The caller holds the shard's lock until it has appended the rest.</summary>
    public void Apply(Shard shard, ShardColumns columns)
    {
        Dictionary<uint, List<long>?> received = ReceivedTimes(columns);
        var range = new TimeRange(columns.Synthetic.Min(sample => sample.TimestampNs), columns.Synthetic.Max(sample => sample.StoredConflicts.MaxTimeNs));
        using var snapshot = SourceSnapshot.Take([shard], blocks, masks, range);
        HashSet<(uint, long)> decided = []; // each sample of a counter repeats its start time
        columns.RemoveSynthetic(sample => HasTimeIn(received[sample.Slot], sample.BatchConflicts)
            || !decided.Add((sample.Slot, sample.TimestampNs))
            || MayHaveSample(snapshot, sample.Slot, sample.StoredConflicts));
    }

    // For each series with a synthetic sample, the times of its other samples, sorted.
    private static Dictionary<uint, List<long>?> ReceivedTimes(ShardColumns columns)
    {
        Dictionary<uint, List<long>?> received = [];
        columns.Synthetic.ForEach(sample => received[sample.Slot] = null);
        Collect(columns.Series, columns.TimestampsNs, isHistogram: false);
        if (columns.Histograms is { } histograms)
        {
            Collect(histograms.Series, histograms.TimestampsNs, isHistogram: true);
        }

        foreach (List<long>? times in received.Values)
        {
            times?.Sort();
        }

        return received;

        void Collect(ReadOnlySpan<uint> slots, ReadOnlySpan<long> timestampsNs, bool isHistogram)
        {
            HashSet<int> synthetic = [.. columns.Synthetic.Where(sample => sample.IsHistogram == isHistogram).Select(sample => sample.Index)];
            for (int i = 0; i < slots.Length; i++)
            {
                if (received.TryGetValue(slots[i], out List<long>? times) && !synthetic.Contains(i))
                {
                    (received[slots[i]] = times ?? []).Add(timestampsNs[i]);
                }
            }
        }
    }

    private static bool HasTimeIn(List<long>? sorted, TimeRange range) =>
        sorted?.BinarySearch(range.MinTimeNs) is { } at && (at >= 0 || (~at < sorted.Count && range.Contains(sorted[~at])));

    private static uint? FindRow(ILabelIndex block, ILabelIndex head, uint slot)
    {
        var text = new ArrayBufferWriter<byte>();
        head.CopyLabels(slot, text);
        var labels = LabelSet.FromTrusted(text.WrittenSpan);
        var rows = new PostingBuffer();
        SeriesSelector.Select(block, [.. labels.Select(label => new LabelMatcher(Model.Matching.MatchType.Equal, label.Name, label.Value))], rows);
        foreach (uint row in rows.Items)
        {
            text.ResetWrittenCount();
            block.CopyLabels(row, text);
            if (text.WrittenSpan.SequenceEqual(labels.Canonical)) // series with further labels match, too
            {
                return row;
            }
        }

        return null;
    }

    // What cannot be read counts as a sample, since it may be repaired.
    private bool MayHaveSample(SourceSnapshot snapshot, uint slot, TimeRange range)
    {
        if (!snapshot.Series[Head].Contains(slot))
        {
            return false; // evicted: the append rejects the batch
        }

        using var presence = new SeriesPresence(snapshot, new SeriesSelection([], range) { LabelsOnly = true }, CancellationToken.None);
        try
        {
            for (int source = Head; source < snapshot.SourceCount; source++)
            {
                if (snapshot.HeldBy(source).Overlaps(range)
                    && (source == Head ? slot : FindRow(snapshot.IndexOf(source), snapshot.IndexOf(Head), slot)) is { } series
                    && presence.Has(source, series))
                {
                    return true;
                }
            }
        }
        catch (CorruptionException)
        {
            return true;
        }

        // A block whose metadata is lost claims all time, which must not suppress every staleness marker.
        return blocks.Excluded.Any(block => block.Range.Overlaps(range) && (block.Range != TimeRange.All || range.MaxTimeNs == long.MaxValue));
    }
}
