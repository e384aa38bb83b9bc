using Tsdb.AspNetCore.Endpoints.Influx3.Tables;
using Tsdb.InfluxQL;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;

namespace Tsdb.AspNetCore.Endpoints.Influx3;

/// <summary>
/// The one table in which InfluxDB 3 returns all series of an InfluxQL statement: the measurement, the time, the tags of <c>GROUP BY</c> that are not selected,
/// and the selected columns. Not thread-safe.
/// </summary>
internal sealed class InfluxTable
{
    private const string MeasurementColumn = "iox::measurement";
    private const string DatabaseColumn = "iox::database";

    private readonly List<ResultColumn> _columns = [];
    private readonly List<Func<InfluxSeries, ColumnVector>> _sources = [];
    private readonly HashSet<string> _names = [];
    private readonly List<(string Key, int Column, bool IsSelected)> _groupTags = [];
    private readonly ResultLayout _layout;

    private InfluxTable(Statement statement, string? database, InfluxStatementResult result)
    {
        _layout = new ResultLayout(_columns);
        InfluxSeries? shape = result.Shape;
        if (statement is ShowStatement { Subject: ShowSubject.Databases })
        {
            Add(DatabaseColumn, SqlType.Text, ColumnRole.Field, series => series.ColumnOf(0));
            return;
        }

        if (statement is ShowStatement { Subject: ShowSubject.Policies } show)
        {
            AddShared(DatabaseColumn, ColumnRole.Computed, _ => show.Database ?? database ?? SchemaNames.DefaultDatabase);
        }
        else if (shape is not { Name: null, HasTime: false })
        {
            AddShared(MeasurementColumn, ColumnRole.Computed, series => series.Name);
            _layout = _layout with { GroupTags = _groupTags };
        }

        if (statement is SelectStatement)
        {
            Add(shape?.Columns[0] ?? "time", new SqlType(SqlKind.Timestamp, result.Zone), ColumnRole.Time, series => series.TimeColumn);
        }

        if (shape is not null)
        {
            AddColumnsOf(shape);
        }
    }

    /// <summary>Converts the result of a statement, and throws its error.</summary>
    /// <param name="statement">The statement.</param>
    /// <param name="database">The database of the request.</param>
    /// <param name="parts">The result.</param>
    public static async IAsyncEnumerable<TablePart> ReadAsync(Statement statement, string? database, IAsyncEnumerable<ResultPart> parts)
    {
        InfluxTable? table = null;
        await foreach ((_, InfluxStatementResult result, bool isLast) in parts)
        {
            if (result.Exception is { } error)
            {
                throw error;
            }

            if (result.Series.Count > 0 || isLast)
            {
                table ??= new InfluxTable(statement, database, result);
            }

            yield return new TablePart(table?._layout, table?.RowsOf(result) ?? [], result.Warnings, result.Hints, isLast);
        }
    }

    // A name that is neither a field nor a tag has no type, and only nulls. A listing has no plan, and no nulls.
    private static FieldType TypeOf(InfluxSeries series, int column) =>
        series.ColumnTypes is { } planned ? (planned[column] == FieldType.None ? FieldType.Float64 : planned[column])
        : series.RowCount > 0 ? series[0, column].Type
        : FieldType.Text;

    private IEnumerable<TableRows> RowsOf(InfluxStatementResult result)
    {
        var values = new ColumnVector[_sources.Count];
        foreach (InfluxSeries series in result.Series.Where(series => series.RowCount > 0))
        {
            for (int i = 0; i < values.Length; i++)
            {
                values[i] = _sources[i](series);
            }

            yield return new TableRows(series.RowCount, values);
        }
    }

    private void AddColumnsOf(InfluxSeries shape)
    {
        int[] selected = [.. Enumerable.Range(0, shape.Columns.Count).Skip(shape.HasTime ? 1 : 0)];
        int[] selectedAt = [.. shape.Tags.Select(tag => Array.FindIndex(selected, i => shape.IsTagColumn(i) && shape.Columns[i] == tag.Name))];
        int firstSelected = _columns.Count + selectedAt.Count(at => at < 0);
        foreach ((int index, Label tag) in shape.Tags.Index())
        {
            bool isSelected = selectedAt[index] >= 0;
            _groupTags.Add((tag.Name, isSelected ? firstSelected + selectedAt[index] : _columns.Count, isSelected));
            if (!isSelected)
            {
                AddShared(tag.Name, ColumnRole.Tag, series => series.Tags[index].Value is { Length: > 0 } value ? value : null);
            }
        }

        foreach (int i in selected)
        {
            FieldType type = TypeOf(shape, i); // top() may rank by a field
            ColumnRole role = shape.IsTagColumn(i) && type == FieldType.Text ? ColumnRole.Tag : ColumnRole.Field;
            Add(shape.Columns[i], SqlType.Of(type), role, series => series.ColumnOf(i));
        }
    }

    private void AddShared(string name, ColumnRole role, Func<InfluxSeries, string?> valueOf)
    {
        var buffer = new ColumnBuffer(BatchMemory.Uncharged());
        Add(name, SqlType.Text, role, series => buffer.Repeat(FieldValue.From(valueOf(series)), 1));
    }

    // Clients look columns up by name, so one would hide the other.
    private void Add(string name, SqlType type, ColumnRole role, Func<InfluxSeries, ColumnVector> source)
    {
        string unique = name;
        for (int suffix = 1; !_names.Add(unique); suffix++)
        {
            unique = $"{name}_{suffix}";
        }

        _columns.Add(new ResultColumn(unique, type, role, _columns.Count) { IsNullable = role != ColumnRole.Time, IsEmptyNull = role == ColumnRole.Tag });
        _sources.Add(source);
    }
}
