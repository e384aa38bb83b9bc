using Tsdb.Model.Reading;
using Tsdb.Model.Rollups;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Masking;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Retention;
using Tsdb.Storage.Rollups;

namespace Tsdb.Storage.Selecting;

/// <summary>The engine's <see cref="IRollupSource"/>. Reads stored rollups where they exist, and aggregates raw samples for other days.</summary>
/// <param name="shards">All shards.</param>
/// <param name="blocks">The published blocks of samples.</param>
/// <param name="masks">The sample masks.</param>
/// <param name="retention">How long samples are kept.</param>
/// <param name="set">The rollups.</param>
internal sealed class RollupSource(Shard[] shards, BlockSet blocks, SampleMasks masks, RetentionPolicy retention, RollupSet set) : IRollupSource
{
    /// <inheritdoc/>
    public IRollupCursor? Select(SeriesSelection selection, RollupWish wish, CancellationToken cancellationToken)
    {
        if (selection.Range.IsEmpty)
        {
            return null;
        }

        TimeRange kept = retention.Clamp(selection.Range);
        using ReadPoint? own = selection.ReadPoint is ReadPoint ? null : ReadPoint.Take(shards, blocks, masks, kept, set.Blocks);
        ReadPoint point = own ?? (ReadPoint)selection.ReadPoint!;
        point.WarnOfExcluded(kept, selection.Notes);
        blocks.WarnOfExcluded(kept, selection.Notes);
        var snapshot = SourceSnapshot.Take(point, masks, kept);
        try
        {
            snapshot.TakeRollups(point, set, selection.Range);
            var choice = new RollupChoice(set, retention, snapshot, selection.Range, wish.EdgeNs, selection.Tenant);
            if (choice.Resolutions.Count == 0 || !AnyIsRolledUp(snapshot, selection, cancellationToken))
            {
                snapshot.Dispose();
                return null;
            }

            PartJoiner series = PartJoiner.Join(snapshot, selection, readsSamples: true, cancellationToken);
            if (!choice.MayReplaceSamples && AnyHasHistograms(snapshot, series, selection.Range))
            {
                selection.Memory?.Give(series.HeldBytes);
                snapshot.Dispose();
                return null;
            }

            blocks.WarnOfExcluded(selection.Range, selection.Notes);
            return new RollupCursor(snapshot, series, choice, selection, wish, cancellationToken);
        }
        catch
        {
            snapshot.Dispose();
            throw;
        }
    }

    // Series without rollups are faster to read as raw samples.
    private static bool AnyIsRolledUp(SourceSnapshot snapshot, SeriesSelection selection, CancellationToken cancellationToken)
    {
        var rows = new PostingBuffer();
        for (int source = snapshot.FirstRollup; source < snapshot.SourceCount && rows.Count == 0; source++)
        {
            SeriesSelector.Select(snapshot.IndexOf(source), [.. selection.Matchers, RollupLabel.First], rows, cancellationToken);
        }

        return rows.Count > 0;
    }

    // Histograms have no rollups.
    private static bool AnyHasHistograms(SourceSnapshot snapshot, PartJoiner series, TimeRange range)
    {
        var found = new List<ChunkSlice>();
        var missing = new MissingChunks(new ReadingNotes()); // reported later, when the samples are read
        foreach (int head in series.Heads)
        {
            for (int index = head; index >= 0; index = series[index].Next)
            {
                snapshot.CollectOpaque(series[index].Source, series[index].Series, range, found, missing);
                if (found.Count + missing.Count > 0)
                {
                    return true;
                }
            }
        }

        return false;
    }
}
