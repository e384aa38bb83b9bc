using System.Runtime.InteropServices;
using Tsdb.Model.Schema;
using Tsdb.Sql.Evaluation;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Storage;

namespace Tsdb.Sql.Scans;

/// <summary>Arranges the time, tags and fields of a scan's batches as the columns of a plan, without copying. Not thread-safe.</summary>
/// <param name="columns">The columns of the plan.</param>
/// <param name="stored">The columns of the batches. Other tags are taken from the series.</param>
/// <param name="memory">Owns the buffers.</param>
internal sealed class SeriesColumns(IReadOnlyList<ColumnRef> columns, ColumnRef[] stored, BatchMemory memory)
{
    private readonly int[] _places = PlacesOf(columns, stored);
    private readonly BatchBuffer _tags = new(columns.Count, memory);
    private readonly ColumnVector[] _values = new ColumnVector[columns.Count];
    private SourceSeries? _series; // whose tags are buffered

    /// <summary>Returns a condition for a scan of some fields.</summary>
    public static RowCondition Compile(Expr condition, ColumnRef[] fields, StatementContext context)
    {
        ColumnRef[] inputs = [.. condition.Columns()];
        return new RowCondition([.. PlacesOf(inputs, fields).Where(place => place >= 0)], CreateTest) { NeedsInput = condition.NeedsField() };

        RowTest CreateTest(BatchMemory memory)
        {
            var columns = new SeriesColumns(inputs, fields, memory);
            var evaluator = Evaluator.Create(condition, inputs, memory, context);
            return (series, rows) => evaluator.Evaluate(columns.Of(series, rows));
        }
    }

    public RowBatch Of(SourceSeries? series, in Batch rows)
    {
        ulong constants = 0;
        for (int i = 0; i < _values.Length; i++)
        {
            if (_places[i] >= 0)
            {
                _values[i] = rows.Columns[_places[i]];
            }
            else if (columns[i].Role == ColumnRole.Time)
            {
                MemoryMarshal.TryGetArray(rows.Times, out ArraySegment<long> timesNs);
                _values[i] = new ColumnVector(timesNs.Array!, types: null, strings: null, 1 << (int)FieldType.Signed64, timesNs.Offset, timesNs.Count);
            }
            else
            {
                bool isBuffered = series == _series && _tags[i].Count >= rows.Count;
                _values[i] = isBuffered ? _tags[i].Values.Slice(0, rows.Count) : _tags[i].Repeat(series!.TagColumn(columns[i].Name), rows.Count);
                constants |= RowBatch.BitOf(i);
            }
        }

        _series = series;
        return new RowBatch(rows.Count, _values, constants);
    }

    private static int[] PlacesOf(IReadOnlyList<ColumnRef> columns, ColumnRef[] stored)
    {
        Dictionary<ColumnRef, int> places = Enumerable.Range(0, stored.Length).ToDictionary(place => stored[place]);
        return [.. columns.Select(column => places.GetValueOrDefault(column, -1))];
    }
}
