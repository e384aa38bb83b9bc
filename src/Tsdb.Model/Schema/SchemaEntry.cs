using System.Collections.Immutable;

namespace Tsdb.Model.Schema;

/// <summary>An entry of a database's schema. It replaces an earlier entry of the same kind and names.</summary>
internal abstract record SchemaEntry;

/// <summary>A field of a measurement.</summary>
/// <param name="Measurement">The measurement.</param>
/// <param name="Name">The field key.</param>
/// <param name="Types">The types written, in order of first appearance.</param>
/// <param name="OwnsMetricName">True if its float series have no <see cref="SchemaNames.FieldLabel"/>: it was the first number with that metric name.</param>
internal sealed record FieldEntry(string Measurement, string Name, ImmutableArray<FieldType> Types, bool OwnsMetricName) : SchemaEntry
{
    public string MetricName { get; } = SchemaNames.MetricName(Measurement, Name);
}

/// <summary>The label, such as <c>exported_db</c>, that holds a measurement's tag <c>db</c>.</summary>
internal sealed record DatabaseTagEntry(string Measurement, string Label) : SchemaEntry;

/// <summary>A retention policy.</summary>
/// <param name="Name">The name.</param>
/// <param name="DurationNs">How long data is kept; 0 for no limit.</param>
/// <param name="ShardDurationNs">Only shown.</param>
/// <param name="Replication">Only shown.</param>
/// <param name="IsDefault">True for the policy of requests that name none, or an undeclared one.</param>
/// <param name="IsBase">True for the policy whose series have no <see cref="SchemaNames.PolicyLabel"/>.</param>
/// <param name="Position">Orders the policies by creation.</param>
internal sealed record PolicyEntry(string Name, long DurationNs, long ShardDurationNs, int Replication, bool IsDefault, bool IsBase, int Position) : SchemaEntry
{
    /// <summary>The only policy of a database that declares none.</summary>
    public static PolicyEntry Autogen { get; } = new("autogen", 0, 7 * 24 * 3600_000_000_000, 1, IsDefault: true, IsBase: true, Position: 0);

    /// <summary>The value of <see cref="SchemaNames.PolicyLabel"/>; empty for none.</summary>
    public string Label => IsBase ? "" : Name;
}

/// <summary>A continuous query.</summary>
/// <param name="Name">The name.</param>
/// <param name="Text">The statement that created it.</param>
/// <param name="CompletedNs">The time of the last completed run; before the first one, the time of creation.</param>
internal sealed record ContinuousQueryEntry(string Name, string Text, long CompletedNs) : SchemaEntry;

/// <summary>A dashboard of the web UI. It belongs to the database without a name, which cannot be dropped.</summary>
/// <param name="Id">The name in its URL.</param>
/// <param name="Json">The dashboard.</param>
internal sealed record DashboardEntry(string Id, string Json) : SchemaEntry;
