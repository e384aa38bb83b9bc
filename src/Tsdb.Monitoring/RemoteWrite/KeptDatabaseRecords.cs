using System.Text;
using Tsdb.Model.Placement;
using Tsdb.Storage.State;

namespace Tsdb.Monitoring.RemoteWrite;

/// <summary>The databases that remote write keeps sending after an upgrade (docs/formats/state-records.md#kept-databases).</summary>
internal static class KeptDatabaseRecords
{
    private const byte Version = 1;

    /// <summary>Returns the records of a list. The last one has no name, and says that the list is complete.</summary>
    public static IEnumerable<StateRecord> Of(TenantId tenant, IEnumerable<string> names) =>
        names.Append("").Select(name => new StateRecord(StateKind.KeptDatabase, tenant, Encoding.UTF8.GetBytes(name), [Version]));

    /// <summary>Returns a tenant's list; null if it has no complete one. A record of another version names no database.</summary>
    public static HashSet<string>? Read(IEnumerable<StateRecord> records, TenantId tenant)
    {
        StateRecord[] own = [.. records.Where(record => record.Tenant == tenant)];
        return Array.Exists(own, record => record.Key is [])
            ? [.. from record in own where record is { Key: not [], Value: [Version] } select Encoding.UTF8.GetString(record.Key)]
            : null;
    }
}
