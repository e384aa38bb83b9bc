namespace Tsdb.Model.Elections;

/// <summary>The settings of HA elections.</summary>
/// <param name="TimeoutMs">The silence after which another replica is elected.</param>
/// <param name="MaxClusters">The maximum number of HA clusters per tenant.</param>
/// <param name="Time">The clock.</param>
internal sealed record ElectionRules(long TimeoutMs, int MaxClusters, TimeProvider Time)
{
    /// <summary>How far a term extends beyond its newest sample, so that few requests have to extend it.</summary>
    public long LeadMs => TimeoutMs / 6;

    /// <summary>The gap between two terms. A scrape reads its values some time after its timestamp, and the replicas' clocks differ.</summary>
    public long GuardMs => TimeoutMs / 3;

    /// <summary>How far from the server's clock a timestamp is on time. With the lead and the guard, that much ahead does not delay a failover.</summary>
    public long ToleranceMs => TimeoutMs / 2;

    /// <summary>How often a node reports a replica that it hears from.</summary>
    public TimeSpan ReportInterval => TimeSpan.FromMilliseconds(TimeoutMs / 30);
}
