using Tsdb.Model.Placement;

namespace Tsdb.Storage.StateFiles.Formats;

/// <summary>The tenants that a caller may act for. Immutable.</summary>
internal sealed class TenantScope
{
    /// <summary>The wildcard for all tenants.</summary>
    public const string Any = "*";

    private TenantScope(IReadOnlyList<string> names) => Names = names;

    /// <summary>Every tenant, and the server as a whole.</summary>
    public static TenantScope All { get; } = new([TenantId.DefaultName]);

    /// <summary>The default tenant alone.</summary>
    public static TenantScope Default { get; } = new([TenantId.DefaultName]);

    /// <summary>True for <see cref="All"/>.</summary>
    public bool IsAll => this == All;

    /// <summary>The candidate tenants for a request that names none.</summary>
    public IReadOnlyList<string> Names { get; }

    /// <summary>Returns the scope of a token or user. Without names, it is all tenants for an administrator and the default tenant otherwise.</summary>
    public static TenantScope Of(IReadOnlyList<string> names, AccessRights rights) =>
        names.Contains(Any) ? All : names.Count > 0 ? new TenantScope(names) : rights.HasFlag(AccessRights.Admin) ? All : Default;

    public bool Includes(string name) => IsAll || Names.Contains(name);
}
