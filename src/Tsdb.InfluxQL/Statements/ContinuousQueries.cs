using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Syntax;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Time;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Tables.Schema;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Values;

namespace Tsdb.InfluxQL.Statements;

/// <summary>Creates, shows, drops and runs continuous queries, which are entries of the catalog.</summary>
internal sealed class ContinuousQueries(StatementContext context)
{
    private readonly SchemaReader _schema = new(context);

    public static ContinuousQuery Parse(ContinuousQueryEntry entry) => new(InfluxParser.ParseStored(entry.Text));

    /// <summary>The queries of all databases, with the name of each one's database in the catalog.</summary>
    public static IEnumerable<(string Database, ContinuousQueryEntry Entry)> All(ISchemaCatalog catalog) =>
        from database in catalog.Databases.Order(Utf8Order.Instance)
        from entry in catalog.Read(database).ContinuousQueries.Values.OrderBy(entry => entry.Name, Utf8Order.Instance)
        select (database, entry);

    public IEnumerable<InfluxSeries> Show()
    {
        ILookup<string, ContinuousQueryEntry> entries =
            All(context.Store.Schema).ToLookup(query => Parse(query.Entry).Statement.Database, query => query.Entry);
        return _schema.Databases().Union(entries.Select(database => database.Key))
            .Select(database => Listings.Of(database, ["name", "query"], entries[database].Select(entry => Listings.Row(entry.Name, entry.Text))));
    }

    public void Create(CreateContinuousQueryStatement statement)
    {
        string database = _schema.ExistingScopes(statement.Database)[^1].CatalogName;
        StatementContext own = context with { Database = statement.Database, Policy = null };
        _ = (new ContinuousQuery(statement), Selection.Resolve(statement.Query.Target!, new SelectPlanner(own).Plan(statement.Query), own)); // fail early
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

    /// <summary>Executes a query's next runs, and stores its progress after its results. Returns the number of lines written.</summary>
    /// <param name="job">The query.</param>
    /// <param name="lastNs">The last run to execute. Only the first one is executed if merging them could change the result.</param>
    /// <param name="gate">Excludes the statements that change the catalog, so that storing the progress does not restore a dropped query.</param>
    public long Step(ContinuousQueryJob job, long lastNs, Lock gate)
    {
        (ContinuousQuery query, ContinuousQueryEntry entry, long firstNs) = (job.Query, job.Entry, job.NextRunNs);
        StatementContext own = context with { Database = query.Statement.Database, Policy = null, NowNs = firstNs };
        SelectPlan plan = Plan(query, own, RetainedRange(query, firstNs, lastNs));
        if (lastNs > firstNs && !query.CanMergeRuns(plan))
        {
            (lastNs, plan) = (firstNs, Plan(query, own, RetainedRange(query, firstNs, firstNs)));
        }

        long written = Selection.WriteInto(query.Statement.Query.Target!, plan, own);
        lock (gate)
        {
            if (Find(job.Database, entry.Name) == entry)
            {
                context.ChangeSchema(new SchemaChange(job.Database, entry with { CompletedNs = lastNs }));
            }
        }

        job.Entry = entry with { CompletedNs = lastNs };
        return written;
    }

    // The schedule replaces the query's own conditions on time.
    private static SelectPlan Plan(ContinuousQuery query, StatementContext context, TimeRange range)
    {
        SelectStatement select = query.Statement.Query;
        Expression? rest = Condition.Of(select.Condition, new TimeExpressions(context.NowNs, select.Zone)).Rest;
        var times = new Binary(BinaryOperator.And, Bound(BinaryOperator.GreaterOrEqual, range.MinTimeNs), Bound(BinaryOperator.LessOrEqual, range.MaxTimeNs));
        return new SelectPlanner(context).Plan(select with { Condition = rest is null ? times : new Binary(BinaryOperator.And, times, rest) });

        static Binary Bound(BinaryOperator op, long timeNs) => new(op, new Variable("time"), new Literal(FieldValue.From(timeNs)));
    }

    // Omits the windows that have expired since the run was due. Their rows would be rejected, which would block the query permanently.
    private TimeRange RetainedRange(ContinuousQuery query, long firstNs, long lastNs)
    {
        (TimeRange range, MeasurementSource target) = (query.RangeOf(firstNs, lastNs), query.Statement.Query.Target!);
        Scope scope = _schema.ScopesOf(target.Database ?? query.Statement.Database)[^1];
        long oldestNs = Math.Max(
            context.Store.OldestAcceptedNs,
            scope.Schema.FindPolicy(scope.Owner, target.Policy) is { } into ? context.Store.Schema.OldestKeptNs(scope.CatalogName, into.Label) : long.MinValue);
        bool hasExpired = range.MinTimeNs < oldestNs && range.MinTimeNs + (context.NowNs - firstNs) >= oldestNs;
        return hasExpired ? range with { MinTimeNs = query.NextWindowNs(oldestNs - 1) } : range;
    }

    private ContinuousQueryEntry? Find(string database, string name) => context.Store.Schema.Read(database).ContinuousQueries.GetValueOrDefault(name);
}
