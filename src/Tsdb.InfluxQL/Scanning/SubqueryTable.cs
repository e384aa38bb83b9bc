using System.Diagnostics;
using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Labels;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Values;

namespace Tsdb.InfluxQL.Scanning;

/// <summary>Reads the rows of a subquery like those of a measurement. A row exists even if all its selected columns are null.</summary>
internal abstract class SubqueryTable(SelectPlan plan, StatementContext context) : Table
{
    protected const int SeriesBytes = 300;

    private readonly ILookup<string, int> _columns = plan.Columns.Index().ToLookup(column => column.Item.Name, column => column.Index);

    protected SelectPlan Plan => plan;

    protected StatementContext Context => context;

    /// <summary>The scan of which each row gives one of the subquery; null if there is none.</summary>
    protected virtual SeriesScan? Input => null;

    /// <summary>Returns false for a subquery that has none of some variables, and so gives no raw rows.</summary>
    public static bool HasRows(Table table, IReadOnlyList<Variable> selected) => table is not SubqueryTable subquery
        || selected.Any(variable => subquery.ColumnOf(FilteredTable.FieldOf(variable)) >= 0 || table.IsGroupTag(variable.Name));

    public sealed override bool IsGroupTag(string tag) => plan.GroupTags.Contains(tag);

    public sealed override SeriesScan Scan(ScanColumns columns) => new SubqueryScan(this, columns);

    protected static LabelSet LabelsOf(IEnumerable<Label> tags) =>
        LabelSet.Of([.. tags.Where(tag => tag.Value.Length > 0).Select(tag => (tag.Name, tag.Value))]);

    /// <summary>Returns whole rows with the subquery's columns.</summary>
    protected abstract IEnumerable<SeriesRows> Read(ScanRequest request);

    /// <summary>Like <see cref="SeriesScan.FindBounds"/>, for whole rows. Only a searchable table needs it.</summary>
    protected virtual IEnumerable<(SourceSeries Series, long TimeNs)> FindBounds(ScanRequest request, bool fromEnd, bool isEstimate) =>
        throw new UnreachableException();

    private int ColumnOf(ScanField field) => field.IsTag ? -1 : _columns[field.Name].FirstOrDefault(-1);

    private sealed class SubqueryScan(SubqueryTable subquery, ScanColumns columns) : SeriesScan(subquery, columns, subquery.Context)
    {
        private readonly int[] _sources = [.. columns.Fields.Select(subquery.ColumnOf)];
        private readonly int[] _returned = [.. Enumerable.Range(0, Math.Max(1, columns.ReturnedCount))];

        public override bool ReadsEnds(ScanRequest request) => !request.IsByColumn && Columns.Condition is null && subquery.Input?.ReadsEnds(request) == true;

        public override IEnumerable<(SourceSeries Series, int Column, long TimeNs)> FindBounds(ScanRequest request, bool fromEnd, bool isEstimate) =>
            from bound in subquery.FindBounds(ForWholeRows(request), fromEnd, isEstimate)
            from column in request.IsByColumn ? _returned : [0]
            select (bound.Series, column, bound.TimeNs);

        protected override IEnumerable<SeriesRows> ReadRows(ScanRequest request)
        {
            using var memory = new BatchMemory(Context.Budget);
            (var converted, var picker) = (new BatchBuffer(_sources.Length, memory), new RowPicker(Columns.ReturnedCount, memory));
            RowTest? test = Columns.Condition?.CreateTest(memory);
            var fields = new ColumnVector[_sources.Length];
            foreach ((SourceSeries series, Batch result, _) in subquery.Read(ForWholeRows(request)))
            {
                for (int i = 0; i < fields.Length; i++)
                {
                    fields[i] = FieldOf(series, result, i, converted[i]);
                }

                Batch rows = result with { Columns = fields };
                picker.SelectAll(rows.Count);
                if (test is null || picker.SelectTrue(test(series, rows)))
                {
                    yield return new SeriesRows(series, picker.Pick(rows));
                }
            }
        }

        private ScanRequest ForWholeRows(ScanRequest request) =>
            request with { IsByColumn = false, IsWanted = (series, _) => Array.Exists(_returned, column => request.IsWanted(series, column)) };

        private ColumnVector FieldOf(SourceSeries series, in Batch result, int index, ColumnBuffer buffer)
        {
            (ScanField field, int source) = (Columns.Fields[index], _sources[index]);
            if (source < 0)
            {
                return buffer.Repeat(field.IsTag ? series.TagColumn(field.Name) : default, result.Count);
            }

            // Without a change of type, a value that does not fit its column's type passes as it is.
            if (subquery.Plan.Columns[source].Type == field.Type)
            {
                return result.Columns[source];
            }

            buffer.Clear();
            for (int row = 0; row < result.Count; row++)
            {
                buffer.Add(FieldTypes.Cast(result.Columns[source][row], field.Type));
            }

            return buffer.Values;
        }
    }
}
