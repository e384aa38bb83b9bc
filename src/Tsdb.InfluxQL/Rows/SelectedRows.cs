using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Scanning;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Windows;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Time;

namespace Tsdb.InfluxQL.Rows;

/// <summary>Reads the other columns of the points that a selector has picked. So fields are joined only for rows of the result.</summary>
internal sealed class SelectedRows(SelectPlan plan, StatementContext context)
{
    private readonly Variable[] _fields = plan.Fields;
    private readonly string[] _tags = plan.Tags;
    private readonly Dictionary<(SourceSeries, long StartNs), long> _pointTimesNs = [];
    private readonly Dictionary<SourceSeries, (long[] TimesNs, FieldValue[,] Fields)> _rows = [];

    /// <summary>Remembers the time of a point whose row gets the start of its window.</summary>
    public void Moved(Point point, long startNs) => _pointTimesNs[(point.Series!, startNs)] = point.TimeNs;

    /// <summary>Reads the fields of some results, in one scan of each table.</summary>
    public void Fetch(IEnumerable<Point> results)
    {
        foreach (IGrouping<SourceSeries, Point> own in results.Where(point => point.Series is not null).GroupBy(point => point.Series!))
        {
            long[] timesNs = [.. own.Select(TimeOf).Order()];
            context.Hold((long)timesNs.Length * (_fields.Length + 1));
            _rows.Add(own.Key, (timesNs, new FieldValue[timesNs.Length, _fields.Length]));
        }

        foreach (IGrouping<Table, long[]> table in _rows.Where(_ => _fields.Length > 0).GroupBy(entry => entry.Key.Table, entry => entry.Value.TimesNs))
        {
            var range = new TimeRange(table.Min(timesNs => timesNs[0]), table.Max(timesNs => timesNs[^1]));
            var request = new ScanRequest(range) { IsByColumn = true, IsWanted = (series, _) => _rows.ContainsKey(series), Shortcut = HasNoResult };
            foreach (SeriesRows values in table.Key.Scan(new ScanColumns([.. _fields.Select(FilteredTable.FieldOf)], _fields.Length)).Read(request))
            {
                Keep(values);
            }
        }
    }

    /// <summary>Adds the variables of a fetched result to the first columns of a buffer.</summary>
    public void AddTo(BatchBuffer rows, Point result)
    {
        (long[]? timesNs, FieldValue[,]? fields) = result.Series is null ? default : _rows[result.Series];
        int row = timesNs.CountBefore(TimeOf(result));
        for (int i = 0; i < _fields.Length; i++)
        {
            rows[i].Add(fields?[row, i] ?? default);
        }

        for (int i = 0; i < _tags.Length; i++)
        {
            rows[_fields.Length + i].Add(result.Series?.TagColumn(_tags[i]) ?? default);
        }
    }

    private long TimeOf(Point result) => _pointTimesNs.GetValueOrDefault((result.Series!, result.TimeNs), result.TimeNs);

    private bool HasNoResult(SourceSeries series, int column, in ColumnRun run, FieldType plainType) =>
        _rows[series].TimesNs is var timesNs && timesNs.CountBefore(run.MinTimeNs) == timesNs.CountUpTo(run.MaxTimeNs);

    private void Keep(in SeriesRows values)
    {
        (long[] timesNs, FieldValue[,] fields) = _rows[values.Series];
        ReadOnlySpan<long> readNs = values.Rows.TimesNs;
        for (int row = timesNs.CountBefore(readNs[0]); row < timesNs.Length && timesNs[row] <= readNs[^1]; row++)
        {
            if (readNs.BinarySearch(timesNs[row]) is >= 0 and int index)
            {
                FieldValue value = fields[row, values.Column] = values.Rows.Columns[0][index];
                context.HoldText(value, replaced: default);
            }
        }
    }
}
