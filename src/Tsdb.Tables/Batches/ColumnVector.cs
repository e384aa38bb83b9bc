using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Tsdb.Model.Schema;

namespace Tsdb.Tables.Batches;

/// <summary>The values of one column in a batch: a view of a <see cref="ColumnBuffer"/>, valid until that changes.</summary>
/// <remarks>
/// A value takes 64 bits: a float, an integer, 0 or 1, or a code into <see cref="Strings"/>; 0 for null. Unless all rows have the same type, each also has a
/// byte with its own. That covers nulls, and the values that do not fit their field's type.
/// </remarks>
/// <param name="bits">The values.</param>
/// <param name="types">Their types; null if they are the same.</param>
/// <param name="strings">The strings, if any.</param>
/// <param name="typeSet">A bit for each type that may occur.</param>
/// <param name="start">The first row in the arrays.</param>
/// <param name="count">The number of rows.</param>
internal readonly struct ColumnVector(long[] bits, FieldType[]? types, StringTable? strings, int typeSet, int start, int count)
{
    public int Count => count;

    public StringTable? Strings => strings;

    /// <summary>True if all rows have the type <see cref="Type"/>, which is none if all are null.</summary>
    public bool IsUniform => types is null;

    /// <summary>The type of all rows that are not null; none if there are several or none.</summary>
    public FieldType Type => BitOperations.IsPow2(typeSet & ~1) ? (FieldType)BitOperations.Log2((uint)typeSet) : FieldType.None;

    public bool MayHaveNulls => MayHave(FieldType.None);

    public ReadOnlySpan<long> Bits => new(bits, start, count);

    public ReadOnlyMemory<long> Memory => new(bits, start, count);

    public ReadOnlySpan<double> Floats => MemoryMarshal.Cast<long, double>(Bits);

    /// <summary>The type of each row, unless <see cref="IsUniform"/>.</summary>
    public ReadOnlySpan<FieldType> Types => new(types, start, count);

    /// <summary>The memory of the rows, and of all strings that they may refer to.</summary>
    public long SizeBytes => ((long)sizeof(long) * count) + (strings?.SizeBytes ?? 0);

    public FieldValue this[int row] => (Bits[row], TypeAt(row)) switch
    {
        (var value, FieldType.Float64) => FieldValue.From(BitConverter.Int64BitsToDouble(value)),
        (var value, FieldType.Signed64) => FieldValue.From(value),
        (var value, FieldType.Unsigned64) => FieldValue.From(unchecked((ulong)value)),
        (var value, FieldType.Bool) => FieldValue.From(value != 0),
        (var code, FieldType.Text) => FieldValue.From(strings!.Decode(code)),
        _ => default,
    };

    public bool MayHave(FieldType type) => (typeSet & (1 << (int)type)) != 0;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public FieldType TypeAt(int row) => types is null ? (FieldType)BitOperations.Log2((uint)typeSet) : types[start + row];

    public bool IsNull(int row) => TypeAt(row) == FieldType.None;

    /// <summary>Returns a row that is a number of any type, as a float.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public double NumberAt(int row) => TypeAt(row) switch
    {
        FieldType.Float64 => BitConverter.Int64BitsToDouble(bits[start + row]),
        FieldType.Signed64 => bits[start + row],
        _ => this[row].AsDouble(),
    };

    /// <summary>Returns a row that is a string, as UTF-8.</summary>
    public ReadOnlySpan<byte> TextAt(int row) => strings![bits[start + row]];

    public ColumnVector Slice(int from, int length) => new(bits, types, strings, typeSet, start + from, length);
}
