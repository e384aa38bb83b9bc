using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Rollups;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Masking;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Retention;
using Tsdb.Storage.Rollups;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Storage.Selecting;

/// <summary>The engine's <see cref="ISeriesSource"/>: the series of all shards and blocks, each once, with their labels as stored.</summary>
/// <param name="shards">All shards.</param>
/// <param name="blocks">The published blocks.</param>
/// <param name="masks">The sample masks.</param>
/// <param name="retention">The retention policy.</param>
/// <param name="rollups">The rollups.</param>
internal sealed class EngineSeriesSource(Shard[] shards, BlockSet blocks, SampleMasks masks, RetentionPolicy retention, RollupSet rollups) : ISeriesSource
{
    private readonly RollupSource _rollups = new(shards, blocks, masks, retention, rollups);
    private readonly ListingCache _listings = new();
    private volatile SeriesNumbers _numbers = new();

    /// <inheritdoc/>
    public IRollupSource? Rollups => rollups.Blocks.All.IsEmpty ? null : _rollups;

    /// <inheritdoc/>
    public ISourceChanges? Changes { get; init; }

    /// <summary>The source that also has the samples in the grace period of a shortened retention. Whatever copies samples between nodes reads it.</summary>
    public EngineSeriesSource Retained { get => field ?? this; init; }

    /// <summary>The epochs of the shards' writes; null if this source gives no read points.</summary>
    public WriteEpochs? Epochs { private get; init; }

    /// <summary>Reads tables as rows; null if this source has only series.</summary>
    public RowSelector? Rows { private get; init; }

    private IReadOnlyCollection<Block>? Omitted { get; init; }

    /// <inheritdoc/>
    IReadPoint? ISeriesSource.TakeReadPoint(bool hidesLaterWrites) =>
        Epochs is null ? null : ReadPoint.Take(shards, blocks, masks, TimeRange.All, rollups.Blocks, hidesLaterWrites ? Epochs : null);

    /// <inheritdoc/>
    IRowSet? ISeriesSource.SelectRows(RowQuery query, CancellationToken cancellationToken)
    {
        if (Rows is null || query.Selection.ReadPoint is not ReadPoint { Later.Length: > 0 } point)
        {
            return null;
        }

        if (Rollups is not null)
        {
            NoteExpired(query.Selection with { Matchers = SeriesNamespace.Of(query.Selection.Tenant).Stored(query.SeriesMatchers()) }, cancellationToken);
        }

        TimeRange range = retention.Clamp(query.Selection.Range);
        point.WarnOfExcluded(range, query.Selection.Notes);
        blocks.WarnOfExcluded(range, query.Selection.Notes);
        Block[] recent = RecentPacks.BlocksOf(point);
        using var snapshot = SourceSnapshot.Take(point, masks, recent.Aggregate(range, (all, block) => all.Hull(block.Meta.Range)));
        return Rows.Select(snapshot, recent, query with { Selection = query.Selection with { Range = range } }, cancellationToken);
    }

    /// <inheritdoc/>
    ulong?[]? ISeriesSource.HashTimes(RowQuery query, CancellationToken cancellationToken)
    {
        if (query.Selection.ReadPoint is not ReadPoint point)
        {
            return null;
        }

        using var snapshot = SourceSnapshot.Take(point, masks, query.Selection.Range);
        return FieldTimes.Hash(snapshot, query, cancellationToken);
    }

    /// <summary>Returns a source that reads as if some blocks did not exist.</summary>
    public EngineSeriesSource Without(IReadOnlyCollection<Block> omitted) => new(shards, blocks, masks, retention, rollups) { Omitted = omitted };

