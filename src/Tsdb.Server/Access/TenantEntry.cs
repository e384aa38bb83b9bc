using System.Collections.Immutable;
using Tsdb.Model.Placement;

namespace Tsdb.Server.Access;

/// <summary>What an administrator has said of a tenant. Immutable.</summary>
/// <param name="Name">The tenant; <see cref="TenantReach.Any"/> for the limits of those that have none of their own.</param>
internal sealed record TenantEntry(string Name)
{
    /// <summary>The value of a limit that is lifted, whatever its default is.</summary>
    public const long Unlimited = -1;

    /// <summary>The tenant number under which the server stores pushed groups. No named tenant may have it.</summary>
    public static TenantId ReservedId { get; } = new(uint.MaxValue);

    /// <summary>The limits that are set, by their names.</summary>
    public ImmutableSortedDictionary<string, long> Limits { get; init; } = ImmutableSortedDictionary.Create<string, long>(StringComparer.Ordinal);

    /// <summary>True from when it takes no more requests until its data are gone.</summary>
    public bool IsBeingDeleted { get; init; }

    /// <summary>True for the default tenant and for the default limits, which nobody makes or deletes.</summary>
    public bool IsBuiltIn => Name is TenantId.DefaultName or TenantReach.Any;
}
