using Tsdb.Model.Schema;
using Tsdb.Sql.Evaluation;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Rows;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Storage;

namespace Tsdb.Sql.Spans;

/// <summary>Executes a <see cref="SpanPlan"/>. Single use.</summary>
/// <remarks>Each batch of the input is followed by the pieces of the spans that end in it. The spans across the bounds of the range come last.</remarks>
internal sealed class Spanning
{
    private readonly SpanPlan _plan;
    private readonly BatchMemory _memory;
    private readonly StatementContext _context;
    private readonly IReadOnlyList<ColumnRef> _output;
    private readonly Projector _tags;
    private readonly Evaluator? _isMarker;
    private readonly TagSetTable _tagSets;
    private readonly Measuring[] _measurings;
    private readonly Picker _rowPicker;
    private readonly Picker _tagPicker;
    private readonly BatchBuffer _pieces; // the time, the amount and the length
    private readonly ColumnBuffer _nulls;
    private readonly ColumnBuffer _trues;
    private int[] _picked = [];

    private Spanning(SpanPlan plan, BatchMemory memory, StatementContext context)
    {
        (_plan, _memory, _context, _output) = (plan, memory, context, plan.Output);
        IReadOnlyList<ColumnRef> input = plan.Input.Output;
        _tags = new Projector(plan.Tags, input, memory, context);
        _isMarker = plan.IsMarker is null ? null : Evaluator.Create(plan.IsMarker, input, memory, context);
        _tagSets = new TagSetTable(plan.Tags, memory, context);
        _measurings =
        [
            .. from measure in plan.Measures
               let cutter = new SpanCutter(measure, plan.Bins, memory, context)
               let points = new PointReader(plan.Time, measure.Value, measure.KindOfNull, input, memory, context)
               select new Measuring(measure, points, new SpanTracker(measure, plan.Range, cutter, memory, context), cutter),
        ];
        (_rowPicker, _tagPicker, _pieces) = (new Picker(memory), new Picker(memory), new BatchBuffer(columnCount: 3, memory));
        (_nulls, _trues) = (new ColumnBuffer(memory), new ColumnBuffer(memory));
    }

    public static IEnumerable<RowBatch> Run(SpanPlan plan, IEnumerable<RowBatch> input, StatementContext context)
    {
        using var memory = new BatchMemory(context.Budget);
        var spanning = new Spanning(plan, memory, context);
        Measuring[] unfinished = plan.Range.FromNs < plan.Range.EndNs ? spanning._measurings : [];
        foreach (RowBatch batch in input.SelectMany(spanning.Read).Concat(unfinished.SelectMany(spanning.Finish)))
        {
            yield return batch;
        }
    }

    private static ColumnVector Repeated(ColumnBuffer buffer, FieldValue value, int count) =>
        buffer.Count >= count ? buffer.Values.Slice(0, count) : buffer.Repeat(value, count);

    private IEnumerable<RowBatch> Read(RowBatch input)
    {
        if (WithoutMarkers(input) is { Count: > 0 } rows)
        {
            ColumnVector isRow = Repeated(_trues, FieldValue.From(true), rows.Count);
            IEnumerable<ColumnVector> noPieces = Enumerable.Repeat(Repeated(_nulls, default, rows.Count), 2 * _measurings.Length);
            yield return rows with { Columns = [.. rows.Columns, isRow, .. noPieces], Constants = rows.Constants | RowBatch.BitOf(rows.Columns.Length) };
        }

        ReadOnlyMemory<int> tagSets = _tagSets.Find(_tags.Apply(input), adds: true);
        foreach (Measuring measuring in _measurings)
        {
            Points points = measuring.Points.Read(input);
            measuring.Tracker.Grow(_tagSets.Count);
            for (int row = 0; row < input.Count;)
            {
                row = measuring.Tracker.Add(points, tagSets.Span, row);
                foreach (RowBatch pieces in TakePieces(measuring))
                {
                    yield return pieces;
                }
            }
        }
    }

    private IEnumerable<RowBatch> Finish(Measuring measuring)
    {
        using var memory = new BatchMemory(_context.Budget);
        var after = NeighborSearch.After(_plan, measuring.Measure, _tagSets, memory, _context);
        var before = NeighborSearch.Before(
            _plan, measuring.Measure, _tagSets, continues: tagSet => measuring.Tracker.HasPoints(tagSet) || after[tagSet].Nearest.Exists, memory, _context);
        measuring.Tracker.Grow(_tagSets.Count);
        for (int tagSet = 0; tagSet < _tagSets.Count;)
        {
            for (; tagSet < _tagSets.Count && measuring.Cutter.Count < _context.BatchRows; tagSet++)
            {
                measuring.Tracker.Finish(tagSet, before[tagSet], after[tagSet]);
            }

            foreach (RowBatch pieces in TakePieces(measuring))
            {
                yield return pieces;
            }
        }
    }

    private RowBatch WithoutMarkers(RowBatch rows)
    {
        ReadOnlySpan<long> isMarker = _isMarker is null ? [] : _isMarker.Evaluate(rows).Bits;
        if (!isMarker.ContainsAnyExcept(0))
        {
            return rows;
        }

        Span<int> kept = _memory.Reserve(ref _picked, rows.Count);
        int count = 0;
        for (int row = 0; row < rows.Count; row++)
        {
            kept[count] = row;
            count += isMarker[row] == 0 ? 1 : 0;
        }

        return _rowPicker.Pick(rows, kept[..count]);
    }

    // One span can have more pieces than a batch has rows.
    private IEnumerable<RowBatch> TakePieces(Measuring measuring)
    {
        ReadOnlyMemory<Piece> pieces = measuring.Cutter.Take();
        for (int start = 0; start < pieces.Length; start += _context.BatchRows)
        {
            yield return BatchOf(pieces.Span.Slice(start, Math.Min(_context.BatchRows, pieces.Length - start)), measuring.Measure);
        }
    }

    private RowBatch BatchOf(ReadOnlySpan<Piece> pieces, SpanMeasure measure)
    {
        Span<int> tagSets = _memory.Reserve(ref _picked, pieces.Length);
        Span<long> timesNs = _pieces[0].Reset(pieces.Length, FieldType.Signed64);
        Span<long> amounts = _pieces[1].Reset(pieces.Length, FieldType.Float64);
        Span<long> lengths = _pieces[2].Reset(pieces.Length, FieldType.Float64);
        for (int i = 0; i < pieces.Length; i++)
        {
            (tagSets[i], timesNs[i]) = (pieces[i].TagSet, pieces[i].TimeNs);
            (amounts[i], lengths[i]) = (BitConverter.DoubleToInt64Bits(pieces[i].Amount), BitConverter.DoubleToInt64Bits(pieces[i].LengthNs));
        }

        ColumnVector[] ownTags = _tagPicker.Pick(_tagSets.Values, tagSets).Columns;
        ColumnVector nulls = Repeated(_nulls, default, pieces.Length);
        return new RowBatch(pieces.Length, [.. _output.Select(ValuesOf)]);

        ColumnVector ValuesOf(ColumnRef column) => column switch
        {
            _ when column == _plan.Time => _pieces[0].Values,
            _ when column == measure.Amount => _pieces[1].Values,
            _ when column == measure.Length => _pieces[2].Values,
            { Role: ColumnRole.Tag } => ownTags[_tags.IndexOf(column)],
            _ => nulls,
        };
    }

    /// <summary>What one measure needs.</summary>
    private sealed record Measuring(SpanMeasure Measure, PointReader Points, SpanTracker Tracker, SpanCutter Cutter);
}
