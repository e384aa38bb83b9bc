using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage;
using Tsdb.Storage.Groups;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Cluster.Upgrade;

/// <summary>Reads the pushed groups that release 0.3.0 stored as samples. Reads block.</summary>
/// <remarks>
/// Each version of a group is one sample per member and then one of its header, all at one timestamp. They differ only in the metric name, so they share a
/// shard, and a header that survives a crash commits the whole version. Format: docs/formats/state-records.md#pushed-groups-of-030.
/// </remarks>
/// <param name="store">Returns the data of the reserved tenant.</param>
internal sealed class PushedSeries(Func<ITenantData> store)
{
    private const int FormatVersion = 1;
    private const string Header = "group";
    private const string Checkpoint = "checkpoint";
    private const string TenantLabel = "tenant";
    private const string KeyLabel = "key";

    /// <summary>Reads the groups that exist.</summary>
    /// <param name="notes">Receives warnings about corrupt data.</param>
    /// <param name="cancellationToken">Cancels reading.</param>
    /// <exception cref="UnavailableException">The groups are stored in a newer format.</exception>
    public List<(GroupId Id, Dictionary<LabelSet, PushedValue> Series)> Load(ReadingNotes notes, CancellationToken cancellationToken)
    {
        // A standby or a snapshot can have one shard ahead of the others, so the newest checkpoint may be incomplete.
        Sample[] checkpoints = CheckpointBefore(long.MaxValue) is [var newest] ? [.. CheckpointBefore(newest.TimestampNs), newest] : [];
        if (checkpoints is [.., { Value: > FormatVersion }])
        {
            throw new UnavailableException("The pushed groups were stored by a newer version: upgrade this server.", TimeSpan.FromMinutes(1));
        }

        long fromNs = checkpoints is [var older, _] ? older.TimestampNs : long.MinValue;
        var found = new Dictionary<GroupId, (long TimestampNs, Dictionary<LabelSet, PushedValue> Series)>();
        foreach ((LabelSet labels, IEnumerable<Sample> samples) in Read(MatchType.Equal, Header, new TimeRange(fromNs, long.MaxValue)))
        {
            Sample header = samples.LastOrDefault();
            if (header.Value > 0)
            {
                found.Add(IdOf(labels), (header.TimestampNs, []));
            }
        }

        var families = new HashSet<string>(); // one string per family
        foreach ((LabelSet labels, IEnumerable<Sample> samples) in
            found.Count == 0 ? [] : Read(MatchType.NotEqual, Header, new TimeRange(fromNs, long.MaxValue)))
        {
            if (labels.MetricName.Split(' ', 2) is [var series, var family] && found.TryGetValue(IdOf(labels), out var group))
            {
                families.Add(family);
                families.TryGetValue(family, out string? shared);
                foreach (Sample member in samples.Where(sample => sample.TimestampNs == group.TimestampNs))
                {
                    group.Series[Decode(series)] = new PushedValue(shared!, member.Value);
                }
            }
        }

        return [.. found.Select(group => (group.Key, group.Value.Series))];

        // The older ones are not read: they may be in a storage tier.
        Sample[] CheckpointBefore(long endNs) =>
            [.. Read(MatchType.Equal, Checkpoint, new TimeRange(long.MinValue, endNs - 1), latestOnly: true).SelectMany(series => series.Samples).TakeLast(1)];

        IEnumerable<(LabelSet Labels, IEnumerable<Sample> Samples)> Read(MatchType match, string name, TimeRange range, bool latestOnly = false)
        {
            var selection = new SeriesSelection([new LabelMatcher(match, LabelNames.MetricName, name)], range) { LatestOnly = latestOnly };
            using ISeriesCursor cursor = store().Series.Select(selection with { AsWritten = true, Notes = notes }, cancellationToken);
            while (cursor.MoveNext())
            {
                yield return (LabelSet.FromTrusted(cursor.Labels), cursor.Columns.ReadSamples());
            }
        }
    }

    /// <summary>Returns true if the reserved tenant has any series, also of rules.</summary>
    public bool HasAnySeries(CancellationToken cancellationToken)
    {
        var all = new SeriesSelection([], TimeRange.All) { AsWritten = true, LatestOnly = true, Notes = new ReadingNotes() };
        using ISeriesCursor cursor = store().Series.Select(all, cancellationToken);
        return cursor.MoveNext();
    }

    private static GroupId IdOf(LabelSet labels) => new(labels[TenantLabel], Decode(labels[KeyLabel]));

    // Canonical labels are not valid UTF-8, which a label value must be.
    private static LabelSet Decode(string text) => LabelSet.FromCanonical(Convert.FromBase64String(text));
}
