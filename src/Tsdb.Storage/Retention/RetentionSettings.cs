using Tsdb.Model.Schema;

namespace Tsdb.Storage.Retention;

/// <summary>The retention settings of a node.</summary>
/// <param name="Limits">The limits of samples and rollups. Other scopes are unlimited.</param>
/// <param name="MaxBytes">The size limit of the data directory.</param>
/// <param name="Policies">Which of InfluxQL's retention policies expire data.</param>
internal sealed record RetentionSettings(IReadOnlyDictionary<RetentionScope, RetentionLimit> Limits, long MaxBytes, PolicyEnforcement Policies)
{
    /// <summary>Returns true if these settings keep everything that others keep.</summary>
    public bool Covers(RetentionSettings other) => MaxBytes >= other.MaxBytes && Policies <= other.Policies
        && Limits.All(own => own.Value.Covers(other.Limits.GetValueOrDefault(own.Key, RetentionLimit.Unlimited)));

    /// <summary>Returns settings that keep whatever these or others keep.</summary>
    public RetentionSettings Union(RetentionSettings other) => new(
        Limits.ToDictionary(own => own.Key, own => own.Value.Union(other.Limits.GetValueOrDefault(own.Key, RetentionLimit.Unlimited))),
        Math.Max(MaxBytes, other.MaxBytes),
        Policies < other.Policies ? Policies : other.Policies);
}
