using System.Collections.Immutable;
using Tsdb.Model.Schema;

namespace Tsdb.Storage.Schema;

/// <summary>One tenant's schema catalog in memory. Immutable.</summary>
internal sealed record SchemaTable
{
    private static long s_lastGeneration; // shared, so that a table that replaces another never repeats its generation

    public static SchemaTable Empty { get; } = new();

    /// <summary>The databases that have entries.</summary>
    public ImmutableDictionary<string, DatabaseSchema> Databases { get; private init; } = [];

    public int FieldCount { get; private init; }

    /// <inheritdoc cref="ISchemaCatalog.Generation"/>
    public long Generation { get; private init; }

    /// <summary>The changes that build this table from an empty one.</summary>
    public IEnumerable<SchemaChange> Content =>
        Databases.OrderBy(database => database.Key, StringComparer.Ordinal)
            .SelectMany(database => database.Value.Entries.Select(entry => new SchemaChange(database.Key, entry)));

    public DatabaseSchema Read(string database) => Databases.GetValueOrDefault(database, DatabaseSchema.Empty);

    /// <summary>Returns the table after a change; this one if the change has no effect.</summary>
    public SchemaTable With(SchemaChange change)
    {
        DatabaseSchema before = Read(change.Database);
        SchemaEntry? former = Find(before, change.Entry);
        if (change.IsRemoval ? former is null : AreEqual(former, change.Entry))
        {
            return this;
        }

        DatabaseSchema after = change.IsRemoval ? before.Without(change.Entry) : before.With(change.Entry);
        bool affectsWriters = change.Entry switch
        {
            ContinuousQueryEntry => false,
            FieldEntry field when !change.IsRemoval => former is FieldEntry known && !Extends(field, known),
            DatabaseTagEntry => former is not null,
            _ => true,
        };
        return new SchemaTable
        {
            Databases = change.IsRemoval && !after.Entries.Any() ? Databases.Remove(change.Database) : Databases.SetItem(change.Database, after),
            FieldCount = FieldCount + (change.Entry is not FieldEntry ? 0 : change.IsRemoval ? -1 : former is null ? 1 : 0),
            Generation = affectsWriters ? Interlocked.Increment(ref s_lastGeneration) : Generation,
        };
    }

    /// <summary>Returns the changes that turn this table into another.</summary>
    public List<SchemaChange> ChangesTo(SchemaTable other) =>
    [
        .. Content.Where(own => Find(other.Read(own.Database), own.Entry) is null).Select(own => own with { IsRemoval = true }),
        .. other.Content.Where(wanted => !AreEqual(Find(Read(wanted.Database), wanted.Entry), wanted.Entry)),
    ];

    private static SchemaEntry? Find(DatabaseSchema schema, SchemaEntry entry) => entry switch
    {
        FieldEntry field => schema.FieldsOf(field.Measurement).GetValueOrDefault(field.Name),
        DatabaseTagEntry tag => schema.DatabaseTags.GetValueOrDefault(tag.Measurement),
        PolicyEntry policy => schema.DeclaredPolicies.GetValueOrDefault(policy.Name),
        _ => schema.ContinuousQueries.GetValueOrDefault(((ContinuousQueryEntry)entry).Name),
    };

    // A record compares its array of types by reference.
    private static bool AreEqual(SchemaEntry? left, SchemaEntry right) => (left, right) is (FieldEntry one, FieldEntry other)
        ? one.OwnsMetricName == other.OwnsMetricName && one.Types.SequenceEqual(other.Types)
        : left == right;

    // True if writers that cached the known entry still write the right series. Only a field's first number decides on its metric name.
    private static bool Extends(FieldEntry field, FieldEntry known) =>
        field.Types.AsSpan().StartsWith(known.Types.AsSpan(), comparer: null) && (field.OwnsMetricName == known.OwnsMetricName || known.Types is [FieldType.Text]);
}
