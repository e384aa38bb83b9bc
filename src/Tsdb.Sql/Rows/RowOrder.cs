using Tsdb.Model.Schema;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Sql.Evaluation;
using Tsdb.Sql.Time;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Ordering;

namespace Tsdb.Sql.Rows;

/// <summary>Sorts the numbers of rows stably. Each key splits the runs of rows that are tied so far, with a radix sort.</summary>
internal sealed class RowOrder
{
    private const int PrefixBytes = 7; // the eighth byte of a string's key is their number

    private readonly QueryBudget _budget;
    private readonly Checkpoint _checkpoint;
    private readonly Action<int> _pass;
    private readonly int[] _rows = [];
    private readonly bool[] _startsTie = [];

    /// <summary>Begins with all rows tied, but leaves out those in which a required column is null.</summary>
    public RowOrder(int count, BatchMemory memory, QueryBudget budget, ReadOnlySpan<ColumnVector> required = default)
    {
        _budget = budget;
        _checkpoint = new Checkpoint(budget);
        _pass = _checkpoint.Pass;
        Count = NonNull.List(required, memory.Reserve(ref _rows, count)).Length;
        memory.Reserve(ref _startsTie, Count + 1L).Clear();
        _startsTie[Count] = true;
    }

    public int Count { get; }

    public ReadOnlySpan<int> Rows => _rows.AsSpan(0, Count);

    /// <summary>Returns the position after the last row that is tied with the one at a position.</summary>
    public int EndOfTie(int position) => position + 1 + (_startsTie[position + 1] ? 0 : _startsTie.AsSpan(position + 1).IndexOf(true));

    /// <summary>Returns the start of each run of tied rows, and then the end of the last.</summary>
    public ReadOnlyMemory<int> ListTies(BatchMemory memory)
    {
        int[] array = [];
        Span<int> bounds = memory.Reserve(ref array, _startsTie.AsSpan(1, Count).Count(true) + 1L);
        bounds[0] = 0;
        for (int i = 1; i < bounds.Length; i++)
        {
            bounds[i] = EndOfTie(bounds[i - 1]);
        }

        return array.AsMemory(0, bounds.Length);
    }

    public RowOrder ThenBy(in RowBatch batch, IEnumerable<SortColumn> keys)
    {
        foreach (SortColumn key in keys)
        {
            ThenBy(batch.Columns[key.Index], key.IsDescending, key.NullsFirst);
        }

        return this;
    }

    public RowOrder ThenBy(in ColumnVector column, bool isDescending = false, bool nullsFirst = false)
    {
        using var scratch = new BatchMemory(_budget);
        long[] keys = [];
        int[] spare = [];
        scratch.Reserve(ref spare, Count);
        if (!column.IsUniform)
        {
            scratch.Reserve(ref keys, column.Count);
            for (int row = 0; row < column.Count; row++)
            {
                keys[row] = column.IsNull(row) == nullsFirst ? 0 : 1;
            }

            SplitAll(keys, spare);
        }

        if (column.Type == FieldType.Text)
        {
            if (TimeKeysOf(column, scratch) is { } times)
            {
                SplitByText(times, isDescending, scratch.Reserve(ref keys, column.Count), spare);
            }

            SplitByText(column, isDescending, scratch.Reserve(ref keys, column.Count), spare);
        }
        else if (column.Type != FieldType.None)
        {
            SplitAll(ValueOrder.KeysOf(column, isDescending, scratch, ref keys), spare);
        }

        return this;
    }

    private static long KeyOf(ReadOnlySpan<byte> text)
    {
        int length = Math.Min(text.Length, PrefixBytes);
        long key = length;
        for (int i = 0; i < length; i++)
        {
            key |= (long)text[i] << (8 * (PrefixBytes - i));
        }

        return key ^ long.MinValue;
    }

    private static bool MayHaveTimes(in ColumnVector column)
    {
        ReadOnlySpan<long> codes = column.Bits;
        long tested = -1;
        for (int row = 0; row < codes.Length; row++)
        {
            if (codes[row] != tested && !column.IsNull(row) && TextOrder.MayBeTime(column.Strings![tested = codes[row]]))
            {
                return true;
            }
        }

        return false;
    }

    // Returns the keys of TextOrder; null if they are the strings themselves.
    private ColumnVector? TimeKeysOf(in ColumnVector column, BatchMemory memory)
    {
        if (!MayHaveTimes(column))
        {
            return null;
        }

        var keys = new ColumnBuffer(memory);
        Span<byte> buffer = stackalloc byte[TextOrder.MaxKeyBytes];
        for (int row = 0; row < column.Count; row++)
        {
            _checkpoint.Pass();
            keys.Extend(1, column.TypeAt(row))[0] = column.IsNull(row) ? 0 : keys.Strings.Add(TextOrder.KeyOf(column.TextAt(row), buffer));
        }

        return keys.Values;
    }

    private void SplitAll(ReadOnlySpan<long> keys, Span<int> spare)
    {
        for (int start = 0, end; start < Count; start = end)
        {
            end = EndOfTie(start);
            Split(start, end, keys, spare);
        }
    }

    private void Split(int start, int end, ReadOnlySpan<long> keys, Span<int> spare)
    {
        Span<int> rows = _rows.AsSpan(start..end);
        Span<bool> startsTie = _startsTie.AsSpan(start..end);
        TimeOrder.Sort(rows, keys, spare, _pass);
        _checkpoint.Pass(rows.Length);
        for (int i = 1; i < rows.Length; i++)
        {
            startsTie[i] = keys[rows[i]] != keys[rows[i - 1]];
        }
    }

    // Splits a run by the first bytes in which its strings differ, and then continues with the first of the parts.
    private void SplitByText(in ColumnVector column, bool isDescending, Span<long> keys, Span<int> spare)
    {
        ReadOnlySpan<long> codes = column.Bits;
        for (int start = 0; start < Count;)
        {
            int end = EndOfTie(start);
            ReadOnlySpan<int> rows = Rows[start..end];
            if (rows.Length == 1 || column.IsNull(rows[0]) || FirstDifference(column, rows) is not { } offset)
            {
                start = end;
                continue;
            }

            long code = -1;
            long key = 0;
            foreach (int row in rows)
            {
                if (codes[row] != code)
                {
                    code = codes[row];
                    key = KeyOf(column.TextAt(row)[offset..]) ^ (isDescending ? -1 : 0);
                    _checkpoint.Pass();
                }

                keys[row] = key;
            }

            Split(start, end, keys, spare);
        }
    }

    private int? FirstDifference(in ColumnVector column, ReadOnlySpan<int> rows)
    {
        ReadOnlySpan<long> codes = column.Bits;
        ReadOnlySpan<byte> common = column.TextAt(rows[0]);
        int maxLength = common.Length;
        long code = codes[rows[0]];
        foreach (int row in rows)
        {
            if (codes[row] != code)
            {
                code = codes[row];
                ReadOnlySpan<byte> text = column.TextAt(row);
                common = common[..common.CommonPrefixLength(text)];
                maxLength = Math.Max(maxLength, text.Length);
                _checkpoint.Pass(1 + common.Length);
            }
        }

        return common.Length < maxLength ? common.Length : null;
    }
}
