using System.Numerics;
using System.Runtime.InteropServices;
using Tsdb.Model.Schema;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Sql.Functions;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;

namespace Tsdb.Sql.Rows;

/// <summary>Numbers the distinct rows of some columns from 0, in the order of their appearance. Nulls equal each other.</summary>
/// <remarks>A key has a word for each column, and then a bit for each that is null. Of rows that are evidently equal, only the first is looked up.</remarks>
internal sealed class KeyTable(FieldType[] types, BatchMemory memory, QueryBudget budget)
{
    private const int MinRunRows = 4; // on average; finding shorter runs costs more than it saves
    private const int MaxCodesPerRow = 8;

    private readonly int _width = types.Length + ((types.Length + 63) / 64);
    private readonly HashChains _chains = new(memory);
    private readonly StringSet?[] _strings = Array.ConvertAll(types, type => type == FieldType.Text ? new StringSet(memory, new Checkpoint(budget)) : null);
    private readonly int[] _runEnds = new int[types.Length];
    private long[] _keys = [];
    private long[] _sought = [];
    private int[] _allRows = [];
    private int[] _firstRows = [];
    private int[] _found = [];
    private int[] _byCode = [];
    private int[] _addedRows = [];
    private int _addedCount;

    public int Count => _chains.Count;

    /// <summary>The rows of the last batch that were the first of their groups, in order.</summary>
    public ReadOnlySpan<int> AddedRows => _addedRows.AsSpan(0, _addedCount);

    /// <summary>Returns the groups of some rows, until the next call. A key that is new and not to be added has the group -1.</summary>
    public GroupRuns Find(RowBatch batch, bool adds)
    {
        memory.Reserve(ref _firstRows, batch.Count + 1L);
        memory.Reserve(ref _found, batch.Count);
        _addedCount = 0;
        if (FindRuns(batch) is { } runCount)
        {
            LookUp(batch, _firstRows.AsSpan(0, runCount), adds);
            return new GroupRuns(_found.AsSpan(0, runCount), _firstRows);
        }

        if (_allRows.Length <= batch.Count)
        {
            memory.Reserve(ref _allRows, batch.Count + 1L);
            Kernels.Sequence(_allRows);
        }

        if (OnlyVarying(batch) is { IsUniform: true, Type: FieldType.Text } text && text.Strings!.Count / MaxCodesPerRow <= batch.Count)
        {
            LookUpByCode(batch, text, adds);
        }
        else
        {
            LookUp(batch, _allRows.AsSpan(0, batch.Count), adds);
        }

        return new GroupRuns(_found.AsSpan(0, batch.Count), _allRows);
    }

    /// <summary>Adds one column of the keys of some groups to a buffer.</summary>
    public void Write(int column, int start, int end, ColumnBuffer values)
    {
        for (int group = start; group < end; group++)
        {
            ReadOnlySpan<long> key = _keys.AsSpan(group * _width, _width);
            if ((key[types.Length + (column / 64)] & (1L << column)) != 0)
            {
                values.Add(default);
            }
            else
            {
                values.Extend(1, types[column])[0] =
                    _strings[column] is { } set ? values.Strings.Add(set.Strings[key[column]]) : ValueOrder.BitsOf(key[column], types[column]);
            }
        }
    }

    private static ColumnVector? OnlyVarying(in RowBatch batch)
    {
        ulong varying = batch.Columns.Length < 64 ? ~batch.Constants & (RowBatch.BitOf(batch.Columns.Length) - 1) : 0;
        return BitOperations.IsPow2(varying) ? batch.Columns[BitOperations.Log2(varying)] : null;
    }

    private static int EndOfRun(in ColumnVector column, int start)
    {
        ReadOnlySpan<long> bits = column.Bits[start..];
        if (!column.IsUniform)
        {
            ReadOnlySpan<byte> rest = MemoryMarshal.AsBytes(column.Types[start..]);
            bits = bits[..(1 + rest.CommonPrefixLength(rest[1..]))];
        }

        return start + (bits.IndexOfAnyExcept(bits[0]) is >= 0 and int length ? length : bits.Length);
    }

