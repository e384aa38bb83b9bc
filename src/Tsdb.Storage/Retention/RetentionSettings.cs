namespace Tsdb.Storage.Retention;

/// <summary>The retention settings of a node.</summary>
/// <param name="Limits">The limits of samples and rollups. Other scopes are unlimited.</param>
/// <param name="MaxBytes">The limit of the size of all blocks.</param>
/// <param name="EnforcesPolicies">True if InfluxQL's retention policies expire data.</param>
internal sealed record RetentionSettings(IReadOnlyDictionary<RetentionScope, RetentionLimit> Limits, long MaxBytes, bool EnforcesPolicies)
{
    /// <summary>Returns settings that keep whatever these or others keep.</summary>
    public RetentionSettings Union(RetentionSettings other) => new(
        Limits.ToDictionary(own => own.Key, own => own.Value.Union(other.Limits.GetValueOrDefault(own.Key, RetentionLimit.Unlimited))),
        Math.Max(MaxBytes, other.MaxBytes),
        EnforcesPolicies && other.EnforcesPolicies);
}
