using System.Buffers.Binary;
using Tsdb.Model.Hashing;

namespace Tsdb.Model.Placement;

/// <summary>Identifies a tenant. Tenants cannot see each other's series.</summary>
/// <param name="Value">The tenant's number; 0 is the default tenant.</param>
public readonly record struct TenantId(uint Value)
{
    /// <summary>What a server calls <see cref="Default"/>.</summary>
    public const string DefaultName = "default";

    /// <summary>The tenant of every write and query that names none.</summary>
    public static TenantId Default => default;

    /// <summary>The number under which a server keeps the tenant of a name. Part of the file formats (docs/formats.md#tenants).</summary>
    /// <remarks>The id is a hash, so two names can collide; the server rejects the second. Embedding applications assign their own ids.</remarks>
    public static TenantId OfName(string name) =>
        name == DefaultName ? Default : new(Math.Max(1, BinaryPrimitives.ReadUInt32BigEndian(PortableSha256.OfText(name))));
}
