using Tsdb.Model.Reading;
using Tsdb.Storage.State;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Replication;

/// <summary>Selections that cover every sample that the tail of a WAL wrote or deleted.</summary>
internal sealed class WalFootprint
{
    private readonly SampleFootprint _samples = new(maxValues: 1);
    private readonly List<SeriesSelection> _deletions = [];

    /// <summary>The last state record of each key that the tail changed.</summary>
    public HashSet<StateRecord> State { get; } = new(StateRecord.ByKey);

    /// <summary>The positions after the tail.</summary>
    public WalPosition[] End { get; private set; } = [];

    /// <summary>True if the tail contains a deletion.</summary>
    public bool HasDeletions => _deletions.Count > 0;

    /// <summary>The deletions of the tail, in order.</summary>
    public IReadOnlyList<SeriesSelection> Deletions => _deletions;

    /// <summary>The selections, with labels as stored.</summary>
    public IEnumerable<SeriesSelection> Selections =>
        _deletions.Concat(_samples.ToRanges().Select(some => new SeriesSelection(some.Series.Matchers, some.Range)));

    /// <summary>Reads a WAL from the given positions to its durable end.</summary>
    /// <exception cref="WalGoneException">The WAL no longer contains those positions, or is corrupt.</exception>
    public static WalFootprint Read(WalSource wal, IReadOnlyList<WalPosition> from)
    {
        var footprint = new WalFootprint();
        var decoder = new WalDecoder(
            from.Select(_ => new LabeledSampleVisitor((series, timeNs, _, _) => footprint._samples.Add(series, timeNs)) { State = footprint.State }));
        using WalFeed feed = wal.Read(from);
        while (feed.TryRead() is { } part)
        {
            if (part.Deletion is { } deletion)
            {
                footprint._deletions.Add(deletion.ToSelection());
            }

            foreach (ShardRecords records in part.Records)
            {
                decoder.Read(records.Shard, records.Bytes.Span);
            }
        }

        footprint.End = feed.Positions;
        return footprint;
    }
}
