using Tsdb.InfluxQL.Analysis;
using Tsdb.Model.Labels;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Storage;

namespace Tsdb.InfluxQL.Scanning;

/// <summary>One source of a subquery that computes each row by itself. Its rows are neither merged by time nor held.</summary>
/// <param name="plan">The subquery.</param>
/// <param name="source">The source.</param>
/// <param name="tags">The tags that its series keep.</param>
/// <param name="memory">Owns the buffers and the list of series.</param>
/// <param name="context">The statement's context.</param>
internal sealed class ProjectedTable(SelectPlan plan, FilteredTable source, IReadOnlyList<string> tags, BatchMemory memory, StatementContext context)
    : SubqueryTable(plan, context)
{
    private readonly Dictionary<SourceSeries, SourceSeries> _series = [];

    public override string? Name => source.Table.Name;

    public override bool IsSearchable => source.Table.IsSearchable;

    protected override SeriesScan Input => field ??= source.Scan(Plan.Fields);

    protected override IEnumerable<SeriesRows> Read(ScanRequest request)
    {
        using var buffers = new BatchMemory(Context.Budget);
        string[] selectedTags = Plan.Tags;
        (var projection, var tagColumns) = (new Projection(Plan, buffers), new BatchBuffer(selectedTags.Length, buffers));
        var inputs = new ColumnVector[Plan.Variables.Count];
        foreach ((SourceSeries series, Batch rows, _) in Input.Read(ForInput(request)))
        {
            rows.Columns.CopyTo(inputs.AsSpan());
            for (int i = 0; i < selectedTags.Length; i++)
            {
                inputs[rows.Columns.Length + i] = tagColumns[i].Repeat(series.TagColumn(selectedTags[i]), rows.Count);
            }

            yield return new SeriesRows(SeriesOf(series), projection.Apply(rows with { Columns = inputs }));
        }
    }

    protected override IEnumerable<(SourceSeries Series, long TimeNs)> FindBounds(ScanRequest request, bool fromEnd, bool isEstimate) =>
        Input.FindBounds(ForInput(request), fromEnd, isEstimate).Select(bound => (SeriesOf(bound.Series), bound.TimeNs));

    private ScanRequest ForInput(ScanRequest request) => request with { IsWanted = (series, _) => request.IsWanted(SeriesOf(series), 0) };

    private SourceSeries SeriesOf(SourceSeries input)
    {
        if (!_series.TryGetValue(input, out SourceSeries? series))
        {
            memory.Take(SeriesBytes + input.Labels.Canonical.Length);
            LabelSet labels = LabelsOf(tags.Select(tag => new Label(tag, input.Tag(tag))));
            _series.Add(input, series = new ProjectedSeries(this, labels, input, Plan.IsDescending));
        }

        return series;
    }

    /// <summary>Rows with the same time and tags are in the order of the subquery's result.</summary>
    private sealed class ProjectedSeries(Table table, LabelSet labels, SourceSeries input, bool isDescending) : SourceSeries(table, input.Name, labels)
    {
        private SourceSeries Input => input;

        protected override int CompareWithEqualTags(SourceSeries other) =>
            other is ProjectedSeries projected ? (isDescending ? -1 : 1) * Compare(input, projected.Input) : -1;
    }
}
