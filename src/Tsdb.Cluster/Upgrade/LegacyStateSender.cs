using Google.Protobuf;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Transport;
using Tsdb.Storage.Exemplars;
using Tsdb.Storage.Metadata;
using Tsdb.Storage.State;
using Tsdb.Storage.Tenants;

namespace Tsdb.Cluster.Upgrade;

/// <summary>Sends state beside the WAL to a replica of release 0.3.0, which skips state records. One instance per stream. Goes in release 0.5.0.</summary>
internal sealed class LegacyStateSender(StoredData stored)
{
    private const int RecordsPerStep = 200;

    private readonly Dictionary<StateKind, long> _versions = [];
    private Catalog? _catalog;

    public static LegacyStateSender Start(StoredData stored)
    {
        StateLineage.Renew(stored.State);
        return new LegacyStateSender(stored);
    }

    /// <summary>Returns steps, without positions, with the changes since the last call.</summary>
    public IEnumerable<Step> Changes()
    {
        (Catalog? known, _catalog) = (_catalog, Catalog.Of(stored));
        IEnumerable<Family> families = Changed(StateKind.Metadata).Select(MetadataFile.Read)
            .Select(family => new Family { Name = family.Family, Type = (uint)family.Type, Help = family.Help, Unit = family.Unit });
        IEnumerable<Exemplar> exemplars = Changed(StateKind.Exemplar).Select(ExemplarFile.Read).Select(one => new Exemplar
        {
            Series = UnsafeByteOperations.UnsafeWrap(one.Series),
            Labels = UnsafeByteOperations.UnsafeWrap(one.Labels),
            TimeNs = one.TimestampNs,
            Value = one.Value,
        });
        return _catalog.PartsSince(known).Select(part => new Step { Catalog = part, Databases = { part.Databases } })
            .Concat(families.Chunk(RecordsPerStep).Select(some => new Step { Families = { some } }))
            .Concat(exemplars.Chunk(RecordsPerStep).Select(some => new Step { Exemplars = { some } }));
    }

    // Each change puts at most one record at the end of the table. The replica ignores those that it has.
    private StateRecord[] Changed(StateKind kind) => stored.State.Read(kind, table =>
    {
        (int count, _versions[kind]) = (int.CreateSaturating(table.Version - _versions.GetValueOrDefault(kind)), table.Version);
        return table.Records.TakeLast(count).ToArray();
    });
}