    /// <inheritdoc/>
    public ISeriesCursor Select(SeriesSelection selection, CancellationToken cancellationToken)
    {
        if (selection.IncludesRetained && Retained != this)
        {
            return Retained.Select(selection, cancellationToken);
        }

        NoteExpired(selection, cancellationToken);
        return Open(selection, selection.Notes, !selection.LabelsOnly, cancellationToken);
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> LabelNames(SeriesSelection selection, CancellationToken cancellationToken)
    {
        var names = new Utf8StringSet(selection.Memory);
        if (ListsRollups(selection))
        {
            using SeriesCursor cursor = OpenForLabels(selection, cancellationToken);
            while (cursor.MoveNext())
            {
                AddNames(cursor.Labels, names);
            }
        }
        else
        {
            using SourceSnapshot snapshot = SnapshotOf(selection, out TimeRange range);
            new LabelLister(snapshot, selection with { Range = range }, _listings, cancellationToken).AddNames(names);
        }

        return names.ToSortedStrings();
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> LabelValues(string labelName, SeriesSelection selection, CancellationToken cancellationToken)
    {
        if (selection.IncludesRetained && Retained != this)
        {
            return Retained.LabelValues(labelName, selection, cancellationToken);
        }

        var values = new Utf8StringSet(selection.Memory, selection.Limit);
        if (ListsRollups(selection))
        {
            byte[] name = Text.UTF8.GetBytes(labelName);
            using SeriesCursor cursor = OpenForLabels(selection, cancellationToken);
            while (cursor.MoveNext())
            {
                if (CanonicalLabels.ValueOf(cursor.Labels, name) is { IsEmpty: false } value)
                {
                    values.Add(value);
                }
            }
        }
        else
        {
            using SourceSnapshot snapshot = SnapshotOf(selection, out TimeRange range);
            new LabelLister(snapshot, selection with { Range = range }, _listings, cancellationToken).AddValues(labelName, values);
        }

        return values.ToSortedStrings();
    }

    /// <summary>
    /// Returns true if any selected series may have samples in the range. Unreadable blocks are assumed to match, because they may be repaired.
    /// </summary>
    public bool HasSamples(SeriesSelection selection, CancellationToken cancellationToken)
    {
        if (blocks.Excluded.Concat(rollups.Blocks.Excluded).Any(block => block.Range.Overlaps(selection.Range)))
        {
            return true;
        }

        using SeriesCursor cursor = OpenForLabels(selection, cancellationToken);
        return cursor.MoveNext() || rollups.HasAny(selection);
    }

    /// <summary>Splits all time into ranges of about one block: returns the one that starts at a time.</summary>
    public TimeRange WindowFrom(long startNs)
    {
        long endNs = blocks.All.Select(block => block.Meta.Range.MaxTimeNs).Where(end => end >= startNs).DefaultIfEmpty(long.MaxValue).Min();
        return new TimeRange(startNs, Timestamps.AddSaturating(endNs, (Days.LengthNs - (endNs % Days.LengthNs)) % Days.LengthNs));
    }

    /// <summary>Removes the slots of the selected series that have samples in the range.</summary>
    /// <param name="selection">The selection.</param>
    /// <param name="slots">The slots, by shard.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    public void RemoveSlots(SeriesSelection selection, HashSet<uint>[] slots, CancellationToken cancellationToken)
    {
        using SeriesCursor cursor = OpenForLabels(selection with { Notes = new ReadingNotes() }, cancellationToken);
        while (cursor.MoveNext())
        {
            int shard = SeriesPlacement.ShardOf(cursor.Labels, shards.Length);
            if (shards[shard].Series.TryFind(cursor.Labels, out uint slot))
            {
                slots[shard].Remove(slot);
            }
        }
    }

    private static void AddNames(ReadOnlySpan<byte> labels, Utf8StringSet names)
    {
        while (!labels.IsEmpty)
        {
            names.Add(CanonicalLabels.TakeFirst(ref labels).Name);
        }
    }

    private void NoteExpired(SeriesSelection selection, CancellationToken cancellationToken)
    {
        if (Rollups is not null && selection is { AsWritten: true, LabelsOnly: false, Notes.Infos.Count: 0 } && HasOnlyRollups(selection, cancellationToken))
        {
            selection.Notes.Inform("some raw samples in the time range have expired and are left out: only their rollups remain, which PromQL reads");
        }
    }

    // Returns true if a selected series has data in the range from before its own retention.
    private bool HasOnlyRollups(SeriesSelection selection, CancellationToken cancellationToken)
    {
        foreach (long oldestNs in retention.OldestKeptByRule().Where(oldestNs => oldestNs > selection.Range.MinTimeNs))
        {
            TimeRange expired = selection.Range.Intersect(new TimeRange(long.MinValue, oldestNs - 1));
            using SeriesCursor cursor = OpenForLabels(selection with { AsWritten = false, LatestOnly = false, Range = expired }, cancellationToken);
            while (cursor.MoveNext())
            {
                if (retention.OldestKeptNsOf(cursor.Labels) >= oldestNs)
                {
                    return true;
                }
            }
        }

        return false;
    }

    private bool ReachesRollups(SeriesSelection selection) =>
        !selection.AsWritten && !rollups.Blocks.All.IsEmpty && !retention.NeverExpires && selection.Range.MinTimeNs <= retention.LatestExpiredNs;

    // A selector also finds series that have only rollups left. Which of those apply is decided series by series.
    private bool ListsRollups(SeriesSelection selection) => selection is not { Matchers.Count: 0, Shards: null } && ReachesRollups(selection);

    private SourceSnapshot SnapshotOf(SeriesSelection selection, out TimeRange range, bool withRollups = false)
    {
        range = retention.Clamp(selection.Range);
        using ReadPoint? own = selection.ReadPoint is ReadPoint ? null : ReadPoint.Take(shards, blocks, masks, range, withRollups ? rollups.Blocks : null);
        ReadPoint point = own ?? (ReadPoint)selection.ReadPoint!;
        point.WarnOfExcluded(range, selection.Notes);
        var snapshot = SourceSnapshot.Take(point, masks, range, Omitted);
        try
        {
            blocks.WarnOfExcluded(range, selection.Notes); // taking the read point may have excluded a block
            if (withRollups)
            {
                snapshot.TakeRollups(point, rollups, selection.Range with { MaxTimeNs = Math.Min(selection.Range.MaxTimeNs, retention.LatestExpiredNs) });
            }

            return snapshot;
        }
        catch
        {
            snapshot.Dispose();
            throw;
        }
    }

    // Only labels are read, so warnings about corrupt chunks are discarded.
    private SeriesCursor OpenForLabels(SeriesSelection selection, CancellationToken cancellationToken) =>
        Open(selection with { LabelsOnly = false }, new ReadingNotes(), readsSamples: false, cancellationToken);

    private SeriesCursor Open(SeriesSelection selection, ReadingNotes? missingChunks, bool readsSamples, CancellationToken cancellationToken)
    {
        bool wantsRollups = missingChunks is not null && ReachesRollups(selection);
        SourceSnapshot snapshot = SnapshotOf(selection, out TimeRange range, wantsRollups);
        try
        {
            selection = selection with { Range = wantsRollups ? selection.Range : range, Notes = missingChunks };
            RollupSamples? kept = wantsRollups ? new RollupSamples(rollups, retention, snapshot, selection) : null;
            snapshot.ReadsSummaries = (selection.AsWritten || selection.WantsSummaries) && readsSamples;

            // PromQL selects too many series to keep their labels.
            SeriesNumbers? numbers = selection.AsWritten ? _numbers : null;
            PartJoiner series = PartJoiner.Join(snapshot, selection, readsSamples, numbers, cancellationToken);
            if (numbers is { IsFull: true })
            {
                _numbers = new SeriesNumbers();
            }

            return new SeriesCursor(snapshot, series, selection, kept, readsSamples, cancellationToken);
        }
        catch
        {
            snapshot.Dispose();
            throw;
        }
    }
}
