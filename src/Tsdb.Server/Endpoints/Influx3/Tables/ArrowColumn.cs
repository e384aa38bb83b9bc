using System.Runtime.InteropServices;
using Apache.Arrow;
using Tsdb.AspNetCore.Endpoints.Influx3.Tables;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Model.Schema;
using Tsdb.Sql.Types;
using Tsdb.Tables.Batches;

namespace Tsdb.Server.Endpoints.Influx3.Tables;

/// <summary>Collects one column of a record batch in Arrow's memory layout. Reused for each batch. Not thread-safe.</summary>
/// <remarks>The library's builders allocate for each batch and each string.</remarks>
internal sealed class ArrowColumn(ResultColumn column) : IDisposable
{
    private const int InitialBytes = 256;

    private readonly PooledBytes _validity = new(InitialBytes); // a bit per row, set unless it is null
    private readonly PooledBytes _values = new(InitialBytes); // 4 or 8 bytes per row, a bit, or UTF-8
    private readonly PooledBytes _offsets = new(InitialBytes); // of strings: the start of each, and the end of the last
    private readonly FieldType _storage = column.Type.Kind == SqlKind.Null ? FieldType.Text : column.Type.Storage;
    private int _rows;
    private int _nulls;

    public int Bytes => _validity.Length + _values.Length + _offsets.Length;

    private bool HasStrings => _storage == FieldType.Text;

    /// <summary>Returns the bytes of the strings in some rows.</summary>
    public long TextBytesOf(TableRows rows, int start, int count) =>
        !HasStrings ? 0
        : rows.IsShared(column.Index) ? count * TextBytesOf(rows.Columns[column.Index])
        : TextBytesOf(rows.Columns[column.Index].Slice(start, count));

    /// <summary>Adds rows.</summary>
    /// <exception cref="RequestException">A value does not have the column's type.</exception>
    public void Append(TableRows rows, int start, int count)
    {
        Span<byte> validity = GrowBits(_validity, count);
        if (rows.IsShared(column.Index))
        {
            AppendShared(rows.Columns[column.Index], count, validity);
        }
        else
        {
            AppendValues(rows.Columns[column.Index].Slice(start, count), validity);
        }

        _rows += count;
    }

    /// <summary>Returns the rows as an array, valid until <see cref="Clear"/>.</summary>
    public IArrowArray ToArray()
    {
        ArrowBuffer validity = _nulls == 0 ? ArrowBuffer.Empty : new ArrowBuffer(_validity.Memory);
        ArrowBuffer[] buffers = HasStrings ? [validity, new(_offsets.Memory), new(_values.Memory)] : [validity, new(_values.Memory)];
        return ArrowArrayFactory.BuildArray(new ArrayData(ArrowSchemas.TypeOf(column), _rows, _nulls, 0, buffers));
    }

    public void Clear()
    {
        _validity.SetLength(0);
        _values.SetLength(0);
        _offsets.SetLength(0);
        (_rows, _nulls) = (0, 0);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _validity.Dispose();
        _values.Dispose();
        _offsets.Dispose();
    }

    private static void ClearBit(Span<byte> bits, int index) => bits[index >> 3] &= (byte)~(1 << (index & 7));

    // A field of floats and integers keeps those integers that no float holds.
    private static double FloatOf(FieldValue value) =>
        value.AsDouble() is var number && (Math.Abs(number) < OpaqueValue.WideInteger || value.Type == FieldType.Float64
            || (Int128)number == (value.Type == FieldType.Signed64 ? value.AsInt64() : (Int128)value.AsUInt64()))
            ? number
            : throw new InvalidCastException($"A float would round the integer {value}; select the field with ::float to accept that.");

    private static long TextBytesOf(in ColumnVector values)
    {
        if (values is { IsUniform: true, Type: FieldType.Text })
        {
            return values.Strings!.LengthOf(values.Bits);
        }

        long bytes = 0;
        for (int row = 0; row < values.Count; row++)
        {
            bytes += values.TypeAt(row) == FieldType.Text ? values.TextAt(row).Length : 0;
        }

        return bytes;
    }

    // The bits of the new rows are set.
    private Span<byte> GrowBits(PooledBytes bits, int count)
    {
        int old = bits.Length;
        Span<byte> all = bits.SetLength((_rows + count + 7) / 8);
        all[old..].Fill(byte.MaxValue);
        return all;
    }

    // Returns the ends of the new rows.
    private Span<int> GrowOffsets(int count)
    {
        Span<int> offsets = MemoryMarshal.Cast<byte, int>(_offsets.SetLength((_rows + count + 1) * sizeof(int)));
        offsets[0] = 0;
        return offsets[(_rows + 1)..];
    }