    // Returns the number of runs, or null if they are short.
    private int? FindRuns(in RowBatch batch)
    {
        Array.Clear(_runEnds);
        int count = 0;
        for (int start = 0, end; start < batch.Count; start = end)
        {
            if (count > MinRunRows + (start / MinRunRows))
            {
                return null;
            }

            _firstRows[count++] = start;
            end = batch.Count;
            for (int i = 0; i < _runEnds.Length; i++)
            {
                if (_runEnds[i] == start)
                {
                    _runEnds[i] = batch.IsConstant(i) ? batch.Count : EndOfRun(batch.Columns[i], start);
                }

                end = Math.Min(end, _runEnds[i]);
            }
        }

        _firstRows[count] = batch.Count;
        return count;
    }

    private void LookUpByCode(in RowBatch batch, in ColumnVector text, bool adds)
    {
        ReadOnlySpan<long> codes = text.Bits;
        Span<int> byCode = memory.Reserve(ref _byCode, text.Strings!.Count);
        Span<int> firstRows = _firstRows;
        Span<int> found = _found.AsSpan(0, codes.Length);
        byCode.Fill(1);
        int count = 0;
        for (int row = 0; row < codes.Length; row++)
        {
            // Branchless: a code counts 1 the first time, and then 0.
            ref int isNew = ref byCode[(int)codes[row]];
            firstRows[count] = row;
            count += isNew;
            isNew = 0;
        }

        LookUp(batch, firstRows[..count], adds);
        for (int i = 0; i < count; i++)
        {
            byCode[(int)codes[firstRows[i]]] = found[i];
        }

        for (int row = 0; row < codes.Length; row++)
        {
            found[row] = byCode[(int)codes[row]];
        }
    }

    private void LookUp(in RowBatch batch, ReadOnlySpan<int> rows, bool adds)
    {
        Span<long> sought = memory.Reserve(ref _sought, (long)rows.Length * _width);
        sought.Clear();
        for (int column = 0; column < types.Length; column++)
        {
            Encode(batch.Columns[column], column, rows, adds);
        }

        for (int i = 0; i < rows.Length; i++)
        {
            ReadOnlySpan<long> key = sought.Slice(i * _width, _width);
            long hash = 0;
            foreach (long word in key)
            {
                hash = HashChains.Mix(hash, word);
            }

            int group = _chains.First((int)hash);
            while (group >= 0 && !key.SequenceEqual(_keys.AsSpan(group * _width, _width)))
            {
                group = _chains.Next(group);
            }

            _found[i] = group < 0 && adds ? Add(key, (int)hash, rows[i]) : group;
        }
    }

    private int Add(ReadOnlySpan<long> key, int hash, int row)
    {
        key.CopyTo(memory.Reserve(ref _keys, (Count + 1L) * _width, Count * _width)[^_width..]);
        memory.Reserve(ref _addedRows, _addedCount + 1, _addedCount)[_addedCount++] = row;
        return _chains.Add(hash);
    }

    private void Encode(in ColumnVector values, int column, ReadOnlySpan<int> rows, bool adds)
    {
        ReadOnlySpan<long> bits = values.Bits;
        long code = -1;
        long word = 0;
        for (int i = 0; i < rows.Length; i++)
        {
            int row = rows[i];
            FieldType type = values.TypeAt(row);
            if (type == FieldType.None)
            {
                _sought[(i * _width) + types.Length + (column / 64)] |= 1L << column;
                continue;
            }

            if (type != FieldType.Text)
            {
                word = ValueOrder.KeyOf(bits[row], type);
            }
            else if (bits[row] != code)
            {
                code = bits[row];
                word = _strings[column]!.CodeOf(values.TextAt(row), adds);
            }

            _sought[(i * _width) + column] = word;
        }
    }
}
