using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Scans;
using Tsdb.Tables.Schema;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Values;

namespace Tsdb.Sql.Catalog;

/// <summary>The tables of one query: the measurements of its database and retention policy. It reads only what is asked for. Not thread-safe.</summary>
internal sealed class SqlCatalog(StatementContext context)
{
    public const string DataSchema = "iox";

    private readonly SchemaReader _schema = new(context);

    // A table of which only rollups remain is still found, and its reads warn. Storage does not cache these listings, so they come second.
    private readonly SchemaReader _withRollups = new(context) { IncludesRollups = true };
    private readonly Dictionary<string, StoredTable?> _tables = [];

    private Scope[] Scopes => field ??= new PolicyReader(context).InPolicy(_schema.DatabaseName(named: null), context.Policy);

    /// <summary>Returns a plan that reads a whole table into new columns; null if there is no such table.</summary>
    public Plan? Find(string schema, string table)
    {
        if (schema != DataSchema)
        {
            return schema == InformationPlan.Schema ? InformationPlan.Find(table, this) : null;
        }

        if (!_tables.TryGetValue(table, out StoredTable? stored))
        {
            _tables.Add(table, stored = Read(table));
        }

        return stored is null
            ? null
            : new ScanPlan(new TableSelection(stored, TimeRange.All), [.. stored.Columns.Select(own => new ColumnRef(own.Name, own.Type, own.Role))]);
    }

    /// <summary>Returns the sorted names of the tables that have data.</summary>
    public IEnumerable<string> TableNames(Func<string, bool>? isWanted = null) =>
        Scopes.SelectMany(scope => _schema.Listed(scope, TimeRange.All, isWanted ?? (_ => true))).Select(table => table.Name).Distinct()
            .Order(Utf8Order.Instance);

    /// <summary>Returns null if there is no such table.</summary>
    public StoredTable? Read(string name)
    {
        Measurement[] parts = List(schema => Scopes.SelectMany(scope => schema.Find(scope, name, [SchemaNames.ValueField])));
        if (parts is [])
        {
            return null;
        }

        // A table that is empty in this policy keeps its fields, so that a query runs and is told where the points are.
        Measurement[] stored = Array.ConvertAll(parts, _schema.WithStoredFields);
        parts = stored.All(part => part.Fields.IsEmpty) ? parts : stored;
        HashSet<string> tags = [.. List(schema => parts.SelectMany(part => schema.TagKeys(part, [], TimeRange.All)))];
        var table = new TableBuilder();
        foreach (string field in parts.SelectMany(part => part.Fields.Keys).Distinct())
        {
            Measurement[] owners = Array.FindAll(parts, part => part.Fields.ContainsKey(field));
            if (!tags.Contains(field) || owners.Any(part => _schema.HasValues(part, field, [], TimeRange.All)))
            {
                FieldType[] held = [.. owners.SelectMany(part => _schema.TypesOf(part, part.Fields[field], [], TimeRange.All))];
                table.AddField([.. owners.Select(part => part.Fields[field])], held, hidesTag: tags.Remove(field));
            }
        }

        return table.Build(name, parts, tags);
    }

    private T[] List<T>(Func<SchemaReader, IEnumerable<T>> list) => list(_schema).ToArray() is [_, ..] found ? found : [.. list(_withRollups)];
}
