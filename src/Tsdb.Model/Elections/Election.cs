namespace Tsdb.Model.Elections;

/// <summary>Which replica of an HA cluster may write which timestamps. Immutable.</summary>
/// <remarks>Terms never overlap or shrink, so what an outdated copy allows is still allowed, and two replicas cannot interleave in a series.</remarks>
/// <param name="ElectedAtMs">When the last term began, by the server's clock.</param>
/// <param name="Terms">The latest terms, oldest first; at least one.</param>
internal sealed record Election(long ElectedAtMs, IReadOnlyList<ReplicaTerm> Terms)
{
    private const int MaxTerms = 8; // a backlog from before that many failovers is discarded

    /// <summary>The term of the elected replica.</summary>
    public ReplicaTerm Current => Terms[^1];

    /// <summary>Up to this time, stored samples may be from a name that was <see cref="Replace">replaced</see>.</summary>
    public long RevokedUntilMs => Terms.Where(term => term.FromMs > term.UntilMs).Max(term => (long?)term.UntilMs) ?? long.MinValue;

    /// <summary>Elects the first replica of a cluster, which may also write all of the past.</summary>
    public static Election First(ReplicaClaim claim, ElectionRules rules, long nowMs) =>
        new(nowMs, [new ReplicaTerm(claim.Replica, long.MinValue, claim.NewestMs + rules.LeadMs)]);

    /// <summary>Extends the current term over the samples of a claim; returns this election if it covers them.</summary>
    public Election Extend(ReplicaClaim claim, ElectionRules rules) => claim.NewestMs <= Current.UntilMs
        ? this
        : this with { Terms = [.. Terms.SkipLast(1), Current with { UntilMs = claim.NewestMs + rules.LeadMs }] };

    /// <summary>Gives the current term to a replica that shares no series with its holder, so that they cannot interleave. An empty term remains.</summary>
    public Election Replace(ReplicaClaim claim, ElectionRules rules, long nowMs) => new Election(
        nowMs, [.. Terms.SkipLast(1).TakeLast(MaxTerms - 2), Current with { FromMs = long.MaxValue }, Current with { Replica = claim.Replica }])
        .Extend(claim, rules);

    /// <summary>Elects another replica. The time for which it seems to have no samples goes to its predecessor, which may return with a backlog.</summary>
    public Election FailOver(ReplicaClaim claim, ElectionRules rules, long nowMs)
    {
        // A sender has several queues, so one request does not have its oldest sample.
        long fromMs = Math.Max(Current.UntilMs + rules.GuardMs, Math.Min(claim.OldestMs, nowMs) - rules.TimeoutMs);
        var next = new ReplicaTerm(claim.Replica, fromMs, Math.Max(fromMs, claim.NewestMs + rules.LeadMs));
        return new Election(nowMs, [.. Terms.SkipLast(1).TakeLast(MaxTerms - 2), Current with { UntilMs = fromMs - rules.GuardMs }, next]);
    }
}
