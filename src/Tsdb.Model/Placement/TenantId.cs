using System.Buffers.Binary;
using Tsdb.Model.Hashing;

namespace Tsdb.Model.Placement;

/// <summary>Identifies a tenant. Tenants cannot see each other's series.</summary>
/// <param name="Value">The tenant's number; 0 is the default tenant.</param>
public readonly record struct TenantId(uint Value)
{
    /// <summary>The server's name for <see cref="Default"/>.</summary>
    public const string DefaultName = "default";

    /// <summary>The tenant of writes and queries that do not specify one.</summary>
    public static TenantId Default => default;

    /// <summary>Derives the id that a server uses for a tenant name. Part of the file formats (docs/formats/state-files.md#tenants).</summary>
    /// <remarks>The id is a hash, so two names can collide; the server rejects the second. Embedding applications assign their own ids.</remarks>
    public static TenantId OfName(string name) =>
        name == DefaultName ? Default : new(Math.Max(1, BinaryPrimitives.ReadUInt32BigEndian(PortableSha256.OfText(name))));
}
