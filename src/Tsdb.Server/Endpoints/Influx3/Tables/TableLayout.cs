using Tsdb.InfluxQL;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;

namespace Tsdb.Server.Endpoints.Influx3.Tables;

/// <summary>
/// The one table in which InfluxDB 3 returns all series of a statement: the measurement, the time, the tags of <c>GROUP BY</c> that are not selected, and the
/// selected columns. Immutable.
/// </summary>
internal sealed class TableLayout
{
    private const string MeasurementColumn = "iox::measurement";
    private const string DatabaseColumn = "iox::database";

    private readonly List<TableColumn> _columns = [];
    private readonly HashSet<string> _names = [];
    private readonly List<(string Key, int Column, bool IsSelected)> _groupTags = [];

    /// <param name="statement">The statement.</param>
    /// <param name="database">The database of the request.</param>
    /// <param name="result">The first part of the result that has a series, or else the last.</param>
    public TableLayout(Statement statement, string? database, InfluxStatementResult result)
    {
        Result = result;
        InfluxSeries? series = result.Shape;
        if (statement is ShowStatement { Subject: ShowSubject.Databases })
        {
            Add(new TableColumn(DatabaseColumn, ColumnRole.Field));
            return;
        }

        if (statement is ShowStatement { Subject: ShowSubject.Policies } show)
        {
            Add(new TableColumn(DatabaseColumn, ColumnRole.Database) { Database = show.Database ?? database ?? SchemaNames.DefaultDatabase });
        }
        else if (series is not { Name: null, HasTime: false })
        {
            Add(new TableColumn(MeasurementColumn, ColumnRole.Measurement));
        }

        if (statement is SelectStatement)
        {
            Add(new TableColumn(series?.Columns[0] ?? "time", ColumnRole.Time));
        }

        if (series is not null)
        {
            AddColumnsOf(series);
        }
    }

    public IReadOnlyList<TableColumn> Columns => _columns;

    /// <summary>The tags of <c>GROUP BY</c>, each with its index in <see cref="Columns"/>.</summary>
    public IReadOnlyList<(string Key, int Column, bool IsSelected)> GroupTags => _groupTags;

    /// <summary>Supplies the time zone.</summary>
    public InfluxStatementResult Result { get; }

    // A name that is neither a field nor a tag has no type, and only nulls. A listing has no plan, and no nulls.
    private static FieldType TypeOf(InfluxSeries series, int column) =>
        series.ColumnTypes is { } planned ? (planned[column] == FieldType.None ? FieldType.Float64 : planned[column])
        : series.RowCount > 0 ? series[0, column].Type
        : FieldType.Text;

    private void AddColumnsOf(InfluxSeries series)
    {
        int[] selected = [.. Enumerable.Range(0, series.Columns.Count).Skip(series.HasTime ? 1 : 0)];
        int[] selectedAt = [.. series.Tags.Select(tag => Array.FindIndex(selected, i => series.IsTagColumn(i) && series.Columns[i] == tag.Name))];
        int firstSelected = _columns.Count + selectedAt.Count(at => at < 0);
        foreach ((int index, Label tag) in series.Tags.Index())
        {
            bool isSelected = selectedAt[index] >= 0;
            _groupTags.Add((tag.Name, isSelected ? firstSelected + selectedAt[index] : _columns.Count, isSelected));
            if (!isSelected)
            {
                Add(new TableColumn(tag.Name, ColumnRole.GroupTag, Index: index));
            }
        }

        foreach (int i in selected)
        {
            FieldType type = TypeOf(series, i); // top() may rank by a field
            Add(new TableColumn(series.Columns[i], series.IsTagColumn(i) && type == FieldType.Text ? ColumnRole.Tag : ColumnRole.Field, type, i));
        }
    }

    // Clients look columns up by name, so one would hide the other.
    private void Add(TableColumn column)
    {
        string name = column.Name;
        for (int suffix = 1; !_names.Add(name); suffix++)
        {
            name = $"{column.Name}_{suffix}";
        }

        _columns.Add(column with { Name = name });
    }
}
