using System.Numerics;
using System.Runtime.CompilerServices;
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
    private readonly int _lastText = Array.LastIndexOf(types, FieldType.Text);
    private long[] _keys = [];
    private long[] _sought = [];
    private int[] _allRows = [];
    private int[] _firstRows = [];
    private int[] _found = [];
    private int[] _byCode = [];
    private ulong[] _isFirst = []; // a bit per row
    private int[] _addedRows = [];
    private int[] _hashes = [];
    private int[] _codes = [];
    private int _addedCount;
    private long _lookUps;

    public int Count => _chains.Count;

    /// <summary>The number of rows that it was given.</summary>
    public long RowCount { get; private set; }

    /// <summary>True unless most rows were evidently equal to an earlier one of their batch.</summary>
    public bool LooksUpManyRows => _lookUps > RowCount / MinRunRows;

    /// <summary>Returns the first column of a key, if that is a signed integer and never null.</summary>
    public long FirstWordOf(int group) => _keys[group * _width];

    /// <summary>Adds the keys of some rows, and returns the first row of each that is new, in order.</summary>
    public ReadOnlySpan<int> AddNew(RowBatch batch)
    {
        _addedCount = 0;
        if (OnlyVaryingText(batch) is { } text)
        {
            LookUp(batch, FirstRowsOfCodes(text), adds: true);
        }
        else
        {
            Find(batch, adds: true);
        }

        return _addedRows.AsSpan(0, _addedCount);
    }

    /// <summary>Returns the groups of some rows, until the next call. A key that is new and not to be added has the group -1.</summary>
    public GroupRuns Find(RowBatch batch, bool adds)
    {
        memory.Reserve(ref _firstRows, batch.Count + 1L);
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

        if (OnlyVaryingText(batch) is { } text)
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
                    _strings[column] is { } set ? set.CopyTo(values.Strings, key[column]) : ValueOrder.BitsOf(key[column], types[column]);
            }
        }
    }

    private static ColumnVector? OnlyVaryingText(in RowBatch batch)
    {
        ulong varying = batch.Columns.Length < 64 ? ~batch.Constants & (RowBatch.BitOf(batch.Columns.Length) - 1) : 0;
        ColumnVector only = BitOperations.IsPow2(varying) ? batch.Columns[BitOperations.Log2(varying)] : default;
        return only is { IsUniform: true, Type: FieldType.Text } && only.Strings!.Count / MaxCodesPerRow <= batch.Count ? only : null;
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

    // Going backward needs only a store per row. The bits then put the rows in order.
    private Span<int> FirstRowsOfCodes(in ColumnVector text)
    {
        ReadOnlySpan<long> codes = text.Bits;
        Span<int> byCode = memory.Reserve(ref _byCode, text.Strings!.Count);
        byCode.Fill(-1);
        for (int row = codes.Length - 1; row >= 0; row--)
        {
            byCode[(int)codes[row]] = row;
        }

        Span<ulong> isFirst = memory.Reserve(ref _isFirst, (codes.Length + 63) / 64);
        isFirst.Clear();
        foreach (int row in byCode)
        {
            if (row >= 0)
            {
                isFirst[row / 64] |= 1UL << row;
            }
        }

        Span<int> rows = memory.Reserve(ref _firstRows, codes.Length);
        int count = 0;
        for (int word = 0; word < isFirst.Length; word++)
        {
            for (ulong bits = isFirst[word]; bits != 0; bits &= bits - 1)
            {
                rows[count++] = (64 * word) + BitOperations.TrailingZeroCount(bits);
            }
        }

        return rows[..count];
    }

    private void LookUpByCode(in RowBatch batch, in ColumnVector text, bool adds)
    {
        ReadOnlySpan<int> firstRows = FirstRowsOfCodes(text);
        LookUp(batch, firstRows, adds);
        ReadOnlySpan<long> codes = text.Bits;
        Span<int> byCode = _byCode;
        Span<int> found = _found.AsSpan(0, codes.Length);
        for (int i = 0; i < firstRows.Length; i++)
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
        RowCount += batch.Count;
        _lookUps += rows.Length;
        memory.Reserve(ref _found, batch.Count);
        for (int column = 0; column < types.Length; column++)
        {
            Encode(batch.Columns[column], column, rows, adds);
        }

        Span<int> hashes = memory.Reserve(ref _hashes, rows.Length);
        for (int i = 0; i < hashes.Length; i++)
        {
            hashes[i] = HashOf(sought.Slice(i * _width, _width));
        }

        for (int i = 0; i < rows.Length; i++)
        {
            _chains.PrefetchAfter(hashes, i);
            ReadOnlySpan<long> key = sought.Slice(i * _width, _width);
            int group = _chains.First(hashes[i]);
            while (group >= 0 && !HasKey(group, key))
            {
                group = _chains.Next(group);
            }

            _found[i] = group < 0 && adds ? Add(key, hashes[i], rows[i]) : group;
        }
    }

    // The codes of new long strings are consecutive. Left unmixed, they lead to adjacent buckets, which are in the cache.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private int HashOf(ReadOnlySpan<long> key)
    {
        int unmixed = _lastText >= 0 && key[_lastText] < 0 ? _lastText : -1;
        long hash = 0;
        for (int i = 0; i < key.Length; i++)
        {
            hash = i == unmixed ? hash : HashChains.Mix(hash, key[i]);
        }

        return (int)(unmixed < 0 ? hash : hash + key[unmixed]);
    }

    // For so few words, a loop is faster than SequenceEqual.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool HasKey(int group, ReadOnlySpan<long> key)
    {
        ReadOnlySpan<long> held = _keys.AsSpan(group * key.Length, key.Length);
        long differences = 0;
        for (int i = 0; i < key.Length; i++)
        {
            differences |= key[i] ^ held[i];
        }

        return differences == 0;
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
        ReadOnlySpan<long> words = values.MayHave(FieldType.Text) ? _strings[column]!.WordsOf(values.Strings!, ListCodes(values, rows), adds) : [];
        long code = -1;
        int run = -1;
        for (int i = 0; i < rows.Length; i++)
        {
            int row = rows[i];
            FieldType type = values.TypeAt(row);
            if (type == FieldType.None)
            {
                _sought[(i * _width) + types.Length + (column / 64)] |= 1L << column;
            }
            else if (type == FieldType.Text)
            {
                run += bits[row] == code ? 0 : 1;
                code = bits[row];
                _sought[(i * _width) + column] = words[run];
            }
            else
            {
                _sought[(i * _width) + column] = ValueOrder.KeyOf(bits[row], type);
            }
        }
    }

    // Returns the code of each run of equal strings among some rows, without regard to the nulls between them.
    private Span<int> ListCodes(in ColumnVector values, ReadOnlySpan<int> rows)
    {
        ReadOnlySpan<long> bits = values.Bits;
        Span<int> codes = memory.Reserve(ref _codes, rows.Length);
        int count = 0;
        foreach (int row in rows)
        {
            if (values.TypeAt(row) == FieldType.Text && (count == 0 || codes[count - 1] != bits[row]))
            {
                codes[count++] = (int)bits[row];
            }
        }

        return codes[..count];
    }
}
