using System.Buffers;
using System.Runtime.InteropServices;
using Apache.Arrow;
using Apache.Arrow.Types;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.InfluxQL;
using Tsdb.Model.Schema;
using Text = System.Text.Encoding; // Tsdb.Encoding is a namespace here

namespace Tsdb.Server.Endpoints.Influx3.Tables;

/// <summary>Collects one column of a record batch in Arrow's memory layout. Reused for each batch. Not thread-safe.</summary>
/// <remarks>The library's builders allocate for each batch and each string.</remarks>
internal sealed class ArrowColumn(TableColumn column, IArrowType type) : IDisposable
{
    private const int InitialBytes = 256;
    private const int ShortText = 16; // up to this length, a loop is faster than calling the encoder

    private readonly PooledBytes _validity = new(InitialBytes); // a bit per row, set unless it is null
    private readonly PooledBytes _values = new(InitialBytes); // 8 bytes per row, a bit, or UTF-8
    private readonly PooledBytes _offsets = new(InitialBytes); // of strings: the start of each, and the end of the last
    private int _rows;
    private int _nulls;

    public int Bytes => _validity.Length + _values.Length + _offsets.Length;

    private bool HasStrings => column.Role != ColumnRole.Time && column.Type == FieldType.Text;

    /// <summary>Returns the number of UTF-16 characters in some rows.</summary>
    public long CharactersOf(InfluxSeries series, int start, int count)
    {
        if (!HasStrings || column.IsConstant)
        {
            return HasStrings ? (long)count * (column.ConstantOf(series)?.Length ?? 0) : 0;
        }

        long characters = 0;
        foreach (FieldValue value in series.ColumnOf(column.Index).Slice(start, count))
        {
            characters += value.TextLength;
        }

        return characters;
    }

    /// <summary>Adds rows of a series.</summary>
    /// <exception cref="RequestException">A value does not have the column's type.</exception>
    public void Append(InfluxSeries series, int start, int count)
    {
        Span<byte> validity = GrowBits(_validity, count);
        if (column.Role == ColumnRole.Time)
        {
            _values.Write(MemoryMarshal.AsBytes(series.TimesNs.Slice(start, count)));
        }
        else if (column.IsConstant)
        {
            AppendConstant(column.ConstantOf(series), count, validity);
        }
        else
        {
            AppendValues(series.ColumnOf(column.Index).Slice(start, count), validity);
        }

        _rows += count;
    }

    /// <summary>Returns the rows as an array, valid until <see cref="Clear"/>.</summary>
    public IArrowArray ToArray()
    {
        ArrowBuffer validity = _nulls == 0 ? ArrowBuffer.Empty : new ArrowBuffer(_validity.Memory);
        ArrowBuffer[] buffers = HasStrings ? [validity, new(_offsets.Memory), new(_values.Memory)] : [validity, new(_values.Memory)];
        return ArrowArrayFactory.BuildArray(new ArrayData(type, _rows, _nulls, 0, buffers));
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

    private static int Encode(string text, Span<byte> bytes)
    {
        int length = 0;
        for (; length < text.Length && text.Length <= ShortText && char.IsAscii(text[length]); length++)
        {
            bytes[length] = (byte)text[length];
        }

        return length == text.Length ? length : Text.UTF8.GetBytes(text, bytes);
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

    private void AppendValues(ReadOnlySpan<FieldValue> values, Span<byte> validity)
    {
        try
        {
            switch (column.Type)
            {
                case FieldType.Text:
                    AppendStrings(values, validity);
                    break;
                case FieldType.Bool:
                    AppendBooleans(values, validity);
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

    private void AppendNumbers(ReadOnlySpan<FieldValue> values, Span<byte> validity)
    {
        FieldType numberType = column.Type;
        Span<long> bits = MemoryMarshal.Cast<byte, long>(_values.SetLength((_rows + values.Length) * sizeof(long)))[_rows..];
        for (int i = 0; i < values.Length; i++)
        {
            FieldValue value = values[i];
            if (value.IsNull)
            {
                bits[i] = 0; // pooled memory may hold another request's data
                SetNull(validity, i);
                continue;
            }

            bits[i] = numberType == FieldType.Float64 ? BitConverter.DoubleToInt64Bits(FloatOf(value))
                : numberType == FieldType.Signed64 ? value.AsInt64()
                : unchecked((long)value.AsUInt64());
        }
    }

    private void AppendBooleans(ReadOnlySpan<FieldValue> values, Span<byte> validity)
    {
        Span<byte> bits = GrowBits(_values, values.Length);
        for (int i = 0; i < values.Length; i++)
        {
            if (values[i].IsNull)
            {
                SetNull(validity, i);
            }
            else if (!values[i].AsBoolean())
            {
                ClearBit(bits, _rows + i);
            }
        }
    }

    private void AppendStrings(ReadOnlySpan<FieldValue> values, Span<byte> validity)
    {
        Span<int> ends = GrowOffsets(values.Length);
        Span<byte> free = [];
        bool isTag = column.Role == ColumnRole.Tag;
        for (int i = 0; i < values.Length; i++)
        {
            if (values[i].IsNull || (values[i].AsString() is var text && isTag && text.Length == 0))
            {
                SetNull(validity, i);
            }
            else
            {
                free = free.Length >= 3 * text.Length ? free : _values.GetSpan(3 * text.Length);
                int length = Encode(text, free);
                _values.Advance(length);
                free = free[length..];
            }

            ends[i] = _values.Length;
        }
    }

    private void AppendConstant(string? text, int count, Span<byte> validity)
    {
        (int start, int length) = (_values.Length, Text.UTF8.GetByteCount(text ?? ""));
        Span<byte> copies = _values.SetLength(start + (length * count))[start..];
        for (int filled = Text.UTF8.GetBytes(text, copies); filled < copies.Length; filled *= 2)
        {
            copies[..Math.Min(filled, copies.Length - filled)].CopyTo(copies[filled..]);
        }

        Span<int> ends = GrowOffsets(count);
        for (int i = 0; i < ends.Length; i++)
        {
            ends[i] = start += length;
        }

        for (int i = 0; text is null && i < count; i++)
        {
            SetNull(validity, i);
        }
    }
}
