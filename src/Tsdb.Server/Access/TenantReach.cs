using Tsdb.Model.Placement;

namespace Tsdb.Server.Access;

/// <summary>The tenants that somebody may act for. Immutable.</summary>
internal sealed class TenantReach
{
    /// <summary>Stands for all tenants.</summary>
    public const string Any = "*";

    private TenantReach(IReadOnlyList<string> names) => Names = names;

    /// <summary>Every tenant, and the server as a whole.</summary>
    public static TenantReach All { get; } = new([TenantId.DefaultName]);

    /// <summary>The default tenant alone.</summary>
    public static TenantReach Default { get; } = new([TenantId.DefaultName]);

    /// <summary>True for <see cref="All"/>.</summary>
    public bool IsAll => this == All;

    /// <summary>The tenants that a request may be meant for when it names none.</summary>
    public IReadOnlyList<string> Names { get; }

    /// <summary>The reach of a token or a person. Without names it is the default tenant, and everything for an administrator.</summary>
    public static TenantReach Of(IReadOnlyList<string> names, AccessRights rights) =>
        names.Contains(Any) ? All : names.Count > 0 ? new TenantReach(names) : rights.HasFlag(AccessRights.Admin) ? All : Default;

    /// <summary>Says whether a tenant is among them.</summary>
    public bool Includes(string name) => IsAll || Names.Contains(name);
}