    private void SetNull(Span<byte> validity, int newRow)
    {
        ClearBit(validity, _rows + newRow);
        _nulls++;
    }

    private void AppendValues(in ColumnVector values, Span<byte> validity)
    {
        try
        {
            switch (_storage)
            {
                case FieldType.Text:
                    AppendStrings(values, validity);
                    break;
                case FieldType.Bool:
                    AppendBooleans(values, validity);
                    break;
                case FieldType.Signed64 when column.Type.Kind == SqlKind.Date:
                    AppendDates(values, validity);
                    break;
                default:
                    AppendNumbers(values, validity);
                    break;
            }
        }
        catch (InvalidCastException error) // as when fill() puts a number among strings
        {
            throw new RequestException(
                StatusCodes.Status400BadRequest, $"Arrow needs one type for the column {column.Name}, so use a text format. {error.Message}");
        }
    }

    private void AppendNumbers(in ColumnVector values, Span<byte> validity)
    {
        Span<long> bits = MemoryMarshal.Cast<byte, long>(_values.SetLength((_rows + values.Count) * sizeof(long)))[_rows..];
        values.Bits.CopyTo(bits);
        if (values.IsUniform && values.Type == _storage)
        {
            return;
        }

        for (int i = 0; i < bits.Length; i++)
        {
            if (values.IsNull(i))
            {
                SetNull(validity, i);
            }
            else if (values.TypeAt(i) != _storage)
            {
                bits[i] = _storage == FieldType.Float64 ? BitConverter.DoubleToInt64Bits(FloatOf(values[i]))
                    : _storage == FieldType.Signed64 ? values[i].AsInt64()
                    : unchecked((long)values[i].AsUInt64());
            }
        }
    }

    private void AppendDates(in ColumnVector values, Span<byte> validity)
    {
        Span<int> days = MemoryMarshal.Cast<byte, int>(_values.SetLength((_rows + values.Count) * sizeof(int)))[_rows..];
        for (int i = 0; i < days.Length; i++)
        {
            days[i] = checked((int)values.Bits[i]);
            if (values.IsNull(i))
            {
                SetNull(validity, i);
            }
        }
    }

    private void AppendBooleans(in ColumnVector values, Span<byte> validity)
    {
        Span<byte> bits = GrowBits(_values, values.Count);
        for (int i = 0; i < values.Count; i++)
        {
            if (values.IsNull(i))
            {
                SetNull(validity, i);
            }
            else if (!values[i].AsBoolean())
            {
                ClearBit(bits, _rows + i);
            }
        }
    }

    private void AppendStrings(in ColumnVector values, Span<byte> validity)
    {
        Span<int> ends = GrowOffsets(values.Count);
        int end = _values.Length;
        Span<byte> bytes = _values.SetLength(end + (int)TextBytesOf(values));
        bool isEmptyNull = column.IsEmptyNull;
        if (values is { IsUniform: true, Type: FieldType.Text } && !(isEmptyNull && values.Strings!.HasEmpty))
        {
            values.Strings!.Concatenate(values.Bits, bytes, end, ends);
            return;
        }

        for (int i = 0; i < ends.Length; i++)
        {
            bool isString = values.TypeAt(i) == FieldType.Text;
            if (!isString && !values.IsNull(i))
            {
                throw new InvalidCastException($"The value is of type {values.TypeAt(i)}, not a string.");
            }

            ReadOnlySpan<byte> text = isString ? values.TextAt(i) : [];
            if (text.IsEmpty && (isEmptyNull || !isString))
            {
                SetNull(validity, i);
            }

            text.CopyTo(bytes[end..]);
            ends[i] = end += text.Length;
        }
    }

    private void AppendShared(in ColumnVector value, int count, Span<byte> validity)
    {
        ReadOnlySpan<byte> text = value.IsNull(0) ? [] : value.TextAt(0);
        (int start, int length) = (_values.Length, text.Length);
        Span<byte> copies = _values.SetLength(start + (length * count))[start..];
        text.CopyTo(copies);
        for (int filled = length; filled < copies.Length; filled *= 2)
        {
            copies[..Math.Min(filled, copies.Length - filled)].CopyTo(copies[filled..]);
        }

        Span<int> ends = GrowOffsets(count);
        for (int i = 0; i < ends.Length; i++)
        {
            ends[i] = start += length;
        }

        for (int i = 0; value.IsNull(0) && i < count; i++)
        {
            SetNull(validity, i);
        }
    }
}
