using System.Buffers;
using System.Buffers.Text;
using System.Text.Unicode;
using Tsdb.Model.Schema;

namespace Tsdb.Model.Records;

/// <summary>The line protocol of one record. Disposal returns it to its thread. A method returns false for a value that a line cannot hold.</summary>
internal sealed class RecordLine : IDisposable
{
    private const int MaxKeptBytes = 64 << 10;
    private const int MaxIntegerBytes = 20;

    private static readonly SearchValues<char> TagSpecials = SearchValues.Create(",= \\\r\n");

    [ThreadStatic]
    private static RecordLine? _idle;

    private byte[] _bytes = new byte[256];
    private int _length;
    private int _seriesKeyLength;

    public ReadOnlySpan<byte> Text => _bytes.AsSpan(0, _length);

    /// <summary>The measurement and the sorted tags.</summary>
    public ReadOnlySpan<byte> SeriesKey => _bytes.AsSpan(0, _seriesKeyLength);

    public long TimestampNs { get; private set; }

    /// <summary>Returns an empty line.</summary>
    public static RecordLine Rent()
    {
        RecordLine line = _idle ?? new RecordLine();
        (_idle, line._length) = (null, 0); // a property's getter may write a record too
        return line;
    }

    public void Dispose() => _idle = _bytes.Length <= MaxKeptBytes ? this : null;

    /// <summary>Turns the comma before the first field into a space.</summary>
    public void StartFieldsAt(int offset)
    {
        _bytes[offset] = (byte)' ';
        _seriesKeyLength = offset;
    }

    public void Append(ReadOnlySpan<byte> text)
    {
        text.CopyTo(Reserve(text.Length));
        _length += text.Length;
    }

    public bool Measurement(string name) =>
        LineSyntax.IsMeasurement(name) && Encode([], name.AsSpan().ContainsAny(',', ' ') ? LineSyntax.EscapeMeasurement(name) : name);

    public bool Tag(byte[] key, string? value) => string.IsNullOrEmpty(value)
        || (value.AsSpan().ContainsAny(TagSpecials)
            ? LineSyntax.IsTagValue(value) && !value.Contains('\r', StringComparison.Ordinal) && Encode(key, LineSyntax.EscapeName(value))
            : Encode(key, value));

    public bool Field(byte[] key, FieldValue value) => value.Type switch
    {
        FieldType.Float64 => Field(key, value.AsDouble()),
        FieldType.Signed64 => Field(key, (long?)value.AsInt64()),
        FieldType.Unsigned64 => Field(key, (ulong?)value.AsUInt64()),
        FieldType.Bool => Field(key, value.AsBoolean()),
        _ => Field(key, value.AsString()),
    };

    public bool Field(byte[] key, string? value)
    {
        if (value is null || value.AsSpan().ContainsAny('"', '\\'))
        {
            return value is null || Encode(key, LineSyntax.Quote(value));
        }

        Append(key);
        return Encode("\""u8, value) && Encode("\""u8, "");
    }

    public bool Field(byte[] key, double? value)
    {
        if (value is not { } number || !double.IsFinite(number))
        {
            return value is null;
        }

        Append(key);
        _length += NumberText.Format(number, Reserve(NumberText.MaxBytes));
        return true;
    }

    public bool Field(byte[] key, long? value)
    {
        if (value is { } number)
        {
            Integer(key, number, "i"u8);
        }

        return true;
    }

    public bool Field(byte[] key, ulong? value)
    {
        if (value is { } number)
        {
            Append(key);
            Utf8Formatter.TryFormat(number, Reserve(MaxIntegerBytes), out int length);
            _length += length;
            Append("u"u8);
        }

        return true;
    }

    public bool Field(byte[] key, bool? value)
    {
        if (value is { } flag)
        {
            Append(key);
            Append(flag ? "t"u8 : "f"u8);
        }

        return true;
    }

    public void End(long timestampNs)
    {
        TimestampNs = timestampNs;
        Integer(" "u8, timestampNs, "\n"u8);
    }

    private void Integer(ReadOnlySpan<byte> before, long number, ReadOnlySpan<byte> after)
    {
        Append(before);
        Utf8Formatter.TryFormat(number, Reserve(MaxIntegerBytes), out int length);
        _length += length;
        Append(after);
    }

    private bool Encode(ReadOnlySpan<byte> before, string text)
    {
        Append(before);
        OperationStatus status = Utf8.FromUtf16(text, Reserve(checked(text.Length * 3)), out _, out int length, replaceInvalidSequences: false);
        _length += length;
        return status == OperationStatus.Done;
    }

    private Span<byte> Reserve(int count)
    {
        if (_bytes.Length - _length < count)
        {
            Array.Resize(ref _bytes, checked(_length + count + _length));
        }

        return _bytes.AsSpan(_length);
    }
}
