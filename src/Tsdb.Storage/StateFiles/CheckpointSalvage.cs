using System.Buffers.Binary;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Placement;
using Tsdb.Storage.Files;
using Tsdb.Storage.State;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Storage.StateFiles;

/// <summary>Decides what a state checkpoint that is damaged, or is not the last one written, may still supply.</summary>
internal static class CheckpointSalvage
{
    /// <summary>Returns the intact records, except for incarnations, since an old one would purge its tenant, and what may be a deleted tenant's.</summary>
    /// <exception cref="CorruptionException">The file of the tenants is corrupt.</exception>
    public static StateRecord[] Read(IFileSystem files, string directory, StateFormat format)
    {
        (string path, string tenantsPath) = (Path.Combine(directory, format.Name), StateFileTable.Tenants.PathIn(directory));
        var state = new StateLog();
        bool mayBeOlder = files.TryReadWhole(path) is { } bytes && format.Decode(bytes, path, state.Apply) == 0;
        IReadOnlyList<TenantEntry> tenants = mayBeOlder && files.TryReadWhole(tenantsPath) is { } registry ? TenantFile.Decode(registry, tenantsPath) : [];
        bool mayPredateDeletion = tenants.Any(tenant => tenant.Incarnation > 0);
        HashSet<TenantId> owners =
        [
            TenantId.Default,
            .. from tenant in tenants where !tenant.IsBuiltIn let id = TenantId.OfName(tenant.Name) where tenant.Incarnation == IncarnationOf(id) select id,
        ];
        return [.. state.List().Where(record => record.Kind != StateKind.Incarnation && (!mayPredateDeletion || owners.Contains(record.Tenant)))];

        // Only STATE names the incarnations. In the other files, only a tenant from before the first deletion is known to have no predecessor.
        long IncarnationOf(TenantId tenant) => state.Find(StateKind.Incarnation, tenant, []) is { } value ? BinaryPrimitives.ReadInt64LittleEndian(value) : 0;
    }
}
