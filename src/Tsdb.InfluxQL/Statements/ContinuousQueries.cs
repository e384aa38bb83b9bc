using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Schema;
using Tsdb.InfluxQL.Storage;
using Tsdb.InfluxQL.Syntax;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.InfluxQL.Statements;

/// <summary>Creates, shows, drops and runs continuous queries, which are entries of the catalog.</summary>
internal sealed class ContinuousQueries(StatementContext context)
{
    private readonly SchemaReader _schema = new(context);

    public static ContinuousQuery Parse(ContinuousQueryEntry entry) => new(InfluxParser.ParseStored(entry.Text));

    /// <summary>The queries of all databases, with the name of each one's database in the catalog.</summary>
    public static IEnumerable<(string Database, ContinuousQueryEntry Entry)> All(ISchemaCatalog catalog) =>
        from database in catalog.Databases
        from entry in catalog.Read(database).ContinuousQueries.Values.OrderBy(entry => entry.Name, Utf8Order.Instance)
        select (database, entry);

    public IEnumerable<InfluxSeries> Show()
    {
        ILookup<string, ContinuousQueryEntry> entries =
            All(context.Store.Schema).ToLookup(query => Parse(query.Entry).Statement.Database, query => query.Entry);
        return _schema.Databases().Union(entries.Select(database => database.Key))
            .Select(database => Tables.Of(database, ["name", "query"], entries[database].Select(entry => Tables.Row(entry.Name, entry.Text))));
    }

    public void Create(CreateContinuousQueryStatement statement)
    {
        string database = _schema.ExistingScopes(statement.Database)[^1].CatalogName;
        StatementContext own = context with { Database = statement.Database, Policy = null };
        _ = (Plan(new ContinuousQuery(statement), own, TimeRange.All), Selection.Resolve(statement.Query.Target!, own)); // fail now, not at each run
        if (Find(database, statement.Name) is not { } existing)
        {
            context.ChangeSchema(new SchemaChange(database, new ContinuousQueryEntry(statement.Name, statement.Text, context.NowNs)));
        }
        else if (!existing.Text.Split().Where(word => word.Length > 0).SequenceEqual(statement.Text.Split().Where(word => word.Length > 0)))
        {
            throw new StatementException($"continuous query already exists: {statement.Name}");
        }
    }

    public void Drop(DropContinuousQueryStatement statement)
    {
        string database = _schema.ScopesOf(statement.Database)[^1].CatalogName;
        if (Find(database, statement.Name) is { } entry)
        {
            context.ChangeSchema(new SchemaChange(database, entry, IsRemoval: true));
        }
    }

    /// <summary>Takes a query's next step, and stores its progress after its results. Returns the number of lines written; null if nothing is due.</summary>
    /// <param name="database">The name of the query's database in the catalog.</param>
    /// <param name="name">The query.</param>
    /// <param name="gate">Excludes the statements that change the catalog, so that storing the progress does not restore a dropped query.</param>
    public long? Step(string database, string name, Lock gate)
    {
        if (Find(database, name) is not { } entry || Parse(entry) is not { } query
            || query.NextStep(entry.CompletedNs, context.NowNs) is not var (range, runNs))
        {
            return null;
        }

        StatementContext own = context with { Database = query.Statement.Database, Policy = null };
        long written = Selection.WriteInto(query.Statement.Query.Target!, Plan(query, own, range), own);
        lock (gate)
        {
            if (Find(database, name) == entry)
            {
                context.ChangeSchema(new SchemaChange(database, entry with { CompletedNs = runNs }));
            }
        }

        return written;
    }

    // The schedule replaces the query's own conditions on time.
    private static SelectPlan Plan(ContinuousQuery query, StatementContext context, TimeRange range) =>
        new SelectPlanner(context).Plan(query.Statement.Query) with { Range = range };

    private ContinuousQueryEntry? Find(string database, string name) => context.Store.Schema.Read(database).ContinuousQueries.GetValueOrDefault(name);
}
