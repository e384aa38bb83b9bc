using System.Buffers.Text;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Schema;

namespace Tsdb.Model.Records;

/// <summary>Prints a <see cref="RecordRow"/> as line protocol. Not thread-safe.</summary>
internal sealed class RowPrinter
{
    private byte[] _line = [];

    /// <summary>Returns the line, with its line feed. It is valid until the next call.</summary>
    public ReadOnlySpan<byte> Print(RecordRow row)
    {
        int capacity = checked(RecordRow.MaxLineGrowth * row.Bytes.Length);
        _line = _line.Length < capacity ? new byte[capacity] : _line;
        Span<byte> line = _line;
        int length = Copy(row.SeriesKey, line);
        for (byte separator = (byte)' '; row.TryReadField(); separator = (byte)',')
        {
            line[length++] = separator;
            length += Copy(row.Key, line[length..]);
            length += PrintValue(row, line[length..]);
        }

        line[length++] = (byte)' ';
        Utf8Formatter.TryFormat(row.TimestampNs, line[length..], out int digits);
        length += digits;
        length += new LineNote(row.Rule).Write(line[length..]);
        line[length++] = (byte)'\n';
        return line[..length];
    }

    private static int PrintValue(in RecordRow field, Span<byte> text)
    {
        switch (field.Type)
        {
            case FieldType.Float64:
                return NumberText.Format(BitConverter.UInt64BitsToDouble(field.Bits), text);
            case FieldType.Signed64:
                return PrintInteger((long)field.Bits, 'i', text);
            case FieldType.Unsigned64:
                Utf8Formatter.TryFormat(field.Bits, text, out int digits);
                text[digits] = (byte)'u';
                return digits + 1;
            case FieldType.Bool:
                return Copy(field.Bits == 0 ? "f"u8 : "t"u8, text);
            default:
                int length = Copy(field.Text, text[1..]);
                text[0] = text[length + 1] = (byte)'"';
                return length + 2;
        }
    }

    private static int PrintInteger(long number, char suffix, Span<byte> text)
    {
        Utf8Formatter.TryFormat(number, text, out int digits);
        text[digits] = (byte)suffix;
        return digits + 1;
    }

    private static int Copy(ReadOnlySpan<byte> source, Span<byte> destination)
    {
        source.CopyTo(destination);
        return source.Length;
    }
}
