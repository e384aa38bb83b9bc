using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Rows;
using Tsdb.InfluxQL.Scanning;
using Tsdb.InfluxQL.Schema;
using Tsdb.InfluxQL.Storage;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.InfluxQL.Statements;

/// <summary>Executes <c>SELECT</c>, with or without <c>INTO</c>.</summary>
internal static class Selection
{
    public static IEnumerable<InfluxSeries> Execute(SelectStatement statement, StatementContext context)
    {
        SelectPlan plan = new SelectPlanner(context).Plan(statement);
        if (statement.Target is { } target)
        {
            return [new InfluxSeries("result", [], ["time", "written"], [0], [[FieldValue.From(WriteInto(target, plan, context))]], 1)];
        }

        string[] columns = [plan.TimeColumn, .. plan.Columns.Select(column => column.Name)];
        return SelectExecutor.Execute(plan, TimeRange.All, context)
            .Select(series => new InfluxSeries(series.Group.Name, series.Group.Tags, columns, series.Rows.TimesNs, series.Rows.Columns, series.Rows.Count));
    }

    /// <summary>Returns the database in the catalog and the policy of <c>INTO</c>. An unknown policy would overwrite the default one, so it fails.</summary>
    public static (string Database, string? Policy) Resolve(MeasurementSource target, StatementContext context)
    {
        var schema = new SchemaReader(context);
        (Scope scope, string? policy) = (schema.ExistingScopes(schema.DatabaseName(target.Database))[^1], target.Policy ?? context.Policy);
        return string.IsNullOrEmpty(policy) || scope.Schema.Policies.Any(known => known.Name == policy)
            ? (scope.CatalogName, policy)
            : throw new StatementException($"retention policy not found: {policy}");
    }

    /// <summary>Writes the result through the line protocol writer, so that its limits, catalog and durability apply. Returns the number of lines.</summary>
    public static long WriteInto(MeasurementSource target, SelectPlan plan, StatementContext context)
    {
        (string database, string? policy) = Resolve(target, context);
        var lines = new LineText(plan.Columns);
        List<GroupRows> result = SelectExecutor.Execute(plan, TimeRange.All, context);
        foreach (ReadOnlyMemory<byte> batch in lines.Format(result, target.Name))
        {
            context.Budget.ThrowIfStopped();
            if (context.Store.WriteAsync(database, policy, batch, context.Stop).AsTask().GetAwaiter().GetResult() is { } error)
            {
                throw new StatementException($"the result was written only in part: {error}");
            }
        }

        return lines.Count;
    }
}
