using Tsdb.Model.Schema;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Sql.Rows;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;

namespace Tsdb.Sql.Aggregates;

/// <summary><c>string_agg</c>.</summary>
internal sealed class ConcatAccumulator(byte[] separator, SortColumn[] keys, BatchMemory memory, QueryBudget budget) : Accumulator
{
    private readonly RowStore _store = new(1 + keys.Length, memory);
    private readonly ColumnBuffer _groups = new(memory);
    private readonly Checkpoint _checkpoint = new(budget);
    private RowOrder? _order;
    private byte[] _text = [];
    private int _position; // of the next group to be written

    public override void Grow(int groupCount)
    {
    }

    public override void Add(in RowBatch rows, GroupRuns runs)
    {
        _store.Append(rows);
        runs.AppendTo(_groups);
    }

    public override void Write(int start, int end, ColumnBuffer results)
    {
        RowBatch stored = _store.Rows;
        _order ??= new RowOrder(stored.Count, memory, budget).ThenBy(_groups.Values).ThenBy(stored, keys);
        for (int group = start; group < end; group++)
        {
            int first = _position;
            while (_position < _order.Count && _groups.Bits[_order.Rows[_position]] == group)
            {
                _position++;
            }

            Join(stored.Columns[0], _order.Rows[first.._position], results);
        }
    }

    public override void Slide(in RowBatch rows, ReadOnlySpan<RowRange> frames, ColumnBuffer results)
    {
        ReadOnlySpan<int> all = new RowOrder(rows.Count, memory, budget).Rows;
        for (int i = 0; i < frames.Length; i++)
        {
            if (i > 0 && frames[i] == frames[i - 1] && frames[i].Count > 0)
            {
                results.Extend(1, FieldType.Text)[0] = results.Strings.Count - 1;
            }
            else
            {
                Join(rows.Columns[0], all[frames[i].Start..frames[i].End], results);
            }
        }
    }

    private void Join(in ColumnVector values, ReadOnlySpan<int> rows, ColumnBuffer results)
    {
        if (rows.IsEmpty)
        {
            results.Add(default);
            return;
        }

        int length = 0;
        foreach (int row in rows)
        {
            ReadOnlySpan<byte> value = values.TextAt(row);
            Span<byte> added = memory.Reserve(ref _text, (long)length + separator.Length + value.Length, length)[length..];
            separator.CopyTo(added);
            value.CopyTo(added[separator.Length..]);
            length += added.Length;
            _checkpoint.Pass(1 + added.Length);
        }

        results.Extend(1, FieldType.Text)[0] = results.Strings.Add(_text.AsSpan(separator.Length..length));
    }
}
