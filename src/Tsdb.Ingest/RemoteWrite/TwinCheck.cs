using Tsdb.Ingest.Writing;
using Tsdb.Model.Elections;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Ingest.RemoteWrite;

/// <summary>
/// Decides whether a name takes part in an HA election, by looking for twins: stored series with the same labels. A target's own replica or cluster label
/// looks like a sender, but its series have none. Thread-safe. Rationale: docs/decisions/0090.
/// </summary>
internal sealed class TwinCheck(ISeriesSource stored, HaOptions options)
{
    private const long LookbackMs = 5 * 60 * 1000; // scrape intervals are shorter, or PromQL would show gaps

    private readonly ThrottledWarning _ownLabel = new(options.Warn, options.Rules.Time);
    private readonly ThrottledWarning _ambiguous = new(options.Warn, options.Rules.Time);
    private readonly ThrottledWarning _discarded = new(options.Warn, options.Rules.Time);

    private TimeProvider Time => options.Rules.Time;

    // The elected replica sends each of its series within this time.
    private TimeSpan Interval => TimeSpan.FromMilliseconds(2 * options.Rules.TimeoutMs);

    /// <summary>Returns true if a verdict needs no new check.</summary>
    public bool IsValid(TwinVerdict verdict) =>
        Time.GetElapsedTime(verdict.CheckedAt) < Interval && (verdict.Standing == ReplicaStanding.Member || IsLongAlone(verdict));

    /// <summary>Gives a replica its standing, and returns the claim that it may make, if any.</summary>
    /// <param name="replica">The replica, with its survey.</param>
    /// <param name="observed">The election of its cluster.</param>
    /// <param name="members">The members of that cluster in the same request, whose series may not be stored yet.</param>
    /// <param name="cancellationToken">Cancels the reads.</param>
    public ClaimKind? Decide(HaReplica replica, ClaimResult observed, IReadOnlyList<HaReplica> members, CancellationToken cancellationToken)
    {
        var member = new TwinVerdict(ReplicaStanding.Member, observed.Election?.Current.Replica ?? replica.Name, Time.GetTimestamp());
        if (observed.Election is not { } election || member.Elected == replica.Name)
        {
            replica.Judge(member);
            return ClaimKind.Compete;
        }

        if (replica.Survey.Size.Series == 0)
        {
            replica.Judge(null); // only exemplars and dropped series, which tell nothing
            replica.Adopt(observed);
            return null;
        }

        TwinVerdict? last = replica.Verdict;
        long oldestMs = replica.Claim!.Value.OldestMs;
        long fromMs = Math.Max(Math.Min(oldestMs, election.Current.UntilMs) - LookbackMs, election.RevokedUntilMs + 1);
        LabelSet[] missing = [.. replica.Survey.Examples.Where(series => !IsStored(series, fromMs, cancellationToken))];
        bool hasTwinInRequest = members.Any(other => other.Survey.Overlaps(replica.Survey));
        bool hasTwin = missing.Length < replica.Survey.Examples.Count() || hasTwinInRequest;
        bool wasMember = last is { Standing: ReplicaStanding.Member, AloneSince: null } && last.Elected == member.Elected;
        if (wasMember && last!.Missing.FirstOrDefault(series => !IsStored(series, fromMs, cancellationToken)) is { } lost)
        {
            _discarded.Log(
                $"HA deduplication discards series of replica {replica.Name} that have no stored twin, such as {lost}. The elected replica "
                + $"{member.Elected} does not send them: give all replicas of cluster {replica.Cluster} the same targets");
        }

        if (hasTwinInRequest && replica.Survey.Size.Targets == 0 && !options.ReplicaLabel.StartsWith("__", StringComparison.Ordinal))
        {
            _ambiguous.Log(
                $"One request has the replicas {member.Elected} and {replica.Name} of HA cluster {replica.Cluster}, without a series up. If these labels "
                + $"are an exporter's own, series such as {replica.Survey.Examples.First()} are discarded wrongly: give the senders the label __replica__");
        }

        // One request of a member may have only the series of a new target.
        member = member with { AloneSince = hasTwin ? null : last?.AloneSince ?? member.CheckedAt };
        if (hasTwin || wasMember)
        {
            replica.Judge(member with { Missing = missing });
            return ClaimKind.Compete;
        }

        bool isEarly = !observed.IsConfirmed || Math.Abs(Time.GetUtcNow().ToUnixTimeMilliseconds() - election.ElectedAtMs) < Interval.TotalMilliseconds;
        bool waits = isEarly && members.Count == 0 && !IsLongAlone(member);
        replica.Judge(member with { Standing = waits ? ReplicaStanding.Undecided : ReplicaStanding.Unrelated });
        return members.Any(other => other.Survey.Size.CompareTo(replica.Survey.Size) >= 0) ? null : Challenge(replica, oldestMs, cancellationToken);
    }

    /// <summary>Logs that the series of a name are not deduplicated.</summary>
    public void WarnUnrelated(HaReplica replica) => _ownLabel.Log(
        $"Series with {options.ClusterLabel}={replica.Cluster} and {options.ReplicaLabel}={replica.Name} have no stored twin from the elected replica "
        + $"{replica.Verdict!.Elected}, and are stored without HA deduplication, such as {replica.Survey.Examples.FirstOrDefault()}. "
        + "If a target has one of these labels, give the senders others, such as __replica__");

    private bool IsLongAlone(TwinVerdict verdict) => verdict.AloneSince is { } since && Time.GetElapsedTime(since, verdict.CheckedAt) >= Interval;

    // A name without twins is the real sender if one request has more than all that the cluster has stored lately.
    private ClaimKind? Challenge(HaReplica replica, long oldestMs, CancellationToken cancellationToken)
    {
        LabelMatcher[] cluster = [new(MatchType.Equal, options.ClusterLabel, replica.Cluster), new(MatchType.Equal, options.ReplicaLabel, "")];
        (int targets, int series) = replica.Survey.Size;
        int storedTargets = Count([.. cluster, new(MatchType.Equal, LabelNames.MetricName, "up")], targets + 1);
        if (storedTargets > targets)
        {
            return null;
        }

        int storedSeries = Count(cluster, series);
        return storedSeries == 0 ? ClaimKind.Compete : storedTargets < targets || storedSeries < series ? ClaimKind.Replace : null;

        int Count(LabelMatcher[] matchers, int limit) => Find(matchers, oldestMs - LookbackMs, limit, cancellationToken).Take(limit).Count();
    }

    private bool IsStored(LabelSet series, long fromMs, CancellationToken cancellationToken) =>
        Find([.. series.Select(label => new LabelMatcher(MatchType.Equal, label.Name, label.Value))], fromMs, int.MaxValue, cancellationToken).Contains(series);

    private IEnumerable<LabelSet> Find(LabelMatcher[] matchers, long fromMs, int limit, CancellationToken cancellationToken)
    {
        var range = new TimeRange(Math.Max(fromMs, SampleSink.EarliestMs) * Timestamps.NsPerMillisecond, Timestamps.LatestNs);
        var selection = new SeriesSelection(matchers, range) { LabelsOnly = true, Limit = limit, Notes = new ReadingNotes() };
        using ISeriesCursor cursor = stored.Select(selection, cancellationToken);
        while (cursor.MoveNext())
        {
            yield return LabelSet.FromTrusted(cursor.Labels);
        }
    }
}
