using System.Collections.Immutable;
using Google.Protobuf;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Errors;
using Tsdb.Model.Schema;
using Tsdb.Storage.Databases;
using Tsdb.Storage.Schema;
using Tsdb.Storage.State;
using Tsdb.Storage.Tenants;

namespace Tsdb.Cluster.Transport;

/// <summary>The schema catalogs and the database names of all tenants at one time. The nodes of a sharded cluster cache them.</summary>
/// <param name="Schema">The schema catalogs.</param>
/// <param name="Databases">The database names, in stored form.</param>
internal sealed record Catalog(SchemaState Schema, ImmutableHashSet<string> Databases)
{
    /// <summary>The length at which the edits of a message end.</summary>
    public const int EditBytes = 1 << 20;

    private const int NamesPerPart = 250; // of up to 16 KiB

    public static Catalog Empty { get; } = new(SchemaState.Empty, []);

    /// <summary>Returns the present catalog of an engine.</summary>
    public static Catalog Of(StoredData stored) => new(stored.Schema.State, stored.Databases.All);

    /// <summary>Encodes edits for messages.</summary>
    public static IEnumerable<ByteString> Encode(IEnumerable<SchemaEdit> edits) =>
        SchemaCodec.Encode(edits, EditBytes).Select(payload => UnsafeByteOperations.UnsafeWrap(payload));

    /// <exception cref="CorruptionException">The bytes are not edits.</exception>
    public static List<SchemaEdit> Decode(ByteString edits) =>
        SchemaCodec.Decode(edits.Span) ?? throw new CorruptionException("A message of another node", 0, "the edits of the schema are invalid");

    /// <summary>Returns the parts that make edits.</summary>
    public static IEnumerable<CatalogPart> PartsOf(SchemaEdit[] edits)
    {
        int start = 0;
        foreach (ByteString payload in Encode(edits))
        {
            int count = Decode(payload).Count;
            IEnumerable<int> confirmed = Enumerable.Range(0, count).Where(index => edits[start + index].Change.Entry is PolicyEntry { IsConfirmed: true });
            yield return new CatalogPart { Edits = payload, Confirmed = { confirmed } };
            start += count;
        }
    }

    /// <summary>Returns the parts that turn another catalog into this one: none if they are equal, and at least one without a catalog.</summary>
    public List<CatalogPart> PartsSince(Catalog? known)
    {
        if (known == this)
        {
            return [];
        }

        Catalog start = known ?? Empty;
        List<CatalogPart> parts =
        [
            .. PartsOf([.. start.Schema.EditsTo(Schema)]),
            .. start.Databases.Except(Databases).Chunk(NamesPerPart).Select(names => new CatalogPart { RemovedDatabases = { names } }),
            .. Databases.Except(start.Databases).Chunk(NamesPerPart).Select(names => new CatalogPart { Databases = { names } }),
        ];
        parts = known is null && parts.Count == 0 ? [new CatalogPart()] : parts;
        for (int i = 0; i < parts.Count; i++)
        {
            (parts[i].IsReset, parts[i].HasMore) = (known is null && i == 0, i < parts.Count - 1);
        }

        return parts;
    }

    /// <summary>Returns the catalog after a part.</summary>
    public Catalog With(CatalogPart part)
    {
        Catalog start = part.IsReset ? Empty : this;
        return new Catalog(start.Schema.With(EditsOf(part)), start.Databases.Except(part.RemovedDatabases).Union(part.Databases));
    }

    /// <summary>Returns the state records that make the changes of a part. The state log enumerates them under its lock.</summary>
    public static IEnumerable<StateRecord> RecordsOf(CatalogPart part, StoredData stored)
    {
        List<SchemaEdit> edits = EditsOf(part);
        return edits.Select(SchemaFile.RecordOf).Concat(ConfirmedDurations.RecordsOf(edits))
            .Concat(part.RemovedDatabases.Select(name => DatabaseFile.RecordOf(name).AsRemoval())).Concat(stored.Databases.Additions(part.Databases));
    }

    private static List<SchemaEdit> EditsOf(CatalogPart part)
    {
        List<SchemaEdit> edits = Decode(part.Edits);
        foreach (int index in part.Confirmed)
        {
            edits[index] = ConfirmedDurations.Confirm(edits[index]);
        }

        return edits;
    }
}
