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

    public int TagCount { get; private init; }

    /// <inheritdoc cref="ISchemaCatalog.Generation"/>
    public long Generation { get; private init; }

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
        int countBefore = former is null ? 0 : 1;
        int countAfter = change.IsRemoval ? 0 : 1;
        int growth = countAfter - countBefore;
        return new SchemaTable
        {
            Databases = change.IsRemoval && !after.Entries.Any() ? Databases.Remove(change.Database) : Databases.SetItem(change.Database, after),
            FieldCount = FieldCount + (change.Entry is FieldEntry ? growth : 0),
            TagCount = TagCount + (change.Entry is TagEntry ? growth : 0),
            Generation = AffectsWriters(change) ? NextGeneration() : Generation,
        };
    }

    /// <summary>Returns another table's content, with this table's generation unless the difference affects writers.</summary>
    public SchemaTable ReplacedBy(SchemaTable other) =>
        ChangesTo(other).Any() ? other with { Generation = ChangesTo(other).Any(AffectsWriters) ? NextGeneration() : Generation } : this;

    /// <summary>Returns the changes that turn this table into another. Fast if one derives from the other, because it skips what they share.</summary>
    public IEnumerable<SchemaChange> ChangesTo(SchemaTable other) => ReferenceEquals(Databases, other.Databases) ? [] :
        from database in Databases.Keys.Union(other.Databases.Keys).Order(StringComparer.Ordinal)
        let before = Read(database)
        let after = other.Read(database)
        where !ReferenceEquals(before, after)
        from change in Unshared(before, after).Where(own => Find(after, own) is null).Select(own => new SchemaChange(database, own, IsRemoval: true))
            .Concat(Unshared(after, before).Where(wanted => !AreEqual(Find(before, wanted), wanted)).Select(wanted => new SchemaChange(database, wanted)))
        select change;

    private static long NextGeneration() => Interlocked.Increment(ref s_lastGeneration);

    private static IEnumerable<SchemaEntry> Unshared(DatabaseSchema schema, DatabaseSchema other) => schema.Measurements
        .Where(measurement => !ReferenceEquals(measurement.Value, other.FieldsOf(measurement.Key)))
        .SelectMany(measurement => measurement.Value.Values)
        .Concat<SchemaEntry>(schema.DatabaseTags.Values).Concat(schema.DeclaredPolicies.Values).Concat(schema.ContinuousQueries.Values)
        .Concat(ReferenceEquals(schema.Dashboards, other.Dashboards) ? [] : schema.Dashboards.Values)
        .Concat(ReferenceEquals(schema.Mappings, other.Mappings) ? [] : schema.Mappings.Values)
        .Concat(ReferenceEquals(schema.Duplicates, other.Duplicates) ? [] : schema.Duplicates.Values)
        .Concat(schema.Tags.Where(tags => !ReferenceEquals(tags.Value, other.TagsOf(tags.Key))).SelectMany(tags => tags.Value));

    public static SchemaEntry? Find(DatabaseSchema schema, SchemaEntry entry) => entry switch
    {
        FieldEntry field => schema.FieldsOf(field.Measurement).GetValueOrDefault(field.Name),
        DatabaseTagEntry tag => schema.DatabaseTags.GetValueOrDefault(tag.Measurement),
        TagEntry tag => schema.Has(tag) ? tag : null,
        MappingEntry mapping => schema.Mappings.GetValueOrDefault(mapping.Measurement),
        DuplicatesEntry rule => schema.Duplicates.GetValueOrDefault(rule.Measurement),
        PolicyEntry policy => schema.DeclaredPolicies.GetValueOrDefault(policy.Key),
        DashboardEntry dashboard => schema.Dashboards.GetValueOrDefault(dashboard.Id),
        _ => schema.ContinuousQueries.GetValueOrDefault(((ContinuousQueryEntry)entry).Name),
    };

    // A record compares its arrays by reference.
    private static bool AreEqual(SchemaEntry? left, SchemaEntry right) => (left, right) is (FieldEntry one, FieldEntry other)
        ? one.OwnsMetricName == other.OwnsMetricName && one.Types.SequenceEqual(other.Types) && one.Periods.SequenceEqual(other.Periods)
        : left == right;

    // Writers that cached a field stay right as long as it keeps its types, periods and labels, and no further policy needs periods.
    private bool AffectsWriters(SchemaChange change) => (change.Entry, Find(Read(change.Database), change.Entry)) switch
    {
        (ContinuousQueryEntry or DashboardEntry or MappingEntry or DuplicatesEntry, _) => false,
        (PolicyEntry policy, _) => policy != PolicyEntry.Autogen || !Read(change.Database).Policies.SequenceEqual([policy]) || change.IsRemoval,
        (FieldEntry field, FieldEntry known) when !change.IsRemoval =>
            known.Types.Except(field.Types).Any() || (field.OwnsMetricName != known.OwnsMetricName && known.Types is not [FieldType.Text])
            || known.Periods.Any(former => !field.Periods.Any(period => period.Covers(former)))
            || field.Periods.Any(period => known.Periods.All(former => former.Policy != period.Policy)),
        (_, var known) => known is not null,
    };
}
