using System.Runtime.InteropServices;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.State;
using Tsdb.Storage.Wal.Format;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO also has a MatchType

namespace Tsdb.Storage.Replication;

/// <summary>Selections that cover every sample that the tail of a WAL wrote or deleted.</summary>
/// <remarks>Samples are grouped by time, and selected by the labels that a group shares, so a backfill does not widen the live range.</remarks>
internal sealed class WalFootprint
{
    private const long BucketNs = 60_000_000_000;

    private readonly Dictionary<long, Group> _buckets = [];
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
    public IEnumerable<SeriesSelection> Selections => _deletions.Concat(JoinBuckets().Select(group => new SeriesSelection(
        [.. group.Labels.Select(label => new LabelMatcher(MatchType.Equal, label.Name, label.Value))], group.Range)));

    /// <summary>Reads a WAL from the given positions to its durable end.</summary>
    /// <exception cref="WalGoneException">The WAL no longer contains those positions, or is corrupt.</exception>
    public static WalFootprint Read(WalSource wal, IReadOnlyList<WalPosition> from)
    {
        var footprint = new WalFootprint();
        var decoder = new WalDecoder(
            from.Select(_ => new LabeledSampleVisitor((series, timeNs, _, _) => footprint.Add(series, timeNs)) { State = footprint.State }));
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

    // Adjacent buckets form one group. Each group costs a request and perhaps a tombstone, so buckets beyond the limit join the last group.
    private List<Group> JoinBuckets()
    {
        const int maxGroups = 64;
        var groups = new List<Group>();
        foreach ((long bucket, Group group) in _buckets.OrderBy(entry => entry.Key))
        {
            if (_buckets.ContainsKey(bucket - 1) || groups.Count == maxGroups)
            {
                groups[^1] = groups[^1].With(group.Labels, group.Range);
            }
            else
            {
                groups.Add(group);
            }
        }

        return groups;
    }

    private void Add(LabelSet series, long timeNs)
    {
        ref Group group = ref CollectionsMarshal.GetValueRefOrAddDefault(_buckets, timeNs / BucketNs, out bool exists);
        var instant = new TimeRange(timeNs, timeNs);
        group = exists ? group.With(series, instant) : new Group([.. series], instant);
    }

    private readonly record struct Group(Label[] Labels, TimeRange Range)
    {
        public Group With(IEnumerable<Label> labels, TimeRange range) => new(
            Labels.Length == 0 ? Labels : [.. Labels.Intersect(labels)],
            new TimeRange(Math.Min(Range.MinTimeNs, range.MinTimeNs), Math.Max(Range.MaxTimeNs, range.MaxTimeNs)));
    }
}
