using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Rows;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Ordering;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Schema;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Values;

namespace Tsdb.InfluxQL.Statements;

/// <summary>Executes <c>SELECT</c>, with or without <c>INTO</c>.</summary>
internal static class Selection
{
    /// <summary>Returns the series of the result; if it is streamed, in pieces that are computed as they are taken.</summary>
    /// <remarks>A streamed result without rows has a placeholder.</remarks>
    public static IEnumerable<InfluxSeries> Execute(SelectStatement statement, StatementContext context, bool isStreamed, bool wantsHints)
    {
        SelectPlan plan = new SelectPlanner(context).Plan(statement);
        if (statement.Target is { } target)
        {
            return [new InfluxSeries("result", [], ["time", "written"], new long[1], [ColumnBuffer.Of(FieldValue.From(WriteInto(target, plan, context)))], 1)];
        }

        string[] columns = [plan.TimeColumn, .. plan.Columns.Select(column => column.Name)];
        FieldType[] types = [FieldType.Signed64, .. plan.Columns.Select(column => column.Type)];
        int[] tags = [.. Enumerable.Range(1, plan.Columns.Count).Where(column => plan.Columns[column - 1].Kind != ColumnKind.Field)];
        if (isStreamed)
        {
            return Stream();
        }

        List<GroupRows> result = SelectExecutor.Execute(plan, context);
        ExamineIf(result is []);
        return result.Select(series => SeriesOf(series.Group, series.Rows, continues: false));

        void ExamineIf(bool isEmpty)
        {
            if (!isEmpty)
            {
                return;
            }

            CheckBlocks(plan, plan.Range, context);
            if (wantsHints)
            {
                EmptyResultHints.Add(statement, plan, context);
            }
        }

        InfluxSeries SeriesOf(Group group, Batch rows, bool continues) => new(group.Name, group.Tags, columns, rows.Times, rows.Columns, rows.Count)
        {
            Continues = continues,
            Plan = plan,
            ColumnTypes = types,
            TagColumns = tags,
            IsPlaceholder = rows.Count == 0,
        };

        // The pieces are copies, because the caller may keep them.
        IEnumerable<InfluxSeries> Stream()
        {
            Group? previous = null;
            foreach ((Group group, Batch rows) in SelectExecutor.Stream(plan, context))
            {
                var copy = new BatchBuffer(rows.Columns.Length, BatchMemory.Uncharged());
                copy.Append(rows);
                yield return SeriesOf(group, copy.Rows, continues: group == previous);
                previous = group;
            }

            ExamineIf(previous is null);
            if (previous is null)
            {
                var none = new Group("", [.. plan.GroupTags.Select(tag => new Label(tag, ""))]);
                yield return SeriesOf(none, new Batch(default, new ColumnVector[plan.Columns.Count]), continues: false);
            }
        }
    }

    /// <summary>Returns the database and the policy of <c>INTO</c>, which must exist.</summary>
    public static (string Database, string Policy) Resolve(MeasurementSource target, SelectPlan plan, StatementContext context)
    {
        var schema = new SchemaReader(context);
        string database = schema.DatabaseName(target.Database);
        Scope scope = schema.ExistingScopes(database)[^1];
        PolicyEntry policy = new PolicyReader(context).Get(scope, target.Policy ?? context.Policy);
        return policy.IsBase && scope.Policies.Count(other => other.IsBase) > 1 && ReadsTarget(plan)
            ? throw new StatementException($"the result would overwrite its source, because {PolicyReader.UnassignedNote(scope)}")
            : (database, policy.Name);

        bool ReadsTarget(SelectPlan part) => part.Subqueries.Any(ReadsTarget)
            || part.Measurements.Any(source => (source.Scope.Database, source.Scope.Policy, source.Name) == (scope.Database, "", target.Name ?? source.Name));
    }

    /// <summary>Writes the result through the line protocol writer, so that its limits, catalog and durability apply. Returns the number of lines.</summary>
    public static long WriteInto(MeasurementSource target, SelectPlan plan, StatementContext context)
    {
        (string database, string policy) = Resolve(target, plan, context);
        CheckBlocks(plan, plan.Range, context);
        var lines = new LineText(plan.Columns);
        foreach (ReadOnlyMemory<byte> batch in lines.Format(SelectExecutor.StreamByTime(plan, TimeRange.All, context), target.Name))
        {
            context.Budget.ThrowIfStopped();
            if (context.Store.WriteAsync(database, policy, batch, context.Stop).AsTask().GetAwaiter().GetResult() is { } error)
            {
                throw new StatementException($"the result was written only in part: {error}");
            }
        }

        return lines.Count;
    }

    // A statement scans nothing if it finds no measurement, although a block with a corrupt index may have one. Subqueries can narrow its range.
    private static void CheckBlocks(SelectPlan plan, TimeRange range, StatementContext context)
    {
        if (plan.Measurements.Count > 0 || plan.Subqueries.Count == 0)
        {
            context.CheckBlocks(range);
        }

        foreach (SelectPlan subquery in plan.Subqueries)
        {
            CheckBlocks(subquery, range.Intersect(subquery.Range), context);
        }
    }
}
