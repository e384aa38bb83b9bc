using System.Collections.Immutable;
using Tsdb.Model.Placement;

namespace Tsdb.Storage.StateFiles.Formats;

/// <summary>The configuration of a tenant. Immutable.</summary>
/// <param name="Name">The tenant's name; <see cref="TenantScope.Any"/> for the entry with the default limits.</param>
internal sealed record TenantEntry(string Name)
{
    /// <summary>Disables a limit, regardless of its default.</summary>
    public const long Unlimited = -1;

    /// <summary>The tenant ID under which release 0.3.0 stores rule groups and pushed groups. No named tenant may have it.</summary>
    public static TenantId ReservedId { get; } = new(uint.MaxValue);

    /// <summary>The explicitly set limits, keyed by name.</summary>
    public ImmutableSortedDictionary<string, long> Limits { get; init; } = ImmutableSortedDictionary.Create<string, long>(StringComparer.Ordinal);

    /// <summary>The number of tenants that were deleted before this one was created. In the entry of the default limits: deleted so far.</summary>
    public long Incarnation { get; init; }

    /// <summary>True while the tenant's data is being deleted. Its requests are rejected.</summary>
    public bool IsBeingDeleted { get; init; }

    /// <summary>True for the default tenant and the default limits, which cannot be created or deleted.</summary>
    public bool IsBuiltIn => Name is TenantId.DefaultName or TenantScope.Any;
}
