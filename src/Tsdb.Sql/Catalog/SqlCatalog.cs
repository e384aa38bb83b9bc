using Tsdb.Model.Schema;
using Tsdb.Model.Time;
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
    private readonly Dictionary<string, SqlCatalog> _policies = [];

    /// <summary>The name of the database.</summary>
    public string Database => _schema.DatabaseName(named: null);

    /// <summary>The retention policies of the database, each of which can be the schema in a table's name.</summary>
    public string[] PolicyNames => field ??= new PolicyReader(context).NamesIn(Database);

    private string[] AlwaysListed { get; init; } = [];

    private Scope[] Scopes => field ??= new PolicyReader(context).InPolicy(Database, context.Policy);

    /// <exception cref="StatementException">The database or the retention policy does not exist.</exception>
    public void RequireDatabase() => _ = Scopes;

    /// <summary>Returns the tables of one of the <see cref="PolicyNames"/>.</summary>
    public SqlCatalog InPolicy(string name) =>
        _policies.TryGetValue(name, out SqlCatalog? known) ? known : _policies[name] = new SqlCatalog(context with { Policy = name });

    /// <summary>Returns a catalog that lists a table even if it has no data.</summary>
    public SqlCatalog Listing(string table) => new(context) { AlwaysListed = [table] };

    /// <summary>Returns null if there is no such table.</summary>
    public CatalogTable? Find(string schema, string table)
    {
        if (schema == InformationPlan.Schema)
        {
            return InformationPlan.Find(table, this) is { } view ? CatalogTable.Of(view) : null;
        }

        if (!_tables.TryGetValue(table, out StoredTable? stored))
        {
            _tables.Add(table, stored = Read(table));
        }

        if (stored is null)
        {
            context.CheckBlocks(TimeRange.All);
            return null;
        }

        return CatalogTable.Of(stored);
    }

    /// <summary>Returns the sorted names of the tables that have data.</summary>
    public IEnumerable<string> TableNames(Func<string, bool>? isWanted = null) =>
        Scopes.SelectMany(scope => _schema.Listed(scope, TimeRange.All, isWanted ?? (_ => true))).Select(table => table.Name).Union(AlwaysListed)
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
        bool isEmpty = stored.All(part => part.Fields.IsEmpty);
        Measurement[] shown = isEmpty ? parts : stored;
        string[] tags = List(schema => shown.SelectMany(part => schema.TagKeys(part, [], TimeRange.All)));
        StoredTable table = parts is [var only] && ReferenceEquals(only.Fields, shown[0].Fields)
            ? KnownTables.GetOrDescribe(only, tags, () => Describe(parts, shown, [.. tags]))
            : Describe(parts, shown, [.. tags]);
        return table with { Omission = isEmpty ? FindRowsInOtherPolicies(parts) : null };
    }

    /// <summary>Returns the table of some selections with only the types that they have; null if they have all.</summary>
    public StoredTable? Narrow(TableSelection[] selections)
    {
        if (Array.Exists(selections, selection => selection.Matchers.Count == 0 && selection.Range == TimeRange.All))
        {
            return null;
        }

        FieldTyping[] changed =
        [
            .. from field in selections[0].Table.MixedFields
               let selected = field.Selected.Intersect(selections.SelectMany(selection => TypesOf(field.Name, selection))).ToArray()
               where selected is not [] && field.Selected.Except(selected).Any()
               select field with { Selected = selected },
        ];
        return changed is [] ? null : TableBuilder.Retype(selections[0].Table, changed);
    }

    private IEnumerable<FieldType> TypesOf(string field, TableSelection selection)
    {
        TimeRange range = selection.Range;
        return
            from part in selection.Table.Parts
            where !range.IsEmpty && part.Fields.ContainsKey(field)
            let matchers = selection.MatchersIn(part)
            where part.Fields[field].Types.Length > 1 || _schema.HasValues(part, field, matchers, range)
            from type in _schema.TypesOf(part, part.Fields[field], matchers, range)
            select type;
    }

    private StoredTable Describe(Measurement[] all, Measurement[] parts, HashSet<string> tags)
    {
        var table = new TableBuilder();
        foreach (string field in parts.SelectMany(part => part.Fields.Keys).Distinct())
        {
            Measurement[] owners = Array.FindAll(parts, part => part.Fields.ContainsKey(field));
            if (!tags.Contains(field) || owners.Any(part => _schema.HasValues(part, field, [], TimeRange.All)))
            {
                FieldType[] held = [.. owners.SelectMany(part => _schema.TypesOf(part, part.Fields[field], [], TimeRange.All))];
                table.AddField(new FieldTyping([.. owners.Select(part => part.Fields[field])], held));
            }
        }

        HashSet<string> fields = [.. parts.SelectMany(part => part.Fields.Keys)];
        IEnumerable<FieldEntry> others = all.SelectMany(part => part.Fields.Values).Where(entry => !fields.Contains(entry.Name));
        foreach (IGrouping<string, FieldEntry> empty in others.GroupBy(entry => entry.Name))
        {
            table.AddEmptyField([.. empty]);
        }

        // A tag without rows yields to a field of its name, so that deleting the rows corrects a mistaken role.
        tags.UnionWith(parts.SelectMany(part => part.RecordedTags).Where(tag => !fields.Contains(tag)));
        return table.Build(parts[0].Name, parts, tags);
    }

    private string? FindRowsInOtherPolicies(Measurement[] parts)
    {
        if (!string.IsNullOrEmpty(context.Policy) || parts.SelectMany(new PolicyReader(context).Holding).FirstOrDefault() is not { } policy)
        {
            return null;
        }

        return $"the rows of {parts[0].Name}, which are not in the default retention policy: read FROM \"{policy}\".\"{parts[0].Name}\"";
    }

    private T[] List<T>(Func<SchemaReader, IEnumerable<T>> list) => list(_schema).ToArray() is [_, ..] found ? found : [.. list(_withRollups)];
}
