using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Storage;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Server.Push;

/// <summary>
/// Stores pushed groups as series of a reserved tenant, so that the WAL, replication, snapshots and backups carry them. Not thread-safe.
/// </summary>
/// <remarks>
/// Each version of a group is one sample per member and then one of its header, all at one timestamp. They differ only in the metric name, so they share a
/// shard, and a header that survives a crash commits the whole version. Format: docs/formats.md#pushed-groups; rationale: docs/decisions/0055.
/// </remarks>
/// <param name="store">The data of the reserved tenant.</param>
internal sealed class GroupStore(ITenantData store)
{
    private const int FormatVersion = 1;
    private const string Header = "group";
    private const string Checkpoint = "checkpoint";
    private const string TenantLabel = "tenant";
    private const string KeyLabel = "key";

    // Bounds what a load has to read, and keeps every group ahead of retention.
    private const long CheckpointIntervalNs = 10 * 60 * 1000 * Timestamps.NsPerMillisecond;

    private long _lastNs;
    private long? _checkpointNs;
    private bool _hasSaved; // since the last checkpoint started

    /// <summary>Reads the groups that exist. To be called once, before anything is saved.</summary>
    /// <param name="notes">Receives warnings about corrupt data.</param>
    /// <param name="cancellationToken">Cancels reading.</param>
    /// <exception cref="UnavailableException">The groups are stored in a newer format.</exception>
    public List<PushedGroup> Load(ReadingNotes notes, CancellationToken cancellationToken)
    {
        // A standby or a snapshot can have one shard ahead of the others, so the newest checkpoint may be incomplete.
        Sample[] checkpoints = CheckpointBefore(long.MaxValue) is [var newest] ? [.. CheckpointBefore(newest.TimestampNs), newest] : [];
        if (checkpoints is [.., { Value: > FormatVersion }])
        {
            throw new UnavailableException("The pushed groups were stored by a newer version: upgrade this server.", TimeSpan.FromMinutes(1));
        }

        long fromNs = checkpoints is [var older, _] ? older.TimestampNs : long.MinValue;
        _lastNs = checkpoints.LastOrDefault().TimestampNs;
        var found = new Dictionary<GroupId, (long TimestampNs, Dictionary<LabelSet, PushedValue> Series)>();
        foreach ((LabelSet labels, IEnumerable<Sample> samples) in Read(MatchType.Equal, Header, new TimeRange(fromNs, long.MaxValue)))
        {
            Sample header = samples.LastOrDefault();
            _lastNs = Math.Max(_lastNs, header.TimestampNs);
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

        return [.. found.Select(group => new PushedGroup(group.Key, group.Value.Series))];

        // The older ones are not read: they may be in a storage tier.
        Sample[] CheckpointBefore(long endNs) =>
            [.. Read(MatchType.Equal, Checkpoint, new TimeRange(long.MinValue, endNs - 1), latestOnly: true).SelectMany(series => series.Samples).TakeLast(1)];

        IEnumerable<(LabelSet Labels, IEnumerable<Sample> Samples)> Read(MatchType match, string name, TimeRange range, bool latestOnly = false)
        {
            var selection = new SeriesSelection([new LabelMatcher(match, LabelNames.MetricName, name)], range) { LatestOnly = latestOnly };
            using ISeriesCursor cursor = store.Series.Select(selection with { AsWritten = true, Notes = notes }, cancellationToken);
            while (cursor.MoveNext())
            {
                yield return (LabelSet.FromTrusted(cursor.Labels), cursor.Columns.ReadSamples());
            }
        }
    }

    /// <summary>Appends a new version of a group, or its deletion. It is durable when the batch is.</summary>
    public void Save(PushedGroup group, long nowNs, WriteBatch batch)
    {
        long timestampNs = NextTimestamp(nowNs);
        (string, string)[] labels = [(KeyLabel, Encode(group.Id.Key)), (TenantLabel, group.Id.Tenant)];
        foreach ((LabelSet series, PushedValue value) in group.Series)
        {
            Add(LabelSet.OfMetric($"{Encode(series)} {value.Family}", labels), timestampNs, value.Value, batch);
        }

        Add(LabelSet.OfMetric(Header, labels), timestampNs, group.Exists ? 1 : 0, batch);
        _hasSaved = true;
        store.Appender.Append(batch);
    }

    /// <summary>Starts a checkpoint if one is due: the caller saves every group, waits until that is durable, and calls <see cref="EndCheckpoint"/>.</summary>
    /// <returns>The checkpoint's timestamp; null if none is due.</returns>
    public long? BeginCheckpoint(long nowNs, bool hasGroups)
    {
        bool isRecent = nowNs - _checkpointNs is >= 0 and < CheckpointIntervalNs;
        if (isRecent || !(_hasSaved || hasGroups))
        {
            return null;
        }

        _hasSaved = false;
        return NextTimestamp(nowNs);
    }

    /// <summary>Records that every group has a version after <paramref name="timestampNs"/>.</summary>
    public void EndCheckpoint(long timestampNs, long nowNs, WriteBatch batch)
    {
        Add(LabelSet.OfMetric(Checkpoint), timestampNs, FormatVersion, batch);
        store.Appender.Append(batch);
        _checkpointNs = nowNs;
    }

    /// <summary>Deletes every version of a tenant's groups, durably.</summary>
    public Task DeleteTenantAsync(string tenant, CancellationToken cancellationToken) =>
        store.DeleteAsync([[new LabelMatcher(MatchType.Equal, TenantLabel, tenant)]], TimeRange.All, cancellationToken);

    private static GroupId IdOf(LabelSet labels) => new(labels[TenantLabel], Decode(labels[KeyLabel]));

    // Canonical labels are not valid UTF-8, which a label value must be.
    private static string Encode(LabelSet labels) => Convert.ToBase64String(labels.Canonical);

    private static LabelSet Decode(string text) => LabelSet.FromCanonical(Convert.FromBase64String(text));

    // Versions are ordered by their timestamps, even if the clock steps back or the new primary's clock is behind.
    private long NextTimestamp(long nowNs) => _lastNs = Math.Max(nowNs, _lastNs + 1);

    private void Add(LabelSet labels, long timestampNs, double value, WriteBatch batch) =>
        batch.Add(store.Appender.Resolve(labels.Canonical), timestampNs, value);
}
