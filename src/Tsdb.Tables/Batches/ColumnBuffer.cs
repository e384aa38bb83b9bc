using System.Numerics;
using System.Runtime.InteropServices;
using Tsdb.Model.Schema;

namespace Tsdb.Tables.Batches;

/// <summary>Builds a <see cref="ColumnVector"/>. Reusable; not thread-safe.</summary>
internal sealed class ColumnBuffer(BatchMemory memory)
{
    private long[] _bits = [];
    private FieldType[] _types = []; // set only if IsMixed
    private int _typeSet;
    private StringTable? _strings;

    public int Count { get; private set; }

    public ColumnVector Values => With(_strings);

    public Span<long> Bits => _bits.AsSpan(0, Count);

    public StringTable Strings => _strings ??= new StringTable(memory);

    private bool IsMixed => (_typeSet & (_typeSet - 1)) != 0;

    /// <summary>Returns a few values as a column that is not charged to a budget.</summary>
    public static ColumnVector Of(params IEnumerable<FieldValue> values)
    {
        var buffer = new ColumnBuffer(BatchMemory.Uncharged());
        foreach (FieldValue value in values)
        {
            buffer.Add(value);
        }

        return buffer.Values;
    }

    public void Clear()
    {
        (Count, _typeSet) = (0, 0);
        _strings?.Clear();
    }

    /// <summary>Replaces the rows by some of one type, whose bits the caller sets.</summary>
    public Span<long> Reset(int count, FieldType type)
    {
        Clear();
        return Extend(count, type);
    }

    /// <summary>Adds rows of one type, whose bits the caller sets.</summary>
    public Span<long> Extend(int count, FieldType type)
    {
        Include(1 << (int)type);
        if (IsMixed)
        {
            memory.Reserve(ref _types, (long)Count + count, Count)[Count..].Fill(type);
        }

        return ExtendBits(count);
    }

    public void Add(FieldValue value) => Extend(1, value.Type)[0] = BitsOf(value);

    public void Set(int row, FieldValue value)
    {
        Include(1 << (int)value.Type);
        Bits[row] = BitsOf(value);
        if (IsMixed)
        {
            _types[row] = value.Type;
        }
    }

    /// <summary>Makes the rows null that have no value.</summary>
    public void KeepPresent(ReadOnlySpan<bool> isPresent)
    {
        if (!isPresent.Contains(false) || _typeSet == 1 << (int)FieldType.None)
        {
            return;
        }

        Include(1 << (int)FieldType.None);
        for (int row = 0; row < isPresent.Length; row++)
        {
            (_bits[row], _types[row]) = isPresent[row] ? (_bits[row], _types[row]) : (0, FieldType.None);
        }
    }

    /// <summary>Adds a copy of a column, with the strings that it needs.</summary>
    public void Append(in ColumnVector column)
    {
        if (column.Count == 0)
        {
            return;
        }

        if (!column.IsUniform)
        {
            Include(SetOf(column.Types));
            column.Types.CopyTo(memory.Reserve(ref _types, (long)Count + column.Count, IsMixed ? Count : 0)[Count..]);
        }

        Span<long> bits = column.IsUniform ? Extend(column.Count, column.Type) : ExtendBits(column.Count);
        column.Bits.CopyTo(bits);
        if (column.MayHave(FieldType.Text))
        {
            Strings.Import(column, bits);
        }
    }

    /// <summary>Replaces the rows by copies of one value.</summary>
    public ColumnVector Repeat(FieldValue value, int count)
    {
        Reset(count, value.Type).Fill(BitsOf(value));
        return Values;
    }

    /// <summary>Replaces the rows by some of another column, whose strings the result shares.</summary>
    public ColumnVector Gather(in ColumnVector column, ReadOnlySpan<int> rows)
    {
        Gather(column.Bits, rows, Reset(rows.Length, column.Type));
        if (!column.IsUniform)
        {
            Span<FieldType> types = memory.Reserve(ref _types, rows.Length);
            Gather(column.Types, rows, types);
            _typeSet = SetOf(types);
        }

        return With(column.Strings);
    }

    /// <summary>The inverse of <see cref="Gather(in ColumnVector, ReadOnlySpan{int})"/>: the other rows, up to a count, are null.</summary>
    public ColumnVector Scatter(in ColumnVector column, ReadOnlySpan<int> rows, int count)
    {
        Span<long> bits = Reset(count, FieldType.None);
        Span<FieldType> types = memory.Reserve(ref _types, count);
        bits.Clear();
        types.Clear();
        ReadOnlySpan<long> values = column.Bits;
        for (int i = 0; i < rows.Length; i++)
        {
            (bits[rows[i]], types[rows[i]]) = (values[i], column.TypeAt(i));
        }

        _typeSet = SetOf(types);
        return With(column.Strings);
    }

    public static void Gather<T>(ReadOnlySpan<T> values, ReadOnlySpan<int> rows, Span<T> gathered)
    {
        gathered = gathered[..rows.Length];
        for (int i = 0; i < rows.Length; i++)
        {
            gathered[i] = values[rows[i]];
        }
    }

    private static int SetOf(ReadOnlySpan<FieldType> types)
    {
        int set = 0;
        for (byte type = 0; type <= (byte)FieldType.Bool; type++)
        {
            set |= MemoryMarshal.AsBytes(types).Contains(type) ? 1 << type : 0;
        }

        return set;
    }

    private ColumnVector With(StringTable? strings) => new(_bits, IsMixed ? _types : null, strings, _typeSet, 0, Count);

    private Span<long> ExtendBits(int count)
    {
        Span<long> added = memory.Reserve(ref _bits, (long)Count + count, Count)[Count..];
        Count += count;
        return added;
    }

    // With the second type, the rows so far get their own.
    private void Include(int typeSet)
    {
        (int known, bool wasMixed) = (_typeSet, IsMixed);
        _typeSet |= typeSet;
        if (IsMixed && !wasMixed)
        {
            memory.Reserve(ref _types, Count).Fill((FieldType)BitOperations.Log2((uint)known));
        }
    }

    private long BitsOf(FieldValue value) => value.Type switch
    {
        FieldType.Float64 => BitConverter.DoubleToInt64Bits(value.AsDouble()),
        FieldType.Signed64 => value.AsInt64(),
        FieldType.Unsigned64 => unchecked((long)value.AsUInt64()),
        FieldType.Bool => value.AsBoolean() ? 1 : 0,
        FieldType.Text => Strings.Add(value.AsString()),
        _ => 0,
    };
}
