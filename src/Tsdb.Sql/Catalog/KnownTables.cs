using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Tsdb.Model.Schema;
using Tsdb.Sql.Scans;
using Tsdb.Tables.Schema;

namespace Tsdb.Sql.Catalog;

/// <summary>Remembers the columns of tables, since deriving 500 of them takes longer than a short query. Safe for concurrent use.</summary>
internal static class KnownTables
{
    // The schema catalog replaces a table's fields as a whole, which drops the entry.
    private static readonly ConditionalWeakTable<ImmutableSortedDictionary<string, FieldEntry>, Entry> ByFields = [];

    public static StoredTable GetOrDescribe(Measurement measurement, string[] storedTags, Func<StoredTable> describe)
    {
        string[] tags = [.. storedTags.Union(measurement.RecordedTags)];
        if (ByFields.TryGetValue(measurement.Fields, out Entry? known) && known.Tags.SequenceEqual(tags))
        {
            return known.Table with { Parts = [measurement] };
        }

        // The column of a name with several roles or types depends on the stored values.
        StoredTable table = describe();
        if (!tags.Any(measurement.Fields.ContainsKey) && measurement.Fields.Values.All(field => field.Types.Length == 1))
        {
            ByFields.AddOrUpdate(measurement.Fields, new Entry(tags, table with { Parts = [] }));
        }

        return table;
    }

    private sealed record Entry(string[] Tags, StoredTable Table);
}
