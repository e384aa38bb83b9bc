using System.Runtime.InteropServices;
using Tsdb.Sql.Evaluation;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Rows;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Storage;

namespace Tsdb.Sql.Joins;

/// <summary>Runs an as-of join of two inputs that are sorted by time, in their order. It holds little more than the latest right row of each key.</summary>
internal sealed class AsOfMerge
{
    private readonly JoinPlan _plan;
    private readonly IEnumerator<RowBatch> _right;
    private readonly BatchMemory _memory;
    private readonly StatementContext _context;
    private readonly KeyTable _keys;
    private readonly Projector _leftColumns; // the keys, and then the time
    private readonly Projector _rightColumns;
    private readonly Evaluator? _tolerance;
    private readonly RowStore _held;
    private readonly Picker _leftPicker;
    private readonly Picker _rightPicker;
    private readonly Side _lefts = new();
    private readonly Side _rights = new(); // the last batch, which is at the end of the held rows
    private int[] _latest = []; // by key: a held row
    private int[] _leftRows = [];
    private int[] _rightRows = [];
    private bool _hasAllRights;

    private AsOfMerge(JoinPlan plan, IEnumerator<RowBatch> right, BatchMemory memory, StatementContext context)
    {
        var condition = JoinCondition.Of(plan);
        Compare[] compared = [.. condition.Keys, plan.AsOf!];
        (_plan, _right, _memory, _context) = (plan, right, memory, context);
        _keys = new KeyTable([.. condition.Keys.Select(key => key.Right.Type.Storage)], memory, context.Budget);
        _leftColumns = new Projector(compared.Select(compare => compare.Left), plan.Left.Output, memory, context);
        _rightColumns = new Projector(compared.Select(compare => compare.Right), plan.Right.Output, memory, context);
        _tolerance = condition.Residual is null ? null : Evaluator.Create(condition.Residual, plan.Output, memory, context);
        (_held, _leftPicker, _rightPicker) = (new RowStore(plan.Right.Output.Count, memory), new Picker(memory), new Picker(memory));
    }

    public static IEnumerable<RowBatch> Run(JoinPlan plan, IEnumerable<RowBatch> left, IEnumerable<RowBatch> right, StatementContext context)
    {
        using var memory = new BatchMemory(context.Budget);
        using IEnumerator<RowBatch> rights = right.GetEnumerator();
        var join = new AsOfMerge(plan, rights, memory, context);
        foreach (RowBatch batch in left)
        {
            join.Load(join._lefts, join._leftColumns.Apply(batch));
            while (join._lefts.HasMore)
            {
                if (join.KeepWanted(batch, join.FindPartners()) is > 0 and int count)
                {
                    yield return join.Pairs(batch, count);
                }
            }
        }
    }

    private void Load(Side rows, RowBatch compared)
    {
        (rows.Count, rows.Next) = (compared.Count, 0);
        compared.Columns[^1].Bits.CopyTo(_memory.Reserve(ref rows.TimesNs, compared.Count));
        Span<int> keys = _memory.Reserve(ref rows.Keys, compared.Count);
        int knownKeys = _keys.Count;
        GroupRuns runs = _keys.Find(compared with { Columns = compared.Columns[..^1] }, adds: true);
        for (int run = 0; run < runs.Count; run++)
        {
            keys[runs[run]].Fill(runs.Groups[run]);
        }

        _memory.Reserve(ref _latest, _keys.Count, knownKeys)[knownKeys..].Fill(Picker.NoRow);
        foreach (ColumnVector column in compared.Columns.Where(column => column.MayHaveNulls))
        {
            for (int row = 0; row < keys.Length; row++)
            {
                keys[row] = column.IsNull(row) ? Side.NoKey : keys[row];
            }
        }
    }

    // Lists the next left rows with their partners, and returns their number. It stops before it reads on, since that may move the held rows.
    private int FindPartners()
    {
        int count = 0;
        Span<int> leftRows = _memory.Reserve(ref _leftRows, _lefts.Count);
        Span<int> rightRows = _memory.Reserve(ref _rightRows, _lefts.Count);
        for (; _lefts.HasMore; _lefts.Next++)
        {
            while (!TryAdvanceTo(_lefts.TimesNs[_lefts.Next]))
            {
                if (count > 0)
                {
                    return count;
                }

                ReadRight();
            }

            int key = _lefts.Keys[_lefts.Next];
            (leftRows[count], rightRows[count]) = (_lefts.Next, key == Side.NoKey ? Picker.NoRow : _latest[key]);
            count++;
        }

        return count;
    }

    // Takes the right rows that a left row of this time can have as its partner. Returns false if the next batch may have more.
    private bool TryAdvanceTo(long timeNs)
    {
        int firstRow = _held.Count - _rights.Count;
        for (; _rights.HasMore && Qualifies(timeNs, _rights.TimesNs[_rights.Next]); _rights.Next++)
        {
            if (_rights.Keys[_rights.Next] is var key and not Side.NoKey)
            {
                _latest[key] = firstRow + _rights.Next;
            }
        }

        return _rights.HasMore || _hasAllRights;
    }

    private bool Qualifies(long leftNs, long rightNs) => _plan.AsOf!.Operator switch
    {
        Comparator.GreaterOrEqual => leftNs >= rightNs,
        Comparator.Greater => leftNs > rightNs,
        Comparator.LessOrEqual => leftNs <= rightNs,
        _ => leftNs < rightNs,
    };

    private void ReadRight()
    {
        _hasAllRights = !_right.MoveNext();
        if (_hasAllRights)
        {
            return;
        }

        if (_held.HasDoubled)
        {
            KeepLatest();
        }

        _held.Append(_right.Current);
        Load(_rights, _rightColumns.Apply(_right.Current));
    }

    private void KeepLatest()
    {
        var kept = new List<int>();
        foreach (ref int row in _latest.AsSpan(0, _keys.Count))
        {
            if (row != Picker.NoRow)
            {
                kept.Add(row);
                row = kept.Count - 1;
            }
        }

        _held.Keep(CollectionsMarshal.AsSpan(kept), _context.Budget);
    }

    // Removes the partners beyond the tolerance and, in an inner join, the rows without one. Returns the number of remaining pairs.
    private int KeepWanted(in RowBatch left, int count)
    {
        ReadOnlySpan<long> isNear = _tolerance is null ? [] : _tolerance.Evaluate(Pairs(left, count)).Bits;
        int kept = 0;
        for (int i = 0; i < count; i++)
        {
            int partner = isNear.IsEmpty || isNear[i] != 0 ? _rightRows[i] : Picker.NoRow;
            if (partner != Picker.NoRow || _plan.Kind == JoinKind.Left)
            {
                (_leftRows[kept], _rightRows[kept]) = (_leftRows[i], partner);
                kept++;
            }
        }

        return kept;
    }

    private RowBatch Pairs(in RowBatch left, int count) => new(
        count, [.. _leftPicker.Pick(left, _leftRows.AsSpan(0, count)).Columns, .. _rightPicker.Pick(_held.Rows, _rightRows.AsSpan(0, count)).Columns]);

    /// <summary>The times and keys of the current batch of one input.</summary>
    private sealed class Side
    {
        /// <summary>The key of a row with a null to compare, which matches nothing.</summary>
        public const int NoKey = -1;

        public long[] TimesNs = [];
        public int[] Keys = [];

        public int Count { get; set; }

        public int Next { get; set; }

        public bool HasMore => Next < Count;
    }
}
