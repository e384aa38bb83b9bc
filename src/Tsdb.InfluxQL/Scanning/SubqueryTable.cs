using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Values;

namespace Tsdb.InfluxQL.Scanning;

/// <summary>Reads the result of a subquery like a measurement.</summary>
internal sealed class SubqueryTable : Table
{
    private const int SeriesBytes = 300;

    private static readonly Variable Marker = new("", VariableRole.Any, FieldType.Bool);

    private readonly SelectPlan _plan;
    private readonly ILookup<string, int> _columns;
    private readonly List<(SourceSeries Series, Frame Frame, List<int> Rows)> _series = [];

    /// <param name="plan">The subquery.</param>
    /// <param name="result">Its result.</param>
    /// <param name="condition">The outer statement's condition.</param>
    /// <param name="context">The statement's context.</param>
    public SubqueryTable(SelectPlan plan, IEnumerable<GroupRows> result, Expression? condition, StatementContext context)
    {
        (_plan, Condition) = (plan, condition);
        _columns = plan.Columns.Index().ToLookup(column => column.Item.Name, column => column.Index);
        foreach ((Group group, Frame frame) in result)
        {
            context.Budget.Take(4L * sizeof(int) * frame.Count);
            var labels = LabelSet.Of([.. group.Tags.Where(tag => tag.Value.Length > 0).Select(tag => (tag.Name, tag.Value))]);

            // Rows with the same time go to different series, which keeps the times of each distinct.
            (int first, int repeats, int previous) = (_series.Count, 0, -1);
            foreach (int row in Enumerable.Range(0, frame.Count).OrderBy(row => frame.TimesNs[row]))
            {
                repeats = previous >= 0 && frame.TimesNs[row] == frame.TimesNs[previous] ? repeats + 1 : 0;
                if (first + repeats == _series.Count)
                {
                    context.Budget.Take(SeriesBytes);
                    _series.Add((new SourceSeries(this, group.Name, labels, repeats), frame, []));
                }

                _series[first + repeats].Rows.Add(previous = row);
            }
        }
    }

    public override Expression? Condition { get; }

    public override bool IsSearchable => false;

    public override string LabelOf(string tag) => tag;

    public override bool IsGroupTag(string tag) => _plan.GroupTags.Contains(tag);

    public override Variable? RowMarker(IReadOnlyList<Variable> selected) =>
        selected.Any(variable => ColumnOf(variable) >= 0 || IsGroupTag(variable.Name)) ? Marker : null;

    public override void Read(ColumnRead read)
    {
        Variable variable = read.Variable;
        int column = ColumnOf(variable);
        var buffer = new RunBuffer(read.Sink);
        foreach ((SourceSeries series, Frame frame, List<int> rows) in _series.Where(entry => read.IsWanted(entry.Series)))
        {
            FieldValue constant = variable == Marker ? FieldValue.From(true) : variable.Role == VariableRole.Tag ? series.TagColumn(variable.Name) : default;
            foreach (int row in rows)
            {
                FieldValue value = column < 0 ? constant : Convert(frame.Columns[column][row], _plan.Columns[column].Type, variable.Type);
                if (!buffer.Add(series, frame.TimesNs[row], value))
                {
                    break;
                }
            }

            buffer.Flush(series);
        }
    }

    // Without a change of type, a value that does not fit its column's type passes as it is.
    private static FieldValue Convert(FieldValue value, FieldType from, FieldType to) => from == to ? value : FieldTypes.Cast(value, to);

    private int ColumnOf(Variable variable) => variable.Role != VariableRole.Field ? -1 : _columns[variable.Name].FirstOrDefault(-1);
}
