using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Tables.Storage;

namespace Tsdb.Tables.Schema;

/// <summary>Copies the tags of the rows that releases up to 0.5.0 wrote from the index to the catalog.</summary>
internal sealed class TagLearner(StatementContext context)
{
    private readonly SchemaReader _schema = new(context) { IncludesRollups = true };

    private ISchemaCatalog Catalog => context.Store.Schema;

    /// <summary>Blocks until the tags are durable. A database with unreadable data stays unmarked, so that the next call reads it again.</summary>
    public void Learn(IEnumerable<string> databases)
    {
        foreach (string database in databases)
        {
            Scope[] scopes = _schema.ScopesOf(database is "" ? SchemaNames.DefaultDatabase : database);
            foreach (TagEntry tag in scopes.Where(scope => scope.CatalogName == database).SelectMany(StoredTags))
            {
                Catalog.RegisterTag(database, tag);
            }

            if (context.Notes.Warnings.Count == 0)
            {
                Catalog.RegisterTag(database, TagEntry.AllRecorded);
            }

            StatementContext.Wait(Catalog.SaveAsync(context.Stop));
        }
    }

    private IEnumerable<TagEntry> StoredTags(Scope scope) =>
        from policy in _schema.ValuesOf(scope, SchemaNames.PolicyLabel, []).Union([""])
        from fields in scope.Schema.Measurements
        let measurement = new Measurement(fields.Key, scope with { Policy = policy }, fields.Value)
        from tag in _schema.TagKeys(measurement, [], TimeRange.All).Distinct()
        select new TagEntry(measurement.Name, policy, measurement.LabelOf(tag));
}
