namespace Tsdb.Cluster.Placement;

/// <summary>A cluster-wide setting. Its values are opaque to the cluster.</summary>
/// <param name="Name">Its key in configuration files, such as <c>Storage:Retention</c>.</param>
/// <param name="Values">Its values as text; a repeatable setting may have several.</param>
public sealed record ClusterSetting(string Name, IReadOnlyList<string> Values)
{
    /// <inheritdoc/>
    public bool Equals(ClusterSetting? other) => other is not null && other.Name == Name && other.Values.SequenceEqual(Values);

    /// <inheritdoc/>
    public override int GetHashCode() => Name.GetHashCode(StringComparison.Ordinal);
}
