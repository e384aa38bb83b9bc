namespace Tsdb.Model.Schema;

/// <summary>A retention policy.</summary>
/// <param name="Name">The name.</param>
/// <param name="DurationNs">How long data is kept; 0 for no limit.</param>
/// <param name="ShardDurationNs">Only shown.</param>
/// <param name="Replication">Only shown.</param>
/// <param name="IsDefault">True for the policy of requests that name none.</param>
/// <param name="IsBase">True if its series have no <see cref="SchemaNames.PolicyLabel"/>. Several policies share them only while they are unassigned.</param>
/// <param name="Position">Orders the policies by creation.</param>
internal sealed record PolicyEntry(string Name, long DurationNs, long ShardDurationNs, int Replication, bool IsDefault, bool IsBase, int Position) : SchemaEntry
{
    /// <summary>Names the series without a policy label once no policy has them.</summary>
    public const string UnassignedName = "_unassigned";

    /// <summary>The only policy of a database that declares none.</summary>
    public static PolicyEntry Autogen { get; } = new("autogen", 0, 7 * 24 * 3600_000_000_000, 1, IsDefault: true, IsBase: true, Position: 0);

    /// <summary>The policy's database where databases are not labels, and so share one schema; otherwise empty.</summary>
    public string Owner { get; init; } = "";

    /// <summary>True if <see cref="Key"/> includes the owner, since another database may have a policy of this name.</summary>
    public bool IsQualified { get; init; }

    public BaseData Data { get; init; }

    /// <summary>True if the duration was set to be enforced. Releases before 0.7.0 ignored durations by default, so theirs may be wrong.</summary>
    public bool IsConfirmed { get; init; }

    /// <summary>Identifies the policy in its schema.</summary>
    public string Key => IsQualified ? $"{Owner}/{Name}" : Name;

    /// <summary>The value of <see cref="SchemaNames.PolicyLabel"/>; empty for none.</summary>
    public string Label => IsBase ? "" : Key;

    /// <summary>Returns the policy that a write names without declaring it: it has its own series, and keeps them forever.</summary>
    public static PolicyEntry Undeclared(string owner, string name) => (Autogen with { Name = name, IsDefault = false, IsBase = false }).OwnedBy(owner);

    /// <summary>Returns true if a setting lets the duration apply.</summary>
    public bool IsEnforcedBy(PolicyEnforcement enforcement) => enforcement >= (IsConfirmed ? PolicyEnforcement.Confirmed : PolicyEnforcement.All);

    public PolicyEntry OwnedBy(string owner) => this with { Owner = owner, IsQualified = owner.Length > 0 };
}
